// What holds for every page: readable by all, at every size, in both themes, and safe.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { browser, chartOf, clean, open, shot } from "./driver.js";
import { everywhere, accessibilityViolations } from "./screens.js";

after(() => browser.close());
const pages = ["write-after-pause.html", "deadly-embrace.html", "redlock-restart-without-fsync.html",
               "the-deposed-leaders-axe.html", "hostile.html", "vast.html"];

everywhere("axe finds nothing in the details, the filter and the help", async () => {
  const { page } = await open(pages[0]);
  await page.click("[data-do=filter]");
  assert.deepEqual(await accessibilityViolations(page), []);
  await page.click("[data-do=help]");
  assert.deepEqual(await accessibilityViolations(page), []);
  await page.click("[data-do=close]");
  assert.ok(await page.locator("#help").isHidden());
});

for (const scheme of ["light", "dark"]) {
  for (const file of pages) {
    test(`axe finds nothing in ${file}, ${scheme}`, async () => {
      const { page } = await open(file, { context: { colorScheme: scheme } });
      await page.click("[data-do=filter]");
      await page.keyboard.press(".");
      assert.deepEqual(await accessibilityViolations(page), []);
      await page.keyboard.press("?");
      assert.deepEqual(await accessibilityViolations(page), []);
      await page.context().close();
    });
  }
}

test("light, dark, forced colours and a small screen", async () => {
  for (const [name, context] of Object.entries({
    light: { colorScheme: "light" }, dark: { colorScheme: "dark" }, forced: { forcedColors: "active" },
    narrow: { viewport: { width: 320, height: 640 } }, still: { reducedMotion: "reduce" } })) {
    const { page, seen } = await open(pages[0], { context });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth + 1),
              `${name}: nothing is wider than the screen`);
    await shot(page, name);
    clean(seen);
  }
});

for (const file of ["hostile.html", "vast.html"]) {
  everywhere(`names in ${file} are text and run nothing`, async () => {
    const { page, seen } = await open(file, { settle: 800 });
    assert.equal(await page.evaluate(() => window.hacked), undefined);
    assert.equal(await page.locator("main img, main script, main b[onmouseover]").count(), 0);
    assert.match(await page.textContent("main"), /<\/script><img src=x onerror=alert\(1\)>/);
    const box = await chartOf(page);
    for (let y = 40; y < Math.min(box.height, 700); y += 20) await page.mouse.move(box.x + 300, box.y + y);
    await page.click("#story li:nth-child(2) a");
    for (const key of [".", ".", "e", "c", "n", "v"]) await page.keyboard.press(key);
    await page.click("[data-do=filter]");
    clean(seen);
  });
}
