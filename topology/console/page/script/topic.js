// Records of a topic: as text, JSON or hex, from any place.

import { keep, link as linkTo, node } from "./elements.js";
import { ask, mayChange } from "./live.js";
import { bytes, count, moment } from "./words.js";

const HEX_SHOWN = 1024;

function bytesOf(record, field) {
  if (record[`${field}_base64`] !== undefined) return Uint8Array.from(atob(record[`${field}_base64`]), (letter) => letter.charCodeAt(0));
  return record[field] === null || record[field] === undefined ? null : new TextEncoder().encode(record[field]);
}

function hex(data) {
  const lines = [];
  for (let at = 0; at < Math.min(data.length, HEX_SHOWN); at += 16) {
    const part = [...data.slice(at, at + 16)];
    const codes = part.map((byte) => byte.toString(16).padStart(2, "0")).join(" ").padEnd(47);
    lines.push(`${at.toString(16).padStart(4, "0")}  ${codes}  ${part.map((byte) => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : ".")).join("")}`);
  }
  return lines.join("\n") + (data.length > HEX_SHOWN ? "\n…" : "");
}

function shown(record, field, as) {
  const data = bytesOf(record, field);
  if (data === null) return node("span", "soft", field === "value" ? "tombstone: the key is deleted" : "none");
  let text = as === "hex" ? hex(data) : new TextDecoder().decode(data);
  if (as === "json") {
    try {
      text = JSON.stringify(JSON.parse(text), null, 2);
    } catch { /* it is none: as text */ }
  }
  const all = record[`${field}_bytes`];
  const cut = all > data.length ? node("small", "", `the first ${bytes(data.length)} of ${bytes(all)}`) : null;
  return node("div", "", node("pre", "", text), cut);
}

function recordCard(record, as) {
  const headers = record.headers.map((header) => node("li", "", node("b", "", header.key), " ", shown(header, "value", as === "json" ? "text" : as)));
  return node("li", "record",
    node("p", "soft", `partition ${record.partition}, offset `, node("b", "", count(record.offset)), ` · ${moment(record.timestamp)} · ${bytes(record.value_bytes ?? 0)}`),
    record.key_bytes === null ? null : node("div", "key", shown(record, "key", as === "json" ? "text" : as)), shown(record, "value", as),
    headers.length ? node("ul", "headers", ...headers) : null);
}

function choice(label, options, changed) {
  const made = node("select", "", ...options.map(([value, text]) => Object.assign(node("option", "", text), { value })));
  made.addEventListener("change", changed);
  return { made, label: node("label", "", label, made) };
}

export function topic(visit, cluster, name) {
  const place = { from: "newest" };
  const words = node("p", "soft");
  words.setAttribute("role", "status");
  const list = node("ol", "records");
  let told = { records: [], partitions: [] };
  const draw = () => keep(list, (place.from === "newest" ? told.records.toReversed() : told.records).map((record) => ({ record, as: as.made.value })), (one) => `${one.record.partition}/${one.record.offset}`, (one) => recordCard(one.record, one.as));
  const as = choice("Show as", [["text", "text"], ["json", "JSON"], ["hex", "hex"]], draw);
  const partition = choice("Partition", [["", "all"]], () => look("newest"));
  const from = node("input", "");
  from.placeholder = "offset, or 2026-12-01T08:00Z";
  from.setAttribute("aria-label", "From an offset or a time");
  from.addEventListener("keydown", (event) => event.key === "Enter" && look(from.value || "newest"));
  const button = (text, pressed) => {
    const made = node("button", "", text);
    made.type = "button";
    made.addEventListener("click", pressed);
    return made;
  };
  const older = button("Older", () => look(Math.max(told.partitions[0].begin, told.records[0].offset - told.records.length)));
  const newer = button("Newer", () => look(told.records.at(-1).offset + 1));
  visit.main.append(node("div", "summary", node("h1", "", name), node("p", "soft", "topic in ", linkTo(cluster, "cluster", cluster))),
    node("div", "controls", partition.label, as.label, node("label", "", "From", from), button("Go", () => look(from.value || "newest")), button("Newest", () => look("newest")), older, newer), words, list);

  async function look(where) {
    place.from = where;
    words.textContent = "Reading …";
    try {
      told = await ask("/v1/records", { cluster, topic: name, partition: partition.made.value, from: where });
    } catch (failure) {
      words.textContent = failure.message;
      return;
    }
    if (visit.isOver) return;
    if (partition.made.options.length === 1)
      partition.made.append(...told.partitions.map((one) => Object.assign(node("option", "", String(one.partition)), { value: one.partition })));
    const held = told.partitions.reduce((sum, one) => sum + one.end - one.begin, 0);
    words.textContent = `${count(told.records.length)} of ${count(held)} records${told.cut ? "; more would be too much at once" : ""}${told.records.length ? "" : ": none from there on"}`;
    // Places are offsets of one partition.
    const one = told.partitions.length === 1 && told.records.length > 0;
    older.disabled = !one || told.records[0].offset <= told.partitions[0].begin;
    newer.disabled = !one || told.records.at(-1).offset + 1 >= told.partitions[0].end;
    draw();
  }
  if (mayChange()) look("newest");
  else words.textContent = "To read records, open the whole address that sealane console has printed.";
  return () => {};
}
