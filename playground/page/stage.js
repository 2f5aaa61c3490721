// The picture of the run, drawn to scale: what takes longer is longer. Its grips are pulled by a
// hand, a finger or the arrow keys.
import { byId } from "./simulator.js";

/**
 * Where an instant is in the picture, and which instant is there.
 * @typedef {{ topOf: (at: number) => number, perSecond: number }} Scale
 */

/** At the least: beside a jump of an hour, a lease is drawn too short to be pulled to scale. */
const pixelsToDouble = 50;

/** The height of a second, so that the whole run fits a screen. @param {Told} told */
function remPerSecond(told) {
  const ends = [...told.moments, ...told.grips.map((grip) => grip.to)];
  const seconds = (Math.max(...ends) - Math.min(...ends)) / 1000;
  return Math.max(0.02, Math.min(1.2, 6 / seconds));
}

/** @param {Element} shown @param {Element} wanted */
function takeAttributes(shown, wanted) {
  for (const name of shown.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) shown.removeAttribute(name);
  }
  for (const name of wanted.getAttributeNames()) {
    const value = wanted.getAttribute(name) ?? "";
    if (shown.getAttribute(name) !== value) shown.setAttribute(name, value);
  }
}

/**
 * Gives `shown` the children of `wanted`, and keeps those that it has already: a pull changes few,
 * and laying out all of them again takes most of a frame.
 * @param {Node} shown
 * @param {Node} wanted
 */
function bringUpToDate(shown, wanted) {
  const had = [...shown.childNodes];
  const children = [...wanted.childNodes];
  children.forEach((child, i) => {
    if (i >= had.length) shown.appendChild(child);
    else if (had[i].isEqualNode(child)) return;
    else if (had[i].nodeName !== child.nodeName) had[i].replaceWith(child);
    else if (child instanceof Element) {
      takeAttributes(/** @type {Element} */ (had[i]), child);
      bringUpToDate(had[i], child);
    } else had[i].nodeValue = child.nodeValue;
  });
  for (const left of had.slice(children.length)) left.remove();
}

/** @param {ParentNode} picture */
const rowsOf = (picture) => [...picture.querySelectorAll(".row:not(.head)")];

/**
 * Draws the rows apart by the time between them.
 * @param {HTMLElement} stage
 * @param {Told} told
 * @param {number} rem  the height of a second
 * @returns {Scale}
 */
function drawPicture(stage, told, rem) {
  const picture = document.createElement("div");
  picture.innerHTML = told.picture || "<p>Nobody ever held the lock or waited for it.</p>";
  const at = told.moments;
  rowsOf(picture).forEach((row, i) => {
    const wait = i + 1 < at.length ? (at[i + 1] - at[i]) / 1000 : 0;
    const words = /** @type {HTMLElement} */ (row.querySelector(".say"));
    words.style.paddingBottom = `${0.5 + wait * rem}rem`;
  });
  bringUpToDate(byId("picture"), picture);
  const above = stage.getBoundingClientRect().top;
  const unit = parseFloat(getComputedStyle(document.documentElement).fontSize);  // free, once laid out
  const mark = 1.05 * unit;  // where a row has its moment: --mark of the picture
  const tops = rowsOf(byId("picture")).map((row) => row.getBoundingClientRect().top - above + mark);
  const perSecond = rem * unit;
  return {
    perSecond,
    topOf(instant) {
      const last = at.length - 1;
      if (last < 0) return mark + (instant / 1000) * perSecond;
      if (instant <= at[0]) return Math.max(mark, tops[0] + ((instant - at[0]) / 1000) * perSecond);
      const near = at.findIndex((moment) => Math.abs(moment - instant) < 150);
      if (near >= 0) return tops[near];
      const next = at.findIndex((moment) => moment > instant);
      if (next < 0) return tops[last] + ((instant - at[last]) / 1000) * perSecond;
      const part = (instant - at[next - 1]) / (at[next] - at[next - 1]);
      return tops[next - 1] + part * (tops[next] - tops[next - 1]);
    },
  };
}

/** The middle of somebody's lane; of the lock service when nobody is named. @param {HTMLElement} stage @param {string} who */
function laneOf(stage, who) {
  const heads = [...stage.querySelectorAll(".head > div")];
  const head = heads.find((one) => one.querySelector("b")?.textContent === who) ??
    heads.find((one) => /^lock service|belongs to$/.test(one.textContent ?? "")) ?? heads[0] ?? stage;
  const box = head.getBoundingClientRect();
  return { middle: box.left - stage.getBoundingClientRect().left + Math.min(box.width, 200) / 2, half: Math.min(box.width, 200) / 2 };
}

/**
 * @param {{ pull: (place: string, milliseconds: number) => void,
 *           nudge: (place: string, milliseconds: number) => void, letGo: () => void }} hand
 */
export function makeStage(hand) {
  const stage = byId("stage");
  stage.innerHTML = "<div id=\"picture\"></div><div id=\"grips\"></div>";
  /** @type {Map<string, HTMLElement>} */
  const grips = new Map();
  /**
   * Who is pulled stays under the hand; the picture may need more room for what happens meanwhile.
   * @type {{ place: string, top: number, to: number, perSecond: number, ends: number, now: number } | null}
   */
  let held = null;
  /** @type {Scale} */
  let scale = { topOf: () => 0, perSecond: 1 };
  /** @type {Told | null} */
  let shown = null;
  let rem = 0;
  let settle = () => {};  // draws again what is shown

  /** @param {string} place */
  const gripAt = (place) => shown?.grips.find((grip) => grip.place === place);

  /** @param {string} place */
  const made = (place) => {
    const grip = document.createElement("div");
    grip.className = "grip";
    grip.addEventListener("pointerdown", (event) => {
      grip.setPointerCapture(event.pointerId);
      grip.focus({ preventScroll: true });
      const ends = event.clientY - stage.getBoundingClientRect().top - parseFloat(grip.style.top);
      const { from, to } = gripAt(place) ?? { from: 0, to: 0 };
      const perSecond = Math.max(scale.perSecond, pixelsToDouble / Math.max(3, Math.abs(to - from) / 1000));
      held = { place, top: event.clientY + scrollY, to, perSecond, ends, now: event.clientY };
      grip.classList.add("held");
      event.preventDefault();
    });
    grip.addEventListener("pointermove", (event) => {
      if (held?.place !== place) return;
      held.now = event.clientY;
      const seconds = (event.clientY + scrollY - held.top) / held.perSecond;
      hand.pull(place, held.to + seconds * 1000);
    });
    for (const end of ["pointerup", "pointercancel"]) {
      grip.addEventListener(end, () => {
        held = null;
        grip.classList.remove("held");
        settle();
        grip.scrollIntoView({ block: "nearest" });  // new rows may have pushed its place down
        hand.letGo();
      });
    }
    grip.addEventListener("keydown", (event) => {
      const by = { ArrowDown: 500, ArrowRight: 500, ArrowUp: -500, ArrowLeft: -500, PageDown: 3000,
                   PageUp: -3000 }[event.key];
      if (by === undefined) return;
      event.preventDefault();
      hand.nudge(place, by);
      hand.letGo();
    });
    const span = document.createElement("div");
    span.className = "span";
    byId("grips").append(span, grip);
    return grip;
  };

  /** What it is to those who do not see it. @param {HTMLElement} element @param {Grip} grip @param {boolean} fixed */
  const describe = (element, grip, fixed) => {
    const seconds = Math.abs(grip.to - grip.from) / 1000;
    const told = fixed ? { "aria-hidden": "true" }
      : { role: "slider", tabindex: "0", "aria-orientation": "vertical", "aria-label": grip.name,
          "aria-valuetext": grip.text, "aria-valuemin": "0", "aria-valuemax": String(Math.max(60, seconds)),
          "aria-valuenow": String(seconds) };
    for (const name of element.getAttributeNames()) {
      if (!(name in told) && name !== "class" && name !== "style") element.removeAttribute(name);
    }
    for (const [name, value] of Object.entries(told)) {
      if (element.getAttribute(name) !== value) element.setAttribute(name, value);
    }
    const text = fixed ? `${grip.name}: ${grip.text}` : grip.text;
    if (element.textContent !== text) element.textContent = text;
    element.classList.toggle("fixed", fixed);
  };

  /**
   * @param {Grip} grip
   * @param {boolean} fixed
   * @param {{ lane: ReturnType<typeof laneOf>, above: number, taken: number[][] }} around
   */
  const place = (grip, fixed, { lane, above, taken }) => {
    const element = grips.get(grip.place) ?? made(grip.place);
    grips.set(grip.place, element);
    describe(element, grip, fixed);
    const pulled = held?.place === grip.place ? held.now - held.ends - above : null;
    const top = pulled === null ? scale.topOf(grip.to) : Math.max(pulled, 24);
    let left = lane.middle;
    while (taken.some(([x, y]) => Math.abs(x - left) < 60 && Math.abs(y - top) < 28)) left += 64;
    taken.push([left, top]);
    element.style.left = `${left}px`;
    element.style.top = `${top}px`;
    const span = /** @type {HTMLElement} */ (element.previousElementSibling);
    const from = scale.topOf(grip.from);
    span.style.left = `${lane.middle + lane.half * 0.8}px`;
    span.style.top = `${Math.min(from, top)}px`;
    span.style.height = `${Math.abs(top - from)}px`;
    // What ends at a moment of the picture is drawn there already.
    span.hidden = pulled === null && (shown?.moments ?? []).some((at) => Math.abs(at - grip.to) < 150);
    return top;
  };

  return {
    /** @param {Told} told @param {(place: string) => boolean} free @param {boolean} anew */
    show(told, free, anew) {
      shown = told;
      settle = () => this.show(told, free, false);
      if (anew || rem === 0) rem = remPerSecond(told);
      scale = drawPicture(stage, told, rem);
      /** @type {number[][]} */
      const taken = [];
      // All is measured before anything is moved: each measure after a move lays the page out again.
      const lanes = told.grips.map((grip) => laneOf(stage, grip.lane));
      const [above, height] = [stage.getBoundingClientRect().top, byId("picture").offsetHeight];
      const lowest = Math.max(0, ...told.grips.map(
        (grip, i) => place(grip, !free(grip.place), { lane: lanes[i], above, taken })));
      byId("grips").style.height = "0";
      stage.style.paddingBottom = `${Math.max(0, lowest + 24 - height)}px`;
      for (const [name, element] of grips) {
        if (told.grips.some((grip) => grip.place === name)) continue;
        element.previousElementSibling?.remove();
        element.remove();
        grips.delete(name);
      }
    },
  };
}
