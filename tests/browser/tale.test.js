// What a page shows before anybody asks for more: the sentence, the picture, and what would have
// prevented it; at the sizes of a desk, a projector and a phone, light and dark, and on paper.
import assert from "node:assert/strict";
import path from "node:path";
import { after, test } from "node:test";
import { browser, clean, open, shot, shots } from "./driver.js";
import { everywhere, faultsOf, sizes } from "./screens.js";

after(() => browser.close());
const pause = "write-after-pause.html";
const pages = [pause, "deadly-embrace.html", "the-deposed-leaders-axe.html", "hostile.html", "lesson/index.html"];

/**
 * What a reader finds there.
 * @param {import("playwright-core").Locator} place
 */
const wordsOf = async (place) => (await place.first().textContent()) ?? "";

for (const file of pages) {
  everywhere(`${file} can be read`, async () => {
    const { page, seen } = await open(file, { still: true });
    assert.deepEqual(await faultsOf(page), []);
    clean(seen);
  });
}

everywhere("a lesson keeps its answer until it is asked for, and leads to the details", async () => {
  const { page, seen } = await open("lesson/index.html", { still: true });
  const mended = page.locator('a[href="fixed.html"]');
  const answer = page.locator("details > p").first();
  assert.ok(await answer.isHidden());
  await page.getByText("The answer", { exact: true }).click();
  assert.ok(await answer.isVisible());
  await mended.click();
  await page.click("#everything > summary");
  await page.waitForSelector("html[data-ready]");
  assert.ok(await page.locator("#chart").isVisible());
  clean(seen);
});

test("the sentence says who did what, and the picture stands above the fold of a projector", async () => {
  const { page, seen } = await open(pause, { still: true, context: { viewport: sizes.projector } });
  assert.match(await wordsOf(page.locator(".origin")), /^The write after the pause/);
  assert.match(await wordsOf(page.locator("h1")),
               /2 updates are lost client-1 was paused for 12 s and its lease of 10 s ran out, so its late write wiped out 2 updates of client-2\./);
  const last = await page.locator("[data-run=was] .row").last().boundingBox();
  assert.ok(last && last.y + last.height <= sizes.projector.height, `the last moment ends at ${last?.y}`);
  assert.match(await wordsOf(page.locator("#prevention")), /How to prevent it\s+The resource remembers the highest fencing token.*Without this: client-1 paused for 12 s.*nothing goes wrong/s);
  clean(seen);
});

everywhere("steps light up, by buttons and by keys, and are told to those who do not see them", async () => {
  const { page, seen } = await open(pause, { still: true });
  const pale = page.locator(".row.later");
  assert.equal(await pale.count(), 0, "the whole picture is there first");
  await page.click("#later");
  const rest = await pale.count();
  assert.ok(rest >= 5);
  assert.match(await wordsOf(page.locator("#told")), /client-1 gets the lock for 10 s/);
  await page.keyboard.press("ArrowRight");
  assert.equal(await pale.count(), rest - 1);
  assert.match(await wordsOf(page.locator("#told")), /client-1 is paused for 12 s/);
  await page.keyboard.press("ArrowLeft");
  assert.equal(await pale.count(), rest);
  await page.click("#later");
  await page.click("#earlier");
  assert.equal(await pale.count(), rest);
  await page.keyboard.press("Escape");
  assert.equal(await pale.count(), 0);
  await page.click("#tell");
  assert.equal(await wordsOf(page.locator("#tell")), "Pause");
  await page.click("#tell");
  assert.equal(await page.locator("[aria-current=step]").count(), 1);
  clean(seen);
});

everywhere("the run with its fix can be looked at in the same place", async () => {
  const { page, seen } = await open(pause, { still: true });
  assert.equal(await page.locator(".tag.harm:visible").count() > 0, true);
  await page.getByText("With a fencing token", { exact: true }).click();
  assert.match(await wordsOf(page.locator("h1:visible")), /Saved by the token/);
  assert.equal(await page.locator("#tale .tag.harm:visible").count(), 0);
  assert.equal(await page.locator("#tale .arrow.refused:visible").count(), 1);
  await shot(page, "mended");
  await page.keyboard.press("ArrowLeft");
  assert.match(await wordsOf(page.locator("h1:visible")), /updates are lost/);
  clean(seen);
});

everywhere("a link to an event opens the details", async () => {
  const { page, seen } = await open(pause, { still: true, hash: "#e=5" });
  await page.waitForSelector("html[data-ready]");
  assert.match(await wordsOf(page.locator("#details")), /Event 5/);
  clean(seen);
});

test("without scripts the picture is there, and on paper too", async () => {
  const { page, seen } = await open(pause, { still: true, context: { javaScriptEnabled: false } });
  assert.ok(await page.locator(".row:visible").count() >= 7);
  assert.equal(await page.locator("#steps").isVisible(), false);
  const paper = await page.pdf({ path: path.join(shots, "paper.pdf"), format: "A4", printBackground: true });
  assert.ok(paper.length > 10_000);
  clean(seen);
});
