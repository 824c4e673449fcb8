/**
 * The test environment of a test file: a broker of the kind under test (`npm run browser`), its console, and Chromium.
 * const { kafka, openPage } = await openConsole();
 *
 * Uncaught errors on a page and violations of the content security policy fail the file.
 */
import assert from "node:assert/strict";
import { after } from "node:test";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { startDaemon } from "@samsa/interop-tests/processes";
import {
  type BrokerKind,
  brokerUnderTest,
  freePorts,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "@samsa/interop-tests/targets";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { launchBrowser } from "./browser.ts";

export interface ConsoleOptions {
  /** Settings of the broker that override the defaults of a single node. */
  readonly properties?: Record<string, string>;
  /** Options of `samsa console`. If there are any, it serves the page, even if the broker is Samsa. */
  readonly options?: readonly string[];
  /** The login of the test itself, if users must sign in. */
  readonly login?: KafkaOptions["sasl"];
}

interface PageOptions extends BrowserContextOptions {
  /** Whether the server may refuse a request for its permissions or its input. */
  readonly expectsRefusals?: boolean;
}

export interface ConsoleUnderTest {
  readonly kind: BrokerKind;
  /** The address for clients and Kafka's tools. */
  readonly bootstrap: string;
  /** The controller's address, for additional brokers. */
  readonly controller: string;
  readonly kafka: Kafka;
  /** The page's URL, without a slash at the end. */
  readonly address: string;
  readonly browser: Browser;
  /** Opens a path, such as `/topics`. */
  openPage(path: string, options?: PageOptions): Promise<Page>;
  /** Stops the broker, with the console if it serves that, and starts it again afterwards. */
  whileBrokerIsDown(action: () => Promise<unknown>): Promise<void>;
}

/** Everything is closed after the tests of the file. */
export async function openConsole({
  properties = {},
  options = [],
  login,
}: ConsoleOptions = {}): Promise<ConsoleUnderTest> {
  // Closes everything in reverse order, even if something fails.
  const open = new AsyncDisposableStack();
  after(() => open.disposeAsync());
  const setup = await setUpNode({ properties });
  open.defer(() => removeSetup(setup));
  const [port] = await freePorts(1);
  const { bootstrap } = setup;
  // By default a Samsa node serves the page itself.
  const isOfNode = brokerUnderTest === "samsa" && options.length === 0;
  const start = () => startBroker(brokerUnderTest, setup, isOfNode ? { "samsa.console.port": String(port) } : {});
  let broker = await start();
  open.defer(() => broker.stop());
  if (!isOfNode) {
    const signIn = login === undefined ? [] : ["--sign-in"];
    const command = samsaCommand([
      "console",
      "--port",
      String(port),
      "--bootstrap-server",
      bootstrap,
      ...signIn,
      ...options,
    ]);
    const server = startDaemon(...command);
    open.defer(async () => assert.equal(await server.end("SIGINT"), 0, server.output()));
    await server.printed(/The console is at/);
  }
  const kafka = open.use(new Kafka({ brokers: bootstrap, ...(login && { sasl: login }) }));
  const browser = await launchBrowser();
  const errors: string[] = [];
  open.defer(() => assert.deepEqual(errors, [], "the pages complain of nothing"));
  open.defer(() => browser.close());
  const address = `http://127.0.0.1:${port}`;
  // In a clone the first request builds the page, which may take longer than the browser's timeout.
  await fetch(address);
  return {
    kind: brokerUnderTest,
    bootstrap,
    controller: setup.controller,
    kafka,
    address,
    browser,
    // The page reports missing permissions itself.
    openPage: (path, contextOptions) =>
      openCheckedPage(browser, address + path, errors, { expectsRefusals: login !== undefined, ...contextOptions }),
    async whileBrokerIsDown(action) {
      await broker.stop();
      try {
        await action();
      } finally {
        broker = await start();
      }
    },
  };
}

/** Adds the page's uncaught and logged errors to `errors`. */
export async function openCheckedPage(
  browser: Browser,
  url: string,
  errors: string[],
  { expectsRefusals = false, ...options }: PageOptions = {},
): Promise<Page> {
  const page = await browser.newPage(options);
  page.on("pageerror", (error) => errors.push(`${url}: ${error}`));
  page.on("console", (message) => {
    const isRefusal = expectsRefusals && /status of (403|422)/.test(message.text());
    if (message.type() === "error" && !isRefusal) errors.push(`${url}: ${message.text()} (${message.location().url})`);
  });
  await page.goto(url);
  return page;
}
