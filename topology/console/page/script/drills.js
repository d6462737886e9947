// Drills: the running one as it goes on, those before with what they measured, each report.

import { chart } from "./chart.js";
import { command, lasting, link as linkTo, node, section, table, verdict } from "./elements.js";
import { ask, clock, state } from "./live.js";
import { colourOf, count, moment, span } from "./words.js";

const PHASES = ["set up", "baseline", "fault", "move", "go on", "settle", "count", "clean up"];
const USUAL_MS = 1500;  // of a phase whose length nobody plans
const MOVE_MS = 200;
const LOOK_MS = 2000;

const partOf = (drill) => {
  const within = (clock() - drill.since_ms) / (drill.expected_ms ?? USUAL_MS);
  return drill.over ? 1 : (drill.step + Math.min(0.95, Math.max(0, within))) / PHASES.length;
};

// Moves by itself between two words of the clusters.
function bar(visit, drill) {
  const filled = node("span", "filled");
  const made = node("div", `bar ${colourOf(drill.verdict) === "good" || !drill.over ? "good" : "bad"}`, filled,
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

const verdictColour = (drill) => (drill.over || drill.verdict === "interrupted" ? colourOf(drill.verdict) : "care");
const kindOf = (drill) => `${drill.move}${drill.probes_only ? " of probes" : ""}`;
const within = (ms, allowed) => node("span", ms !== null && allowed !== null && ms > allowed ? "bad" : "", ms === null ? "" : span(ms));

function running(visit, drill) {
  return node("div", "card", node("p", "", verdict(drill.verdict, verdictColour(drill)), " ", linkTo(`${kindOf(drill)} of ${drill.link}`, "drill", drill.name),
    " for ", lasting(drill.started_at_ms)), bar(visit, drill), node("p", "", drill.cause), command(drill.next));
}

function rehearsalCard({ link, runs, said }) {
  return node("div", "card", node("p", "", node("b", "", runs ? "Rehearsing " : "Rehearsed "), link), node("pre", "", said || "…"));
}

function figures(place, over) {
  const measured = over.filter((drill) => drill.rto_ms !== null || drill.rpo_ms !== null).reverse();
  place.hidden = measured.length < 2;
  const text = JSON.stringify(measured);
  if (place.hidden || place.drawn === text) return;
  place.drawn = text;
  const frame = { from: measured[0].started_at_ms, to: measured.at(-1).started_at_ms, width: Math.max(320, place.clientWidth), height: 130, words: span };
  const one = (title, field, objective) => {
    const allowed = measured.at(-1)[objective];
    return [node("h3", "", title), chart({ ...frame, title, points: measured.map((drill) => ({ at: drill.started_at_ms, value: drill[field] })), objective: allowed === null ? null : { value: allowed, text: `allowed: ${span(allowed)}` } })];
  };
  place.replaceChildren(...one("Recovery time (RTO)", "rto_ms", "rto_objective_ms"), ...one("Data loss (RPO)", "rpo_ms", "rpo_objective_ms"));
}

export function drills(visit) {
  const now = node("div", "");
  const over = node("div", "card");
  const all = table("The newest first", "Begun", "Drill", "Link", "Verdict", "#Lost", "#Back after", "By");
  const none = node("p", "soft");
  visit.main.append(node("h1", "", "Drills"), now, over, section("Drills so far", none, all));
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
      moment(drill.started_at_ms), linkTo(kindOf(drill), "drill", drill.name), linkTo(drill.link, "link", drill.link), verdict(drill.verdict, verdictColour(drill)),
      within(drill.rpo_ms, drill.rpo_objective_ms), within(drill.rto_ms, drill.rto_objective_ms), drill.by]);
  };
}

function reportOf(report) {
  const { records, rto_parts_ms: parts } = report;
  const rows = [
    ["Records", `${count(records.acknowledged)} acknowledged, ${count(records.lost)} lost, ${count(records.duplicated)} duplicated, ${count(records.reordered)} out of order`],
    ["Lost (RPO)", `${span(report.rpo_ms)}, allowed ${span(report.objectives_ms.rpo)}`],
    ["Producers resumed after (RTO)", `${span(report.rto_write_ms)}, allowed ${span(report.objectives_ms.rto)}`],
    ["Consumers resumed after", span(report.rto_read_ms)],
    ["Of that", `${span(parts.detect)} to detect, ${span(parts.promote)} to promote, ${span(parts.move_writers)} to move producers`],
    ["A late write to the old primary", report.late_write_to_primary],
    ...report.missed.map((missed) => ["Missed", missed]),
  ];
  return node("dl", "card", ...rows.flatMap(([name, value]) => [node("dt", "", name), node("dd", "", value)]));
}

export function drill(visit, name) {
  const head = node("div", "summary", node("h1", "", name));
  const report = node("div", "");
  const events = table("From the start of the drill", "#After", "What happened");
  const checks = table("Rehearsal checks", "What", "Verdict", "Seen", "How to fix it");
  const looked = section("Checks", checks);
  visit.main.append(head, report, section("What happened", events), looked);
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
    head.replaceChildren(node("h1", "", `${kindOf(row)} of `, linkTo(row.link, "link", row.link)),
      node("p", "", verdict(row.verdict, verdictColour(row)), ` · begun ${moment(row.started_at_ms)} by ${row.by}`), bar(visit, row), command(row.next) ?? "");
    report.replaceChildren(...(told.report ? [reportOf(told.report)] : []));
    const happened = told.report ? told.report.events : told.events;
    events.update(happened.map((event, at) => ({ ...event, at })), (event) => event.at, (event) => [`${(event.at_ms / 1000).toFixed(1)} s`, event.what]);
    const seen = told.report?.checks ?? [];
    looked.hidden = !seen.length;
    checks.update(seen.map((check, at) => ({ ...check, at })), (check) => check.at, (check) => [
      check.check, verdict(check.verdict, { ok: "good", warning: "care", unknown: "care" }[check.verdict] ?? "bad"), check.seen, check.mend]);
    return null;
  });
  return () => {};
}
