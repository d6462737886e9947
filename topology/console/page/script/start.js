// The frame around all pages: which one is shown, how the console is reached, what holds for all.

import { byId, command, keep, node } from "./elements.js";
import { connection, start, state, watch } from "./live.js";
import { moment } from "./words.js";
import { cluster } from "./cluster.js";
import { drill, drills } from "./drills.js";
import { group } from "./groups.js";
import { link } from "./link.js";
import { overview, troubles } from "./overview.js";
import { topic } from "./topic.js";

const PAGES = { link, cluster, topic, group, drills, drill };

// One stay on one page. What it asks again and again ends when the page is left.
class Visit {
  constructor(main) {
    this.main = main;
    this.isOver = false;
  }

  async every(ms, look) {
    while (!this.isOver) {
      if (!document.hidden) await look();
      await new Promise((done) => setTimeout(done, ms));
    }
  }
}

let visit = null;
let update = null;
let shown = "Map";

// Tells from another tab how many need attention, and which page this is.
function showTitle() {
  const wrong = troubles().length;
  const title = `${wrong ? `(${wrong}) ` : ""}${shown} · ${state.name || "Sealane"}`;
  if (document.title !== title) document.title = title;
}

function show() {
  const [name, ...words] = location.hash.replace(/^#\/?/, "").split("/").map(decodeURIComponent);
  if (visit) visit.isOver = true;
  const isFirst = visit === null;
  byId("main").replaceChildren();
  visit = new Visit(byId("main"));
  shown = words.at(-1) ?? (name === "drills" ? "Drills" : "Map");
  update = (PAGES[name] ?? overview)(visit, ...words);
  update();
  for (const one of document.querySelectorAll("nav a"))
    if (one.hash === `#/${name}`) one.setAttribute("aria-current", "page");
    else one.removeAttribute("aria-current");
  if (isFirst) return;
  scrollTo(0, 0);
  byId("main").focus({ preventScroll: true });
}

function showConnection() {
  const words = {
    starting: "Asking the clusters …",
    live: "Live",
    asking: "Asked every second",
    silent: `The console has not answered since ${moment(connection.heardAt)}: the data below is out of date. Start it again: sealane console`,
  }[connection.how];
  const place = byId("connection");
  place.className = connection.how;
  if (place.textContent !== words) place.textContent = words;
}

// What the file says and what runs.
function showNotices() {
  const notices = [...(state.differences ?? [])];
  if (state.mistake) notices.unshift({ what: `The topology file has changed and has an error, so the previous version is shown: ${state.mistake}`, next: "sealane topology validate" });
  keep(byId("notices"), notices, (one) => one.what, (one) => node("p", "notice", node("span", "", one.what), command(one.next)));
}

watch(() => {
  showConnection();
  showNotices();
  if (state.name && byId("name").textContent !== state.name) byId("name").textContent = state.name;
  showTitle();
  update?.();
});
addEventListener("hashchange", show);
start();
show();
