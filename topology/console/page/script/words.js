// Numbers, times and verdicts in words and colours.

const COLOURS = {
  OK: "good", HEALTHY: "good", "objectives met": "good", ended: "good",
  LAGGING: "care", PAUSED: "care", PROMOTED: "care", DEGRADED: "care", aborted: "care",
};
const WORST_FIRST = ["bad", "care", "none", "good"];

export const colourOf = (verdict) => (verdict ? COLOURS[verdict] ?? "bad" : "none");
// A link that breaks its objective is in trouble whatever its verdict says.
export const isLate = (link) => link.rpo_ms !== null && link.lag_ms > link.rpo_ms;
// What people are told of a link: that it is OK and late would be no help.
export const linkVerdict = (link) => (isLate(link) && colourOf(link.verdict) === "good" ? "LATE" : link.verdict);
export const linkColour = (link) => (isLate(link) && colourOf(link.verdict) !== "none" ? "bad" : colourOf(link.verdict));
export const worstFirst = (colour) => (a, b) => WORST_FIRST.indexOf(colour(a)) - WORST_FIRST.indexOf(colour(b));

export const count = (number) => (number === null || number === undefined ? "unknown" : number.toLocaleString("en-US"));

export function span(ms) {
  if (ms === null || ms === undefined) return "unknown";
  if (ms <= 0) return "0 s";
  if (ms < 1000) return "<1 s";
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} days`;
}

export function bytes(number) {
  if (number === null || number === undefined) return "unknown";
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  while (number >= 1024 && unit < units.length - 1) {
    number /= 1024;
    ++unit;
  }
  return `${unit && number < 10 ? number.toFixed(1) : Math.round(number)} ${units[unit]}`;
}

export const rate = (perSecond) => (perSecond === null ? "" : perSecond < 10 ? perSecond.toFixed(1) : count(Math.round(perSecond)));
export const milliseconds = (ms) => (ms === null ? "unknown" : ms < 10 ? `${ms.toFixed(1)} ms` : `${count(Math.round(ms))} ms`);

const pad = (number) => String(number).padStart(2, "0");
export function moment(ms) {
  const at = new Date(ms);
  const time = `${pad(at.getHours())}:${pad(at.getMinutes())}:${pad(at.getSeconds())}`;
  const isToday = at.toDateString() === new Date().toDateString();
  return isToday ? time : `${at.getFullYear()}-${pad(at.getMonth() + 1)}-${pad(at.getDate())} ${time}`;
}

export const allowed = (link) => (isLate(link) ? `, allowed: ${span(link.rpo_ms)}` : "");
export function behind(link) {
  if (link.lag === 0) return "0 s behind";
  if (link.lag_ms === null) return link.lag === null ? "lag unknown" : `${count(link.lag)} records behind`;
  return `${span(link.lag_ms)} behind`;
}
