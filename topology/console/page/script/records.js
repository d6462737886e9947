// The records of a topic: as text, JSON or hex, from any place, or those that have a text.

import { button, choice, keep, node, time } from "./elements.js";
import { ask, mayChange } from "./live.js";
import { bytes, count, counted } from "./words.js";

const HEX_SHOWN = 1024;
const SEARCH_MAX = 256;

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

// Numbers keep their digits, which a 64-bit ID would lose as a JavaScript number.
function indented(text) {
  const keepDigits = (_, value, context) => (typeof value === "number" && context ? JSON.rawJSON(context.source) : value);
  try {
    return JSON.stringify(JSON.parse(text, keepDigits), null, 2);
  } catch {
    return text;
  }
}

// The text in pieces, with the first matches marked. Like the server, it ignores the case of ASCII letters.
function marked(text, wanted) {
  if (!wanted) return [text];
  const lower = (words) => words.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const [haystack, needle] = [lower(text), lower(wanted)];
  const pieces = [];
  let done = 0;
  for (let at = haystack.indexOf(needle); at >= 0 && pieces.length < 200; at = haystack.indexOf(needle, done)) {
    pieces.push(text.slice(done, at), node("mark", "", text.slice(at, at + needle.length)));
    done = at + needle.length;
  }
  return [...pieces, text.slice(done)];
}

function shown(record, field, { as, search }, missing) {
  const data = bytesOf(record, field);
  if (data === null || !data.length) return [node("span", "soft", data === null ? missing : "empty")];
  const decoded = record[`${field}_json`];
  if (decoded !== undefined && as !== "hex") {
    const json = node("pre", "", ...marked(as === "json" ? indented(decoded) : decoded, search));
    json.tabIndex = 0;
    return [json, node("small", "soft", `decoded with schema ${record[`${field}_schema_id`]}`)];
  }
  const problem = record[`${field}_problem`];
  const isHex = as === "hex" || record[`${field}_base64`] !== undefined;
  const text = isHex ? hex(data) : new TextDecoder().decode(data);
  const block = node("pre", isHex ? "hex" : "", ...marked(as === "json" && !isHex ? indented(text) : text, isHex ? "" : search));
  // A block that may scroll must be reachable by keyboard.
  if (isHex || data.length > 200 || as === "json") block.tabIndex = 0;
  const all = record[`${field}_bytes`];
  return [block, all > data.length ? node("small", "soft", `the first ${bytes(data.length)} of ${bytes(all)}`) : null,
    problem ? node("small", "care", `Not decoded: ${problem}`) : null];
}

function recordCard({ record, view }) {
  const plain = { ...view, as: view.as === "json" ? "text" : view.as };
  const headers = record.headers.map((header) => node("li", "", node("code", "", ...marked(header.key, view.search), ":"), ...shown(header, "value", plain, "null")));
  const field = (name, ...content) => [node("dt", "", name), node("dd", "", ...content)];
  return node("li", "record",
    node("p", "place", node("span", "", `Partition ${record.partition}, offset `, node("b", "", String(record.offset))), time(record.timestamp, true), node("span", "", bytes(record.value_bytes ?? 0))),
    node("dl", "", ...(record.key_bytes === null ? [] : field("Key", ...shown(record, "key", plain))), ...field("Value", ...shown(record, "value", view, "null (a tombstone)")),
      ...(record.origin ? field("Origin", `${record.origin.site}: ${record.origin.topic}, partition ${record.origin.partition}, offset ${record.origin.offset}`) : []),
      ...(headers.length ? field("Headers", node("ul", "headers", ...headers)) : [])));
}

function textField(label, placeholder, entered) {
  const made = node("input", "");
  made.placeholder = placeholder;
  made.addEventListener("keydown", (event) => event.key === "Enter" && entered());
  return { made, label: node("label", "grows", label, made) };
}

function resultWords(told, query, searched) {
  if (query.search) {
    const end = told.resume ? `Stopped at partition ${told.resume.replace(":", ", offset ")}.` : "The search has reached the end.";
    return `${counted(told.records.length, "match", "matches")}${query.resume ? " on this page" : ""}; ${counted(searched, "record")} searched. ${end}`;
  }
  if (!told.records.length) return query.from === "newest" ? "No records." : "No records from there on.";
  const which = query.from === "newest" ? "the newest first" : "the oldest first";
  return `${counted(told.records.length, "record")}, ${which}${told.cut ? "; more would be too much at once" : ""}.`;
}

export function recordBrowser(visit, cluster, topic) {
  if (!mayChange()) return node("p", "soft", "Viewers cannot read records. As an operator, open the whole address that sealane console has printed.");
  const words = node("p", "soft");
  words.setAttribute("role", "status");
  const list = node("ol", "records");
  let query = null;
  let told = { records: [], partitions: [] };
  let searched = 0;
  const go = () => look({ from: from.made.value.trim() || "newest", search: search.made.value });
  const as = choice("Show as", [["text", "text"], ["json", "JSON"], ["hex", "hex"]], () => draw());
  const partition = choice("Partition", [["", "all"]], go);
  const from = textField("From offset or time", "2026-12-01T08:00Z", go);
  const search = textField("Search keys, values and headers", "", go);
  Object.assign(search.made, { type: "search", maxLength: SEARCH_MAX });
  const newest = button("Newest", () => {
    from.made.value = search.made.value = "";
    go();
  });
  const older = button("Older", () => look({ from: Math.max(told.partitions[0].begin, told.records[0].offset - told.records.length) }));
  const newer = button("Newer", () => look({ from: told.records.at(-1).offset + 1 }));
  const further = button("Search further", () => look({ ...query, resume: told.resume }));
  older.hidden = newer.hidden = further.hidden = true;

  function draw() {
    const view = { as: as.made.value, search: query.search };
    const records = query.from === "newest" && !query.search ? told.records.toReversed() : told.records;
    keep(list, records.map((record) => ({ record, view })), (one) => `${one.record.partition}/${one.record.offset}`, recordCard);
  }

  async function look(wanted) {
    query = wanted;
    words.textContent = wanted.search ? "Searching …" : "Reading …";
    further.hidden = true;
    const answer = await ask("/v1/records", { cluster, topic, partition: partition.made.value, ...wanted }).catch((failure) => ({ failure }));
    if (visit.isOver || query !== wanted) return;
    told = answer.failure ? { records: [], partitions: [] } : answer;
    searched = (wanted.resume ? searched : 0) + (told.searched ?? 0);
    if (partition.made.options.length === 1)
      partition.made.append(...told.partitions.map((one) => Object.assign(node("option", "", count(one.partition)), { value: one.partition })));
    words.textContent = answer.failure?.message ?? resultWords(told, wanted, searched);
    // Paging needs the offsets of a single partition.
    older.hidden = newer.hidden = told.partitions.length !== 1 || !told.records.length || Boolean(wanted.search);
    older.disabled = older.hidden || told.records[0].offset <= told.partitions[0].begin;
    newer.disabled = newer.hidden || told.records.at(-1).offset + 1 >= told.partitions[0].end;
    further.hidden = !told.resume;
    draw();
  }
  go();
  return node("div", "", node("div", "controls", partition.label, as.label, from.label, search.label, button("Go", go), newest),
    node("div", "result", words, older, newer, further), list);
}
