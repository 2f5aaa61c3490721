// What can be changed beside the picture, as ordinary fields: with them the page is all there for a
// keyboard, a screen reader and a phone.
import { byId } from "./simulator.js";

/**
 * One thing to change. `value` is as the simulator has it, and lengths are milliseconds.
 * @typedef {{ place: string, label: string, kind: "choice" | "range" | "length" | "number" | "text" | "flag",
 *             value: Value, options?: [string, string][], least?: number, most?: number, step?: number,
             group?: string, unit?: "ms" | "%", times?: number, positive?: boolean }} Field
 */

/**
 * How a person sets how much: `times` makes of it what the simulator has (nanoseconds, parts of a
 * billion or of a million).
 * @type {Record<string, { label: string, unit: "ms" | "%", times: number, least: number, most: number, step: number }>}
 */
const amounts = {
  "clock-jump": { label: "The clock jumps by", unit: "ms", times: 1e6, least: -30000, most: 30000, step: 500 },
  "clock-drift": { label: "The clock is fast by", unit: "%", times: 1e7, least: -50, most: 200, step: 1 },
  "delay": { label: "Messages are late by", unit: "ms", times: 1e6, least: 0, most: 10000, step: 50 },
  "loss": { label: "Lost", unit: "%", times: 1e4, least: 0, most: 100, step: 1 },
  "duplicate": { label: "Doubled", unit: "%", times: 1e4, least: 0, most: 100, step: 1 },
  "reorder": { label: "Out of order", unit: "%", times: 1e4, least: 0, most: 100, step: 1 },
};

/** @param {number} ms */
const spokenLength = (ms) => (ms !== 0 && Math.abs(ms) < 1000 ? `${ms} ms` : `${ms / 1000} s`);

/** Of a challenge's "500ms" or "60s". @param {string | undefined} length */
function millisecondsOf(length) {
  const [, number, unit] = /^(\d+)(ms|s)$/.exec(length ?? "") ?? [];
  return unit === undefined ? undefined : Number(number) * (unit === "s" ? 1000 : 1);
}

/** @param {Field} field */
function spoken(field) {
  if (field.place.endsWith("].lasts") && field.value === 0) return "to the end";
  if (field.unit === "%") return `${field.value} %`;
  return field.unit === "ms" || field.kind === "length" ? spokenLength(Number(field.value)) : String(field.value);
}

/** A lock of the same service that gives tokens which rise. @param {Choices} choices @param {string} name */
function withTokens(choices, name) {
  const product = name.split("-")[0];
  const all = choices.locks.filter((lock) => lock.tokens);
  return all.find((lock) => lock.name === name) ??
    all.find((lock) => lock.name.split("-")[0] === product);
}

/** @param {Scenario} scenario @param {string[]} nodes @returns {Field[]} */
function fieldsOfFaults(scenario, nodes) {
  return scenario.faults.flatMap((fault, index) => {
    const group = `${fault.kind} ${index + 1}`;
    const place = `faults[${index}].`;
    /** @type {Field[]} */
    const fields = [{ place: `${place}lasts`, label: "It lasts", kind: "length", value: fault.lasts, group,
                      positive: fault.lasts > 0 }];  // 0 is no short fault, but one to the end
    if (fault.targets.length === 1) {
      const who = fault.step ? ["self", ...nodes] : nodes;
      fields.push({ place: `${place}targets`, label: "It strikes", kind: "choice", value: fault.targets[0], group,
                    options: who.map((name) => [name, name === "self" ? "whoever gets there first" : name]) });
    }
    const amount = amounts[fault.kind];
    if (amount) {
      const value = Number(fault.amount) / amount.times;
      fields.push({ ...amount, place: `${place}amount`, kind: "range", value, group,
                    least: Math.min(amount.least, value), most: Math.max(amount.most, value) });
    }
    return fields;
  });
}

/** @param {"lock_settings" | "workload_settings"} table @param {Setting[]} settings @param {Scenario} scenario @returns {Field[]} */
function fieldsOfSettings(table, settings, scenario) {
  const group = table === "lock_settings" ? "All settings of the lock" : "All settings of the work";
  return settings.map((setting) => ({
    place: `${table}.${setting.name}`, label: `${setting.name}: ${setting.meaning}`, group,
    kind: setting.words.length > 0 ? "choice" : setting.kind, value: scenario[table][setting.name],
    options: setting.words.map((word) => [word, word]),
  }));
}

/** @param {Choices} choices @param {Told} told @returns {Field[]} */
function fieldsOf(choices, told) {
  const scenario = told.scenario;
  const lock = /** @type {LockChoice} */ (choices.locks.find((one) => one.name === scenario.lock));
  const work = /** @type {Workload} */ (choices.workloads.find((one) => one.name === scenario.workload));
  /** @type {Field[]} */
  const fields = [
    { place: "lock", label: "The lock", kind: "choice", value: lock.name,
      options: choices.locks.map((one) => [one.name, `${one.name}: ${one.summary}`]) },
    { place: "tokens", label: "The data refuses old tokens", kind: "flag", value: scenario.resource === "RP2" }];
  if (typeof scenario.lock_settings[lock.lease] === "number") {
    fields.push({ place: `lock_settings.${lock.lease}`, label: `The ${lock.lease}`, kind: "length",
                  value: scenario.lock_settings[lock.lease], positive: true });
  }
  const others = choices.workloads.filter((one) => lock.readers || !one.readers);
  fields.push(
    { place: "workload", label: "What clients do", kind: "choice", value: work.name,
      options: others.map((one) => [one.name, `${one.name}: ${one.summary}`]) },
    { place: "clients", label: "Clients", kind: "range", value: scenario.clients, most: Math.max(8, scenario.clients) },
    ...fieldsOfFaults(scenario, told.nodes),
    { place: "resource", label: "What the data checks", kind: "choice", value: scenario.resource, group: "The data",
      options: choices.resources.filter((one) => one.name !== "RP4" || lock.store)
        .map((one) => [one.name, one.meaning]) },
    ...fieldsOfSettings("lock_settings", lock.settings, scenario),
    ...fieldsOfSettings("workload_settings", work.settings, scenario));
  return fields;
}

/** @param {Field} field @param {number} number */
function elementOf(field, number) {
  const label = document.createElement("label");
  const id = `hand-${number}`;
  label.htmlFor = id;
  label.textContent = field.label;
  const input = document.createElement(field.kind === "choice" ? "select" : "input");
  input.id = id;
  input.dataset.place = field.place;
  if (input instanceof HTMLSelectElement) {
    input.append(...(field.options ?? []).map(([value, text]) => new Option(text, value)));
  } else {
    const slides = field.kind === "range" || field.kind === "length";
    input.type = slides ? "range" : field.kind === "flag" ? "checkbox" : field.kind;
    if (slides) {
      const most = field.most ?? Math.max(30000, 2 * Number(field.value));
      input.max = String(most);
      input.step = String(field.step ?? (field.kind === "range" ? 1 : most > 30000 ? 1000 : 100));
      input.min = String(field.least ?? (field.positive ? input.step : field.kind === "range" ? 1 : 0));
      const output = document.createElement("output");
      output.htmlFor.add(id);
      label.append(output);
    }
    if (field.kind === "flag") {
      label.prepend(input, " ");
      return { label, input, all: [label] };
    }
  }
  return { label, input, all: [label, input] };
}

/**
 * @param {Choices} choices
 * @param {{ change: (...changes: string[]) => void, slide: (place: string, milliseconds: number) => void,
 *           letGo: () => void }} hand
 */
export function makeHands(choices, hand) {
  const place = byId("hands");
  let shape = "";
  /** @type {Map<string, ReturnType<typeof elementOf>>} */
  let elements = new Map();
  let before = "";  // the lock that had no tokens, to go back to

  /** @param {Field} field @param {HTMLInputElement | HTMLSelectElement} input @param {string} lock */
  const changed = (field, input, lock) => {
    if (field.place === "tokens") {
      const wanted = input instanceof HTMLInputElement && input.checked;
      const other = wanted ? withTokens(choices, lock)?.name ?? lock : before || lock;
      if (wanted) before = lock;
      return hand.change(`lock=${other}`, `resource=${wanted ? "RP2" : "RP0"}`);
    }
    const value = input instanceof HTMLInputElement && field.kind === "flag" ? String(input.checked) : input.value;
    if (field.times) hand.change(`${field.place}=${Math.round(Number(value) * field.times)}`);
    else if (field.kind === "length") hand.slide(field.place, Number(value));
    else hand.change(`${field.place}=${value}`);
  };

  /** @param {Field[]} fields @param {boolean} all @param {() => string} lock */
  const build = (fields, all, lock) => {
    elements = new Map();
    place.replaceChildren();
    /** @type {Map<string, HTMLElement>} */
    const groups = new Map();
    const groupOf = (/** @type {string | undefined} */ name) => {
      if (!name) return place;
      const known = groups.get(name);
      if (known) return known;
      const fault = /^(.*) (\d+)$/.exec(name);
      const group = document.createElement(fault ? "fieldset" : "details");
      const title = document.createElement(fault ? "legend" : "summary");
      const twin = fields.some((one) => one.group !== name && one.group?.startsWith(`${fault?.[1]} `));
      title.textContent = fault && !twin ? fault[1] : name;
      group.append(title);
      if (fault && all) {
        const drop = document.createElement("button");
        drop.type = "button";
        drop.className = "drop";
        drop.textContent = "Leave it out";
        drop.setAttribute("aria-label", `Leave it out: ${title.textContent}`);
        drop.addEventListener("click", () => {
          hand.change(`faults-=${Number(fault[2]) - 1}`);
          hand.letGo();
        });
        group.append(drop);
      }
      groups.set(name, group);
      place.append(group);
      return group;
    };
    fields.forEach((field, number) => {
      const made = elementOf(field, number);
      const live = field.kind === "length" || field.kind === "range";
      made.input.addEventListener(live ? "input" : "change", () => changed(field, made.input, lock()));
      made.input.addEventListener("change", () => hand.letGo());
      groupOf(field.group).append(...made.all);
      elements.set(field.place, made);
    });
    if (all) place.append(...moreFaults());
  };

  const moreFaults = () => {
    const more = elementOf({ place: "faults+", label: "Let something else go wrong", kind: "choice", value: "",
                             options: [["", "choose"], ...choices.faults.map((one) =>
                               /** @type {[string, string]} */ ([one.name, `${one.name}: ${one.summary}`]))] }, 900);
    more.input.addEventListener("change", () => {
      hand.change(`faults+=${more.input.value}`);
      hand.letGo();
    });
    const luck = document.createElement("button");
    luck.type = "button";
    luck.className = "luck";
    luck.textContent = "The same with other luck";
    luck.addEventListener("click", () => {
      hand.change("seed+=1");
      hand.letGo();
    });
    const line = document.createElement("p");
    line.append(luck);
    return [...more.all, line];
  };

  let current = "";
  return {
    /**
     * @param {Told} told
     * @param {Free[] | null} allowed  null: nothing is fixed
     * @param {boolean} anew  it is another scenario, whose sliders go as far as it needs
     */
    show(told, allowed, anew) {
      const all = allowed === null;
      const rule = (/** @type {string} */ place) => allowed?.find((one) => one.place === place);
      current = told.scenario.lock;
      const fields = fieldsOf(choices, told).filter((field) => all || rule(field.place === "tokens" ? "resource" : field.place))
        .filter((field) => all || field.place !== "resource")
        .filter((field, index, every) => every.findIndex((one) => one.place === field.place) === index);
      for (const field of fields) {
        const words = rule(field.place)?.words ?? [];
        if (words.length > 0) field.options = field.options?.filter(([value]) => words.includes(value));
        if (field.kind === "length") {
          field.least = millisecondsOf(rule(field.place)?.least);
          field.most = millisecondsOf(rule(field.place)?.most);
        }
        if (!all && field.group?.startsWith("All settings")) delete field.group;  // it is the point
      }
      const now = JSON.stringify([all, fields.map((field) => [field.place, field.options?.map(([value]) => value)])]);
      if (anew || now !== shape) build(fields, all, () => current);
      shape = now;
      for (const field of fields) {
        const made = elements.get(field.place);
        if (!made) continue;
        if (made.input instanceof HTMLInputElement && field.kind === "flag") {
          made.input.checked = Boolean(field.value);
          made.input.disabled = field.place === "tokens" && !withTokens(choices, told.scenario.lock);
        } else if (document.activeElement !== made.input || field.kind === "choice") {
          if (made.input instanceof HTMLInputElement && field.kind === "length" && Number(field.value) > Number(made.input.max)) {
            made.input.max = String(field.value);  // its grip was pulled further
          }
          if (made.input.value !== String(field.value)) made.input.value = String(field.value);
        }
        const output = made.label.querySelector("output");
        if (output && output.textContent !== spoken(field)) output.textContent = spoken(field);
      }
    },
  };
}
