// Runs a test at desktop, projector and phone sizes, in light and dark mode. The final state of the
// page is saved as an image in screenshots/SCREEN/, and as a PDF in screenshots/paper/.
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

/** Runs axe-core on the page. @param {Page} page @returns {Promise<string[]>} */
export async function accessibilityViolations(page) {
  await page.evaluate(axe);
  return page.evaluate(async () => {
    const found = await /** @type {any} */ (window).axe.run(document, { resultTypes: ["violations"] });
    return found.violations.map((/** @type {any} */ one) => `${one.id}: ${one.nodes[0].html.slice(0, 160)}`);
  });
}

/** Whether the page scrolls horizontally. @param {Page} page */
const overflows = (page) => page.evaluate(() => document.documentElement.scrollWidth > innerWidth);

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
 * Like `test` of node:test, but runs once for each screen size and color scheme.
 * @param {string} title
 * @param {[() => Promise<void>] | [import("node:test").TestOptions, () => Promise<void>]} rest
 */
export function everywhere(title, ...rest) {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest;
  const name = title.replace(/\W+/g, "-");
  for (const [size, viewport] of Object.entries(sizes)) {
    for (const colorScheme of ["light", "dark"]) {
      test(`${title} (${size}, ${colorScheme})`, options, async () => {
        await closeAll();
        Object.assign(screen, { name: `${size}-${colorScheme}`, context: { viewport, colorScheme } });
        try {
          await body();
          const [page] = browser.contexts()[0].pages();
          await shot(page, name);
          assert.equal(await overflows(page), false, "nothing is wider than the screen");
          if (screen.name === "desk-dark") await print(page, name);
        } finally {
          Object.assign(screen, { name: "", context: {} });
        }
      });
    }
  }
}
