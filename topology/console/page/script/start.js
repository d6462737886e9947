// The frame around all pages: which one is shown, how the console is reached, what holds for all.

import { byId, command, keep, link as linkTo, node, tabs } from "./elements.js";
import { connection, start, state, watch } from "./live.js";
import { moment } from "./words.js";
import { clients } from "./clients.js";
import { cluster } from "./cluster.js";
import { drill, drills, isRunning } from "./drills.js";
import { events } from "./events.js";
import { group, groups } from "./groups.js";
import { link } from "./link.js";
import { overview } from "./overview.js";
import { problems } from "./problems.js";
import { topic, topics } from "./topic.js";

const CLUSTER_TABS = 12;

// A list that every cluster has. Without a choice, it shows the cluster that was chosen last, or a primary.
let chosenCluster = null;
const perCluster = (page, title, list) => (visit, chosen) => {
  const names = [...state.clusters.keys()];
  const primary = [...state.pairs.values()].find((pair) => pair.primary)?.primary;
  chosenCluster = chosen ?? chosenCluster;
  const name = chosenCluster ?? primary ?? names[0];
  const offered = names.length <= CLUSTER_TABS ? names : [...new Set([name, ...names.slice(0, CLUSTER_TABS)])];
  visit.main.append(node("div", "summary", node("h1", "", `${title} in ${name}`)),
    names.length > 1 ? tabs("Clusters", name, offered.map((one) => [one, linkTo(one, page, one)])) : "");
  list(visit, name);
};

// A single cluster needs no map.
const isOneCluster = () => state.clusters.size === 1 && state.links.size === 0;
const home = (visit) => (isOneCluster() ? cluster(visit, [...state.clusters.keys()][0]) : overview(visit));

// A page may return a function that updates it from the state.
const PAGES = new Map(Object.entries({
  link, cluster, topic, group, drills, drill, events, topics: perCluster("topics", "Topics", topics), groups: perCluster("groups", "Groups", groups),
  clients: perCluster("clients", "Clients", clients),
}));
const MENU = new Map(Object.entries({ topics: "Topics", topic: "Topics", groups: "Groups", group: "Groups", clients: "Clients", drills: "Drills", drill: "Drills", events: "Events" }));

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
let shown = "Overview";

// Tells from another tab how many need attention, and which page this is.
function showTitle() {
  const wrong = problems().length;
  const title = `${wrong ? `(${wrong}) ` : ""}${shown} · ${state.name || "Sealane"}`;
  if (document.title !== title) document.title = title;
}

function show() {
  if (!state.name) return;
  const [name, ...words] = location.hash.replace(/^#\/?/, "").split("/").map(decodeURIComponent);
  if (visit) visit.isOver = true;
  const isFirst = visit === null;
  byId("main").replaceChildren();
  visit = new Visit(byId("main"));
  const menu = MENU.get(name) ?? "Overview";
  shown = words[1] ?? words[0] ?? menu;
  update = (PAGES.get(name) ?? home)(visit, ...words);
  update?.();
  showTitle();
  for (const one of document.querySelectorAll("header nav a"))
    if (one.textContent === menu) one.setAttribute("aria-current", "page");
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
  const drilled = [...state.drills.values()].find(isRunning);
  if (drilled) notices.push({ what: `A drill of ${drilled.link} is running.`, drill: drilled.name });
  keep(byId("notices"), notices, (one) => one.what, (one) => node("p", one.drill ? "notice calm" : "notice",
    node("span", "", one.what), one.drill ? linkTo("See its progress", "drill", one.drill) : command(one.next)));
}

watch(() => {
  showConnection();
  showNotices();
  if (state.name && byId("name").textContent !== state.name) byId("name").textContent = state.name;
  document.querySelector("header a[href='#/drills']").hidden = isOneCluster();
  showTitle();
  if (visit) update?.();
  else show();
});
addEventListener("hashchange", show);
byId("zone").textContent = `Time zone: ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`;
start();
