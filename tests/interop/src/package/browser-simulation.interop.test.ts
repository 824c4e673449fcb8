/**
 * Runs the broker in a browser: the simulation's scenario runs every seed in headless Chromium, with the same trace as
 * in Node (docs/internals/architecture.md, rule 4).
 */
import assert from "node:assert/strict";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { runScenario, type ScenarioResult } from "@samsa/simulation-tests/scenario";
import { seeds } from "@samsa/simulation-tests/seeds";
import type { Browser, Page } from "playwright-core";
import { type BrowserBundle, bundleForBrowser } from "../../../../packages/console/tools/bundle-for-browser.mjs";
import { launchBrowser } from "./chromium.ts";

const page =
  '<!doctype html><meta charset="utf-8"><title>Samsa</title><script type="module" src="/scenario.js"></script>';

let bundle: BrowserBundle;
let server: Server;
let browser: Browser;
let tab: Page;
const pageErrors: string[] = [];

before(async () => {
  bundle = await bundleForBrowser(fileURLToPath(import.meta.resolve("./browser-entry.ts")));
  server = createServer((request, response) => {
    const isScript = request.url === "/scenario.js";
    response.writeHead(200, { "content-type": isScript ? "text/javascript; charset=utf-8" : "text/html" });
    response.end(isScript ? bundle.script : page);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  browser = await launchBrowser();
  tab = await browser.newPage();
  tab.on("pageerror", (error) => pageErrors.push(String(error)));
  await tab.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  await tab.waitForFunction(() => "samsaScenario" in globalThis);
  console.log(
    `  ${await browser.version()}, bundle of ${Math.round(bundle.script.length / 1024)} KiB from ${bundle.inputs.length} files`,
  );
});

after(async () => {
  await browser?.close();
  server?.close();
});

test("the browser bundle contains the whole broker and no Node.js module", () => {
  for (const room of ["env", "protocol", "transport", "log", "raft", "metadata", "broker"]) {
    assert(
      bundle.inputs.some((path) => path.startsWith(`packages/${room}/src/`)),
      `${room} is not in the bundle`,
    );
  }
  assert.deepEqual(
    bundle.inputs.filter((path) => path.includes("/real/") || path.includes("-native.ts")),
    // It uses only what browsers have, too.
    ["packages/env/src/real/web-socket.ts"],
  );
});

for (const seed of seeds) {
  test(`the simulation with seed ${seed} runs identically in Chromium and in Node`, async () => {
    const inNode = await runScenario(seed);
    const inBrowser = await tab.evaluate<ScenarioResult, number>((value) => globalThis.samsaScenario(value), seed);
    console.log(`  seed ${seed}: Node ${inNode.hash}, Chromium ${inBrowser.hash}`);
    assert.deepEqual(inBrowser, inNode);
    assert.deepEqual(pageErrors, []);
  });
}
