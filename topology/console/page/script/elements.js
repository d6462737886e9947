// What pages are built of. Whatever comes from clusters is put into them as text.

import { clock } from "./live.js";
import { colourOf, moment, span, verdictText } from "./words.js";

export const byId = (id) => document.getElementById(id);

export function node(tag, className, ...children) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children.filter((child) => child !== null && child !== undefined));
  return made;
}

export function drawing(tag, attributes, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

export const address = (...words) => `#/${words.map(encodeURIComponent).join("/")}`;

export function link(text, ...words) {
  const made = node("a", "", text);
  made.href = address(...words);
  return made;
}

export const verdict = (text, colour = colourOf(text)) => node("span", `verdict ${colour}`, verdictText(text));
export const time = (ms, withMilliseconds) => node("time", "", moment(ms, withMilliseconds));
// A text from the console in pieces, so that a line does not break inside a date.
export const prose = (text) => text.split(/(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)/).map((piece, at) => (at % 2 ? node("time", "", piece) : piece));

export function button(text, pressed, className = "") {
  const made = node("button", className, text);
  made.type = "button";
  made.addEventListener("click", pressed);
  return made;
}

export function searchBox(label, changed) {
  const input = Object.assign(node("input", ""), { type: "search", placeholder: label });
  input.setAttribute("aria-label", label);
  input.addEventListener("input", changed);
  return input;
}

// `options` are [value, text].
export function choice(label, options, changed) {
  const made = node("select", "", ...options.map(([value, text]) => Object.assign(node("option", "", text), { value })));
  made.addEventListener("change", changed);
  return { made, label: node("label", "", label, made) };
}

// `links` are [key, link]; the one whose key is `current` is marked.
export function tabs(label, current, links) {
  for (const [key, one] of links) if (key === current) one.setAttribute("aria-current", "page");
  const made = node("nav", "tabs", ...links.map(([, one]) => one));
  made.setAttribute("aria-label", label);
  return made;
}

// Each entry is [name, ...content], or null to leave it out.
export const facts = (...entries) => node("dl", "facts",
  ...entries.filter(Boolean).map(([name, ...content]) => node("div", "", node("dt", "", name), node("dd", "", ...content))));

// How long something has lasted; it goes on by itself.
export function lasting(sinceMs) {
  const made = node("time", "", span(clock() - sinceMs));
  made.dataset.since = sinceMs;
  made.title = `since ${moment(sinceMs)}`;
  return made;
}
setInterval(() => {
  for (const one of document.querySelectorAll("time[data-since]")) {
    const text = span(clock() - one.dataset.since);
    if (one.textContent !== text) one.textContent = text;
  }
}, 1000);

// Next step, ready to be copied.
export function command(text) {
  if (!text) return null;
  const copy = button("Copy", async () => {
    await navigator.clipboard.writeText(text);
    copy.textContent = "Copied";
    setTimeout(() => { copy.textContent = "Copy"; }, 1500);
  }, "copy");
  copy.setAttribute("aria-label", `Copy ${text}`);
  // Each word is an element, so that a line does not break at the hyphen of a flag.
  const words = text.split(" ").flatMap((word, at) => [at ? " " : "", node("span", "", word)]);
  return node("span", "command", node("code", "", ...words), copy);
}

export function section(title, ...children) {
  return node("section", "", node("h2", "", title), ...children);
}

export const foldedSection = (title, ...children) => node("details", "folded", node("summary", "", node("h2", "", title)), ...children);

// Draws anew only what has changed, so that focus, selections and scrolling stay.
export function keep(parent, rows, keyOf, draw) {
  const before = parent.kept ?? new Map();
  const focused = parent.contains(document.activeElement) ? document.activeElement : null;
  parent.kept = new Map();
  let next = parent.firstElementChild;
  for (const row of rows) {
    const key = keyOf(row);
    const text = JSON.stringify(row);
    const old = before.get(key);
    const same = old?.text === text;
    const one = same ? old : { text, element: draw(row) };
    if (!same && old?.element.contains(focused)) {
      const place = [...old.element.querySelectorAll("a, button")].indexOf(focused);
      queueMicrotask(() => one.element.querySelectorAll("a, button")[place]?.focus());
    }
    if (!same && old) {
      if (next === old.element) next = one.element;
      old.element.replaceWith(one.element);
    }
    if (one.element === next) next = next.nextElementSibling;
    else parent.insertBefore(one.element, next);
    parent.kept.set(key, one);
  }
  while (next) {
    const gone = next;
    next = next.nextElementSibling;
    gone.remove();
  }
}

// Columns are titles; those that begin with "#" hold numbers, and those with "+" prose. update(rows, keyOf, cellsOf)
export function table(caption, ...columns) {
  const kinds = columns.map((title) => ({ "#": "number", "+": "prose" })[title[0]] ?? "");
  const titles = columns.map((title, at) => (kinds[at] ? title.slice(1) : title));
  const heads = titles.map((title, at) => Object.assign(node("th", kinds[at], title), { scope: "col" }));
  const body = node("tbody", "");
  const named = node("caption", "", caption);
  const made = node("div", "wide", node("table", "", named, node("thead", "", node("tr", "", ...heads)), body));
  const cell = (content, at) => {
    const one = node("td", kinds[at], ...[content].flat().filter((part) => part !== ""));
    one.dataset.label = titles[at];
    return one;
  };
  made.update = (rows, keyOf, cellsOf) => keep(body, rows, keyOf, (row) => node("tr", "", ...cellsOf(row).map(cell)));
  return made;
}
