// What changes something is asked for here, and done only after the link's name was typed.

import { button, byId, node } from "./elements.js";
import { ask, mayChange } from "./live.js";

const WITHOUT_KEY = "To change something, open the whole address that sealane console has printed.";

function open({ title, explanation, path, link, done }) {
  const dialog = byId("question");
  const input = node("input", "");
  const answer = node("p", "refusal");
  answer.setAttribute("role", "alert");
  input.setAttribute("aria-label", "The link's name");
  input.autocomplete = "off";
  input.spellcheck = false;
  const act = button(title, async () => {
    act.disabled = true;
    answer.textContent = "…";
    try {
      await ask(path, { link, typed: input.value }, "POST");
      if (act.isConnected) dialog.close();
      done?.();
    } catch (failure) {
      answer.textContent = failure.message;
      act.disabled = false;
    }
  }, "act");
  act.disabled = true;
  input.addEventListener("input", () => { act.disabled = input.value !== link; });
  input.addEventListener("keydown", (event) => event.key === "Enter" && !act.disabled && act.click());
  const heading = node("h2", "", title);
  heading.id = "question-title";
  dialog.replaceChildren(heading, node("p", "", explanation), node("p", "", "Type ", node("code", "", link), " to confirm."),
    input, answer, node("div", "buttons", button("Cancel", () => dialog.close()), act));
  dialog.showModal();
  input.focus();
}

export function action(text, question) {
  const made = button(text, () => open(question));
  made.disabled = !mayChange();
  if (made.disabled) made.title = WITHOUT_KEY;
  return made;
}
