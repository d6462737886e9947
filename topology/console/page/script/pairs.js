// Each primary with its standby: their roles, and what happens if the primary is lost now.

import { command, facts, link as linkTo, node, prose, time, verdict } from "./elements.js";
import { state } from "./live.js";
import { isAtFar, pairColour, pairsOfCluster, pairsOfWitness, stepOf } from "./problems.js";
import { measured, pairTitle } from "./words.js";

const ROLES_SHOWN = 3;

// "*" with exceptions stands for the topics that no other pair has.
const scopeOf = (pair) => (pair.declared || pair.far_of ? `pair ${pair.far_of ?? pair.name}` : pair.topics.startsWith("* ") ? "other topics" : pair.topics);

function roleIn(pair, cluster) {
  if (pair.primary === cluster) return "Primary";
  if (pair.verdict === "FAILED_OVER") return "Old primary";
  return pair.far_of && pair.clusters[1] === cluster ? "Far standby" : "Standby";
}

// The near primary is in two rows of a pair with a far standby. The row that holds the writer gives it its role.
const isSecondRow = (pair, cluster) => pair.primary === cluster && (isAtFar(pair) || (pair.far_of && pair.clusters[0] === cluster));

// Returns {roles: [{role, of}], isWritten}. `of` is empty if the cluster has one role for all topics.
export function rolesOf(cluster) {
  const pairs = pairsOfCluster(cluster).filter((pair) => pair.primary !== null && !isSecondRow(pair, cluster));
  const roles = pairs.map((pair) => ({ role: roleIn(pair, cluster), of: scopeOf(pair) }));
  const isUniform = roles.every((one) => one.role === roles[0].role);
  // In a chain of replicas, the middle cluster passes on topics that it only receives.
  const received = pairs.filter((pair) => pair.standby === cluster).map((pair) => pair.topics);
  const witness = pairsOfWitness(cluster).length ? [{ role: "Witness", of: "" }] : [];
  return {
    roles: [...(isUniform ? roles.slice(0, 1).map(({ role }) => ({ role, of: "" })) : roles.slice(0, ROLES_SHOWN)), ...witness],
    isWritten: pairs.some((pair) => pair.primary === cluster && pair.verdict !== "PRIMARY_LOST" && !received.includes(pair.topics)),
  };
}

export const roleBadge = ({ role, of }) => node("span", `role${role === "Primary" ? " primary" : ""}`, of ? `${role} for ${of}` : role);

function syncFact({ state: how, added_latency_p99_ms: added }) {
  const colour = { "in sync": "good", asynchronous: "", unknown: "none" }[how] ?? "care";
  const words = { leaving: "leaving sync", alone: "out of sync", joining: "catching up" }[how] ?? how;
  return ["Replication", node("span", colour, words), added === null ? null : node("span", "soft", ` adds ${measured(added)} at p99`)];
}

function failoverMode({ hold, automatic, recovery }) {
  if (hold) return node("span", "care", "on hold");
  if (!automatic) return "manual";
  return recovery === "automatic" ? "automatic" : node("span", "care", "automatic, but not now");
}

function lossOf(pair) {
  const isDown = pair.verdict === "PRIMARY_LOST";
  if (pair.far_of && pair.primary === pair.clusters[0]) return `If both near clusters ${isDown ? "stay down" : "are lost now"}, `;
  return `If ${pair.primary} ${isDown ? "stays down" : "is lost now"}, `;
}

export function pairCard(pair) {
  const cluster = (name) => (name === null ? "none" : linkTo(name, "cluster", name));
  const notes = [pair.cause, ...pair.problems.filter((problem) => problem !== pair.cause)].filter(Boolean);
  return node("li", "card pair",
    node("p", "", verdict(pair.verdict, pairColour(pair)), " ", node("b", "", pairTitle(pair))),
    pair.verdict === null ? null : facts(["Primary", cluster(isAtFar(pair) ? pair.writer : pair.primary)], isAtFar(pair) ? ["Near primary", cluster(pair.primary)] : null, ["Standby", cluster(pair.standby)],
      pair.far_standby && !isAtFar(pair) ? ["Far standby", cluster(pair.far_standby)] : null, pair.witness ? ["Witness", cluster(pair.witness)] : null,
      ["Topics", pair.topics], pair.sync ? syncFact(pair.sync) : null,
      pair.declared ? ["Failover", failoverMode(pair)] : null,
      state.links.has(pair.link) ? ["Link", linkTo(pair.link, "link", pair.link)] : null),
    pair.if_primary_lost ? node("p", "", node("b", "", lossOf(pair)), pair.if_primary_lost) : null,
    pair.hold && !notes.some((note) => note.includes(" on hold ")) ? node("p", "soft", `On hold by ${pair.hold.by} since `, time(pair.hold.since_ms), pair.hold.reason ? `: ${pair.hold.reason}` : "") : null,
    pair.last_failover ? node("p", "soft", ...prose(`Last failover: ${pair.last_failover.text}.`)) : null,
    ...notes.map((note) => node("p", "soft", ...prose(note))), pair.advice ? node("p", "", stepOf(pair).text) : null, command(pair.next),
    pair.failback ? node("p", "soft", `To fail back to ${pair.standby}:`) : null, command(pair.failback));
}
