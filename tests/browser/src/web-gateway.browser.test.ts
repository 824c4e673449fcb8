/** A web page and `samsa gateway` over TLS: only named pages get in, and they go on when the gateway was away. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { makeCertificate } from "../../../packages/samsa/src/security/make-certificate.ts";
import { openPagesWithClient } from "./pages-with-client.ts";

declare global {
  /** Within the page. */
  var received: string[];
}

const { kafka, openPage } = await openPagesWithClient();
const [broker] = (await kafka.admin().cluster.describe()).brokers;
const directory = mkdtempSync(join(tmpdir(), "samsa-gateway-"));
const [port = 0] = await freePorts(1);
let gateway: Daemon | undefined;
after(async () => {
  await gateway?.end("SIGTERM");
  rmSync(directory, { recursive: true });
});

const { cert, key } = await makeCertificate({ name: "gateway", days: 1, hosts: ["127.0.0.1"], isAuthority: true });
const keystore = join(directory, "gateway.pem");
writeFileSync(keystore, key + cert);
const config = join(directory, "gateway.properties");
writeFileSync(config, `ssl.keystore.type=PEM\nssl.keystore.location=${keystore}\n`);

async function startGateway(origin: string): Promise<Daemon> {
  const options = [
    "--bootstrap-server",
    `${broker?.host}:${broker?.port}`,
    "--port",
    String(port),
    "--https-config",
    config,
  ];
  const started = startDaemon(...samsaCommand(["gateway", ...options, "--origins", origin]));
  await started.printed(/Web pages can connect/);
  return started;
}

/** The gateway's certificate is its own authority. */
async function trustAll(page: Page): Promise<Page> {
  const session = await page.context().newCDPSession(page);
  await session.send("Security.setIgnoreCertificateErrors", { ignore: true });
  return page;
}

/** Within the page, follows the topic for as long as the page is open. */
async function follow(page: Page): Promise<void> {
  await page.evaluate((brokers) => {
    globalThis.received = [];
    const own = new client.Kafka({ brokers });
    void (async () => {
      for await (const { value } of own.consumer({ topics: "prices", from: "earliest", value: client.text }))
        received.push(value);
    })();
  }, `wss://127.0.0.1:${port}/kafka`);
}

test("a web page keeps consuming after the gateway restarts, and pages of other origins read nothing", async () => {
  await kafka.admin().topics.create([{ name: "prices", partitions: 1 }]);
  const page = await trustAll(await openPage("vite"));
  const { origin } = new URL(page.url());
  gateway = await startGateway(origin);
  await follow(page);
  const producer = kafka.producer();
  await producer.send("prices", { value: "1" });
  await page.waitForFunction(() => received.length === 1);
  await gateway.end("SIGKILL");
  await producer.send("prices", { value: "2" });
  gateway = await startGateway(origin);
  await producer.send("prices", { value: "3" });
  await page.waitForFunction(() => received.length === 3);
  assert.deepEqual(await page.evaluate(() => received), ["1", "2", "3"]);

  const untrusted = await trustAll(await openPage("esbuild"));
  assert.notEqual(new URL(untrusted.url()).origin, origin);
  const refusal = await untrusted.evaluate(async (brokers) => {
    const own = new client.Kafka({ brokers, timeoutMs: 2000 });
    return own.connect().then(String, (error: Error) => error.message);
  }, `wss://127.0.0.1:${port}/kafka`);
  assert.match(refusal, /is the address right, .* and this page's origin allowed/);
  await gateway.printed(/"http:\/\/127\.0\.0\.1:\d+" was refused: samsa\.web\.origins \(--origins\) does not name it/);
});
