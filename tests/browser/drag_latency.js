// Measures the playground's startup time, and how long each pointer move takes to show the new
// summary and then the picture. It drags the first handle of each challenge and saved scenario.
// Usage: node drag_latency.js chromium|firefox playground.html
import { pathToFileURL } from "node:url";
import puppeteer from "puppeteer-core";

const [name, file] = process.argv.slice(2);
const moves = 15;
const browser = await puppeteer.launch(name === "firefox"
  ? { browser: "firefox", executablePath: "/usr/bin/firefox-esr" }
  : { executablePath: "/usr/bin/chromium", args: process.getuid?.() === 0 ? ["--no-sandbox"] : [] });
const page = await browser.newPage();
await page.setViewport({ width: 1440, height: 900 });
await page.goto(pathToFileURL(file).href);
await page.waitForSelector("html[data-ready]");
console.log(`opened after ${(await page.evaluate(() => performance.now())).toFixed(0)} ms`);

/** @param {string} label */
async function drag(label) {
  const handle = await page.$(".handle:not(.fixed)");
  await handle?.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await handle?.boundingBox();
  if (!box) return console.log(`${label}\tnothing to drag`);
  const [x, y] = [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
  await page.mouse.move(x, y);
  await page.mouse.down();
  const timings = [];
  for (let move = 1; move <= moves; move++) {
    await page.mouse.move(x, y + move);
    timings.push(await page.evaluate(async () => {
      await new Promise(requestAnimationFrame);
      await new Promise((resolve) => setTimeout(resolve));
      const ms = document.documentElement.dataset.timing?.split(" ").map(Number) ?? [];
      delete document.documentElement.dataset.timing;
      return ms;
    }));
  }
  await page.mouse.up();
  const measured = timings.filter((ms) => ms.length > 0);
  const statistics = [0, 1].flatMap((part) => {
    const sorted = measured.map((ms) => ms[part]).sort((a, b) => a - b);
    return [sorted[sorted.length >> 1], sorted.at(-1)].map((ms) => ms?.toFixed(1));
  });
  console.log([label, measured.length, measured.filter(([ms]) => ms > 16).length, ...statistics].join("\t"));
}

console.log("scenario\tmoves\tover 16 ms\tsummary: median\tmax\tpicture: median\tmax");
for (const [index, button] of (await page.$$("#navigation button")).entries()) {
  await button.click();
  await drag(`challenge-${index + 1}`);
}
for (const saved of await page.$$eval("#navigation option", (options) => options.map((option) => option.value))) {
  if (saved === "" || saved.endsWith("-fixed")) continue;
  await page.select("#navigation select", saved);
  await drag(saved);
}
await browser.close();
