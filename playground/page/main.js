// Brings the parts of the page together: whatever a hand does, the simulator runs, and the page
// shows what came of it.
import { makeHands } from "./hands.js";
import { download, packedScenario, takeFiles, unpackedScenario } from "./share.js";
import { byId, unpackSimulator } from "./simulator.js";
import { makeStage } from "./stage.js";
import { makeTasks } from "./tasks.js";

/** @param {Simulator} simulator */
function makePlayground(simulator) {
  const choices = simulator.choices;
  /** @type {Set<string>} */
  const solved = new Set();
  /** @type {Challenge | null} */
  let challenge = null;
  /** @type {Told} */
  let told;
  let waiting = 0;
  /** @type {Map<string, () => Told>} by the place that each changes */
  const wanted = new Map();
  let glanced = false;  // what is shown may be the beginning of a run (playground/glance.hpp)
  let stillness = 0;
  let resting = 0;
  let nudged = 0;  // milliseconds, by the keys whose run is wanted
  let undrawn = 0;  // the timer of a picture that is still to follow its sentence

  /** @param {string} place */
  const free = (place) => challenge === null || challenge.free.some((one) => one.place === place);

  /** @param {Told} answer */
  const say = (answer) => {
    byId("wrong").textContent = answer.wrong ?? "";
    byId("why").textContent = "";
    if (answer.wrong !== undefined) return;
    if (answer.lead !== told?.lead) byId("lead").innerHTML = answer.lead;
    told = answer;
  };

  /** @param {boolean} anew */
  const draw = (anew) => {
    clearTimeout(undrawn);
    undrawn = 0;
    byId("digest").textContent = told.digest;
    hands.show(told, challenge?.free ?? null, anew);
    if (anew || !byId("praise").hidden) tasks.show(challenge, false);
    stage.show(told, free, anew);  // last: it measures, and so the page is laid out once
  };

  /** @param {Told} answer @param {boolean} anew */
  const show = (answer, anew) => {
    say(answer);
    if (answer.wrong === undefined) draw(anew);
  };

  /** The sentence goes out with this frame. The picture may take one to lay out, and follows it. */
  const runWanted = () => {
    cancelAnimationFrame(waiting);
    waiting = 0;
    if (wanted.size === 0) return;
    const start = performance.now();
    if (undrawn !== 0) draw(false);  // no timer had its turn between two frames
    for (const run of wanted.values()) say(run());
    wanted.clear();
    byId("lead").getBoundingClientRect();  // lays it out now, so that it counts
    const said = performance.now();
    undrawn = window.setTimeout(() => {
      const again = performance.now();
      byId("took").textContent = `judged in ${(said - start).toFixed(0)} ms`;
      draw(false);
      document.documentElement.dataset.took = `${said - start} ${performance.now() - again}`;
    });
  };

  /**
   * Runs it; the newest wish for a place counts when a hand is faster than the screen.
   * @param {string} place
   * @param {() => Told} run
   */
  const soon = (place, run) => {
    clearTimeout(resting);
    wanted.set(place, run);
    waiting ||= requestAnimationFrame(runWanted);
  };

  const seeToTheEnd = () => {
    runWanted();
    if (glanced) show(simulator.change(), false);
    else if (undrawn !== 0) draw(false);
    glanced = false;
  };

  /** What has come to rest is told to those who do not see it, and stands in the address. */
  const letGo = () => {
    clearTimeout(resting);
    resting = window.setTimeout(async () => {
      seeToTheEnd();
      const judgement = simulator.judge();
      if (judgement.solved) tasks.show(challenge, true);
      byId("why").textContent = challenge === null || judgement.solved ? "" : judgement.why || "Not solved yet.";
      byId("heard").textContent = byId("lead").textContent;
      if (challenge === null) location.replace(`#scenario=${await packedScenario(simulator.save())}`);
    }, 120);
  };

  /** @param {...string} changes */
  const changed = (...changes) => {
    const answer = simulator.change(...changes);
    glanced = answer.wrong === undefined;
    return answer;
  };

  /** Nothing where the picture has no such grip. @param {string} place @param {(grip: Grip) => number} end */
  const pulled = (place, end) => {
    const number = told.grips.findIndex((grip) => grip.place === place);
    if (number < 0) return undefined;
    glanced = true;
    clearTimeout(stillness);
    stillness = window.setTimeout(seeToTheEnd, 250);
    return simulator.pull(number, end(told.grips[number]));
  };

  const hand = {
    /** @param {...string} changes */
    change: (...changes) => soon(changes[0].split("=")[0], () => changed(...changes)),
    /** @param {string} place @param {number} to */
    pull: (place, to) => soon(place, () => pulled(place, () => to) ?? told),
    /** The slider of a grip is as quick as the grip. @param {string} place @param {number} length */
    slide: (place, length) => soon(place, () =>
      (length > 0 ? pulled(place, (grip) => grip.from + length) : undefined) ?? changed(`${place}=${length}ms`)),
    /** Keys that are faster than the screen add up. @param {string} place @param {number} by */
    nudge: (place, by) => {
      const all = by + (wanted.has(place) ? nudged : 0);
      nudged = all;
      soon(place, () => pulled(place, (grip) => grip.to + all) ?? told);
    },
    letGo,
  };
  const stage = makeStage(hand);
  const hands = makeHands(choices, hand);

  /** @param {Challenge | null} next @param {() => Told} run */
  const begin = (next, run) => {
    challenge = next;
    wanted.clear();
    glanced = false;
    clearTimeout(resting);
    byId("heard").textContent = "";
    show(run(), true);
    document.documentElement.dataset.ready = "";
  };
  const tasks = makeTasks(choices, solved, {
    challenge(next) {
      begin(next, () => simulator.openChallenge(next.name));
      location.replace(`#challenge=${next.name}`);
    },
    saved(name) {
      begin(null, () => simulator.openSaved(name));
      letGo();
    },
  });

  takeFiles((text) => {
    tasks.about("");
    begin(null, () => simulator.openFile(text));
    letGo();
  });
  byId("save").addEventListener("click", () => download(simulator.save()));
  byId("link").addEventListener("click", async () => {
    const link = `${location.href.split("#")[0]}#scenario=${await packedScenario(simulator.save())}`;
    await navigator.clipboard.writeText(link);
    byId("done").textContent = "Copied";
  });

  /** What the address names; else the first challenge. */
  const goToAddress = async () => {
    const [, kind, name] = /^#(challenge|saved|scenario)=(.*)$/.exec(location.hash) ?? [];
    const known = choices.challenges.find((one) => one.name === name);
    if (kind === "scenario") {
      const text = await unpackedScenario(name).catch(() => "");
      begin(null, () => simulator.openFile(text));
    } else if (kind === "saved") {
      tasks.about(name);
      begin(null, () => simulator.openSaved(name));
    } else {
      const first = known ?? choices.challenges[0];
      begin(first, () => simulator.openChallenge(first.name));
    }
  };
  return goToAddress();
}

unpackSimulator().then(makePlayground).catch((error) => {
  byId("ask").textContent = "This browser cannot run the simulator";
  byId("asked").textContent = `It needs WebAssembly with tail calls and exceptions, as browsers have it since 2025. ${error}`;
});
