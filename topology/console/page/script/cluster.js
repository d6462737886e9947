// One cluster: brokers, what needs care, disks, how long requests take, what is written, who reads.

import { command, lasting, link as linkTo, node, section, table, verdict } from "./elements.js";
import { groupTable } from "./groups.js";
import { ask, state } from "./live.js";
import { roleBadge, rolesOf } from "./pairs.js";
import { clusterColour } from "./problems.js";
import { topicTable } from "./topic.js";
import { bytes, count, milliseconds, moment, placeLabel, rate, span } from "./words.js";

const LOOK_MS = 2500;
const WAITING = { Fetch: "waits for records as long as its client allows", ConsumerGroupHeartbeat: "", JoinGroup: "waits for the other members" };

function headOf({ cluster, colour, roles }) {
  const place = placeLabel(cluster, cluster.domain && `domain ${cluster.domain}`);
  // Findings that one command resolves share a card.
  const byCommand = Map.groupBy(cluster.findings, (one) => one.next || one);
  const cards = [...byCommand.values()].map((same) => node("li", `trouble ${colour === "good" ? "none" : colour}`, ...same.map((one) => node("p", "", [one.what, one.advice].filter(Boolean).join("; "))), command(same[0].next)));
  return node("div", "summary", node("h1", "", cluster.name),
    node("p", "", ...roles.map(roleBadge), verdict(cluster.verdict, colour), " for ", lasting(cluster.since_ms)),
    place ? node("p", "soft", place) : null, node("ul", "troubles", ...cards));
}

function disk(broker) {
  if (broker.used_bytes === null) return "unknown";
  if (broker.free_bytes === null) return bytes(broker.used_bytes);
  const meter = node("meter", "");
  Object.assign(meter, { min: 0, max: 1, high: 0.85, optimum: 0, value: broker.used_bytes / (broker.used_bytes + broker.free_bytes) });
  return [meter, node("small", "", `${bytes(broker.used_bytes)} used`), node("small", "", `${bytes(broker.free_bytes)} free`)];
}

export function cluster(visit, name) {
  const head = node("div", "");
  const brokers = table("Brokers", "#Broker", "State", "Address", "#Leaders", "#Replicas", "#Out of sync", "Disk", "#Memory", "#CPU");
  const care = table("Partitions that need attention", "Topic", "#Partition", "What is wrong", "Leader", "Replicas", "In sync");
  const well = node("p", "soft");
  const apis = table("Requests", "Request", "#Per second", "#p50", "#p99", "+Note");
  const measured = node("p", "soft");
  const topics = topicTable(name, () => look());
  const unknown = node("p", "soft");
  const details = node("div", "", section("Brokers", brokers), section("Partitions that need attention", well, care),
    section("Topics", topics.element), section("Groups", groupTable(visit, name)), section("How long requests take", apis, measured));
  details.hidden = true;
  visit.main.append(head, unknown, details);
  let drawn = "";

  function update() {
    const row = state.clusters.get(name);
    if (!row && state.name) head.replaceChildren(node("h1", "bad", `The topology has no cluster ${name}`));
    const shown = row && { cluster: row, colour: clusterColour(row), ...rolesOf(name) };
    const now = JSON.stringify(shown);
    if (row && now !== drawn) head.replaceChildren(headOf(shown));
    drawn = now;
  }

  async function look() {
    const told = await ask("/v1/cluster", { name, match: topics.find.value }).catch(() => null);
    if (!told || visit.isOver) return;
    details.hidden = !told.brokers;
    unknown.textContent = told.brokers || !told.cluster.verdict ? "" : `Brokers, topics and groups are unknown since ${moment(told.cluster.since_ms)}.`;
    if (!told.brokers) return;
    brokers.update(told.brokers, (one) => one.id, (one) => [
      String(one.id), [verdict(one.state, one.state === "up" ? "good" : "bad"), one.controller ? node("small", "", "controller") : ""], [one.address, one.rack ? node("small", "", one.rack) : ""],
      count(one.leads), count(one.holds), node("span", one.out_of_sync ? "care" : "", count(one.out_of_sync)), disk(one), one.memory_bytes === null ? "" : bytes(one.memory_bytes),
      one.cpu === null ? "" : `${Math.round(one.cpu * 100)} %`]);
    well.textContent = told.care_total === 0 ? "None." : told.care_total > told.care.length ? `${told.care.length} of ${count(told.care_total)}` : "";
    care.hidden = told.care_total === 0;
    care.update(told.care, (one) => `${one.topic}/${one.partition}`, (one) => [
      linkTo(one.topic, "topic", name, one.topic), String(one.partition), one.why, one.leader === null ? "none" : String(one.leader), one.replicas.join(", "), one.in_sync.join(", ")]);
    measured.textContent = !told.apis.length ? "Not known: the brokers' metrics cannot be read from here." : told.measured_ms ? `During the last ${span(told.measured_ms)}.` : "Since the brokers started.";
    apis.hidden = !told.apis.length;
    apis.update(told.apis, (one) => one.api, (one) => [one.api, rate(one.per_second), milliseconds(one.p50_ms), milliseconds(one.p99_ms), WAITING[one.api] ?? ""]);
    topics.show(told);
  }
  visit.every(LOOK_MS, look);
  return update;
}
