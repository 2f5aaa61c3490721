// Pages without scripts: a campaign, its point of no return and its envelope, reached by their links.
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import { after, test } from "node:test";
import { browser, clean, folder, open, shot } from "./driver.js";
import { everywhere, accessibilityViolations } from "./screens.js";

after(() => browser.close());
const pages = { matrix: "matrix/index.html", campaign: "campaign/index.html", odds: "odds.html",
                envelope: "campaign/envelope/envelope.html" };

for (const [name, file] of Object.entries(pages)) {
  everywhere(`axe finds nothing in the page ${name}`, async () => {
    const { page, seen } = await open(file, { still: true });
    assert.deepEqual(await accessibilityViolations(page), []);
    clean(seen);
  });
}

test("a campaign says first what went wrong, and links to nothing that is not there", async () => {
  const { page, seen } = await open(pages.campaign, { still: true });
  assert.match(await page.textContent(".headline"), /^RISK Unsafe if /);
  for (const file of await page.$$eval("a[href]", (links) => links.map((link) => link.getAttribute("href")))) {
    assert.ok(fs.existsSync(path.join(folder, "campaign", file)), file);
  }
  clean(seen);
});

test("the point of no return is in the picture, in its words and in the table", async () => {
  const { page, seen } = await open(pages.odds, { still: true });
  const lead = await page.textContent(".lead");
  assert.match(lead, /^The failure became likely at 9\.400 s: client-1 <img src=x onerror=alert\(1\)> paused/);
  const [, at, event] = lead.match(/at ([\d.]+) s: (.*?)\. The chance was/);
  const row = await page.textContent("tr.rise");
  assert.ok(row.includes("◆ largest increase") && row.includes(at) && row.includes(event), row);
  assert.equal(await page.locator("svg").count(), 2, "the whole run, and what lies around the jump");
  const picture = page.locator("svg").first();
  assert.ok((await picture.getAttribute("aria-label")).includes(`at ${at} s: ${event}`));
  assert.ok((await picture.locator("text.of-jump").textContent()).startsWith(`◆ ${at} s: ${event.slice(0, 20)}`));
  assert.equal(await picture.locator("path.jump").count(), 1);
  const rows = await page.locator("tbody tr").count();
  assert.equal(await picture.locator("path.interval").count(), rows, "each row is a point");
  // The jump is marked where its time is: as far along as the instant is between first and last.
  const times = await page.$$eval("tbody tr td:nth-child(2)", (cells) => cells.map((cell) => Number(cell.textContent)));
  const line = Number(await picture.locator("line.at-jump").getAttribute("x1"));
  const share = (Number(at) - times[0]) / (times.at(-1) - times[0]);
  assert.ok(Math.abs((line - 56) / 860 - share) < 0.002, `${line} for ${share}`);
  clean(seen);
});

test("a small screen scrolls pictures and tables, not the page", async () => {
  for (const [name, file] of Object.entries(pages)) {
    const { page, seen } = await open(file, { still: true, context: { viewport: { width: 320, height: 640 } } });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth + 1), name);
    await shot(page, `${name}-narrow`);
    clean(seen);
  }
});
