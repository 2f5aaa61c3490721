// How long the playground takes to open, and from a move of the hand to a new verdict that is laid
// out, and then for its picture. It drags the first grip of each challenge and saved scenario, and
// asserts nothing:
//   node pulls.js chromium|firefox playground.html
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

/** @param {string} what */
async function drag(what) {
  const grip = await page.$(".grip:not(.fixed)");
  await grip?.evaluate((element) => element.scrollIntoView({ block: "center" }));
  const box = await grip?.boundingBox();
  if (!box) return console.log(`${what}\tnothing to pull`);
  const [x, y] = [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)];
  await page.mouse.move(x, y);
  await page.mouse.down();
  const took = [];
  for (let move = 1; move <= moves; move++) {
    await page.mouse.move(x, y + move);
    took.push(await page.evaluate(async () => {
      await new Promise(requestAnimationFrame);
      await new Promise((drawn) => setTimeout(drawn));
      const ms = document.documentElement.dataset.took?.split(" ").map(Number) ?? [];
      delete document.documentElement.dataset.took;
      return ms;
    }));
  }
  await page.mouse.up();
  const seen = took.filter((ms) => ms.length > 0);
  const figures = [0, 1].flatMap((part) => {
    const sorted = seen.map((ms) => ms[part]).sort((a, b) => a - b);
    return [sorted[sorted.length >> 1], sorted.at(-1)].map((ms) => ms?.toFixed(1));
  });
  console.log([what, seen.length, seen.filter(([ms]) => ms > 16).length, ...figures].join("\t"));
}

console.log("of\tmoves\tover 16 ms\tverdict: median\tmost\tpicture: median\tmost");
for (const [index, button] of (await page.$$("#tasks button")).entries()) {
  await button.click();
  await drag(`challenge-${index + 1}`);
}
for (const saved of await page.$$eval("#tasks option", (all) => all.map((one) => one.value))) {
  if (saved === "" || saved.endsWith("-fixed")) continue;
  await page.select("#tasks select", saved);
  await drag(saved);
}
await browser.close();
