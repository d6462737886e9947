// Renders a page of the manual. It knows the Markdown that ops/docs uses, and leaves pictures out.

const ITEM = /^(-|\d+\.) /;
const BLOCK = /^(#+ |```|\||- |1\. |<!--|<picture>|!\[)/;
const INLINE = /`(?<code>[^`]+)`|\*\*(?<strong>.+?)\*\*|(?<![\w*])\*(?<em>\w[^*`]*)\*(?!\w)|\[(?<label>(?:`[^`]*`|[^[\]`])+)\]\((?<target>[^)\s]+)\)/g;

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

// The console does not have the files outside the manual, so their links become text.
function link(label, target) {
  const url = new URL(target, location.href);
  const exists = url.origin === location.origin ? /^\/ops\/docs\/.*\.md$/.test(url.pathname) : url.protocol === "https:";
  return exists ? Object.assign(element("a", ...inline(label)), { href: url.href }) : element("span", ...inline(label));
}

function inline(text) {
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(INLINE)) {
    const { code, strong, em, label, target } = match.groups;
    parts.push(text.slice(end, match.index));
    if (code) parts.push(element("code", code));
    else if (label) parts.push(link(label, target));
    else parts.push(element(strong ? "strong" : "em", ...inline(strong ?? em)));
    end = match.index + match[0].length;
  }
  return [...parts, text.slice(end)];
}

// Headings get the same anchors as on GitHub.
const slugs = new Map();
function heading(line) {
  const level = line.indexOf(" ");
  const made = element(`h${level}`, ...inline(line.slice(level + 1)));
  const slug = made.textContent.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-");
  const earlier = slugs.get(slug) ?? 0;
  slugs.set(slug, earlier + 1);
  return Object.assign(made, { id: earlier ? `${slug}-${earlier}` : slug });
}

function table([head, , ...body]) {
  const row = (tag, line) => element("tr", ...line.split(/(?<!\\)\|/).slice(1, -1).map((cell) => element(tag, ...inline(cell.trim().replaceAll("\\|", "|")))));
  return element("table", element("thead", row("th", head)), element("tbody", ...body.map((line) => row("td", line))));
}

// Removes the first line and the following ones that continue it, and returns them.
function take(lines, continues) {
  const end = lines.findIndex((line, at) => at > 0 && !continues(line));
  return lines.splice(0, end < 0 ? lines.length : end);
}

function list(lines) {
  const isBullet = lines[0].startsWith("-");
  const made = isBullet ? element("ul") : Object.assign(element("ol"), { start: parseInt(lines[0], 10) });
  while (ITEM.test(lines[0] ?? "") && lines[0].startsWith("-") === isBullet) {
    const [first, ...rest] = take(lines, (line) => !line || line.startsWith(" "));
    const indent = new RegExp(`^ {0,${first.indexOf(" ") + 1}}`);
    made.append(element("li", ...blocks([first.replace(ITEM, ""), ...rest.map((line) => line.replace(indent, ""))])));
  }
  return made;
}

function* blocks(lines) {
  while (lines.length) {
    const first = lines[0];
    if (!first || first.startsWith("<!--") || first.startsWith("![")) lines.shift();
    else if (first === "<picture>") take(lines, Boolean);
    else if (/^#+ /.test(first)) yield heading(lines.shift());
    else if (first.startsWith("|")) yield table(take(lines, (line) => line.startsWith("|")));
    else if (ITEM.test(first)) yield list(lines);
    else if (first.startsWith("```")) {
      yield element("pre", take(lines, (line) => !line.startsWith("```")).slice(1).join("\n"));
      lines.shift();
    } else yield element("p", ...inline(take(lines, (line) => line && !BLOCK.test(line)).join(" ")));
  }
}

const response = await fetch(`${location.pathname}?raw=1`);
document.querySelector("main").append(...blocks((await response.text()).split("\n")));
document.title = document.querySelector("h1")?.textContent ?? document.title;
document.getElementById(location.hash.slice(1))?.scrollIntoView();
