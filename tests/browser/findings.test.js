// The pages of `lockstep test`, which open with the findings.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { browser, clean, open } from "./driver.js";
import { accessibilityViolations, everywhere, sizes } from "./screens.js";

after(() => browser.close());
const pages = { "thirty findings": "findings.html", "a built-in lock": "tested/index.html",
                "several targets": "targets.html" };

for (const [name, file] of Object.entries(pages)) {
  everywhere(`axe finds nothing in the page of ${name}`, async () => {
    const { page, seen } = await open(file, { still: true });
    await page.$$eval("details.finding", (all) => all.slice(0, 2).forEach((one) => one.setAttribute("open", "")));
    assert.deepEqual(await accessibilityViolations(page), []);
    clean(seen);
  });
}

test("the first screen has what failed, why, the line and the fix", async () => {
  const { page } = await open("findings.html", { still: true, context: { viewport: sizes.desk } });
  for (const part of [".headline", ".why", ".listing .meant", ".fix", ".picture"]) {
    const box = await page.locator(part).first().boundingBox();
    assert.ok(box && box.y + box.height <= sizes.desk.height, part);
  }
});

test("each further finding is one line with its place, until it is opened", async () => {
  const { page } = await open("findings.html", { still: true, context: { viewport: sizes.desk } });
  const last = page.locator("details.finding").last();
  assert.equal(await page.locator("details.finding").count(), 29);
  assert.match(await last.locator("summary").first().innerText(), /rule 30.*views\.py:300/s);
  assert.equal(await last.locator(".fix").isVisible(), false);
  await last.locator("summary").first().click();
  assert.equal(await last.locator(".fix").isVisible(), true);
});
