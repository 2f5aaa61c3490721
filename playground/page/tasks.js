// The challenges, one after the other, and free play, which begins with any saved scenario.
import { byId } from "./simulator.js";

/**
 * @param {Choices} choices
 * @param {Set<string>} solved
 * @param {{ challenge: (next: Challenge) => void, saved: (name: string) => void }} go
 */
export function makeTasks(choices, solved, go) {
  const bar = byId("tasks");
  /** @type {Challenge | null | undefined} */
  let shown;

  const buttons = choices.challenges.map((challenge, index) => {
    const button = document.createElement("button");
    button.type = "button";
    button.addEventListener("click", () => go.challenge(challenge));
    button.textContent = String(index + 1);
    return button;
  });
  const scenarios = document.createElement("select");
  scenarios.setAttribute("aria-label", "Play freely, beginning with a known bug");
  scenarios.append(new Option("Play freely with …", ""));
  for (const one of choices.scenarios) {
    scenarios.append(new Option(one.title, one.name), new Option(`${one.title}, with its fix`, `${one.name}-fixed`));
  }
  scenarios.addEventListener("change", () => {
    if (scenarios.value) go.saved(scenarios.value);
  });
  bar.append(...buttons, scenarios);

  const next = document.createElement("button");
  next.type = "button";
  next.textContent = "Next";

  /** @param {Challenge | null} challenge */
  const ask = (challenge) => {
    const saved = choices.scenarios.find((one) => scenarios.value.replace(/-fixed$/, "") === one.name);
    const fixed = scenarios.value.endsWith("-fixed");
    byId("ask").textContent = challenge?.title ?? saved?.title ?? "Your own scenario";
    byId("asked").textContent = challenge?.ask ?? (fixed ? saved?.fix : saved?.story) ?? "Everything can be changed.";
    byId("hint").hidden = challenge === null;
    /** @type {HTMLDetailsElement} */ (byId("hint")).open = false;
    /** @type {HTMLElement} */ (byId("hint").querySelector("p")).textContent = challenge?.hint ?? "";
    if (challenge !== null) scenarios.value = "";
  };

  return {
    /** What is asked is about that saved scenario; about none, if there is none. @param {string} name */
    about(name) {
      scenarios.value = name;
      if (scenarios.value !== name) scenarios.value = "";
    },
    /** @param {Challenge | null} challenge @param {boolean} done */
    show(challenge, done) {
      if (challenge !== shown || challenge === null) ask(challenge);
      const praise = byId("praise");
      if (challenge !== null && done && !solved.has(challenge.name)) solved.add(challenge.name);
      const told = challenge !== null && done;
      if (praise.hidden === told || challenge !== shown) {
        praise.hidden = !told;
        byId("lead").classList.toggle("solved", told);
        praise.textContent = told ? `Solved. ${challenge.praise} ` : "";
        const after = choices.challenges[challenge ? choices.challenges.indexOf(challenge) + 1 : 0];
        next.onclick = () => go.challenge(after);
        if (told && after) praise.append(next);
      }
      shown = challenge;
      buttons.forEach((button, index) => {
        const one = choices.challenges[index];
        button.textContent = `${index + 1}${solved.has(one.name) ? " ✓" : ""}`;
        button.setAttribute("aria-label", `Challenge ${index + 1}: ${one.title}${solved.has(one.name) ? ", solved" : ""}`);
        if (one === challenge) button.setAttribute("aria-current", "step");
        else button.removeAttribute("aria-current");
      });
    },
  };
}
