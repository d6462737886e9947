// What needs attention: the colour of each cluster and link, and one problem for each cause.
// The steps and their urgency come from topology/judge.

import { state } from "./live.js";
import { allowed, behind, colourOf, isLate, linkTitle, linkVerdict, pairTitle, worstFirst } from "./words.js";

// Recomputes its result only after the state has changed.
function perVersion(compute) {
  let version = null;
  let result = null;
  return () => {
    if (version !== state.version) result = compute();
    version = state.version;
    return result;
  };
}

function pairsBy(namesOf) {
  const index = perVersion(() => {
    const found = new Map();
    for (const pair of state.pairs.values())
      for (const name of namesOf(pair)) (found.get(name) ?? found.set(name, []).get(name)).push(pair);
    return found;
  });
  return (name) => index().get(name) ?? [];
}
export const pairsOfLink = pairsBy((pair) => pair.links);
export const pairsOfWitness = pairsBy((pair) => [pair.witness].filter(Boolean));
export const pairsOfCluster = pairsBy((pair) => pair.clusters);
const farRowsOf = pairsBy((pair) => [pair.far_of].filter(Boolean));

const isFailedOver = (pair) => pair.verdict === "FAILED_OVER";
export const isAtFar = (pair) => pair.verdict === "AT_FAR_STANDBY";
const isFailedOverToFar = (pair) => isAtFar(pair) && farRowsOf(pair.name).some(isFailedOver);
export const isTrouble = (colour) => colour === "bad" || colour === "care";
const isDown = (name) => state.clusters.get(name)?.verdict === "UNAVAILABLE";

// A link from the standby to the primary has nothing to replicate.
export function isIdle(link) {
  const pairs = pairsOfLink(link.name);
  return pairs.length > 0 && pairs.every((pair) => pair.primary !== null && pair.link !== link.name);
}

// The loss of a cluster is no emergency once all that it was the primary of has failed over, and no write waits for it.
function isReplaced(name) {
  const pairs = pairsOfCluster(name);
  const waitsForIt = (pair) => !isFailedOver(pair) && ["in sync", "leaving"].includes(pair.sync?.state);
  return isDown(name) && pairs.some((pair) => isFailedOver(pair) || isFailedOverToFar(pair)) &&
    pairs.every((pair) => isFailedOverToFar(pair) || (pair.standby === name && !waitsForIt(pair)));
}

// The link leads to an old primary that has not rejoined.
export const awaitsRejoin = (link) => pairsOfLink(link.name).some((pair) => pair.link === link.name && (isFailedOver(pair) || isReplaced(pair.standby)));

export function linkColour(link) {
  if (isIdle(link) && ["OK", "PROMOTED", "UNREACHABLE"].includes(link.verdict)) return "none";
  if (awaitsRejoin(link)) return "care";
  return isLate(link) && link.verdict ? "bad" : colourOf(link.verdict);
}

export const clusterColour = (cluster) => (isReplaced(cluster.name) ? "care" : colourOf(cluster.verdict));
export const pairColour = (pair) => (pair.verdict === "READY" && pair.problems.length ? "care" : colourOf(pair.verdict));

export const stepOf = (row) => ({ text: row.advice ? `${row.advice}${row.next ? ":" : "."}` : "", next: row.next });

// A problem shows only the most urgent steps of its rows.
function addStep(problem, row) {
  const step = stepOf(row);
  if (!(step.text || step.next) || row.urgency > problem.urgency) return problem;
  if (row.urgency < problem.urgency) problem.steps = [];
  problem.urgency = row.urgency;
  if (!problem.steps.some((one) => one.text === step.text && one.next === step.next)) problem.steps.push(step);
  return problem;
}

// Each problem is {verdict, colour, title, page, since_ms, cause, notes, urgency, steps: [{text, next}], affected: [{title, page}]}.
class Problems {
  byCause = new Map();
  ofLink = new Map();

  open(cause, row, facts) {
    if (!this.byCause.has(cause))
      this.byCause.set(cause, { verdict: row.verdict, since_ms: row.since_ms, cause: row.cause, notes: [], urgency: Infinity, steps: [], affected: [], ...facts });
    return addStep(this.byCause.get(cause), row);
  }

  ofCluster(name) {
    return this.open(`cluster ${name}`, state.clusters.get(name), { colour: colourOf(state.clusters.get(name).verdict), title: name, page: ["cluster", name] });
  }

  // Pairs that have failed over between the same two clusters share a problem.
  ofFailover(pair) {
    const problem = this.open(`failover ${JSON.stringify([pair.primary, pair.standby])}`, pair, { colour: "care", title: `${pair.standby} → ${pair.primary}`, page: ["cluster", pair.primary] });
    if (pair.last_failover?.automatic) problem.notes.push(`Pair ${pair.name}: ${pair.last_failover.text}.`);
    return problem;
  }

  addLink(link) {
    const pairs = pairsOfLink(link.name);
    const colour = linkColour(link);
    if (!isTrouble(colour) || awaitsRejoin(link) || pairs.some((pair) => pair.verdict === "MOVING" && link.verdict !== "BROKEN")) return;
    const [title, page] = [linkTitle(link), ["link", link.name]];
    const down = ["PAUSED", "BROKEN"].includes(link.verdict) ? undefined : [link.writes ?? link.to, link.reads].find(isDown);
    let problem = null;
    if (down !== undefined) problem = addStep(this.ofCluster(down), link);
    else if (link.silent_mirror) problem = this.open(`mirror ${link.silent_mirror}`, link, { colour, title: `mirror of domain ${link.silent_mirror}`, page: null });
    problem?.affected.push({ title, page });
    const cause = [link.cause, isLate(link) ? behind(link) + allowed(link) : ""].filter(Boolean).join("; ");
    const verdict = linkVerdict(link);
    this.ofLink.set(link.name, problem ?? this.open(`link ${link.name}`, link, { verdict, colour, title, page, cause, since_ms: verdict === "LATE" ? null : link.since_ms }));
  }

  // Warnings of one kind about one cluster or link share a card.
  addWarning(warning) {
    const { name, code, cause } = warning;
    const page = state.clusters.has(name) ? ["cluster", name] : state.links.has(name) ? ["link", name] : null;
    const problem = this.open(`warning ${code} ${name}`, warning, { verdict: "WARNING", colour: "care", title: name, page, since_ms: null });
    if (problem.cause !== cause) problem.notes.push(cause);
  }

  // The problem that explains why the pair is not ready, if there is one.
  behindPair(pair) {
    if (pair.verdict === "PRIMARY_LOST") return this.byCause.get(`cluster ${pair.primary}`);
    if (pair.verdict !== "NOT_READY" && pair.verdict !== "AT_RISK") return undefined;
    return [pair.link, ...pair.links].map((name) => this.ofLink.get(name)).find(Boolean) ?? [...pair.clusters, pair.witness].map((name) => this.byCause.get(`cluster ${name}`)).find(Boolean) ??
      this.byCause.get(`failover ${JSON.stringify([pair.primary, pair.standby])}`);
  }

  addPair(pair) {
    const colour = pairColour(pair);
    if (!isTrouble(colour) || isFailedOver(pair)) return;
    const known = this.behindPair(pair);
    if (!known) this.open(`pair ${pair.name}`, pair, { colour, title: pairTitle(pair), page: ["link", pair.link ?? pair.links[0]], cause: pair.cause || pair.problems[0] });
    else addStep(known, pair);
  }
}

// The worst come first.
export const problems = perVersion(() => {
  const found = new Problems();
  // An old primary that is down and still needed for other topics has a problem of its own.
  for (const pair of state.pairs.values())
    if (isFailedOver(pair) && (!isDown(pair.standby) || isReplaced(pair.standby))) found.ofFailover(pair);
  for (const cluster of state.clusters.values())
    if (isTrouble(colourOf(cluster.verdict)) && !isReplaced(cluster.name)) found.ofCluster(cluster.name);
  for (const link of state.links.values()) found.addLink(link);
  for (const pair of state.pairs.values()) found.addPair(pair);
  for (const backup of state.backups.values())
    if (isTrouble(colourOf(backup.verdict))) found.open(`backup ${backup.name}`, backup, { colour: colourOf(backup.verdict), title: `backup ${backup.name}`, page: null });
  for (const warning of state.answer?.warnings ?? []) found.addWarning(warning);
  // No row shows a pair that the topology file lacks, for example.
  if (!found.byCause.size && state.answer?.advice) found.open("topology", state.answer, { verdict: "AT_RISK", colour: "care", title: state.name, page: null, since_ms: null });
  return [...found.byCause.values()].sort(worstFirst((problem) => problem.colour));
});
