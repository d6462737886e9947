// On the map, many sites with the same links and the same state share one card.

import { isIdle, linkColour, pairsOfCluster, pairsOfWitness } from "./problems.js";
import { counted } from "./words.js";

const SMALLEST_FLEET = 7;
const SMALLEST_GROUP = 3;

function groupsOf(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = JSON.stringify(keyOf(item));
    (groups.get(key) ?? groups.set(key, []).get(key)).push(item);
  }
  return [...groups.values()];
}

// Returns {clusters, links}. A group takes the name of its first member, and has a `title` and `members`.
export function foldFleets(clusters, links) {
  const ends = new Map(clusters.map((cluster) => [cluster.name, []]));
  for (const link of links.filter((one) => !isIdle(one))) {
    ends.get(link.from)?.push([`to ${link.to}`, linkColour(link)]);
    ends.get(link.to)?.push([`from ${link.from}`, linkColour(link)]);
  }
  const sites = clusters.filter(({ name }) => !pairsOfCluster(name).length && !pairsOfWitness(name).length);
  const groups = groupsOf(sites, ({ name }) => ends.get(name).map(([peer]) => peer).sort())
    .filter((fleet) => fleet.length >= SMALLEST_FLEET)
    .flatMap((fleet) => groupsOf(fleet, ({ name, verdict }) => [verdict, ends.get(name).toSorted()]))
    .filter((group) => group.length >= SMALLEST_GROUP);
  const groupOf = new Map(groups.flatMap((group) => group.map(({ name }) => [name, group])));
  const shownName = (name) => groupOf.get(name)?.[0].name ?? name;
  const cardOf = (cluster, group) => {
    const domains = new Set(group.map((one) => one.domain)).size;
    return { ...cluster, title: counted(group.length, "site"), members: group.map((one) => one.name), area: domains > 1 ? counted(domains, "domain") : undefined };
  };
  return {
    clusters: clusters.filter(({ name }) => shownName(name) === name).map((one) => (groupOf.has(one.name) ? cardOf(one, groupOf.get(one.name)) : one)),
    links: links.map((link) => ({ ...link, from: shownName(link.from), to: shownName(link.to), writes: shownName(link.writes) })),
  };
}
