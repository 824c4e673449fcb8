/**
 * The introduction in a browser: its page, what its engine has, and its buttons by pointer and by keyboard. It needs no
 * broker, because one runs in the page.
 *   const { openPage } = await openIntroduction();
 *
 * What a page complains of fails the file.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { Kafka } from "@samsa/client";
import { createConsoleServer } from "@samsa/console/server";
import { createRealWorld, silentLogger } from "@samsa/env";
import type { BrowserContextOptions, Page } from "playwright-core";
import { buildIntroduction } from "../../../packages/console/tools/build-introduction.mjs";
import { launchBrowser } from "./browser.ts";
import { tabTo } from "./check-access.ts";

export interface IntroductionUnderTest {
  /** The directory of the page's files. */
  readonly directory: string;
  /**
   * Opens a path below `/introduction`, or another URL. The figure's clock is stopped, so that the test can drive it
   * (`drive-figure.ts`), unless `isRunning` is set.
   */
  openPage(hash?: string, options?: BrowserContextOptions & { readonly isRunning?: boolean }): Promise<Page>;
}

/** Everything is closed after the tests of the file. */
export async function openIntroduction(): Promise<IntroductionUnderTest> {
  const open = new AsyncDisposableStack();
  after(() => open.disposeAsync());
  const directory = mkdtempSync(join(tmpdir(), "samsa-introduction-"));
  open.defer(() => rmSync(directory, { recursive: true }));
  await buildIntroduction(directory);
  const bootstrapServers = await refusingServer(open);
  const kafka = open.use(new Kafka({ brokers: bootstrapServers }));
  const { clock } = createRealWorld({ logger: silentLogger });
  const context = { kafka, admin: kafka.admin(), clock, bootstrapServers, inside: undefined, isReadOnly: true };
  const server = await createConsoleServer({ context, pagesDirectory: directory });
  open.defer(() => server.close());
  const address = `${await server.listen({ host: "127.0.0.1", port: 0 })}/introduction`;
  const browser = await launchBrowser();
  const errors: unknown[] = [];
  open.defer(() => assert.deepEqual(errors, [], "the pages complain of nothing"));
  open.defer(() => browser.close());
  return {
    directory,
    async openPage(hash = "", { isRunning = false, ...options } = {}) {
      const page = await browser.newPage(options);
      if (!isRunning) await page.addInitScript("requestAnimationFrame = () => 0");
      page.on("pageerror", (error) => errors.push(error));
      page.on("console", (message) => {
        const isExpected = message.location().url.endsWith("/api/describeCluster");
        if (message.type() === "error" && !isExpected) errors.push(message.text());
      });
      await page.goto(new URL(hash, address).href);
      await page.waitForSelector(".scene", { timeout: 60_000 });
      return page;
    },
  };
}

/** A server that closes all connections, because there is no broker. */
async function refusingServer(open: AsyncDisposableStack): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  open.defer(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export type ButtonPresser = (page: Page, name: string) => Promise<void>;

const byPointer: ButtonPresser = (page, name) => page.getByRole("button", { name, exact: true }).click();

const byKeyboard: ButtonPresser = async (page, name) => {
  // The button that continues already has the focus.
  if (name !== "Go on") await tabTo(page, name);
  await page.keyboard.press("Enter");
};

/** The two ways to press a button. */
export const inputMethods = { pointer: byPointer, keyboard: byKeyboard } as const;
