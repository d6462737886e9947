// The applications that are connected to a cluster, and what they write and read.

import { node, searchBox, table } from "./elements.js";
import { ask } from "./live.js";
import { count, moment, span } from "./words.js";

const LOOK_MS = 10000;
const NAMES_SHOWN = 5;

function names(client, all) {
  const shown = all.slice(0, NAMES_SHOWN).join(", ");
  if (client.has_more_names) return shown ? `${shown}, …` : "unknown";
  return all.length > NAMES_SHOWN ? `${shown} and ${count(all.length - NAMES_SHOWN)} more` : shown;
}

const cellsOf = (one) => [
  [one.client_id, node("small", "", one.connections ? one.host : `${one.host}, last seen ${span(one.idle_ms)} ago`)],
  one.principal,
  one.library ? `${one.library} ${one.library_version}` : "unknown",
  [one.listener, ...one.bypassed_pairs.map((pair) => node("small", "care", `does not follow pair ${pair}`))],
  [one.certificate_expiry_ms === null ? "" : moment(one.certificate_expiry_ms), one.certificate_needs_renewal ? node("small", "care", "needs renewal") : ""],
  names(one, one.writes), names(one, one.reads), names(one, one.groups)];
const keyOf = (one) => JSON.stringify([
  one.client_id, one.principal, one.host, one.listener, one.library, one.library_version, one.certificate_expiry_ms, one.connections > 0]);

export function clients(visit, cluster) {
  const rows = table("Connected now, or in the last 24 hours", "Client ID", "Principal", "Library", "Listener", "Certificate expiry", "Writes", "Reads", "Groups");
  const find = searchBox("Find a client, topic or group", () => look());
  const words = node("p", "soft");
  rows.hidden = true;
  async function look() {
    const match = find.value;
    const told = await ask("/v1/clients", { cluster, match }).catch((failure) => ({ clients: [], unknown: [failure.message] }));
    if (visit.isOver || match !== find.value) return;
    const notes = told.unknown.map((why) => `Clients are unknown: ${why}.`);
    if (told.clients_total > told.clients.length) notes.push(`${told.clients.length} of ${count(told.clients_total)} clients; search for the others.`);
    if (!notes.length && !told.clients.length) notes.push(match ? "No client matches." : "No application is connected.");
    words.textContent = notes.join(" ");
    rows.hidden = !told.clients.length;
    rows.update(told.clients, keyOf, cellsOf);
  }
  visit.main.append(node("div", "", find, words, rows));
  visit.every(LOOK_MS, look);
}
