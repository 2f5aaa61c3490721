// The playground in a browser: every challenge is solved by hand, the picture is pulled with a mouse,
// a finger and keys, and scenarios come and go as links and files.
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import { after, test } from "node:test";
import { browser, clean, open, shots } from "./driver.js";
import { everywhere, faultsOf } from "./screens.js";

after(() => browser.close());
const folder = path.dirname(shots);
const file = "playground.html";
const skip = fs.existsSync(path.join(folder, file)) ? false : "./dev playground was not run";

/** @typedef {import("playwright-core").Page} Page */

/** @param {string} [hash] @param {object} [context] */
async function play(hash = "", context = {}) {
  const opened = await open(file, { still: true, hash, context, settle: 0 });
  await opened.page.waitForSelector("html[data-ready]", { timeout: 30000 });
  return opened;
}

/** @param {Page} page */
const lead = async (page) => (await page.textContent("#lead")) ?? "";

/** Pulls a grip down by so many pixels. @param {Page} page @param {string} name @param {number} by */
async function drag(page, name, by) {
  const grip = page.getByRole("slider", { name, exact: true }).first();
  await grip.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await grip.boundingBox();
  assert.ok(box, `${name} can be pulled`);
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await page.mouse.move(x, y);
  await page.mouse.down();
  for (let step = 1; step <= 10; step++) {
    await page.mouse.move(x, y + (by * step) / 10);
    await page.waitForTimeout(20);
  }
  await page.mouse.up();
}

for (const hash of ["#challenge=1-make-it-fail", "#saved=deadly-embrace"]) {
  everywhere(`the playground can be read at ${hash}`, { skip }, async () => {
    const { page, seen } = await play(hash);
    assert.deepEqual(await faultsOf(page), []);
    clean(seen);
  });
}

everywhere("a sleep that is pulled beyond the lease loses an update, and solves the first challenge", { skip }, async () => {
  const { page, seen } = await play();
  assert.doesNotMatch(await lead(page), /lost/);
  assert.ok(await page.locator("#praise").isHidden());
  await drag(page, "client-1 sleeps", 150);
  await page.waitForSelector("#praise:not([hidden])");
  assert.match(await lead(page), /lost/);
  await page.getByRole("button", { name: "Next" }).click();
  assert.equal(await page.textContent("#ask"), "Nobody sleeps. Make it fail");
  clean(seen);
});

everywhere("keys do what the mouse does, and what came of it is said", { skip }, async () => {
  const { page, seen } = await play();
  const grip = page.getByRole("slider", { name: "client-1 sleeps" }).first();
  await grip.focus();
  for (let i = 0; i < 3; i++) {
    await page.keyboard.press("PageDown");
    await page.waitForTimeout(60);
  }
  await page.waitForSelector("#praise:not([hidden])");
  assert.equal(await grip.getAttribute("aria-valuetext"), "13 s");
  assert.match((await page.textContent("#heard")) ?? "", /lost/);
  clean(seen);
});

test("keys that come faster than frames all count", { skip }, async () => {
  const { page, seen } = await play();
  await page.getByRole("slider", { name: "client-1 sleeps" }).first().evaluate((grip) => {
    for (let i = 0; i < 5; i++) grip.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown" }));
  });
  await page.locator("[aria-valuetext='6.5 s']").waitFor();
  clean(seen);
});

test("a slider goes back to what its scenario began with", { skip }, async () => {
  const { page, seen } = await play("#saved=write-after-pause");
  for (const [saved, place, away, back] of [["clock-of-the-fifth-server", "faults[0].lasts", "ArrowRight", "Home"],
                                            ["twenty-workers-one-job", "clients", "ArrowLeft", "End"]]) {
    await page.getByLabel("Play freely").selectOption(saved);
    const first = String(await page.textContent("#digest"));
    await page.locator(`[data-place="${place}"]`).press(away);
    await page.locator("#digest", { hasNotText: first }).waitFor();
    await page.locator(`[data-place="${place}"]`).press(back);
    await page.locator("#digest", { hasText: first }).waitFor();
  }
  clean(seen);
});

everywhere("a finger pulls, too", { skip }, async () => {
  const { page, seen } = await play("", { hasTouch: true });
  const grip = page.getByRole("slider", { name: "client-1 sleeps" }).first();
  await grip.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await grip.boundingBox();
  assert.ok(box);
  const session = await page.context().newCDPSession(page);
  const at = (/** @type {number} */ by) => ({ touchPoints: [{ x: box.x + box.width / 2, y: box.y + box.height / 2 + by }] });
  await session.send("Input.dispatchTouchEvent", { type: "touchStart", ...at(0) });
  for (let by = 15; by <= 150; by += 15) {
    await session.send("Input.dispatchTouchEvent", { type: "touchMove", ...at(by) });
    await page.waitForTimeout(20);
  }
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await page.waitForSelector("#praise:not([hidden])");
  clean(seen);
});

everywhere("tokens save the data, and the lock that gives them is chosen along", { skip }, async () => {
  const { page, seen } = await play("#challenge=4-the-lease-stays");
  assert.match(await lead(page), /lost/);
  assert.equal(await page.locator("[data-place=lock] option").count(), 3, "only what is allowed is offered");
  await page.locator("[data-place=lock]").selectOption("redis-watchdog");
  await page.getByText("Not solved yet.").waitFor();
  await page.getByLabel("The data refuses old tokens").check();
  await page.waitForSelector("#praise:not([hidden])");
  assert.match(await lead(page), /Saved by the token/);
  clean(seen);
});

everywhere("every challenge can be solved with the fields beside the picture", { skip }, async () => {
  const challenges = /** @type {string} */ (process.env.LOCKSTEP_CHALLENGES);
  const { page, seen } = await play();
  for (const name of fs.readdirSync(challenges)) {
    const text = fs.readFileSync(path.join(challenges, name), "utf8");
    await page.getByRole("button", { name: `Challenge ${parseInt(name)}:` }).click();
    assert.ok(await page.locator("#praise").isHidden(), name);
    for (const [, place, value] of text.split("[solution]")[1].matchAll(/"(.*)" = "(.*)"/g)) {
      // The data's check of tokens is one box with the lock that gives them.
      const field = place === "resource" ? "tokens" : place;
      await page.locator(`[data-place="${field}"]`).evaluate((element, wanted) => {
        const input = /** @type {HTMLInputElement} */ (element);
        const length = /^(\d+)s$/.exec(wanted);
        if (input.type === "checkbox") input.checked = true;
        else if (length) input.value = String(Number(length[1]) * 1000);
        else input.value = /^\d{9,}$/.test(wanted) ? String(Number(wanted) / 1e6) : wanted;
        for (const type of ["input", "change"]) input.dispatchEvent(new Event(type));
      }, value);
      await page.waitForTimeout(100);
    }
    await page.waitForSelector("#praise:not([hidden])", { timeout: 10000 });
  }
  clean(seen);
});

everywhere("a link and a file hold the scenario, and the file is what lockstep run takes", { skip }, async () => {
  const { page, seen } = await play("#saved=write-after-pause");
  await drag(page, "the lease", 100);
  await page.waitForFunction(() => location.hash.startsWith("#scenario="));
  const digest = await page.textContent("#digest");
  const [download] = await Promise.all([page.waitForEvent("download"), page.click("#save")]);
  const saved = path.join(folder, "from-the-playground.toml");
  await download.saveAs(saved);
  assert.match(fs.readFileSync(saved, "utf8"), /^lock = "redis-setpx"$/m);
  await page.click("#link");
  await page.getByText("Copied").waitFor();
  const again = await play(new URL(await page.evaluate(() => navigator.clipboard.readText())).hash);
  assert.equal(await again.page.textContent("#digest"), digest);
  const third = await play();
  const [chooser] = await Promise.all([third.page.waitForEvent("filechooser"), third.page.click("#open")]);
  await chooser.setFiles(saved);
  await third.page.waitForFunction((wanted) => document.getElementById("digest")?.textContent === wanted, digest);
  clean(seen);
});

everywhere("a file of a run opens, and one that is no scenario is refused with the place", { skip }, async () => {
  const { page, seen } = await play();
  await page.setInputFiles("#file", path.join(folder, "write-after-pause/scenario.toml"));
  await page.waitForFunction(() => document.getElementById("lead")?.textContent?.includes("lost"));
  await page.setInputFiles("#file", { name: "a.toml", mimeType: "text/plain",
                                      buffer: Buffer.from("lock = \"<img src=x onerror=alert(1)>\"\n") });
  await page.waitForFunction(() => document.getElementById("wrong")?.textContent !== "");
  assert.match((await page.textContent("#wrong")) ?? "", /^1:8: there is no lock "<img src=x/);
  assert.equal(await page.locator("img").count(), 0, "names stay text");
  clean(seen);
});

everywhere("a picture that was pulled away and back is the one that it was", { skip }, async () => {
  const { page, seen } = await play("#saved=write-after-pause");
  const first = await page.locator("#picture").evaluateHandle((picture) => picture.cloneNode(true));
  /** @param {string} key */
  const pulled = async (key) => {
    for (let i = 0; i < 3; i++) {
      await page.getByRole("slider", { name: "client-1 sleeps" }).first().press(key);
      await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn))));
    }
    return page.locator("#picture").evaluate((picture, was) => picture.isEqualNode(was), first);
  };
  assert.equal(await pulled("PageUp"), false);
  assert.equal(await pulled("PageDown"), true);
  clean(seen);
});

everywhere("in free play each field and button changes the run", { skip }, async () => {
  const { page, seen } = await play();
  await page.getByText("A hint").click();
  assert.ok(await page.locator("#hint p").isVisible());
  /** @param {string} place */
  const field = (place) => page.locator(`[data-place="${place}"]`);
  const acts = [
    () => page.getByLabel("Play freely").selectOption("write-after-pause"),
    () => page.getByRole("button", { name: "other luck" }).click(),
    () => field("clients").press("ArrowRight"),
    () => field("faults[0].lasts").click(),
    () => field("faults[0].targets").selectOption("client-2"),
    () => page.getByRole("button", { name: "Leave it out: gc-pause" }).click(),
    () => field("faults+").selectOption("gc-pause"),
    async () => {
      await page.getByText("All settings of the work").click();
      await field("workload_settings.operations").fill("7");
      await page.keyboard.press("Enter");
    },
    () => field("lock").selectOption("zk-seq"),
    () => field("workload").selectOption("transfer"),
  ];
  for (const act of acts) {
    const before = await page.textContent("#digest");
    await act();
    await page.locator("#digest", { hasNotText: String(before) }).waitFor({ timeout: 10000 })
      .catch(() => assert.fail(`nothing came of ${act}`));
  }
  assert.deepEqual(await faultsOf(page), []);
  clean(seen);
});

everywhere("a scenario that is dropped on the page opens, also a long one", { skip }, async () => {
  const { page, seen } = await play();
  const text = fs.readFileSync(path.join(folder, "write-after-pause/scenario.toml"), "utf8");
  const dataTransfer = await page.evaluateHandle((content) => {
    const dropped = new DataTransfer();
    dropped.items.add(new File([content, "# a remark\n".repeat(50_000)], "scenario.toml"));
    return dropped;
  }, text);
  await page.dispatchEvent("main", "drop", { dataTransfer });
  await page.locator("#lead", { hasText: "lost" }).waitFor();
  clean(seen);
});

test("a long run is told so far while it is pulled, and to its end when the hand rests", { skip }, async () => {
  const { page, seen } = await play("#saved=key-by-build-fixed");
  const moving = await page.getByRole("slider").first().evaluate(async (grip) => {
    grip.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown" }));
    const said = /** @type {HTMLElement} */ (document.getElementById("lead"));
    const changes = await new Promise((told) => new MutationObserver(told).observe(said, { childList: true }));
    return [...changes[0].addedNodes].map((node) => node.textContent).join("");
  });
  assert.match(moving, /Nothing so far The first .* went well/);
  await page.locator("#lead", { hasText: "Nothing went wrong" }).waitFor();
  clean(seen);
});
