// Drills: the running one as it goes on, those before with what they measured, each report.

import { chart } from "./chart.js";
import { command, lasting, link as linkTo, node, section, table, time, verdict } from "./elements.js";
import { ask, clock, state } from "./live.js";
import { colourOf, count, measured, moment, span } from "./words.js";

const PHASES = ["set up", "baseline", "fault", "move", "go on", "settle", "count", "clean up"];
const USUAL_MS = 1500;  // of a phase whose length nobody plans
const MOVE_MS = 200;
const LOOK_MS = 2000;

export const isRunning = (drill) => !drill.over && drill.verdict !== "interrupted";
// The phases of a running drill are neither good nor bad.
const verdictColour = (drill) => (isRunning(drill) ? "none" : colourOf(drill.verdict));

const partOf = (drill) => {
  const within = (clock() - drill.since_ms) / (drill.expected_ms ?? USUAL_MS);
  return drill.over ? 1 : (drill.step + Math.min(0.95, Math.max(0, within))) / PHASES.length;
};

// Moves by itself between two words of the clusters.
function bar(visit, drill) {
  const filled = node("span", "filled");
  const made = node("div", `bar ${isRunning(drill) ? "running" : verdictColour(drill)}`, filled,
    ...PHASES.map((phase, at) => node("span", at === drill.step && !drill.over ? "now" : "", phase)));
  made.setAttribute("role", "progressbar");
  made.setAttribute("aria-label", `Drill ${drill.name}`);
  const move = () => {
    const part = partOf(drill);
    filled.style.width = `${(part * 100).toFixed(1)}%`;
    made.setAttribute("aria-valuenow", Math.round(part * 100));
    made.setAttribute("aria-valuetext", drill.phase);
    if (!drill.over && made.isConnected) setTimeout(move, MOVE_MS);
  };
  setTimeout(move, 0);
  return made;
}

const kindOf = (drill) => `${drill.move === "switchover" ? "Switchover" : "Failover"}${drill.probes_only ? " (probes only)" : ""}`;
const within = (ms, allowed) => node("span", ms !== null && allowed !== null && ms > allowed ? "bad" : "", ms === null ? "" : measured(ms));

function running(visit, drill) {
  return node("div", "card", node("p", "", verdict(drill.verdict, verdictColour(drill)), " ", linkTo(`${kindOf(drill)} of ${drill.link}`, "drill", drill.name),
    " for ", lasting(drill.started_at_ms)), bar(visit, drill), node("p", "", drill.cause), command(drill.next));
}

function rehearsalCard({ link, runs, said }) {
  return node("div", "card", node("p", "", node("b", "", runs ? "Rehearsing " : "Rehearsed "), link), node("pre", "", said || "…"));
}

function figures(place, over) {
  const timed = over.filter((drill) => drill.rto_ms !== null || drill.rpo_ms !== null).reverse();
  place.hidden = timed.length < 2;
  const text = JSON.stringify([timed, place.clientWidth]);
  if (place.hidden || place.drawn === text) return;
  place.drawn = text;
  const frame = { from: timed[0].started_at_ms, to: timed.at(-1).started_at_ms, width: Math.max(260, place.clientWidth - 28), height: 130, words: measured, least: 1000, hasDots: true };
  const one = (title, field, objective) => {
    const allowed = timed.at(-1)[objective];
    return [node("h3", "", title), chart({ ...frame, title, points: timed.map((drill) => ({ at: drill.started_at_ms, value: drill[field] })), objective: allowed === null ? null : { value: allowed, text: `allowed: ${span(allowed)}` } })];
  };
  place.replaceChildren(...one("Recovery time (RTO)", "rto_ms", "rto_objective_ms"), ...one("Data loss (RPO)", "rpo_ms", "rpo_objective_ms"));
}

export function drills(visit) {
  const now = node("div", "");
  const over = node("div", "card");
  const all = table("The newest first", "Started", "Drill", "Link", "Verdict", "#RPO", "#RTO", "By");
  const none = node("p", "soft");
  visit.main.append(node("div", "summary", node("h1", "", "Drills")), now, over, section("Drills so far", none, all));
  let drawn = "";
  return () => {
    const rows = [...state.drills.values()].sort((a, b) => b.started_at_ms - a.started_at_ms);
    const open = rows.filter((drill) => !drill.over);
    const text = JSON.stringify([open, state.rehearsal]);
    if (text !== drawn) now.replaceChildren(...open.map((drill) => running(visit, drill)), ...(state.rehearsal ? [rehearsalCard(state.rehearsal)] : []));
    drawn = text;
    figures(over, rows.filter((drill) => drill.over));
    none.replaceChildren(...(rows.length ? [] : ["None yet. To see whether a standby could take over, and change nothing: ", command("sealane drill run --rehearse")]));
    all.hidden = !rows.length;
    all.update(rows, (drill) => drill.name, (drill) => [
      time(drill.started_at_ms), linkTo(kindOf(drill), "drill", drill.name), linkTo(drill.link, "link", drill.link), verdict(drill.verdict, verdictColour(drill)),
      within(drill.rpo_ms, drill.rpo_objective_ms), within(drill.rto_ms, drill.rto_objective_ms), drill.by]);
  };
}

function reportOf(report, clients) {
  const { records, rto_parts_ms: parts } = report;
  const against = (ms, objective) => measured(ms) + (objective === null ? "" : `, allowed ${measured(objective)}`);
  const steps = [[parts.detect, "detect"], [parts.promote, "promote"], [parts.move_writers, "move producers"]].filter(([ms]) => ms !== null);
  if (parts.other_outages > 0) steps.push([parts.other_outages, "wait out other outages"]);
  const rows = [
    ["Records", `${count(records.acknowledged)} acknowledged, ${count(records.lost)} lost, ${count(records.duplicated)} duplicated, ${count(records.reordered)} out of order`],
    ["Lost (RPO)", against(report.rpo_ms, report.objectives_ms.rpo)],
    ["Producers resumed after (RTO)", against(report.rto_write_ms, report.objectives_ms.rto)],
    ["Of that", steps.map(([ms, what]) => `${measured(ms)} to ${what}`).join(", ") || "unknown"],
    ["Consumers resumed after", measured(report.rto_read_ms)],
    ["A late write to the old primary", report.late_write_to_primary],
    ...(clients ? [["Clients", clients]] : []),
    ...report.missed.map((missed) => ["Missed", missed]),
  ];
  return node("dl", "card", ...rows.flatMap(([name, value]) => [node("dt", "", name), node("dd", "", value)]));
}

// The console draws the chart from numbers alone, so it holds no text of anybody else.
function timeline(svg, report) {
  const picture = document.importNode(new DOMParser().parseFromString(svg, "image/svg+xml").documentElement, true);
  const key = (kind, text) => node("span", "", node("i", kind), text);
  return node("figure", "card", picture, node("figcaption", "", key("primary", `acknowledged by ${report.primary}`), key("standby", `acknowledged by ${report.standby}`),
    report.rto_write_ms === null ? null : key("outage", `no writes for ${measured(report.rto_write_ms)}`)));
}

export function drill(visit, name) {
  const head = node("div", "summary", node("h1", "", name));
  const report = node("div", "");
  const picture = node("div", "");
  const events = node("ol", "happened");
  const checks = table("Rehearsal checks", "What", "Verdict", "+Seen", "+How to fix it");
  const looked = section("Checks", checks);
  visit.main.append(head, report, section("Timeline", picture, node("div", "card", events)), looked);
  looked.hidden = true;
  let drawn = "";
  visit.every(LOOK_MS, async () => {
    const told = await ask("/v1/drill", { name }).catch((failure) => ({ failure }));
    if (visit.isOver) return;
    const text = JSON.stringify(told);
    if (text === drawn) return;
    drawn = text;
    if (told.failure) return head.replaceChildren(node("h1", "bad", told.failure.message));
    const { drill: row } = told;
    head.replaceChildren(node("h1", "", `${kindOf(row)} of `, linkTo(row.pair ? `pair ${row.pair}` : row.link, "link", row.link)),
      node("p", "", verdict(row.verdict, verdictColour(row)), ` · started ${moment(row.started_at_ms)} by ${row.by}`), row.over ? "" : bar(visit, row), command(row.next) ?? "");
    report.replaceChildren(...(told.report ? [reportOf(told.report, told.clients)] : []));
    const happened = told.report ? told.report.events : told.events;
    picture.replaceChildren(told.chart_svg ? timeline(told.chart_svg, told.report) : "");
    events.replaceChildren(...happened.map((event, at) => node("li", "",
      node("b", "", String(at + 1)), node("span", "number", `${(event.at_ms / 1000).toFixed(2)} s`), node("span", "", event.what))));
    const seen = told.report?.checks ?? [];
    looked.hidden = !seen.length;
    checks.update(seen.map((check, at) => ({ ...check, at })), (check) => check.at, (check) => [
      check.check, verdict(check.verdict, { ok: "good", warning: "care", unknown: "care" }[check.verdict] ?? "bad"), check.seen, check.mend]);
    return null;
  });
}
