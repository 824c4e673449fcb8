/** The live list in docs/develop/web-pages.md, with its server: it works unchanged, and its page loads little. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { startDaemon } from "@samsa/interop-tests/processes";
import { nodePassword, securedSettings } from "@samsa/interop-tests/secured-settings";
import { brokerUnderTest, freePorts, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { FakeGateway } from "../../../packages/client/src/testing/fake-gateway.ts";
import { createApp } from "./app-of-client.ts";
import { launchBrowser } from "./browser.ts";

/** What a page may load until its first record. */
const gzipBytesMax = 68_000;
const root = join(import.meta.dirname, "..", "..", "..");
const manual = readFileSync(join(root, "docs/develop/web-pages.md"), "utf8");
const [, html = ""] = /```html\n(.*?)```/s.exec(manual) ?? [];
const [, server = ""] = /```js\n(.*?)```/s.exec(manual) ?? [];

const open = new AsyncDisposableStack();
after(() => open.disposeAsync());

test("the live prices example shows today's prices and each new price, with a read-only token", async () => {
  const setup = await setUpNode({
    properties: {
      ...securedSettings(),
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:node",
      "delegation.token.secret.key": "the key of the tests",
    },
  });
  open.defer(() => removeSetup(setup));
  const broker = await startBroker(brokerUnderTest, setup);
  open.defer(() => broker.stop());
  const login = { mechanism: "PLAIN", username: "node", password: nodePassword } as const;
  const kafka = open.use(new Kafka({ brokers: setup.bootstrap, sasl: login }));
  const admin = kafka.admin();
  await admin.topics.create([{ name: "prices", partitions: 2 }]);
  await admin.users.alter([{ name: "visitor", mechanism: "SCRAM-SHA-512", password: "visitor-secret" }]);
  const acl = { resourceType: "TOPIC", resourceName: "prices", principal: "User:visitor", operation: "READ" } as const;
  await admin.acls.create([{ ...acl, permissionType: "ALLOW" }]);
  const producer = kafka.producer();
  const send = (product: string) => producer.send("prices", { value: JSON.stringify({ product, cents: 250 }) });
  await send("apples");

  const gateway = await FakeGateway.open({ brokers: new Map([[1, setup.bootstrap]]) });
  open.defer(() => gateway.close());
  const app = await createApp({ html: html.replace("wss://shop.example.org/kafka", gateway.url) });
  open.defer(() => app.remove());
  const [port = 0] = await freePorts(1);
  const program = join(app.directory, "server.mjs");
  const source = JSON.stringify(join(root, "packages/client/src/index.ts"));
  writeFileSync(
    program,
    server.replace('"samsa/client"', source).replace("127.0.0.1:9092", setup.bootstrap).replace("8080", String(port)),
  );
  const shop = startDaemon(process.execPath, [program], {
    env: { ...process.env, VISITOR_PASSWORD: "visitor-secret" },
  });
  open.defer(async () => void (await shop.end("SIGTERM")));
  const address = `http://127.0.0.1:${port}/`;
  while (
    !(await fetch(address)
      .then((response) => response.ok)
      .catch(() => false))
  );

  const browser = await launchBrowser();
  open.defer(() => browser.close());
  const files = open.use(await app.serve("vite"));
  const page = await browser.newPage();
  await page.route("**/kafka-login", async (route) => route.fulfill({ response: await route.fetch({ url: address }) }));
  await page.goto(files.address);
  await page.getByText("apples: 2.50").waitFor();
  const gzipBytes = files.loaded.reduce((sum, each) => sum + each.gzipBytes, 0);
  console.log(`the page loads ${gzipBytes} bytes with gzip until its first record`);
  assert(gzipBytes > 10_000 && gzipBytes < gzipBytesMax, JSON.stringify(files.loaded));
  await send("pears");
  await page.getByText("pears: 2.50").waitFor();
  assert.equal(await page.locator("#state").textContent(), "Live");
  assert.equal(await page.locator("#prices li").count(), 2);
});
