// A claim is tried on every screen: a desk, a projector and a phone, light and dark. What it leaves
// there is kept as a picture in screenshots/SCREEN/, and printed into screenshots/paper/.
import assert from "node:assert/strict";
import fs from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { test } from "node:test";
import { browser, screen, shot, shots } from "./driver.js";

/** @typedef {import("playwright-core").Page} Page */

const axe = fs.readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
export const sizes = { desk: { width: 1440, height: 900 }, projector: { width: 1024, height: 768 },
                       phone: { width: 390, height: 844 } };

/** What axe finds. @param {Page} page @returns {Promise<string[]>} */
export async function faultsOf(page) {
  await page.evaluate(axe);
  return page.evaluate(async () => {
    const found = await /** @type {any} */ (window).axe.run(document, { resultTypes: ["violations"] });
    return found.violations.map((/** @type {any} */ one) => `${one.id}: ${one.nodes[0].html.slice(0, 160)}`);
  });
}

/** What is wider than the screen, or than the paper. @param {Page} page */
const tooWide = (page) => page.evaluate(() => document.documentElement.scrollWidth > innerWidth);

/** @param {Page} page @param {string} name */
async function print(page, name) {
  await page.emulateMedia({ media: "print" });
  await page.setViewportSize({ width: 794, height: 1123 });  // A4
  await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth);
  assert.ok(await page.locator("h1:visible").count() > 0, "the heading is printed");
  await page.pdf({ path: path.join(shots, "paper", `${name}.pdf`), format: "A4", printBackground: true });
}

const closeAll = () => Promise.all(browser.contexts().map((context) => context.close()));

/**
 * As `test` of node:test, once for each screen.
 * @param {string} claim
 * @param {[() => Promise<void>] | [import("node:test").TestOptions, () => Promise<void>]} rest
 */
export function everywhere(claim, ...rest) {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest;
  const name = claim.replace(/\W+/g, "-");
  for (const [size, viewport] of Object.entries(sizes)) {
    for (const colorScheme of ["light", "dark"]) {
      test(`${claim} (${size}, ${colorScheme})`, options, async () => {
        await closeAll();
        Object.assign(screen, { name: `${size}-${colorScheme}`, context: { viewport, colorScheme } });
        try {
          await body();
          const [page] = browser.contexts()[0].pages();
          await shot(page, name);
          assert.equal(await tooWide(page), false, "nothing is wider than the screen");
          if (screen.name === "desk-dark") await print(page, name);
        } finally {
          Object.assign(screen, { name: "", context: {} });
        }
      });
    }
  }
}
