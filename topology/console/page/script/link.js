// One link: how far behind, where it stands still, where its groups would go on, what happened.

import { action } from "./confirm.js";
import { chart, lagPoints } from "./chart.js";
import { command, keep, lasting, link as linkTo, node, section, table, time, verdict } from "./elements.js";
import { eventList } from "./events.js";
import { ask, clock, state } from "./live.js";
import { pairCard } from "./pairs.js";
import { awaitsRejoin, isIdle, linkColour, pairsOfLink, stepOf } from "./problems.js";
import { allowed, behind, count, counted, linkVerdict, measured, sourcesOf, span } from "./words.js";

const LOOK_MS = 2000;
const GROUPS_MS = 10_000;
const SPAN_MS = 15 * 60 * 1000;
const EVENTS_SHOWN = 30;
const SOON_DAYS = 15;  // as in the alert

function actionsOf(link) {
  const isPaused = link.verdict === "PAUSED";
  const buttons = [isPaused
    ? action("Resume", { title: "Resume the link", path: "/v1/resume", link: link.name, explanation: "The link resumes from its last position. Nothing is lost unless records have expired at the source." })
    : action("Pause", { title: "Pause the link", path: "/v1/pause", link: link.name, explanation: `${link.writes ?? link.to} falls behind until the link is resumed. Records stay at ${link.reads}.` })];
  if (link.kind === "replica" && !isIdle(link) && !awaitsRejoin(link)) {
    buttons.push(action("Rehearse a failover", {
      title: "Rehearse with probes", path: "/v1/rehearse", link: link.name, done: () => { location.hash = "#/drills"; },
      explanation: `Checks whether ${link.to} could take over, and moves a probe topic there. Clients and their topics are not affected.`,
    }));
  }
  return node("div", "buttons", ...buttons);
}

function headOf(link) {
  const target = link.writes ?? link.to;
  const standbys = sourcesOf(link).filter((source) => source !== link.reads);
  const rests = link.or_from ? ` (${standbys.join(" and ")} ${standbys.length > 1 ? "are standbys" : "is the standby"})` : "";
  const lag = isIdle(link) ? "idle" : awaitsRejoin(link) ? "not replicating" : behind(link) + allowed(link);
  return node("div", "summary",
    node("h1", "", linkTo(link.reads, "cluster", link.reads), " → ", linkTo(target, "cluster", target), rests),
    node("p", "", verdict(linkVerdict(link), linkColour(link)), ...(linkVerdict(link) === "LATE" ? [] : [" for ", lasting(link.since_ms)]), ` · ${lag}`),
    node("p", "soft", `${link.name}: ${link.kind} of ${link.topics}`),
    link.cause ? node("p", "", link.cause) : null, ...link.warnings.map((warning) => node("p", "care", warning)),
    link.advice ? node("p", "", stepOf(link).text) : null, command(link.next), actionsOf(link));
}

function charts(place, history, link, rto) {
  const width = Math.max(260, place.clientWidth - 28);
  const to = clock();
  const frame = { from: to - SPAN_MS, to, width };
  const offsets = history.map(([at, value]) => ({ at, value }));
  const objective = link.rpo_ms === null ? null : { value: link.rpo_ms, text: `allowed: ${span(link.rpo_ms)}` };
  place.replaceChildren(
    node("h3", "", "Lag in time"), chart({ ...frame, title: `${behind(link)}; the last 15 minutes`, points: lagPoints(history), words: measured, least: 1000, objective }),
    node("h3", "", "Lag in offsets"), chart({ ...frame, height: 120, title: `lag in offsets: ${count(link.lag)}`, points: offsets, words: count }),
    node("p", "soft", [objective ? `Objective: lose at most ${span(link.rpo_ms)}` : "No RPO objective", rto ? `back within ${span(rto)}` : ""].filter(Boolean).join(", ") + ". Grey: not known."));
}

export function link(visit, name) {
  const head = node("div", "");
  const lags = node("div", "card");
  const trouble = node("p", "soft");
  const partitions = table("Stopped partitions first, then by replication lag", "Topic", "#Partition", "#Lag in time", "#Lag in offsets", "#Source end offset", "#Position", "Why it is stopped");
  const groups = table("Where consumers would resume if they moved now", "Group", "Name at the target", "#Partitions", "#Not replicated", "#Offsets read again");
  const certificates = table("The soonest to expire first", "Certificate", "Domain", "Expires", "#Days left");
  const events = eventList(({ action: what, resource }) => /^(link|pair|witness|drill)\./.test(what)
    && (resource === name || pairsOfLink(name).some((pair) => resource === pair.name || pair.links.includes(resource))));
  const changed = node("p", "soft");
  const topics = node("p", "soft");
  const pairs = node("ul", "pairs");
  const failover = section("Failover", pairs);
  const lagged = node("div", "", section("Lag", lags), section("Partitions", partitions, topics), section("Groups", groups, trouble));
  const certified = section("Certificates", certificates);
  visit.main.append(head, failover, lagged, section("Last events", changed, events), certified);
  let drawn = "";

  function update() {
    const row = state.links.get(name);
    if (!row && state.name) head.replaceChildren(node("h1", "bad", `The topology has no link ${name}`));
    failover.hidden = !pairsOfLink(name).length;
    keep(pairs, pairsOfLink(name), (pair) => pair.name, pairCard);
    lagged.hidden = !row || isIdle(row);
    const now = JSON.stringify(row && [row, linkColour(row), isIdle(row)]);
    if (row && now !== drawn) head.replaceChildren(headOf(row));
    drawn = now;
    events.update(EVENTS_SHOWN);
  }

  visit.every(LOOK_MS, async () => {
    const told = await ask("/v1/link", { name }).catch(() => null);
    if (!told || visit.isOver) return;
    charts(lags, told.history ?? [], told.link, told.rto_ms);
    partitions.hidden = !told.partitions.length;
    certified.hidden = !told.certificates.length;
    if (partitions.hidden) topics.textContent = told.link.lag === null ? "Currently unknown." : "None.";
    else topics.textContent = told.partitions_total > told.partitions.length ? `${told.partitions.length} of ${count(told.partitions_total)} partitions.` : "";
    // A mirror that has not seen the missing records reports 0 ms for them.
    partitions.update(told.partitions, (one) => `${one.topic}/${one.partition}`, (one) => [
      linkTo(one.topic, "topic", told.link.reads, one.topic), String(one.partition), one.lag === 0 ? "0 s" : span(one.lag_ms || null), count(one.lag), count(one.source_end), count(one.next), one.cause]);
    certificates.update(told.certificates, (one) => one.file + one.ends, (one) => [
      one.file, one.domain, node("time", "", one.ends), node("span", one.days < 7 ? "bad" : one.days < SOON_DAYS ? "care" : "", count(one.days))]);
    changed.replaceChildren(...(told.changed_by ? [`Last changed by ${told.changed_by}: `, time(told.changed_at_ms)] : []));
  });
  visit.every(GROUPS_MS, async () => {
    const told = await ask("/v1/link/groups", { name }).catch((failure) => ({ groups: [], failure }));
    if (visit.isOver) return;
    if (told.failure) trouble.textContent = `Currently unknown: ${told.failure.message}`;
    else if (told.pair_groups) trouble.textContent = `The pair's coordinator log replicates ${counted(told.pair_groups, "group")}, so their offsets are as current as the link.`;
    else trouble.textContent = told.groups.length ? "" : "No consumer group reads this link's topics.";
    groups.hidden = !told.groups.length;
    groups.update(told.groups, (one) => one.name, (one) => [
      linkTo(one.name, "group", state.links.get(name)?.reads ?? "", one.name), one.at_target, count(one.partitions), count(one.missing), one.again === null ? "" : count(one.again)]);
  });
  return update;
}
