// What each site has delivered to an aggregate topic: one bar for each, and the paths on which the rest waits.

import { drawing, link, node, table, time } from "./elements.js";
import { ask, clock } from "./live.js";
import { count, span } from "./words.js";

const ORIGINS_MS = 5000;
const SILENT_MS = 60_000;
const BAR_WIDTH = 160;
const SHORTEST_PART = 3;

function bar(site) {
  const waiting = site.routes.find((route) => route.decides).hops.reduce((sum, hop) => sum + (hop.waiting ?? 0), 0);
  const parts = [["arrived", site.arrived, "good"], ["filtered at most", site.filtered_at_most, "none"], ["lost", site.lost, "bad"], ["waiting", waiting, "care"]].filter((part) => part[1] > 0);
  const scale = (BAR_WIDTH - SHORTEST_PART * parts.length) / parts.reduce((sum, part) => sum + part[1], 0);
  let end = 0;
  const pieces = parts.map(([, number, colour]) => {
    const x = end;
    end += SHORTEST_PART + number * scale;
    return drawing("rect", { x, width: end - x, height: 12, fill: `var(--${colour})` });
  });
  const label = parts.map(([name, number]) => `${count(number)} ${name}`).join(", ") || "nothing";
  return drawing("svg", { width: BAR_WIDTH, height: 12, role: "img", "aria-label": label },
    drawing("rect", { width: BAR_WIDTH, height: 12, fill: "var(--none-tint)" }), ...pieces);
}

const path = (route, cluster) => node("div", route.decides ? "" : "soft", ...route.hops.flatMap((hop) => [
  link(hop.from, "link", hop.link), hop.waiting === 0 ? null : node("b", "care", ` (${count(hop.waiting)})`), " → "]), cluster);

function completeness(site) {
  if (site.last_report_ms === null) return node("span", "bad", "has never reported");
  if (site.relay_only) return node("span", "soft", "relay only");
  const silence = clock() - site.last_report_ms;
  return [site.complete_until_ms === null ? node("span", "bad", "never") : time(site.complete_until_ms),
    silence > SILENT_MS ? node("div", "care", `silent for ${span(silence)}`) : null];
}

export function originPicture(visit, cluster, name) {
  const words = node("div", "", node("p", "soft", "Reading …"));
  const sites = table("The least complete site first. Green has arrived, grey was filtered, red was lost, and amber was waiting at the last report",
    "Site", "Delivery", "#Arrived", "#Lost", "#Filtered at most", "Path (waiting)", "Complete until");
  sites.hidden = true;
  visit.every(ORIGINS_MS, async () => {
    const origins = await ask("/v1/topic/origins", { cluster, name }).catch((failure) => ({ failure }));
    if (visit.isOver) return;
    sites.hidden = Boolean(origins.failure);
    if (origins.failure) return words.replaceChildren(node("p", "soft", `No origins can be shown: ${origins.failure.message}`));
    words.replaceChildren(origins.complete_until_ms === null ? node("p", "bad", "The topic is not complete for any time.") : node("p", "", "The topic is complete until ", time(origins.complete_until_ms), "."),
      ...origins.warnings.map((warning) => node("p", "care", warning)),
      ...origins.other_clusters.map((other) => node("p", "soft", `Cluster ${other.cluster_id}, which does not report: ${count(other.arrived)} arrived, ${count(other.lost)} or more lost.`)));
    const rows = origins.sites.filter((site) => !site.relay_only || site.arrived).map((site) => ({ ...site, minute: Math.floor(clock() / SILENT_MS) }));
    sites.update(rows, (site) => site.site, (site) => [site.site, bar(site), count(site.arrived),
      node("span", site.lost ? "bad" : "", count(site.lost), site.possibly_lost ? ` to ${count(site.lost + site.possibly_lost)}` : null,
        site.has_recreated_topic ? " or more" : null),
      count(site.filtered_at_most), site.routes.map((route) => path(route, cluster)), completeness(site)]);
  });
  return node("div", "", words, sites);
}
