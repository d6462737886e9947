// The map: domains as areas, clusters with their brokers, links as lines from left to right.

import { address, drawing, keep, node, verdict } from "./elements.js";
import { behind, colourOf, linkColour, linkVerdict } from "./words.js";

const LABELS_UP_TO = 24;  // more lines than that would hide the map
const BROKERS_UP_TO = 12;

// A link that reads from a pair of clusters has a line from each; the one that rests is thin.
// Lines end at the cluster that the link writes now.
function linesOf(links) {
  return links.flatMap((link) => [link.from, link.or_from].filter(Boolean).map((from) => ({
    from, to: link.writes ?? link.to, link, rests: link.or_from !== null && link.or_from !== undefined && from !== link.reads,
  })));
}

// How many links lie before a cluster: what feeds others stands to the left of them. The places
// follow the topology, so a reverse link or a failover does not move them.
function columnsOf(clusters, all) {
  const planned = all.map(({ from, link }) => ({ from, to: link.to }));
  const lines = planned.filter((line, at) => !planned.slice(0, at).some((one) => one.from === line.to && one.to === line.from));
  const column = new Map(clusters.map((cluster) => [cluster.name, 0]));
  for (let round = 0; round < clusters.length; ++round) {
    let moved = false;
    for (const { from, to } of lines) {
      const wanted = column.get(from) + 1;
      if (column.get(to) >= wanted || wanted >= Math.min(clusters.length, 6)) continue;
      column.set(to, wanted);
      moved = true;
    }
    if (!moved) break;
  }
  return column;
}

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

function clusterCard(cluster) {
  const place = [cluster.datacenter, cluster.kind === "kafka" ? "Apache Kafka" : ""].filter(Boolean).join(" · ");
  const card = node("a", `cluster ${colourOf(cluster.verdict)}`, node("b", "", cluster.name),
    node("span", "place", place), verdict(cluster.verdict), brokerMarks(cluster.brokers));
  card.href = address("cluster", cluster.name);
  card.dataset.cluster = cluster.name;
  return card;
}

export class ClusterMap {
  constructor() {
    this.lines = drawing("svg", { class: "lines", "aria-hidden": "true" });
    this.columns = node("div", "columns");
    this.element = node("div", "map", this.lines, this.columns);
    this.shape = "";
    this.drawn = "";
    new ResizeObserver(() => this.drawLines()).observe(this.element);
  }

  update(clusters, links) {
    this.links = linesOf(links);
    const shape = JSON.stringify([clusters.map((one) => [one.name, one.domain]), this.links.map((one) => [one.from, one.to])]);
    if (shape !== this.shape) this.layOut(clusters);
    this.shape = shape;
    for (const [domain, place] of this.domains)
      keep(place, clusters.filter((cluster) => domain === cluster.domain + this.column.get(cluster.name)), (one) => one.name, clusterCard);
    this.drawLines();
  }

  layOut(clusters) {
    this.column = columnsOf(clusters, this.links);
    this.domains = new Map();
    const columns = [];
    for (const cluster of clusters) {
      const at = this.column.get(cluster.name);
      const key = cluster.domain + at;
      if (this.domains.has(key)) continue;
      const cards = node("div", "cards");
      this.domains.set(key, cards);
      (columns[at] ??= node("div", "column")).append(node("div", "domain", node("h3", "", `domain ${cluster.domain}`), cards));
    }
    this.columns.replaceChildren(...columns.filter(Boolean));
  }

  drawLines() {
    if (!this.links || !this.element.isConnected) return;
    const map = this.element.getBoundingClientRect();
    const places = new Map();
    for (const card of this.columns.querySelectorAll("[data-cluster]")) {
      const box = card.getBoundingClientRect();
      places.set(card.dataset.cluster, { left: box.left - map.left, right: box.right - map.left, middle: (box.top + box.bottom) / 2 - map.top });
    }
    const drawn = JSON.stringify([[...places], this.links.map((one) => [one.link.name, linkColour(one.link), behind(one.link), one.rests])]);
    if (drawn === this.drawn) return;
    this.drawn = drawn;
    const labels = [];  // above all lines
    const lines = this.links.flatMap((one, index) => {
      const from = places.get(one.from);
      const to = places.get(one.to);
      return from && to ? [this.drawLine(one, from, to, index, labels)] : [];
    });
    this.lines.replaceChildren(...lines, ...labels);
  }

  drawLine({ link, rests }, from, to, index, labels) {
    const ahead = to.left > from.right;
    const [x1, x2] = ahead ? [from.right, to.left - 9] : [from.left, to.right + 9];
    const shift = ahead ? 0 : 14 * ((index % 3) - 1);  // there and back beside each other
    const [y1, y2] = [from.middle + shift, to.middle + shift];
    const bend = Math.max(40, Math.abs(x2 - x1) / 2) * (ahead ? 1 : -1);
    const colour = rests ? "none" : linkColour(link);
    const tip = ahead ? 9 : -9;
    const line = drawing("g", { class: `${colour}${rests ? " rests" : ""}` },
      drawing("path", { d: `M${x1} ${y1}C${x1 + bend} ${y1} ${x2 - bend} ${y2} ${x2} ${y2}` }),
      drawing("path", { class: "tip", d: `M${x2 - tip * 0.4} ${y2 - 6}l${tip} 6l${-tip} 6` }));
    if (this.links.length <= LABELS_UP_TO && !rests) {
      const middle = (x1 + x2) / 2;
      const height = (y1 + y2) / 2;
      const first = drawing("text", { x: middle, y: height - 16, class: colour }, linkVerdict(link) ?? "…");
      const second = drawing("text", { x: middle, y: height - 1, class: colour }, behind(link));
      labels.push(first, ...(link.verdict ? [second] : []));
    }
    return line;
  }
}
