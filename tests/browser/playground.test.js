// Tests the playground in Chromium: solving the challenges, dragging by mouse, touch and keyboard,
// and sharing scenarios as links and files.
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import { after, test } from "node:test";
import { browser, clean, open, shots } from "./driver.js";
import { everywhere, accessibilityViolations } from "./screens.js";

after(() => browser.close());
const folder = path.dirname(shots);
const file = "playground.html";
const skip = fs.existsSync(path.join(folder, file)) ? false : "./dev playground was not run";

/** @typedef {import("playwright-core").Page} Page */

/** @param {string} [hash] @param {object} [context] */
async function openPlayground(hash = "", context = {}) {
  const opened = await open(file, { still: true, hash, context, settle: 0 });
  await opened.page.waitForSelector("html[data-ready]", { timeout: 30000 });
  return opened;
}

/** @param {Page} page */
const summaryOf = async (page) => (await page.textContent("#summary")) ?? "";

/** Drags a handle down. @param {Page} page @param {string} name @param {number} by in pixels */
async function drag(page, name, by) {
  const handle = page.getByRole("slider", { name, exact: true }).first();
  await handle.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await handle.boundingBox();
  assert.ok(box, `${name} is visible`);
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
  everywhere(`the playground is accessible at ${hash}`, { skip }, async () => {
    const { page, seen } = await openPlayground(hash);
    assert.deepEqual(await accessibilityViolations(page), []);
    clean(seen);
  });
}

everywhere("dragging the pause beyond the lease solves the first challenge", { skip }, async () => {
  const { page, seen } = await openPlayground();
  assert.equal(await page.locator("#summary .tag.fine").count(), 1);
  assert.ok(await page.locator("#takeaway").isHidden());
  await drag(page, "client-1 is paused", 150);
  await page.waitForSelector("#takeaway:not([hidden])");
  await page.locator("#summary .tag.harm").waitFor();
  await page.getByRole("button", { name: "Next" }).click();
  await page.waitForFunction(() => location.hash.startsWith("#challenge=2-"));
  clean(seen);
});

everywhere("keys move a handle, and the result is announced", { skip }, async () => {
  const { page, seen } = await openPlayground();
  const handle = page.getByRole("slider", { name: "client-1 is paused" }).first();
  await handle.focus();
  for (let i = 0; i < 3; i++) {
    await page.keyboard.press("PageDown");
    await page.waitForTimeout(60);
  }
  await page.waitForSelector("#takeaway:not([hidden])");
  assert.equal(await handle.getAttribute("aria-valuetext"), "13 s");
  await page.locator("#summary .tag.harm").waitFor();
  assert.equal(await page.textContent("#announcement"), await summaryOf(page));
  clean(seen);
});

test("key presses within one frame add up", { skip }, async () => {
  const { page, seen } = await openPlayground();
  await page.getByRole("slider", { name: "client-1 is paused" }).first().evaluate((handle) => {
    for (let i = 0; i < 5; i++) handle.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown" }));
  });
  await page.locator("[aria-valuetext='6.5 s']").waitFor();
  clean(seen);
});

test("a slider can return to its scenario's initial value", { skip }, async () => {
  const { page, seen } = await openPlayground("#saved=write-after-pause");
  for (const [saved, field, away, back] of [["clock-of-the-fifth-server", "faults[0].lasts", "ArrowRight", "Home"],
                                            ["twenty-workers-one-job", "clients", "ArrowLeft", "End"]]) {
    await page.getByLabel("Free play").selectOption(saved);
    const first = String(await page.textContent("#digest"));
    await page.locator(`[data-path="${field}"]`).press(away);
    await page.locator("#digest", { hasNotText: first }).waitFor();
    await page.locator(`[data-path="${field}"]`).press(back);
    await page.locator("#digest", { hasText: first }).waitFor();
  }
  clean(seen);
});

everywhere("a handle can be dragged by touch", { skip }, async () => {
  const { page, seen } = await openPlayground("", { hasTouch: true });
  const handle = page.getByRole("slider", { name: "client-1 is paused" }).first();
  await handle.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await handle.boundingBox();
  assert.ok(box);
  const session = await page.context().newCDPSession(page);
  const at = (/** @type {number} */ by) => ({ touchPoints: [{ x: box.x + box.width / 2, y: box.y + box.height / 2 + by }] });
  await session.send("Input.dispatchTouchEvent", { type: "touchStart", ...at(0) });
  for (let by = 15; by <= 150; by += 15) {
    await session.send("Input.dispatchTouchEvent", { type: "touchMove", ...at(by) });
    await page.waitForTimeout(20);
  }
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await page.waitForSelector("#takeaway:not([hidden])");
  clean(seen);
});

everywhere("enabling fencing tokens also selects a lock that issues them", { skip }, async () => {
  const { page, seen } = await openPlayground("#challenge=4-the-lease-stays");
  await page.locator("#summary .tag.harm").waitFor();
  assert.equal(await page.locator("[data-path=lock] option").count(), 3, "the menu has only the allowed locks");
  await page.locator("[data-path=lock]").selectOption("redis-watchdog");
  await page.locator("#unsolved:not(:empty)").waitFor();
  await page.locator("[data-path=tokens]").check();
  await page.waitForSelector("#takeaway:not([hidden])");
  assert.equal(await page.locator("#summary .tag.fine").count(), 1);
  assert.equal(await page.locator("[data-path=lock]").inputValue(), "redis-fence-atomic");
  clean(seen);
});

test("a fixed scenario shows its bug, its fix and the name of its resource policy", { skip }, async () => {
  const { page, seen } = await openPlayground("#saved=write-after-pause-fixed");
  assert.match((await page.textContent("#goal")) ?? "", /^Bug: .*lease.* Applied fix: .*fencing tokens/);
  assert.match((await page.textContent("[data-path=resource] option:checked")) ?? "", /^fence-all: /);
  assert.ok(await page.locator("[data-path=tokens]").isChecked());
  clean(seen);
});

everywhere("every challenge can be solved with the form controls", { skip }, async () => {
  const challenges = /** @type {string} */ (process.env.LOCKSTEP_CHALLENGES);
  const { page, seen } = await openPlayground();
  for (const name of fs.readdirSync(challenges)) {
    const text = fs.readFileSync(path.join(challenges, name), "utf8");
    await page.getByRole("button", { name: `Challenge ${parseInt(name)}:` }).click();
    assert.ok(await page.locator("#takeaway").isHidden(), name);
    for (const [, fieldPath, value] of text.split("[solution]")[1].matchAll(/"(.*)" = "(.*)"/g)) {
      // A challenge offers the resource policy as the "tokens" checkbox.
      const field = fieldPath === "resource" ? "tokens" : fieldPath;
      await page.locator(`[data-path="${field}"]`).evaluate((element, wanted) => {
        const input = /** @type {HTMLInputElement} */ (element);
        const length = /^(\d+)s$/.exec(wanted);
        if (input.type === "checkbox") input.checked = true;
        else if (length) input.value = String(Number(length[1]) * 1000);
        else input.value = /^\d{9,}$/.test(wanted) ? String(Number(wanted) / 1e6) : wanted;
        for (const type of ["input", "change"]) input.dispatchEvent(new Event(type));
      }, value);
      await page.waitForTimeout(100);
    }
    await page.waitForSelector("#takeaway:not([hidden])", { timeout: 10000 });
  }
  clean(seen);
});

everywhere("a shared link and a saved file reproduce the run", { skip }, async () => {
  const { page, seen } = await openPlayground("#saved=write-after-pause");
  await drag(page, "lease", 100);
  await page.waitForFunction(() => location.hash.startsWith("#scenario="));
  const digest = await page.textContent("#digest");
  const [download] = await Promise.all([page.waitForEvent("download"), page.click("#save")]);
  const saved = path.join(folder, "from-the-playground.toml");
  await download.saveAs(saved);
  assert.match(fs.readFileSync(saved, "utf8"), /^lock = "redis-setpx"$/m);
  await page.click("#link");
  await page.locator("#copied:not(:empty)").waitFor();
  const again = await openPlayground(new URL(await page.evaluate(() => navigator.clipboard.readText())).hash);
  assert.equal(await again.page.textContent("#digest"), digest);
  const third = await openPlayground();
  const [chooser] = await Promise.all([third.page.waitForEvent("filechooser"), third.page.click("#open")]);
  await chooser.setFiles(saved);
  await third.page.waitForFunction((wanted) => document.getElementById("digest")?.textContent === wanted, digest);
  clean(seen);
});

everywhere("a scenario file opens, and an invalid one shows the error's position", { skip }, async () => {
  const { page, seen } = await openPlayground();
  await page.setInputFiles("#file", path.join(folder, "write-after-pause/scenario.toml"));
  await page.locator("#summary .tag.harm").waitFor();
  await page.setInputFiles("#file", { name: "a.toml", mimeType: "text/plain",
                                      buffer: Buffer.from("lock = \"<img src=x onerror=alert(1)>\"\n") });
  await page.waitForFunction(() => document.getElementById("error")?.textContent !== "");
  assert.match((await page.textContent("#error")) ?? "", /^1:8: .*"<img src=x/);
  assert.equal(await page.locator("img").count(), 0, "names are escaped");
  clean(seen);
});

everywhere("dragging a handle away and back restores the picture", { skip }, async () => {
  const { page, seen } = await openPlayground("#saved=write-after-pause");
  const first = await page.locator("#picture").evaluateHandle((picture) => picture.cloneNode(true));
  /** @param {string} key */
  const isUnchangedAfter = async (key) => {
    for (let i = 0; i < 3; i++) {
      await page.getByRole("slider", { name: "client-1 is paused" }).first().press(key);
      await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
    }
    return page.locator("#picture").evaluate((picture, was) => picture.isEqualNode(was), first);
  };
  assert.equal(await isUnchangedAfter("PageUp"), false);
  assert.equal(await isUnchangedAfter("PageDown"), true);
  clean(seen);
});

everywhere("in free play each field and button changes the run", { skip }, async () => {
  const { page, seen } = await openPlayground();
  await page.getByText("Hint", { exact: true }).click();
  assert.ok(await page.locator("#hint p").isVisible());
  /** @param {string} name */
  const field = (name) => page.locator(`[data-path="${name}"]`);
  const actions = [
    () => page.getByLabel("Free play").selectOption("write-after-pause"),
    () => page.getByRole("button", { name: "next seed" }).click(),
    () => field("clients").press("ArrowRight"),
    () => field("faults[0].lasts").click(),
    () => field("faults[0].targets").selectOption("client-2"),
    () => page.getByRole("button", { name: "Remove pause" }).click(),
    () => field("faults+").selectOption("pause"),
    async () => {
      await page.getByText("All workload settings").click();
      await field("workload_settings.operations").fill("7");
      await page.keyboard.press("Enter");
    },
    () => field("lock").selectOption("zk-seq"),
    () => field("workload").selectOption("transfer"),
  ];
  for (const action of actions) {
    const before = await page.textContent("#digest");
    await action();
    await page.locator("#digest", { hasNotText: String(before) }).waitFor({ timeout: 10000 })
      .catch(() => assert.fail(`the run did not change after ${action}`));
  }
  assert.deepEqual(await accessibilityViolations(page), []);
  clean(seen);
});

everywhere("a large scenario file opens when it is dropped on the page", { skip }, async () => {
  const { page, seen } = await openPlayground();
  const text = fs.readFileSync(path.join(folder, "write-after-pause/scenario.toml"), "utf8");
  const dataTransfer = await page.evaluateHandle((content) => {
    const dropped = new DataTransfer();
    dropped.items.add(new File([content, "# a remark\n".repeat(50_000)], "scenario.toml"));
    return dropped;
  }, text);
  await page.dispatchEvent("main", "drop", { dataTransfer });
  await page.locator("#summary .tag.harm").waitFor();
  clean(seen);
});

test("a long run shows a preview during a drag, and then the full run", { skip }, async () => {
  const { page, seen } = await openPlayground("#saved=key-by-build-fixed");
  const preview = await page.getByRole("slider").first().evaluate(async (handle) => {
    handle.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown" }));
    const summary = /** @type {HTMLElement} */ (document.getElementById("summary"));
    const changes = await new Promise((resolve) => new MutationObserver(resolve).observe(summary, { childList: true }));
    return changes[0].addedNodes[0].className;
  });
  assert.equal(preview, "tag open", "a preview without a violation is undecided");
  await page.locator("#summary .tag.fine").waitFor();
  clean(seen);
});
