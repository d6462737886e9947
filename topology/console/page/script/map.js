// The map: domains as areas, clusters with their roles and brokers, and links as arrows. Records flow from left to
// right, or from top to bottom where the page is too narrow for that.

import { address, drawing, keep, node, time, verdict } from "./elements.js";
import { foldFleets } from "./fleets.js";
import { state } from "./live.js";
import { roleBadge, rolesOf } from "./pairs.js";
import { awaitsRejoin, clusterColour, isIdle, isTrouble, linkColour, pairsOfLink } from "./problems.js";
import { behind, linkVerdict, placeLabel, sourcesOf, verdictText, worstFirst } from "./words.js";

const LABELS_UP_TO = 24;  // more would hide the map
const BROKERS_UP_TO = 12;
const COLUMNS_UP_TO = 6;
// In pixels.
const COLUMN_WIDTH = 160;
const COLUMN_GAP = 120;
const TIP = 9;
const LABEL_HEIGHT = 34;
const LETTER_WIDTH = { upper: 9.2, lower: 7.2 };
// How far apart the ends of lines are, and how far from a column a line passes it.
const ROOM = { across: { ends: 38, passing: 24 }, down: { ends: 96, passing: 46 } };

// One line for each direction in which records flow between two clusters; it shows the worst of its links. A link
// that reads from a primary with a standby also has a thin line from the standby.
function linesOf(links) {
  const lines = new Map();
  for (const link of links.filter((one) => !isIdle(one)).sort(worstFirst(linkColour))) {
    for (const from of sourcesOf(link)) {
      const line = { from, to: link.writes ?? link.to, link, rests: Boolean(link.or_from) && from !== link.reads };
      const key = JSON.stringify([line.from, line.to]);
      if (!lines.has(key) || (lines.get(key).rests && !line.rests)) lines.set(key, line);
    }
  }
  return [...lines.values()];
}

// How many links lie before a cluster: what feeds others stands to the left of them. The places
// follow the topology, so a reverse link or a failover does not move them.
function columnsOf(clusters, links) {
  const seen = new Set();
  const lines = links.flatMap((link) => [link.from, link.or_from].filter(Boolean).map((from) => ({ from, to: link.to })))
    .filter(({ from, to }) => !seen.has(JSON.stringify([to, from])) && seen.add(JSON.stringify([from, to])));
  const column = new Map(clusters.map((cluster) => [cluster.name, 0]));
  for (let round = 0; round < clusters.length; ++round) {
    let moved = false;
    for (const { from, to } of lines) {
      const wanted = column.get(from) + 1;
      if (column.get(to) >= wanted || wanted >= Math.min(clusters.length, COLUMNS_UP_TO)) continue;
      column.set(to, wanted);
      moved = true;
    }
    if (!moved) break;
  }
  return column;
}

const isReverse = (link) => pairsOfLink(link.name).some((pair) => pair.links.indexOf(link.name) > 0);

function brokerMarks(brokers) {
  const shown = brokers.length > BROKERS_UP_TO ? brokers.filter((broker) => broker.state !== "up") : brokers;
  const up = brokers.filter((broker) => broker.state === "up").length;
  const marks = shown.slice(0, BROKERS_UP_TO).map((broker) => {
    const one = node("i", { up: "good", fenced: "bad", away: "bad" }[broker.state] ?? "none", String(broker.id));
    one.title = `broker ${broker.id}: ${broker.state}`;
    return one;
  });
  if (shown !== brokers) marks.unshift(node("span", "", `${up} of ${brokers.length} up`));
  return node("span", "brokers", ...marks);
}

function fleetCard({ cluster: { name, title, members, verdict: word }, colour, isWritten }) {
  const card = node("div", `cluster fleet ${colour}`, node("b", "", title), node("span", "place", `${members.slice(0, 2).join(", ")}, …`),
    isWritten ? node("span", "written", "Clients write here") : null, verdict(word, colour));
  card.dataset.cluster = name;
  return card;
}

// Only the last tier of an aggregate has such a time.
function completeness(untilMs) {
  if (untilMs === undefined) return null;
  return node("span", "place complete", ...(untilMs === null ? ["Completeness unknown"] : ["Complete until ", time(untilMs)]));
}

function clusterCard({ cluster, colour, roles, isWritten, untilMs }) {
  if (cluster.members) return fleetCard({ cluster, colour, isWritten });
  const card = node("a", `cluster ${colour}`, node("span", "", node("b", "", cluster.name), " ", node("span", "place", placeLabel(cluster))),
    roles.length ? node("span", "roles", ...roles.map(roleBadge)) : null,
    isWritten ? node("span", "written", "Clients write here") : null, verdict(cluster.verdict, colour), completeness(untilMs), brokerMarks(cluster.brokers));
  card.href = address("cluster", cluster.name);
  card.dataset.cluster = cluster.name;
  return card;
}

// Gives each line its two ends, {place, side, along, across}. Ends on one side of a card are spread, in an order
// that keeps their lines from crossing.
function placeEnds(lines, room) {
  const sides = new Map();
  const add = (place, side, towards) => {
    const end = { side, along: side > 0 ? place.end : place.begin, towards };
    const key = `${place.name} ${side}`;
    (sides.get(key) ?? sides.set(key, { place, ends: [] }).get(key)).ends.push(end);
    return end;
  };
  for (const line of lines) {
    const direction = Math.sign(line.target.column - line.source.column);
    line.start = add(line.source, direction || 1, line.lane?.across ?? line.target.middle);
    line.finish = add(line.target, -direction || 1, line.lane?.across ?? line.source.middle);
  }
  for (const { place, ends } of sides.values()) {
    const step = Math.min(room.ends, place.size / ends.length);
    ends.sort((a, b) => a.towards - b.towards).forEach((end, at) => { end.across = place.middle + (at - (ends.length - 1) / 2) * step; });
  }
}

// Where a line passes the columns between its ends; null if there are none.
function laneOf({ source, target }, columns, room) {
  const between = columns.slice(Math.min(source.column, target.column) + 1, Math.max(source.column, target.column));
  if (!between.length) return null;
  const low = Math.min(...between.map((one) => one.low)) - room.passing;
  const high = Math.max(...between.map((one) => one.high)) + room.passing;
  const span = [between[0].begin, between.at(-1).end];
  const across = source.middle <= (low + high) / 2 ? low : high;
  return { across, along: source.column < target.column ? span : span.reverse() };
}

export class ClusterMap {
  constructor() {
    this.lines = drawing("svg", { class: "lines", "aria-hidden": "true" });
    this.columns = node("div", "columns");
    this.element = node("div", "map", this.lines, this.columns);
    this.shape = "";
    this.drawn = "";
    // Drawing may change the map's height, which an observer must not do at once.
    new ResizeObserver(() => requestAnimationFrame(() => this.drawLines())).observe(this.element);
  }

  update(allClusters, allLinks) {
    const { clusters, links } = foldFleets(allClusters, allLinks);
    this.links = linesOf(links);
    const shape = JSON.stringify([clusters.map((one) => [one.name, one.domain, one.area]), links.map((one) => [one.from, one.to])]);
    if (shape !== this.shape) this.layOut(clusters, links);
    this.shape = shape;
    const fed = new Set(links.flatMap((link) => [link.to, link.or_to]));
    const feeding = new Set(links.map((link) => link.from));
    const untilMs = new Map(Object.entries(state.complete_until_ms ?? {}));
    const cardOf = (cluster) => {
      const { roles, isWritten } = rolesOf(cluster.name);
      const isOrigin = roles.every((one) => one.role === "Witness") && feeding.has(cluster.name) && !fed.has(cluster.name) && cluster.verdict !== "UNAVAILABLE";
      return { cluster, colour: clusterColour(cluster), roles, isWritten: isWritten || isOrigin, untilMs: untilMs.get(cluster.name) };
    };
    for (const [domain, place] of this.domains)
      keep(place, clusters.filter((cluster) => domain === cluster.domain + this.column.get(cluster.name)).map(cardOf), (one) => one.cluster.name, clusterCard);
    this.drawLines();
  }

  // The rows arrive sorted by name, so the links that lead away from an original primary are put first.
  layOut(clusters, links) {
    this.column = columnsOf(clusters, links.toSorted((a, b) => isReverse(a) - isReverse(b)));
    this.domains = new Map();
    const columns = [];
    for (const cluster of clusters) {
      const at = this.column.get(cluster.name);
      const key = cluster.domain + at;
      if (this.domains.has(key)) continue;
      const cards = node("div", "cards");
      this.domains.set(key, cards);
      (columns[at] ??= node("div", "column")).append(node("div", "domain", node("h3", "", cluster.area ?? `domain ${cluster.domain}`), cards));
    }
    this.columns.replaceChildren(...columns.filter(Boolean));
  }

  // Positions are measured along the flow (begin, end) and across it (low, high, middle).
  measure(isDown) {
    const map = this.element.getBoundingClientRect();
    const boxOf = (element) => {
      const box = element.getBoundingClientRect();
      const [x, y] = [[box.left - map.left, box.right - map.left], [box.top - map.top, box.bottom - map.top]];
      const [[begin, end], [low, high]] = isDown ? [y, x] : [x, y];
      return { begin, end, low, high, middle: (low + high) / 2, size: high - low };
    };
    const places = new Map();
    const columns = [...this.columns.children].map((element, column) => {
      for (const card of element.querySelectorAll("[data-cluster]")) {
        // From above, a line would cross the domain's name on its way to the card.
        const outline = isDown && card.parentElement.childElementCount === 1 ? card.closest(".domain") : card;
        places.set(card.dataset.cluster, { ...boxOf(outline), name: card.dataset.cluster, column });
      }
      const domains = [...element.children].map(boxOf);
      return { ...boxOf(element), low: Math.min(...domains.map((one) => one.low)), high: Math.max(...domains.map((one) => one.high)) };
    });
    return { places, columns };
  }

  drawLines() {
    if (!this.links || !this.element.isConnected) return;
    const count = this.columns.childElementCount;
    const isDown = this.element.clientWidth < count * COLUMN_WIDTH + (count - 1) * COLUMN_GAP;
    this.element.classList.toggle("down", isDown);
    this.element.classList.toggle("passed", this.links.some(({ from, to }) => Math.abs(this.column.get(from) - this.column.get(to)) > 1));
    const { places, columns } = this.measure(isDown);
    const looks = this.links.map(({ from, to, link, rests }) => ({
      from, to, rests, colour: rests ? "none" : linkColour(link), waits: awaitsRejoin(link),
      words: rests || !isTrouble(linkColour(link)) ? [] : awaitsRejoin(link) ? ["not", "replicating"] : [verdictText(linkVerdict(link)), behind(link)],
    }));
    const drawn = JSON.stringify([[...places.values()], looks]);
    if (drawn === this.drawn) return;
    this.drawn = drawn;
    const room = isDown ? ROOM.down : ROOM.across;
    const lines = looks.map((look) => ({ ...look, source: places.get(look.from), target: places.get(look.to) })).filter((line) => line.source && line.target);
    for (const line of lines) line.lane = laneOf(line, columns, room);
    placeEnds(lines, room);
    const point = (along, across) => (isDown ? [across, along] : [along, across]);
    const labels = labelsOf(lines, point);
    const arrows = lines.map(({ from, to, start, finish, lane, colour, rests, waits }) => ({ from, to, start, finish, lane, colour, rests, waits }));
    keep(this.lines, arrows, ({ from, to }) => JSON.stringify([from, to, isDown]), (arrow) => arrowOf(arrow, point));
    this.lines.append(...labels);
  }
}

function arrowOf({ start, finish, lane, colour, rests, waits }, point) {
  const at = (along, across) => point(along, across).map((number) => number.toFixed(1)).join(" ");
  const curve = (from, to) => {
    const bend = Math.max(40, Math.abs(to.along - from.along) / 2);
    return `C${at(from.along + bend * from.side, from.across)} ${at(to.along + bend * to.side, to.across)} ${at(to.along, to.across)}`;
  };
  const neck = { ...finish, along: finish.along + TIP * finish.side };
  const middle = lane
    ? curve(start, { along: lane.along[0], across: lane.across, side: finish.side }) + `L${at(lane.along[1], lane.across)}` +
      curve({ along: lane.along[1], across: lane.across, side: start.side }, neck)
    : curve(start, neck);
  return drawing("g", { class: `${colour}${rests ? " rests" : ""}${waits ? " waits" : ""}` },
    drawing("path", { d: `M${at(start.along, start.across)}${middle}` }),
    drawing("path", { class: "tip", d: `M${at(neck.along, neck.across - 6)}L${at(finish.along, finish.across)}L${at(neck.along, neck.across + 6)}Z` }));
}

// The worst lines come first. Lines into one cluster share a label that says the same, and no label covers another.
function labelsOf(lines, point) {
  const labels = [];
  for (const { to, start, finish, lane, colour, words } of lines) {
    if (!words.length || labels.length === LABELS_UP_TO || labels.some((one) => one.to === to && one.words[0] === words[0])) continue;
    const [x, y] = lane ? point((lane.along[0] + lane.along[1]) / 2, lane.across) : point((start.along + finish.along + TIP * finish.side) / 2, (start.across + finish.across) / 2);
    const width = Math.max(...words.map((word) => word.length * LETTER_WIDTH[word === word.toUpperCase() ? "upper" : "lower"])) + 6;
    const isFree = (at) => labels.every((one) => Math.abs(one.x - x) >= (one.width + width) / 2 || Math.abs(one.y - at) >= LABEL_HEIGHT);
    const free = [y, y + LABEL_HEIGHT, y - LABEL_HEIGHT].find(isFree);
    if (free !== undefined) labels.push({ to, x, y: free, width, colour, words });
  }
  return labels.flatMap(({ x, y, width, colour, words }) => [drawing("rect", { x: x - width / 2, y: y - LABEL_HEIGHT / 2, width, height: LABEL_HEIGHT, rx: 6 }),
    ...words.map((word, at) => drawing("text", { x, y: y - 3 + at * 14, class: colour }, word))]);
}
