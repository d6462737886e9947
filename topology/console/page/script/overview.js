// The first page: the three lines of the status, one card for each cause, and the map. The tables are folded below it.

import { command, facts, foldedSection, keep, lasting, link as linkTo, node, prose, searchBox, section, table, verdict } from "./elements.js";
import { ask, state } from "./live.js";
import { sparkline } from "./chart.js";
import { eventList } from "./events.js";
import { ClusterMap } from "./map.js";
import { pairCard, roleBadge, rolesOf } from "./pairs.js";
import { awaitsRejoin, clusterColour, isIdle, linkColour, pairColour, problems } from "./problems.js";
import { colourOf, count, counted, linkTitle, linkVerdict, span, worstFirst } from "./words.js";

const ROWS_SHOWN = 200;
const PROBLEMS_SHOWN = 8;
const AFFECTED_SHOWN = 3;
const EVENTS_SHOWN = 8;
const PAIRS_SHOWN = 12;
const HISTORY_EVERY_MS = 10_000;

const SOCKET_ERROR = /(?:^|: )((?:CONNECTION_[A-Z]+|DEADLINE_EXCEEDED|NETWORK_EXCEPTION): .*)/s;

// A socket error is folded away behind the words that lead to it.
function causeLine(words) {
  const [before, error] = words.split(SOCKET_ERROR);
  return error ? node("details", "", node("summary", "", before || "a connection fails"), node("p", "soft", error)) : node("p", "", ...prose(words));
}

function problemCard({ verdict: word, colour, title, page, since_ms: since, cause, notes, steps, affected }) {
  const named = affected.slice(0, AFFECTED_SHOWN).flatMap((one, at) => [at ? ", " : "", linkTo(one.title, ...one.page)]);
  const others = affected.length > AFFECTED_SHOWN ? ` and ${count(affected.length - AFFECTED_SHOWN)} more` : "";
  return node("li", `trouble ${colour}`,
    node("p", "", verdict(word, colour), " ", page ? linkTo(title, ...page) : title, since === null ? null : node("span", "soft", " for ", lasting(since))),
    ...[cause, ...notes].filter(Boolean).map(causeLine),
    affected.length ? node("p", "", `Affects ${counted(affected.length, "link")}: `, ...named, others) : null,
    ...steps.flatMap((step) => [step.text ? node("p", "step", ...prose(step.text)) : null, command(step.next)]));
}

// The first three lines of `sealane status`.
function answerLines(answer) {
  const checking = "checking …";
  const lines = facts(["Writes", answer?.writes ?? checking], ["Protected", answer?.protected ?? checking],
    ["Next", answer ? answer.advice || "nothing to do" : checking, command(answer?.next)]);
  lines.classList.add("answer");
  return lines;
}

function summary(found, isAsking) {
  if (found.length) {
    const isFailover = found[0].verdict === "FAILED_OVER" && found.every((problem) => ["FAILED_OVER", "WARNING"].includes(problem.verdict));
    return node("div", "summary",
      node("h1", found[0].colour, isFailover ? "Failed over; no standby yet" : counted(found.length, "problem")), answerLines(state.answer),
      node("ul", "troubles", ...found.slice(0, PROBLEMS_SHOWN).map(problemCard)),
      found.length > PROBLEMS_SHOWN ? node("p", "soft", `and ${count(found.length - PROBLEMS_SHOWN)} more, below`) : null);
  }
  return node("div", "summary", node("h1", isAsking ? "none" : "good", isAsking ? "Asking the clusters …" : "No problems"), answerLines(state.answer),
    node("p", "soft", `${counted(state.clusters.size, "cluster")}, ${counted(state.links.size, "link")}`));
}

function offer(finding, what, all) {
  finding.hidden = all <= 20;
  const words = all > ROWS_SHOWN ? `${ROWS_SHOWN} of ${count(all)} shown; find a ${what}` : `Find a ${what}`;
  if (finding.placeholder === words) return;
  finding.placeholder = words;
  finding.setAttribute("aria-label", words);
}

// Worst first; of very many, those that are looked for.
function select(rows, colour, finding) {
  const wanted = finding.value.toLowerCase();
  const fits = rows.filter((row) => row.name.toLowerCase().includes(wanted));
  return fits.sort(worstFirst(colour)).slice(0, ROWS_SHOWN);
}

function lagCell(link, idle) {
  if (idle) return node("span", "none", "idle");
  if (awaitsRejoin(link)) return "unknown";
  if (link.lag === null) return ["unknown", link.last_lag === null ? null : node("small", "", `last known: ${counted(link.last_lag, "offset")}`)];
  return [span(link.lag === 0 ? 0 : link.lag_ms), node("small", "", counted(link.lag, "offset"))];
}

const clusterCells = ({ cluster, colour, roles }) => [
  [linkTo(cluster.name, "cluster", cluster.name), node("small", "", `domain ${cluster.domain}`)], verdict(cluster.verdict, colour), roles.map(roleBadge),
  cluster.brokers.every((broker) => broker.state === "unknown") ? "unknown" : `${cluster.brokers.filter((broker) => broker.state === "up").length} of ${cluster.brokers.length}`,
  count(cluster.partitions), cluster.findings.map((finding) => node("div", "", finding.what))];

const backupCells = (backup) => [
  [backup.name, node("small", "", `backup of ${backup.topics}`)], verdict(backup.verdict, colourOf(backup.verdict)), backup.lag_ms === null ? "unknown" : span(backup.lag_ms),
  [backup.cause, ...backup.warnings].filter(Boolean).map((words) => node("div", "", words))];

// A pair has one row: the link from its primary. Its other link has one only while that needs attention.
function withPairs(links) {
  const pairs = new Map([...state.pairs.values()].filter((pair) => (pair.declared || pair.far_of) && pair.link).flatMap((pair) => pair.links.map((name) => [name, pair])));
  const isSpare = (link) => pairs.has(link.name) && pairs.get(link.name).link !== link.name && isIdle(link) && linkColour(link) === "none";
  return links.filter((link) => !isSpare(link)).map((link) => ({ ...link, pair: pairs.get(link.name)?.far_of ?? pairs.get(link.name)?.name }));
}

export function overview(visit) {
  const top = node("div", "");
  const map = new ClusterMap();
  const pairs = node("ul", "pairs");
  const morePairs = node("p", "soft");
  const links = table("Worst first", "Link", "Verdict", "#Lag", "Last 15 minutes", "+Details");
  const clusters = table("Worst first", "Cluster", "Verdict", "Role", "#Brokers up", "#Partitions", "+Needs attention");
  const events = eventList();
  const findLink = searchBox("Find a link", () => update());
  const findCluster = searchBox("Find a cluster", () => update());
  const failover = foldedSection("Failover", pairs, morePairs);
  const linked = foldedSection("Links", findLink, links);
  const backups = table("By name", "Backup", "Verdict", "#Age of the newest point", "+Details");
  const backedUp = foldedSection("Backups", backups);
  visit.main.append(top, section("Map", map.element), failover, linked, backedUp, foldedSection("Clusters", findCluster, clusters), foldedSection("Last events", events));
  let history = {};
  let drawn = "";

  const linkCells = ({ link, colour, idle }) => [
    [linkTo(linkTitle(link), "link", link.name), node("small", "", link.pair ? `pair ${link.pair}: ${link.topics}` : `${link.kind} of ${link.topics}`)], verdict(linkVerdict(link), colour),
    lagCell(link, idle), idle || awaitsRejoin(link) ? "" : sparkline(history[link.name] ?? [], link.rpo_ms),
    [link.cause, ...(link.warnings ?? [])].filter(Boolean).map((words) => node("div", "", words))];

  function update() {
    const [allClusters, allLinks, allPairs] = [state.clusters, state.links, state.pairs].map((rows) => [...rows.values()]);
    const isAsking = !state.name || !state.answer || [...allClusters, ...allLinks, ...allPairs].some((one) => !one.verdict);
    const now = JSON.stringify([problems().slice(0, PROBLEMS_SHOWN), problems().length, allClusters.length, allLinks.length, isAsking, state.answer]);
    if (now !== drawn) top.replaceChildren(summary(problems(), isAsking));
    drawn = now;
    map.update(allClusters, allLinks);
    failover.hidden = !allPairs.length;
    keep(pairs, allPairs.sort((a, b) => worstFirst(pairColour)(a, b) || b.declared - a.declared).slice(0, PAIRS_SHOWN), (pair) => pair.name, pairCard);
    morePairs.textContent = allPairs.length > PAIRS_SHOWN ? `and ${count(allPairs.length - PAIRS_SHOWN)} more, each on the page of its link` : "";
    linked.hidden = !allLinks.length;
    const rank = (link) => (linkColour(link) === "none" && isIdle(link) ? "idle" : linkColour(link));
    links.update(select(withPairs(allLinks), rank, findLink).map((link) => ({ link, colour: linkColour(link), idle: isIdle(link), newest: history[link.name]?.at(-1) })), (one) => one.link.name, linkCells);
    clusters.update(select(allClusters, clusterColour, findCluster).map((cluster) => ({ cluster, colour: clusterColour(cluster), ...rolesOf(cluster.name) })), (one) => one.cluster.name, clusterCells);
    backedUp.hidden = !state.backups.size;
    backups.update([...state.backups.values()], (backup) => backup.name, backupCells);
    events.update(EVENTS_SHOWN);
    offer(findLink, "link", allLinks.length);
    offer(findCluster, "cluster", allClusters.length);
  }
  visit.every(HISTORY_EVERY_MS, async () => {
    history = await ask("/v1/history").catch(() => history);
    if (!visit.isOver) update();
  });
  return update;
}
