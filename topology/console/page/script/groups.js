// Consumer groups of a cluster, and one of them.

import { link as linkTo, node, section, table, verdict } from "./elements.js";
import { ask } from "./live.js";
import { count } from "./words.js";

const LOOK_MS = 5000;
const STATES = { Stable: "good", Empty: "none", Dead: "none", PreparingRebalance: "care", CompletingRebalance: "care", Assigning: "care", Reconciling: "care" };
const stateOf = (group) => verdict(group.state || "offsets only", STATES[group.state] ?? "none");

export function groupTable(visit, cluster) {
  const groups = table("The furthest behind first", "Group", "State", "#Records behind", "#Partitions");
  const words = node("p", "soft");
  visit.every(LOOK_MS, async () => {
    const told = await ask("/v1/groups", { cluster }).catch((failure) => ({ groups: [], failure }));
    if (visit.isOver) return;
    words.textContent = told.failure ? `Currently unknown: ${told.failure.message}`
      : told.groups_total > told.groups.length ? `${told.groups.length} of ${count(told.groups_total)}` : told.groups.length ? "" : "None.";
    groups.hidden = !told.groups.length;
    groups.update(told.groups, (one) => one.name, (one) => [linkTo(one.name, "group", cluster, one.name), stateOf(one), count(one.lag), count(one.partitions)]);
  });
  return node("div", "", words, groups);
}

export function group(visit, cluster, name) {
  const head = node("div", "summary", node("h1", "", name), node("p", "soft", "group in ", linkTo(cluster, "cluster", cluster)));
  const words = node("p", "");
  const offsets = table("The furthest behind first", "Topic", "#Partition", "#Committed offset", "#Records behind");
  const members = table("Members", "Client", "Address");
  head.append(words);
  visit.main.append(head, section("Partitions", offsets), section("Members", members));
  visit.every(LOOK_MS, async () => {
    const told = await ask("/v1/group", { cluster, name }).catch((failure) => ({ failure }));
    if (visit.isOver) return;
    words.replaceChildren(told.failure ? `Currently unknown: ${told.failure.message}` : stateOf(told));
    if (told.failure) return;
    offsets.update(told.offsets, (one) => `${one.topic}/${one.partition}`, (one) => [
      linkTo(one.topic, "topic", cluster, one.topic), String(one.partition), count(one.committed), count(one.lag)]);
    members.update(told.members.map((one, at) => ({ ...one, at })), (one) => one.at, (one) => [one.client, one.host]);
  });
  return () => {};
}
