/**
 * The introduction in a browser: checks that apply to every figure, and regression tests. It needs no broker, because
 * one runs in the page.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import {
  type SimulationFrame,
  type SimulationRequest,
  type SimulationResponse,
  SimulationSession,
} from "@samsa/console/engine";
import { samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { waitUntilIdle } from "./drive-figure.ts";
import { inputMethods, openIntroduction } from "./introduction-under-test.ts";

/** The browser's global `Worker`. */
declare const Worker: new (
  url: string,
) => {
  postMessage(message: unknown): void;
  onmessage: (event: { readonly data: { readonly answer: SimulationResponse } }) => void;
};

const introduction = await openIntroduction();

function words(frame: SimulationFrame, topic = "words"): (string | null)[] {
  return frame.replicas.find((replica) => replica.topic === topic)?.records.map(({ value }) => value) ?? [];
}

test("rewinding the introduction's simulation and choosing another action changes the outcome and the URL", async () => {
  const page = await introduction.openPage();
  await inputMethods.pointer(page, "Append");
  await waitUntilIdle(page);
  const axis = page.getByRole("slider", { name: "Time" });
  await axis.focus();
  await page.keyboard.press("Home");
  await page.getByRole("textbox", { name: "A word" }).fill("beetle");
  await inputMethods.pointer(page, "Append");
  assert.deepEqual(words(await waitUntilIdle(page)), ["once", "upon", "a", "beetle"]);
  const again = await introduction.openPage(page.url());
  assert.deepEqual(await waitUntilIdle(again), await waitUntilIdle(page));
  await Promise.all([page.close(), again.close()]);
});

test("the introduction's simulation advances automatically while its figure is visible", async () => {
  const page = await introduction.openPage("", { isRunning: true });
  await inputMethods.pointer(page, "Append");
  await page.getByText("“time” is entry 3 now").waitFor();
  await page.close();
});

test("with reduced motion, the introduction's simulation advances in steps", async () => {
  const page = await introduction.openPage("", { reducedMotion: "reduce" });
  await inputMethods.pointer(page, "Append");
  assert.deepEqual(words(await waitUntilIdle(page)), ["once", "upon", "a", "time"]);
  await page.close();
});

test("the introduction's simulation gives the same trace in Chromium and in Node for the same seed and actions", async () => {
  const actions = [
    { atMs: 2000, name: "append", argument: "time" },
    { atMs: 2500, name: "flip", argument: "3" },
    { atMs: 2600, name: "restart", argument: "" },
  ];
  const requested: SimulationRequest = { call: "begin", chapter: "log", seed: 7, actions, untilMs: 10_000 };
  const inNode = await new SimulationSession().respond(requested);
  const page = await introduction.openPage();
  const inBrowser = await page.evaluate(async (request) => {
    const worker = new Worker("/introduction/engine.js");
    const { promise, resolve } = Promise.withResolvers<SimulationResponse>();
    worker.onmessage = ({ data }) => resolve(data.answer);
    worker.postMessage(request);
    return promise;
  }, requested);
  assert.equal(inBrowser.traceHash, inNode.traceHash);
  assert.equal(JSON.stringify(inBrowser.frames), JSON.stringify(inNode.frames));
  await page.close();
});

test("the offline introduction works as one HTML file without a server", async () => {
  const file = join(introduction.directory, "offline.html");
  const [command, options] = samsaCommand(["console", "--introduction", file]);
  execFileSync(command, options, { stdio: "inherit" });
  const page = await introduction.openPage(pathToFileURL(file).href);
  await inputMethods.pointer(page, "Append");
  assert.deepEqual(words(await waitUntilIdle(page)), ["once", "upon", "a", "time"]);
  assert.match(page.url(), /#log\?seed=1&did=/);
  await page.goto(`${pathToFileURL(file).href}#tables`);
  await openTask(page, "In Kafka’s words");
  const link = page.getByRole("link", { name: "open this chapter in its console" });
  assert.equal(await link.getAttribute("href"), "http://127.0.0.1:9080/introduction#tables");
  await page.close();
});

test("axe finds no accessibility violations in the introduction, in both themes, wide and narrow", async () => {
  const page = await introduction.openPage("", { reducedMotion: "reduce" });
  await inputMethods.pointer(page, "Append");
  await waitUntilIdle(page);
  await checkAccessibility(page);
  await page.close();
});

test("the introduction does not list Kafka's API names when the user tries to change a log entry", async () => {
  const page = await introduction.openPage();
  await openTask(page, "Change entry 3");
  await inputMethods.pointer(page, "I do not know");
  await inputMethods.pointer(page, "Change entry 3");
  await waitUntilIdle(page);
  assert.doesNotMatch((await page.locator("samsa-figure:visible").textContent()) ?? "", /ListOffsets/);
  await page.close();
});

test("the introduction's replay chapter has one slider, and its log entries neither wrap nor stretch when there are many", async () => {
  const page = await introduction.openPage("#replay", { viewport: { width: 1440, height: 780 } });
  assert.equal(await page.getByRole("slider").count(), 1);
  await openTask(page, "Let Ben read the log");
  await inputMethods.pointer(page, "I do not know");
  await inputMethods.pointer(page, "Let Ben read the log");
  await waitUntilIdle(page);
  await openTask(page, "Add the time");
  for (let count = 0; count < 8; count++) {
    await inputMethods.pointer(page, "Append +clock");
    await waitUntilIdle(page);
  }
  const boxes = await page
    .locator("samsa-figure:visible .entry .value")
    .evaluateAll((values: unknown[]) =>
      values.map((value) =>
        (value as { getBoundingClientRect(): { width: number; height: number } }).getBoundingClientRect(),
      ),
    );
  const heights = boxes.map(({ height }) => height);
  assert(Math.max(...heights) < 1.5 * Math.min(...heights), `every entry has one line: ${heights.join(" ")}`);
  assert(Math.max(...boxes.map(({ width }) => width)) < 100, "no entry is stretched");
  await page.close();
});

test("the introduction's copy chapter marks the log entries that the copied value already includes", async () => {
  const page = await introduction.openPage("#copy");
  await inputMethods.pointer(page, "Copy");
  await waitUntilIdle(page);
  const notes = await page.locator("samsa-figure:visible .entry .note").allTextContents();
  assert.deepEqual(new Set(notes), new Set(["in V", ""]));
  await page.close();
});

test("the introduction explains Kafka's terms", async () => {
  const page = await introduction.openPage();
  const words = await page.locator(".words dt").allTextContents();
  for (const word of ["topic", "offset", "lag", "rebalance"]) assert(words.includes(word), word);
  await page.close();
});

test("on a phone, the introduction shows the names of both consumers in full", async () => {
  const page = await introduction.openPage("#consumers", {
    viewport: { width: 390, height: 664 },
    reducedMotion: "reduce",
  });
  const scene = (await page.locator("#consumers .scene").boundingBox()) ?? assert.fail();
  const names = await page.locator("#consumers .reader").all();
  assert.equal(names.length, 2);
  for (const name of names) assert(((await name.boundingBox())?.x ?? 0) >= scene.x);
  await page.close();
});

test("the introduction explains how to start a cluster if no cluster responds", async () => {
  const page = await introduction.openPage("#tables");
  await openTask(page, "In Kafka’s words");
  await page.getByText("npx samsa start").waitFor();
  assert(await page.getByRole("link", { name: "open this chapter in its console" }).isVisible());
  await page.close();
});

test("a chapter of the introduction keeps its simulation state while the user views another chapter", async () => {
  const page = await introduction.openPage();
  await inputMethods.pointer(page, "Append");
  await waitUntilIdle(page);
  await page.getByRole("link", { name: "2 The disk" }).first().click();
  await page.locator("#disk .scene").waitFor();
  await page.getByRole("link", { name: "1 A log" }).click();
  await page.locator("#log .scene").waitFor();
  assert.deepEqual(words(await waitUntilIdle(page)), ["once", "upon", "a", "time"]);
  await page.close();
});

function openTask(page: Page, title: string): Promise<void> {
  return page.locator("section:not([hidden]) summary", { hasText: title }).click();
}
