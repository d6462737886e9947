// The topics of a cluster, and one of them: its records, partitions, consumer groups and settings.

import { facts, link as linkTo, node, searchBox, table, tabs, verdict } from "./elements.js";
import { groupTable } from "./groups.js";
import { ask, state } from "./live.js";
import { originPicture } from "./origins.js";
import { isIdle, linkColour } from "./problems.js";
import { recordBrowser } from "./records.js";
import { bytes, count, linkTitle, linkVerdict, settingInWords } from "./words.js";

const LIST_MS = 2500;
const TOPIC_MS = 5000;

// `show` takes a response of /v1/cluster; `changed` is called when the search text changes.
export function topicTable(cluster, changed) {
  const find = searchBox("Find a topic", changed);
  const topics = table("The busiest first", "Topic", "#Partitions", "#Size", "#Produced", "#Consumed");
  const words = node("p", "soft");
  const perSecond = (number) => (number === null ? "unknown" : `${bytes(number)}/s`);
  const show = (told) => {
    // The cluster's own topics are shown only to a search.
    const rows = (told.topics ?? []).filter((one) => find.value || !one.internal);
    const hidden = (told.topics?.length ?? 0) - rows.length;
    topics.hidden = !rows.length;
    topics.update(rows, (one) => one.name, (one) => [
      [linkTo(one.name, "topic", cluster, one.name), one.internal ? node("span", "soft", " internal") : null], count(one.partitions), bytes(one.bytes),
      perSecond(one.written_per_second), perSecond(one.read_per_second)]);
    if (!told.topics) words.textContent = `Currently unknown: ${told.failure?.message ?? "no broker answers"}.`;
    else if (hidden) words.textContent = "To see the internal topics, search for __.";
    else if (!rows.length) words.textContent = find.value ? "No topic has that in its name." : "None.";
    else words.textContent = told.topics_total > rows.length ? `${rows.length} of ${count(told.topics_total)} topics; search for the others.` : "";
  };
  return { element: node("div", "", find, topics, words), find, show };
}

export function topics(visit, cluster) {
  const list = topicTable(cluster, () => look());
  async function look() {
    const match = list.find.value;
    const told = await ask("/v1/cluster", { name: cluster, match }).catch((failure) => ({ failure }));
    if (!visit.isOver && match === list.find.value) list.show(told);
  }
  visit.main.append(list.element);
  visit.every(LIST_MS, look);
}

function partitionTable() {
  const partitions = table("Offsets also count transaction markers and records that compaction has removed", "#Partition", "Leader", "Replicas", "In-sync replicas", "#Start offset", "#End offset", "#Size");
  const tiers = table("Tiered storage: records before the local start are read from the store", "#Partition", "#Local start", "#Local size", "#Remote size");
  tiers.hidden = true;
  const words = node("p", "soft");
  const show = (told) => {
    const tiered = told.partitions.filter((one) => "remote_bytes" in one);
    tiers.hidden = !tiered.length;
    tiers.update(tiered, (one) => one.partition, (one) => [String(one.partition), count(one.local_start), bytes(one.bytes), bytes(one.remote_bytes)]);
    words.textContent = told.partitions_total > told.partitions.length ? `The first ${told.partitions.length} of ${count(told.partitions_total)} partitions.` : "";
    partitions.update(told.partitions, (one) => one.partition, (one) => [
      String(one.partition), one.leader === null ? node("span", "bad", "none") : String(one.leader), one.replicas.join(", "),
      node("span", one.in_sync.length < one.replicas.length ? "care" : "", one.in_sync.join(", ") || "none"), count(one.begin), count(one.end), bytes(one.bytes)]);
  };
  return { element: node("div", "", partitions, tiers, words), show };
}

function settingTable() {
  const settings = table("Settings that differ from the default come first", "Setting", "Value", "Source");
  const words = node("p", "soft");
  const show = (told) => {
    words.textContent = told.settings ? "" : `Currently unknown: ${told.settings_error}`;
    settings.hidden = !told.settings;
    settings.update((told.settings ?? []).toSorted((a, b) => a.default - b.default), (one) => one.name, (one) => [
      node("code", "", one.name), [node("code", "", one.value ?? "(hidden)"), node("span", "soft", " ", settingInWords(one.name, one.value))],
      one.default ? node("span", "soft", "default") : node("b", "", "configured")]);
  };
  return { element: node("div", "", words, settings), show };
}

function topicFacts(told) {
  const setting = (name) => told.settings?.find((one) => one.name === name)?.value ?? null;
  const links = told.links.map((name) => state.links.get(name)).filter((link) => link && !isIdle(link));
  const isTiered = "remote_bytes" in told;
  const policy = setting("cleanup.policy");
  return facts(["Partitions", count(told.partitions_total)], ["Replication factor", count(told.partitions[0].replicas.length)], [isTiered ? "Local size" : "Size", bytes(told.bytes)],
    isTiered ? ["Remote size", bytes(told.remote_bytes)] : null,
    ["Offsets", count(told.offsets)], policy === null ? null : ["Cleanup policy", policy],
    policy?.includes("delete") ? ["Retention", settingInWords("retention.ms", setting("retention.ms")) || "unknown"] : null,
    ...links.map((link) => ["Link", linkTo(linkTitle(link), "link", link.name), " ", verdict(linkVerdict(link), linkColour(link))]));
}

export function topic(visit, cluster, name, part = "records") {
  const parts = {
    partitions: partitionTable, settings: settingTable,
    groups: () => ({ element: groupTable(visit, cluster, name) }),
    origins: () => ({ element: originPicture(visit, cluster, name) }),
    records: () => ({ element: recordBrowser(visit, cluster, name) }),
  };
  const shown = parts[Object.hasOwn(parts, part) ? part : "records"]();
  const summary = node("div", "card", node("p", "soft", "Reading …"));
  const titles = { records: "Records", partitions: "Partitions", groups: "Consumers", settings: "Settings", origins: "Origins" };
  visit.main.append(node("div", "summary", node("h1", "", name), node("p", "soft", linkTo("Topic", "topics", cluster), " in ", linkTo(cluster, "cluster", cluster))), summary,
    tabs("Parts of the topic", part, Object.entries(titles).map(([key, title]) => [key, linkTo(title, "topic", cluster, name, key)])), shown.element);
  visit.every(TOPIC_MS, async () => {
    const told = await ask("/v1/topic", { cluster, name }).catch((failure) => ({ failure }));
    if (visit.isOver) return;
    const made = told.failure ? node("p", "", `Currently unknown: ${told.failure.message}`) : topicFacts(told);
    if (!made.isEqualNode(summary.firstChild)) summary.replaceChildren(made);
    shown.element.hidden = Boolean(told.failure && shown.show);
    if (!told.failure) shown.show?.(told);
  });
}
