// One cluster: brokers, what needs care, disks, how long requests take, what is written, who reads.

import { command, lasting, link as linkTo, node, section, table, verdict } from "./elements.js";
import { groupTable } from "./groups.js";
import { ask, state } from "./live.js";
import { bytes, count, milliseconds, moment, rate, span } from "./words.js";

const LOOK_MS = 2500;
const WAITING = { Fetch: "waits for records as long as its client allows", ConsumerGroupHeartbeat: "", JoinGroup: "waits for the other members" };

function headOf(cluster) {
  return node("div", "summary", node("h1", "", cluster.name),
    node("p", "", verdict(cluster.verdict), " for ", lasting(cluster.since_ms)),
    node("p", "soft", [`domain ${cluster.domain}`, cluster.datacenter, cluster.kind === "kafka" ? "Apache Kafka" : ""].filter(Boolean).join(" · ")),
    node("ul", "troubles", ...cluster.findings.map((one) => node("li", "trouble care", node("p", "", one.what), command(one.next)))));
}

function disk(broker) {
  if (broker.used_bytes === null) return "unknown";
  if (broker.free_bytes === null) return bytes(broker.used_bytes);
  const meter = node("meter", "");
  Object.assign(meter, { min: 0, max: 1, high: 0.85, optimum: 0, value: broker.used_bytes / (broker.used_bytes + broker.free_bytes) });
  return [meter, node("small", "", `${bytes(broker.used_bytes)} of records, ${bytes(broker.free_bytes)} free`)];
}

function searchBox(changed) {
  const input = node("input", "");
  input.type = "search";
  input.placeholder = "Find a topic";
  input.setAttribute("aria-label", "Find a topic");
  input.addEventListener("input", changed);
  return input;
}

export function cluster(visit, name) {
  const head = node("div", "");
  const brokers = table("Brokers", "#Broker", "State", "Address", "#Leads", "#Holds", "#Out of sync", "Disk", "#Memory", "#Processor");
  const care = table("Partitions that need attention", "Topic", "#Partition", "What is wrong", "Leader", "Replicas", "In sync");
  const well = node("p", "soft");
  const apis = table("Requests", "Request", "#Per second", "#p50", "#p99", "");
  const measured = node("p", "soft");
  const find = searchBox(() => look());
  const topics = table("The busiest first", "Topic", "#Produced per second", "#Consumed per second", "#Size", "#Partitions");
  const shown = node("p", "soft");
  visit.main.append(head, section("Brokers", brokers), section("Partitions that need attention", well, care),
    section("Topics", find, topics, shown), section("Groups", groupTable(visit, name)), section("How long requests take", measured, apis));
  let drawn = "";

  function update() {
    const row = state.clusters.get(name);
    if (!row && state.name) head.replaceChildren(node("h1", "bad", `The topology has no cluster ${name}`));
    const now = JSON.stringify(row);
    if (row && now !== drawn) head.replaceChildren(headOf(row));
    drawn = now;
  }

  async function look() {
    const told = await ask("/v1/cluster", { name, match: find.value }).catch(() => null);
    if (!told || visit.isOver) return;
    if (!told.brokers) {
      well.textContent = `Unknown since ${moment(told.cluster.since_ms)}: no broker answers.`;
      return;
    }
    brokers.update(told.brokers, (one) => one.id, (one) => [
      String(one.id), [verdict(one.state, one.state === "up" ? "good" : "bad"), one.controller ? node("small", "", "controller") : ""], [one.address, one.rack ? node("small", "", one.rack) : ""],
      count(one.leads), count(one.holds), node("span", one.out_of_sync ? "care" : "", count(one.out_of_sync)), disk(one), bytes(one.memory_bytes),
      one.cpu === null ? "" : `${Math.round(one.cpu * 100)} %`]);
    well.textContent = told.care_total === 0 ? "None." : told.care_total > told.care.length ? `${told.care.length} of ${count(told.care_total)}` : "";
    care.hidden = told.care_total === 0;
    care.update(told.care, (one) => `${one.topic}/${one.partition}`, (one) => [
      linkTo(one.topic, "topic", name, one.topic), String(one.partition), one.why, one.leader === null ? "none" : String(one.leader), one.replicas.join(", "), one.in_sync.join(", ")]);
    measured.textContent = !told.apis.length ? "Not known: the brokers' metrics cannot be read from here." : told.measured_ms ? `During the last ${span(told.measured_ms)}.` : "Since the brokers started.";
    apis.hidden = !told.apis.length;
    apis.update(told.apis, (one) => one.api, (one) => [one.api, rate(one.per_second), milliseconds(one.p50_ms), milliseconds(one.p99_ms), WAITING[one.api] ?? ""]);
    topics.update(told.topics, (one) => one.name, (one) => [
      linkTo(one.name, "topic", name, one.name), one.written_per_second === null ? "" : bytes(one.written_per_second), one.read_per_second === null ? "" : bytes(one.read_per_second), bytes(one.bytes), count(one.partitions)]);
    shown.textContent = told.topics_total > told.topics.length ? `${told.topics.length} of ${count(told.topics_total)} topics` : "";
  }
  visit.every(LOOK_MS, look);
  return update;
}
