/**
 * The test environment for pages that use `samsa/client`: a broker of the kind under test, a gateway, and Chromium with
 * an application that gives the client to the test.
 */
import { after } from "node:test";
import { Kafka } from "@samsa/client";
import { brokerUnderTest, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import type { Browser, Page } from "playwright-core";
import { FakeGateway } from "../../../packages/client/src/testing/fake-gateway.ts";
import { type Bundler, createApp } from "./app-of-client.ts";
import { launchBrowser } from "./browser.ts";
import type { FileServer } from "./serve-files.ts";

declare global {
  /** Within the page. */
  var client: typeof import("@samsa/client");
  var kafkaOfPage: Kafka;
}

export interface PagesWithClient {
  /** A client in Node, which connects directly. */
  readonly kafka: Kafka;
  readonly gateway: FakeGateway;
  readonly browser: Browser;
  /** Opens a page whose `kafkaOfPage` uses the gateway. */
  openPage(bundler: Bundler): Promise<Page>;
}

const program = 'import * as client from "samsa/client";\nObject.assign(globalThis, { client });\n';

/** Everything is closed after the tests of the file. */
export async function openPagesWithClient(properties: Record<string, string> = {}): Promise<PagesWithClient> {
  const open = new AsyncDisposableStack();
  after(() => open.disposeAsync());
  const setup = await setUpNode({ properties: { "group.initial.rebalance.delay.ms": "0", ...properties } });
  open.defer(() => removeSetup(setup));
  const broker = await startBroker(brokerUnderTest, setup);
  open.defer(() => broker.stop());
  const kafka = open.use(new Kafka({ brokers: setup.bootstrap }));
  const [id = 1] = (await kafka.admin().cluster.describe()).brokers.map((each) => each.id);
  const gateway = await FakeGateway.open({ brokers: new Map([[id, setup.bootstrap]]) });
  open.defer(() => gateway.close());
  const app = await createApp({ program });
  open.defer(() => app.remove());
  const browser = await launchBrowser();
  open.defer(() => browser.close());
  const servers = new Map<Bundler, FileServer>();
  return {
    kafka,
    gateway,
    browser,
    async openPage(bundler) {
      const server = servers.get(bundler) ?? open.use(await app.serve(bundler));
      servers.set(bundler, server);
      const page = await browser.newPage();
      page.on("pageerror", (error) => console.error(`page: ${error.stack}`));
      await page.goto(server.address);
      await page.waitForFunction(() => globalThis.client !== undefined);
      await page.evaluate((brokers) => {
        globalThis.kafkaOfPage = new client.Kafka({ brokers });
      }, gateway.url);
      return page;
    },
  };
}
