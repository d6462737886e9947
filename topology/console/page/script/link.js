// One link: how far behind, where it stands still, where its groups would go on, what happened.

import { action } from "./confirm.js";
import { chart } from "./chart.js";
import { command, lasting, link as linkTo, node, section, table, verdict } from "./elements.js";
import { ask, clock, state } from "./live.js";
import { allowed, behind, count, linkColour, linkVerdict, moment, span } from "./words.js";

const LOOK_MS = 2000;
const GROUPS_MS = 10_000;
const SPAN_MS = 15 * 60 * 1000;
const SOON_DAYS = 30;

function actionsOf(link) {
  const isPaused = link.verdict === "PAUSED";
  const buttons = [isPaused
    ? action("Resume", { title: "Resume the link", path: "/v1/resume", link: link.name, explanation: "The link resumes from its last position. Nothing is lost unless records have expired at the source." })
    : action("Pause", { title: "Pause the link", path: "/v1/pause", link: link.name, explanation: `${link.writes ?? link.to} falls behind until the link is resumed. Records stay at ${link.reads}.` })];
  if (link.kind === "replica") {
    buttons.push(action("Rehearse a failover", {
      title: "Rehearse with probes", path: "/v1/rehearse", link: link.name, done: () => { location.hash = "#/drills"; },
      explanation: `Checks whether ${link.to} could take over, and moves a probe topic there. Clients and their topics are not affected.`,
    }));
  }
  return node("div", "buttons", ...buttons);
}

function headOf(link) {
  const target = link.writes ?? link.to;
  const rests = link.or_from ? ` (${link.reads === link.from ? link.or_from : link.from} rests)` : "";
  return node("div", "summary",
    node("h1", "", linkTo(link.reads, "cluster", link.reads), " → ", linkTo(target, "cluster", target), rests),
    node("p", "", verdict(linkVerdict(link), linkColour(link)), ...(linkVerdict(link) === "LATE" ? [] : [" for ", lasting(link.since_ms)]), ` · ${behind(link)}${allowed(link)}`),
    node("p", "soft", `${link.name}: ${link.kind} of ${link.topics}`),
    link.cause ? node("p", "", link.cause) : null, command(link.next), actionsOf(link));
}

function charts(place, history, link, rto) {
  const width = Math.max(320, place.clientWidth);
  const to = clock();
  const frame = { from: to - SPAN_MS, to, width };
  const pick = (at) => history.map((sample) => ({ at: sample[0], value: sample[at] }));
  const objective = link.rpo_ms === null ? null : { value: link.rpo_ms, text: `allowed: ${span(link.rpo_ms)}` };
  place.replaceChildren(
    node("h3", "", "Seconds behind"), chart({ ...frame, title: `${behind(link)}; the last 15 minutes`, points: pick(2), words: span, objective }),
    node("h3", "", "Records behind"), chart({ ...frame, height: 120, title: `${count(link.lag)} records behind`, points: pick(1), words: count }),
    node("p", "soft", [objective ? `Objective: lose at most ${span(link.rpo_ms)}` : "No RPO objective", rto ? `back within ${span(rto)}` : ""].filter(Boolean).join(", ") + ". Grey: not known."));
}

export function link(visit, name) {
  const head = node("div", "");
  const lags = node("div", "card");
  const trouble = node("p", "soft");
  const partitions = table("Stopped partitions first, then by replication lag", "Topic", "#Partition", "#Behind", "#Records", "#Source end offset", "#Position", "Why it is stopped");
  const groups = table("Where consumers would resume if they moved now", "Group", "There", "#Partitions", "#Not replicated", "#Records read again");
  const certificates = table("The soonest to expire first", "Certificate", "Domain", "Ends", "#Days left");
  const events = table("As this console has seen them", "When", "Before", "Since then", "Why", "Next step");
  const topics = node("p", "soft");
  visit.main.append(head, section("Lag", lags), section("Partitions", topics, partitions), section("Groups", trouble, groups),
    section("Last events", events), section("Certificates", certificates));
  let drawn = "";

  function update() {
    const row = state.links.get(name);
    if (!row && state.name) head.replaceChildren(node("h1", "bad", `The topology has no link ${name}`));
    const now = JSON.stringify(row);
    if (row && now !== drawn) head.replaceChildren(headOf(row));
    drawn = now;
  }

  visit.every(LOOK_MS, async () => {
    const told = await ask("/v1/link", { name }).catch(() => null);
    if (!told || visit.isOver) return;
    charts(lags, told.history ?? [], told.link, told.rto_ms);
    topics.textContent = told.partitions_total > told.partitions.length ? `${told.partitions.length} of ${count(told.partitions_total)}` : "";
    partitions.update(told.partitions, (one) => `${one.topic}/${one.partition}`, (one) => [
      linkTo(one.topic, "topic", told.link.reads, one.topic), String(one.partition), one.lag === 0 ? "0 s" : span(one.lag_ms), count(one.lag), count(one.source_end), count(one.next), one.cause]);
    certificates.update(told.certificates, (one) => one.file + one.ends, (one) => [
      one.file, one.domain, one.ends, node("span", one.days < 7 ? "bad" : one.days < SOON_DAYS ? "care" : "", count(one.days))]);
    const changed = told.changed_by ? [{ at_ms: told.changed_at_ms, was: "", verdict: "", cause: `changed by ${told.changed_by}`, next: "" }] : [];
    const all = [...told.events, ...changed].sort((a, b) => b.at_ms - a.at_ms);
    events.update(all, (one) => `${one.at_ms}${one.verdict}`, (one) => [
      moment(one.at_ms), one.was ? verdict(one.was) : "", one.verdict ? verdict(one.verdict) : "", one.cause, command(one.next)]);
  });
  visit.every(GROUPS_MS, async () => {
    const told = await ask("/v1/link/groups", { name }).catch((failure) => ({ groups: [], failure }));
    if (visit.isOver) return;
    trouble.textContent = told.failure ? `Currently unknown: ${told.failure.message}` : told.groups.length ? "" : "No consumer group reads this link's topics.";
    groups.update(told.groups, (one) => one.name, (one) => [
      linkTo(one.name, "group", state.links.get(name)?.reads ?? "", one.name), one.at_target, count(one.partitions), count(one.missing), one.again === null ? "" : count(one.again)]);
  });
  return update;
}
