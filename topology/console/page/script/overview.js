// The first page: what is wrong and what to type, the map, and the same as tables.

import { command, lasting, link as linkTo, node, section, table, verdict } from "./elements.js";
import { ask, state } from "./live.js";
import { sparkline } from "./chart.js";
import { ClusterMap } from "./map.js";
import { allowed, behind, colourOf, count, isLate, linkColour, linkVerdict, moment, span, worstFirst } from "./words.js";

const ROWS_SHOWN = 200;
const TROUBLES_SHOWN = 8;
const HISTORY_EVERY_MS = 10_000;

const clusterColour = (cluster) => colourOf(cluster.verdict);
const titleOf = (link) => `${link.or_from ? `${link.from} or ${link.or_from}` : link.from} → ${link.writes ?? link.to}`;

export function troubles() {
  const isTrouble = (colour) => colour === "bad" || colour === "care";
  return [
    ...[...state.clusters.values()].map((one) => ({ page: "cluster", title: one.name, colour: clusterColour(one), row: one })),
    ...[...state.links.values()].map((one) => ({ page: "link", title: titleOf(one), colour: linkColour(one), row: one })),
  ].filter((one) => isTrouble(one.colour)).sort(worstFirst((one) => one.colour));
}

function troubleCard({ page, title, colour, row }) {
  const isLink = page === "link";
  const late = isLink && isLate(row) ? behind(row) + allowed(row) : "";
  return node("li", `trouble ${colour}`,
    node("p", "", verdict(isLink ? linkVerdict(row) : row.verdict, colour), " ", linkTo(title, page, row.name), ...(isLink && linkVerdict(row) === "LATE" ? [] : [" for ", lasting(row.since_ms)])),
    node("p", "", [row.cause, late].filter(Boolean).join("; ") || "see its page"), command(row.next));
}

function summary(found) {
  const all = state.clusters.size + state.links.size;
  const unknown = [...state.clusters.values(), ...state.links.values()].some((one) => !one.verdict);
  if (found.length) {
    return node("div", "summary",
      node("h1", found[0].colour, `${found.length} of ${count(all)} need attention`),
      node("ul", "troubles", ...found.slice(0, TROUBLES_SHOWN).map(troubleCard)),
      found.length > TROUBLES_SHOWN ? node("p", "soft", `and ${count(found.length - TROUBLES_SHOWN)} more, below`) : null);
  }
  return node("div", "summary", node("h1", unknown ? "none" : "good", unknown ? "Asking the clusters …" : "No problems"),
    node("p", "soft", `${count(state.clusters.size)} clusters, ${count(state.links.size)} links`));
}

function finder(changed) {
  const input = node("input", "");
  input.type = "search";
  input.addEventListener("input", changed);
  return input;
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

export function overview(visit) {
  const top = node("div", "");
  const map = new ClusterMap();
  const links = table("Worst first", "Link", "Verdict", "#Behind", "Last 15 minutes", "Details");
  const clusters = table("Worst first", "Cluster", "Verdict", "#Brokers up", "#Partitions", "Needs attention");
  const events = table("As this console has seen them", "When", "What", "Before", "Since then", "Why");
  const calm = node("p", "soft", "No events since this console started.");
  const findLink = finder(() => update());
  const findCluster = finder(() => update());
  visit.main.append(top, section("Map", map.element), section("Links", findLink, links), section("Clusters", findCluster, clusters),
    section("Last events", calm, events));
  let history = {};
  let drawn = "";

  const linkCells = (link) => [
    [linkTo(titleOf(link), "link", link.name), node("small", "", `${link.kind} of ${link.topics}`)],
    verdict(linkVerdict(link), linkColour(link)),
    [span(link.lag === 0 ? 0 : link.lag_ms), node("small", "", link.lag === null ? `records unknown${link.last_lag === null ? "" : `, were ${count(link.last_lag)}`}` : `${count(link.lag)} records`)],
    sparkline(history[link.name] ?? [], link.rpo_ms), [link.cause, command(link.next)]];
  const clusterCells = (cluster) => [
    [linkTo(cluster.name, "cluster", cluster.name), node("small", "", `domain ${cluster.domain}`)], verdict(cluster.verdict),
    `${cluster.brokers.filter((broker) => broker.state === "up").length} of ${cluster.brokers.length}`, count(cluster.partitions),
    cluster.findings.map((finding) => node("div", "", finding.what, command(finding.next)))];
  const eventCells = (event) => [moment(event.at_ms), linkTo(event.name, event.list.slice(0, -1), event.name), verdict(event.was), verdict(event.verdict), event.cause];

  function update() {
    const found = troubles();
    const now = JSON.stringify([found, state.clusters.size, state.links.size, state.name, [...state.clusters.values()].some((one) => !one.verdict)]);
    if (now !== drawn) top.replaceChildren(summary(found));
    drawn = now;
    const allClusters = [...state.clusters.values()];
    const allLinks = [...state.links.values()];
    map.update(allClusters, allLinks);
    links.update(select(allLinks, linkColour, findLink).map((link) => ({ ...link, samples: history[link.name]?.length, newest: history[link.name]?.at(-1) })), (link) => link.name, linkCells);
    clusters.update(select(allClusters, clusterColour, findCluster), (cluster) => cluster.name, clusterCells);
    events.hidden = !state.events.length;
    calm.hidden = !events.hidden;
    events.update(state.events.slice(0, 12), (event) => `${event.at_ms}${event.list}${event.name}`, eventCells);
    offer(findLink, "link", allLinks.length);
    offer(findCluster, "cluster", allClusters.length);
  }
  visit.every(HISTORY_EVERY_MS, async () => {
    history = await ask("/v1/history").catch(() => history);
    if (!visit.isOver) update();
  });
  return update;
}
