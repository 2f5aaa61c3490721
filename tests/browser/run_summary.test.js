// Tests the top of a run's page: the summary, the picture and the suggested fix.
import assert from "node:assert/strict";
import path from "node:path";
import { after, test } from "node:test";
import { browser, clean, open, shot, shots } from "./driver.js";
import { everywhere, accessibilityViolations, sizes } from "./screens.js";

after(() => browser.close());
const pause = "write-after-pause.html";
const pages = [pause, "deadly-embrace.html", "the-deposed-leaders-axe.html", "hostile.html", "lesson/index.html",
               "fixed/timeline.html"];

/** @param {import("playwright-core").Locator} locator */
const textOf = async (locator) => (await locator.first().textContent()) ?? "";

for (const file of pages) {
  everywhere(`${file} is accessible`, async () => {
    const { page, seen } = await open(file, { still: true });
    assert.deepEqual(await accessibilityViolations(page), []);
    clean(seen);
  });
}

everywhere("a lesson hides its answer until it is opened, and links to the details", async () => {
  const { page, seen } = await open("lesson/index.html", { still: true });
  const fixedLink = page.locator('a[href="fixed.html"]');
  const answer = page.locator("details > p:not(.ask)").first();
  assert.ok(await answer.isHidden());
  await page.getByText("The answer and the fix").click();
  assert.ok(await answer.isVisible());
  await fixedLink.click();
  await page.click("#everything > summary");
  await page.waitForSelector("html[data-ready]");
  assert.ok(await page.locator("#chart").isVisible());
  clean(seen);
});

test("the summary names the clients, and the picture fits a projector's screen", async () => {
  const { page, seen } = await open(pause, { still: true, context: { viewport: sizes.projector } });
  assert.match(await textOf(page.locator(".origin")), /^Redis: a paused client writes/);
  assert.ok(await page.locator("h1 .tag.harm").first().isVisible());
  const summary = await textOf(page.locator("h1"));
  for (const fact of [/client-1/, /\b12 s/, /\b10 s/, /\b2 updates/]) {
    assert.match(summary, fact);
  }
  const last = await page.locator("[data-run=was] .row").last().boundingBox();
  assert.ok(last && last.y + last.height <= sizes.projector.height, `the last moment ends at ${last?.y}`);
  assert.match(await textOf(page.locator("#prevention")), /fencing token.*client-1.*12 s/s);
  clean(seen);
});

everywhere("buttons and keys step through the picture, and each step is announced", async () => {
  const { page, seen } = await open(pause, { still: true });
  const dimmed = page.locator(".row.later");
  assert.equal(await dimmed.count(), 0, "no row is dimmed at first");
  await page.click("#later");
  const rest = await dimmed.count();
  assert.ok(rest >= 5);
  assert.match(await textOf(page.locator("#told")), /client-1.*10 s/);
  await page.keyboard.press("ArrowRight");
  assert.equal(await dimmed.count(), rest - 1);
  assert.match(await textOf(page.locator("#told")), /client-1.*12 s/);
  await page.keyboard.press("ArrowLeft");
  assert.equal(await dimmed.count(), rest);
  await page.click("#later");
  await page.click("#earlier");
  assert.equal(await dimmed.count(), rest);
  await page.keyboard.press("Escape");
  assert.equal(await dimmed.count(), 0);
  await page.click("#tell");
  assert.equal(await textOf(page.locator("#tell")), "Pause");
  await page.click("#tell");
  assert.equal(await page.locator("[aria-current=step]").count(), 1);
  clean(seen);
});

everywhere("the page can switch to the fixed run and back", async () => {
  const { page, seen } = await open(pause, { still: true });
  assert.equal(await page.locator(".tag.harm:visible").count() > 0, true);
  await page.getByText("With a fencing token", { exact: true }).click();
  assert.equal(await page.locator("h1:visible .tag.fine").count(), 1);
  assert.equal(await page.locator("#tale .tag.harm:visible").count(), 0);
  assert.equal(await page.locator("#tale .arrow.refused:visible").count(), 1);
  await shot(page, "fixed");
  await page.keyboard.press("ArrowLeft");
  assert.equal(await page.locator("h1:visible .tag.harm").count(), 1);
  clean(seen);
});

everywhere("the arrow of each accepted write reaches the value", async () => {
  const { page } = await open(pause, { still: true });
  const gaps = await page.locator("[data-run=was] .row .value:is(.c0, .c1, .harm)").evaluateAll(
    (values) => values.map((value) => {
      const arrows = [...value.parentElement?.querySelectorAll(".arrow") ?? []];
      const tip = Math.max(...arrows.map((arrow) => arrow.getBoundingClientRect().right));
      return value.getBoundingClientRect().left - tip;
    }));
  assert.ok(gaps.length >= 2 && gaps.every((gap) => gap < 2), `gaps: ${gaps.join()}`);
});

test("the badge of a passing run is green", async () => {
  const { page } = await open("fixed/timeline.html", { still: true });
  const color = await page.locator("h1 .tag").evaluate((tag) => getComputedStyle(tag).backgroundColor);
  const [red, green, blue] = (color.match(/\d+/g) ?? []).map(Number);
  assert.ok(green > 1.5 * Math.max(red, blue), color);
});

test("the page keeps responding if the window is narrower than the chart's labels", async () => {
  const { page, seen } = await open(pause);
  await page.setViewportSize({ width: 60, height: 600 });
  await page.waitForFunction(() => Number(document.getElementById("rows")?.getAttribute("width")) < 600);
  clean(seen);
});

everywhere("a link to an event opens the details", async () => {
  const { page, seen } = await open(pause, { still: true, hash: "#e=5" });
  await page.waitForSelector("html[data-ready]");
  assert.match(await textOf(page.locator("#details")), /Event 5/);
  clean(seen);
});

test("the picture shows and prints without JavaScript", async () => {
  const { page, seen } = await open(pause, { still: true, context: { javaScriptEnabled: false } });
  assert.ok(await page.locator(".row:visible").count() >= 7);
  assert.equal(await page.locator("#steps").isVisible(), false);
  const paper = await page.pdf({ path: path.join(shots, "paper.pdf"), format: "A4", printBackground: true });
  assert.ok(paper.length > 10_000);
  clean(seen);
});
