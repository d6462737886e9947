// Numbers, times and verdicts in words and colours.

const COLOURS = {
  OK: "good", HEALTHY: "good", READY: "good", "objectives met": "good", ended: "good", REMOTE: "none", OFFLINE: "none", AT_FAR_STANDBY: "none",
  LAGGING: "care", PAUSED: "care", PROMOTED: "care", DEGRADED: "care", aborted: "care", NOT_READY: "care", AT_RISK: "care", FAILED_OVER: "care", MOVING: "care",
};
const WORST_FIRST = ["bad", "care", "none", "good", "idle"];

export const verdictText = (verdict) => verdict?.replaceAll("_", " ") ?? "not asked yet";
// A pair's far standby is among them while the link reads it.
export const sourcesOf = (link) => (link.or_from ? [...new Set([link.from, link.or_from, link.reads ?? link.from])] : [link.from]);
export const linkTitle = (link) => `${sourcesOf(link).join(" or ")} → ${link.writes ?? link.to}`;
export const pairTitle = (pair) => (pair.declared ? `Pair ${pair.name}` : pair.far_of ? `Far standby of pair ${pair.far_of}` : `${pair.clusters[0]} and ${pair.clusters[1]}`);
// A datacenter that has its cluster's name is left out.
export const placeLabel = (cluster, prefix) => [prefix, cluster.datacenter !== cluster.name && cluster.datacenter, cluster.kind === "kafka" && "Apache Kafka"].filter(Boolean).join(" · ");
export const colourOf = (verdict) => (verdict ? COLOURS[verdict] ?? "bad" : "none");
// A link that breaks its objective is in trouble whatever its verdict says.
// An objective of zero is met by acknowledging late, so records in flight do not break it.
export const isLate = (link) => link.rpo_ms > 0 && link.lag_ms > link.rpo_ms;
// What people are told of a link: that it is OK and late would be no help.
export const linkVerdict = (link) => (isLate(link) && colourOf(link.verdict) === "good" ? "LATE" : link.verdict);
export const worstFirst = (colour) => (a, b) => WORST_FIRST.indexOf(colour(a)) - WORST_FIRST.indexOf(colour(b));

export const count = (number) => (number === null || number === undefined ? "unknown" : number.toLocaleString("en-US"));
export const counted = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;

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

// A topic's setting in larger units; empty where that would not help.
export function settingInWords(name, value) {
  const number = value === null || value === "" ? NaN : Number(value);
  const words = name.endsWith(".ms") ? span : name.endsWith(".bytes") ? bytes : null;
  if (!words || Number.isNaN(number)) return "";
  if (number === -1 || number > Number.MAX_SAFE_INTEGER) return "unlimited";
  return number < 0 ? "" : number < 1000 && words === span ? `${number} ms` : words(number);
}

const pad = (number, digits = 2) => String(number).padStart(digits, "0");
// The date and the time in the browser's time zone.
export function moment(ms, withMilliseconds = false) {
  const at = new Date(ms);
  if (ms < 0 || Number.isNaN(at.getTime())) return "no valid time";
  const fraction = withMilliseconds ? `.${pad(at.getMilliseconds(), 3)}` : "";
  return `${at.getFullYear()}-${pad(at.getMonth() + 1)}-${pad(at.getDate())} ${pad(at.getHours())}:${pad(at.getMinutes())}:${pad(at.getSeconds())}${fraction}`;
}

// A measured time with three digits: "19.9 ms", "3.5 s".
export function measured(ms) {
  if (ms === null || ms === undefined) return "unknown";
  if (ms === 0 || ms >= 120_000) return span(ms);
  return ms < 1000 ? `${Number(ms.toPrecision(3))} ms` : `${Number((ms / 1000).toPrecision(3))} s`;
}

export const allowed = (link) => (isLate(link) ? `, allowed: ${span(link.rpo_ms)}` : "");
export function behind(link) {
  if (link.lag === null) return "lag unknown";
  // A link that has stopped is behind as soon as somebody writes.
  if (link.lag === 0) return colourOf(link.verdict) === "good" ? "0 s behind" : "no backlog";
  return link.lag_ms === null ? `lag ${count(link.lag)}` : `${span(link.lag_ms)} behind`;
}
