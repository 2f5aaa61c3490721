// The form controls beside the picture. They make every edit available to keyboards, screen
// readers and phones.
import { byId, createButton } from "./dom.js";

/**
 * Describes one control. Durations are milliseconds. If `factor` is set, the simulator's value is
 * `value` times `factor`. `positive` excludes zero.
 * @typedef {{ path: string, label: string, value: Value, group?: string,
 *             kind: "choice" | "range" | "duration" | "number" | "text" | "flag",
 *             options?: string[][], min?: number, max?: number, step?: number,
 *             unit?: "ms" | "%", factor?: number, positive?: boolean }} Field
 */

/**
 * The slider for the amount of each kind of fault. The simulator counts in nanoseconds, in parts
 * per billion (drift) or in parts per million (probabilities).
 * @type {Record<string, { label: string, unit: "ms" | "%", factor: number, min: number,
 *                         max: number, step: number }>}
 */
const amountSliders = {
  "clock-jump":
    { label: "Clock jump", unit: "ms", factor: 1e6, min: -30000, max: 30000, step: 500 },
  "clock-drift":
    { label: "Clock drift", unit: "%", factor: 1e7, min: -50, max: 200, step: 1 },
  "message-delay": { label: "Delay", unit: "ms", factor: 1e6, min: 0, max: 10000, step: 50 },
  "packet-loss": { label: "Loss rate", unit: "%", factor: 1e4, min: 0, max: 100, step: 1 },
  "duplicate": { label: "Duplication rate", unit: "%", factor: 1e4, min: 0, max: 100, step: 1 },
  "reorder": { label: "Reordering rate", unit: "%", factor: 1e4, min: 0, max: 100, step: 1 },
};

/** Parses a challenge's limit, such as "500ms" or "60s". @param {string | undefined} text */
function parseMilliseconds(text) {
  const [, number, unit] = /^(\d+)(ms|s)$/.exec(text ?? "") ?? [];
  return unit === undefined ? undefined : Number(number) * (unit === "s" ? 1000 : 1);
}

/** @param {Field} field */
function formatValue(field) {
  if (field.path.endsWith("].lasts") && field.value === 0) return "until the run ends";
  if (field.unit === "%") return `${field.value}%`;
  if (field.unit !== "ms" && field.kind !== "duration") return String(field.value);
  const ms = Number(field.value);
  return ms !== 0 && Math.abs(ms) < 1000 ? `${ms} ms` : `${ms / 1000} s`;
}

/** @param {{ name: string, summary: string }} choice */
const optionOf = ({ name, summary }) => [name, `${name}: ${summary}`];

/**
 * Returns the named lock if it issues fencing tokens, or else a lock of the same product that does.
 * @param {Choices} choices
 * @param {string} name
 */
function findFencingLock(choices, name) {
  const product = name.split("-")[0];
  const locks = choices.locks.filter((lock) => lock.tokens);
  return locks.find((lock) => lock.name === name) ??
    locks.find((lock) => lock.name.split("-")[0] === product);
}

/** @param {Scenario} scenario @param {string[]} nodes @returns {Field[]} */
function faultFields(scenario, nodes) {
  return scenario.faults.flatMap((fault, index) => {
    const group = `${fault.kind} ${index + 1}`;
    const prefix = `faults[${index}].`;
    // Zero means "until the end of the run", so a slider must not reach it by shortening a fault.
    /** @type {Field[]} */
    const fields = [{ path: `${prefix}lasts`, label: "Duration", kind: "duration", group,
                      value: fault.lasts, positive: fault.lasts > 0 }];
    if (fault.targets.length === 1) {
      const options = nodes.map((node) => [node, node]);
      if (fault.step) options.unshift(["self", "the client that triggers the fault"]);
      fields.push({ path: `${prefix}targets`, label: "Target", kind: "choice", group, options,
                    value: fault.targets[0] });
    }
    const slider = amountSliders[fault.kind];
    if (slider) {
      const value = Number(fault.amount) / slider.factor;
      fields.push({ ...slider, path: `${prefix}amount`, kind: "range", value, group,
                    min: Math.min(slider.min, value), max: Math.max(slider.max, value) });
    }
    return fields;
  });
}

/**
 * @param {"lock_settings" | "workload_settings"} table
 * @param {Setting[]} settings
 * @param {Scenario} scenario
 * @returns {Field[]}
 */
function settingFields(table, settings, scenario) {
  const group = table === "lock_settings" ? "All lock settings" : "All workload settings";
  return settings.map((setting) => ({
    path: `${table}.${setting.name}`, label: `${setting.name}: ${setting.meaning}`, group,
    kind: setting.words.length > 0 ? "choice" : setting.kind, value: scenario[table][setting.name],
    options: setting.words.map((word) => [word, word]),
  }));
}

/**
 * Returns the fields of free play. "tokens" is not a scenario path: it is a checkbox that sets both
 * the lock and the resource policy.
 * @param {Choices} choices
 * @param {Outcome} outcome
 * @returns {Field[]}
 */
function allFields(choices, { scenario, nodes }) {
  const lock = /** @type {LockChoice} */ (choices.locks.find(({ name }) => name === scenario.lock));
  const workload = /** @type {Workload} */ (
    choices.workloads.find(({ name }) => name === scenario.workload));
  /** @type {Field[]} */
  const fields = [
    { path: "lock", label: "Lock", kind: "choice", value: lock.name,
      options: choices.locks.map(optionOf) },
    { path: "tokens", label: "Reject old fencing tokens", kind: "flag",
      value: scenario.resource === "fence-all" }];
  if (typeof scenario.lock_settings[lock.lease] === "number") {
    const label = lock.lease[0].toUpperCase() + lock.lease.slice(1);
    fields.push({ path: `lock_settings.${lock.lease}`, label, kind: "duration",
                  value: scenario.lock_settings[lock.lease], positive: true });
  }
  const policies = choices.resources.filter(({ name }) => name !== "same-store" || lock.store);
  fields.push(
    { path: "workload", label: "Workload", kind: "choice", value: workload.name,
      options: choices.workloads.filter(({ readers }) => lock.readers || !readers).map(optionOf) },
    { path: "clients", label: "Clients", kind: "range", value: scenario.clients,
      max: Math.max(8, scenario.clients) },
    ...faultFields(scenario, nodes),
    { path: "resource", label: "Resource policy", kind: "choice", value: scenario.resource,
      group: "Protected resource",
      options: policies.map(({ name, meaning }) => optionOf({ name, summary: meaning })) },
    ...settingFields("lock_settings", lock.settings, scenario),
    ...settingFields("workload_settings", workload.settings, scenario));
  // The lease is one of the lock's settings too. Keep its first field.
  return fields.filter((field, i) => fields.findIndex(({ path }) => path === field.path) === i);
}

/**
 * Keeps the fields that a challenge allows, and applies its limits. A challenge offers the
 * resource policy only as the "tokens" checkbox.
 * @param {Field[]} fields
 * @param {EditableField[]} editable
 */
function restrictFields(fields, editable) {
  const ruleFor = (/** @type {string} */ path) => editable.find((rule) => rule.path === path);
  const kept = fields.filter(
    ({ path }) => path !== "resource" && ruleFor(path === "tokens" ? "resource" : path));
  for (const field of kept) {
    const rule = ruleFor(field.path);
    if (rule?.allowed.length) {
      field.options = field.options?.filter(([value]) => rule.allowed.includes(value));
    }
    if (field.kind === "duration") {
      field.min = parseMilliseconds(rule?.min);
      field.max = parseMilliseconds(rule?.max);
    }
    // A setting that the challenge is about must not be hidden in a collapsed group.
    if (field.group?.endsWith(" settings")) delete field.group;
  }
  return kept;
}

/** @param {Field} field */
const isSlider = (field) => field.kind === "range" || field.kind === "duration";

/** @param {Field} field @param {string} id */
function createControl(field, id) {
  const label = document.createElement("label");
  label.htmlFor = id;
  label.textContent = field.label;
  const input = document.createElement(field.kind === "choice" ? "select" : "input");
  input.id = id;
  input.dataset.path = field.path;
  if (input instanceof HTMLSelectElement) {
    input.append(...(field.options ?? []).map(([value, text]) => new Option(text, value)));
  } else if (field.kind === "flag") {
    input.type = "checkbox";
    label.prepend(input, " ");
    return { label, input, elements: [label] };
  } else if (isSlider(field)) {
    const isCount = field.kind === "range";
    const max = field.max ?? Math.max(30000, 2 * Number(field.value));
    input.type = "range";
    input.max = String(max);
    input.step = String(field.step ?? (isCount ? 1 : max > 30000 ? 1000 : 100));
    input.min = String(field.min ?? (field.positive ? input.step : isCount ? 1 : 0));
    const output = document.createElement("output");
    output.htmlFor.add(id);
    label.append(output);
  } else {
    input.type = field.kind;
  }
  return { label, input, elements: [label, input] };
}

export class Controls {
  /** @type {Map<string, ReturnType<typeof createControl>>} by path */
  controls = new Map();
  layoutKey = "";  // the controls are rebuilt only when this changes, so that they keep the focus
  lock = "";
  lockBeforeTokens = "";  // restored when the "tokens" checkbox is cleared

  /** @param {Choices} choices @param {Editor} editor */
  constructor(choices, editor) {
    this.choices = choices;
    this.editor = editor;
  }

  /**
   * @param {Outcome} outcome
   * @param {EditableField[] | null} editable null if everything is editable
   * @param {boolean} isNewScenario a new scenario needs new ranges for its sliders
   */
  show(outcome, editable, isNewScenario) {
    this.lock = outcome.scenario.lock;
    const freePlay = editable === null;
    let fields = allFields(this.choices, outcome);
    if (!freePlay) fields = restrictFields(fields, editable);
    const layoutKey = JSON.stringify(
      [freePlay, fields.map(({ path, options }) => [path, options?.map(([value]) => value)])]);
    if (isNewScenario || layoutKey !== this.layoutKey) this.rebuild(fields, freePlay);
    this.layoutKey = layoutKey;
    for (const field of fields) this.showValue(field);
  }

  /** @param {Field} field */
  showValue(field) {
    const control = this.controls.get(field.path);
    if (!control) return;
    const { input, label } = control;
    if (input instanceof HTMLInputElement && field.kind === "flag") {
      input.checked = Boolean(field.value);
      input.disabled = field.path === "tokens" && !findFencingLock(this.choices, this.lock);
    } else if (document.activeElement !== input || field.kind === "choice") {
      // A drag handle can go beyond the end of its slider.
      if (input instanceof HTMLInputElement && field.kind === "duration" &&
          Number(field.value) > Number(input.max)) {
        input.max = String(field.value);
      }
      if (input.value !== String(field.value)) input.value = String(field.value);
    }
    const output = label.querySelector("output");
    const text = formatValue(field);
    if (output && output.textContent !== text) output.textContent = text;
  }

  /** @param {Field[]} fields @param {boolean} freePlay */
  rebuild(fields, freePlay) {
    const root = byId("controls");
    root.replaceChildren();
    this.controls.clear();
    /** @type {Map<string | undefined, HTMLElement>} */
    const groups = new Map([[undefined, root]]);
    fields.forEach((field, index) => {
      if (field.group && !groups.has(field.group)) {
        groups.set(field.group, root.appendChild(this.createGroup(field.group, fields, freePlay)));
      }
      const control = createControl(field, `control-${index}`);
      const event = isSlider(field) ? "input" : "change";
      control.input.addEventListener(event, () => this.onInput(field, control.input));
      control.input.addEventListener("change", () => this.editor.commit());
      groups.get(field.group)?.append(...control.elements);
      this.controls.set(field.path, control);
    });
    if (freePlay) root.append(...this.createFreePlayControls());
  }

  /**
   * Creates a fieldset for a fault, whose name is like "pause 1", or else a collapsed group.
   * @param {string} name
   * @param {Field[]} fields
   * @param {boolean} freePlay
   */
  createGroup(name, fields, freePlay) {
    const [, kind, number] = /^(.*) (\d+)$/.exec(name) ?? [];
    const group = document.createElement(kind ? "fieldset" : "details");
    const title = group.appendChild(document.createElement(kind ? "legend" : "summary"));
    const hasSameKind = fields.some(
      (field) => field.group !== name && field.group?.startsWith(`${kind} `));
    title.textContent = kind && !hasSameKind ? kind : name;
    if (kind && freePlay) {
      const index = Number(number) - 1;
      const remove = createButton("Remove", () => this.apply(`faults-=${index}`));
      remove.className = "remove";
      remove.setAttribute("aria-label", `Remove ${title.textContent}`);
      group.append(remove);
    }
    return group;
  }

  /** Creates the menu that adds a fault, and the button that takes the next seed. */
  createFreePlayControls() {
    const menu = createControl({
      path: "faults+", label: "Add a fault", kind: "choice", value: "",
      options: [["", "Choose …"], ...this.choices.faults.map(optionOf)],
    }, "add-fault");
    menu.input.addEventListener("change", () => this.apply(`faults+=${menu.input.value}`));
    const line = document.createElement("p");
    line.append(createButton("Try the next seed", () => this.apply("seed+=1")));
    return [...menu.elements, line];
  }

  /** @param {string} change */
  apply(change) {
    this.editor.change(change);
    this.editor.commit();
  }

  /** @param {Field} field @param {HTMLInputElement | HTMLSelectElement} input */
  onInput({ path, kind, factor }, input) {
    const checked = input instanceof HTMLInputElement && input.checked;
    if (path === "tokens") this.setFencing(checked);
    else if (factor) this.editor.change(`${path}=${Math.round(Number(input.value) * factor)}`);
    else if (kind === "duration") this.editor.setDuration(path, Number(input.value));
    else this.editor.change(`${path}=${kind === "flag" ? checked : input.value}`);
  }

  /** @param {boolean} enabled */
  setFencing(enabled) {
    if (enabled) this.lockBeforeTokens = this.lock;
    const lock = enabled ? findFencingLock(this.choices, this.lock)?.name : this.lockBeforeTokens;
    const policy = enabled ? "fence-all" : "unfenced";
    this.editor.change(`lock=${lock || this.lock}`, `resource=${policy}`);
  }
}
