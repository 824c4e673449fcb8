/**
 * `samsa gateway` in front of a secured Apache Kafka: pages log in by every mechanism and do what any client does. Node's
 * own WebSocket stands for that of a browser, and `ws` sends bytes that no client splits in this way.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { apiVersionsCodec } from "@samsa/client/connections";
import { decodeMessage, encodeRequestFrame } from "@samsa/protocol";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { WebSocket as OtherWebSocket } from "ws";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { loginMsMax, type SecureNode, startSecureNode, user } from "./secure-node.ts";

let node: SecureNode;
let directory: string;
let gateway: Daemon;
let url: string;

/** The arguments of a gateway whose own client has these properties. */
function gatewayArgs(listener: keyof SecureNode["addresses"], properties: Readonly<Record<string, string>>): string[] {
  const file = join(directory, `${listener}.properties`);
  writeFileSync(
    file,
    Object.entries({ "security.protocol": listener, ...properties })
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
  return ["gateway", "--bootstrap-server", node.addresses[listener], "--command-config", file];
}

before(async () => {
  node = await startSecureNode({ "delegation.token.secret.key": "secret" });
  directory = mkdtempSync(join(tmpdir(), "samsa-gateway-"));
  writeFileSync(join(directory, "ca.pem"), node.ca);
  writeFileSync(join(directory, "client.pem"), node.client.key + node.client.cert);
  const [port] = await freePorts(1);
  const module = "org.apache.kafka.common.security.plain.PlainLoginModule";
  const args = gatewayArgs("SASL_SSL", {
    "sasl.mechanism": "PLAIN",
    "sasl.jaas.config": `${module} required username="${user.username}" password="${user.password}";`,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": join(directory, "ca.pem"),
  });
  gateway = startDaemon(...samsaCommand([...args, "--port", String(port)]));
  await gateway.printed(/Web pages can connect/);
  url = `ws://127.0.0.1:${port}/kafka`;
});

after(async () => {
  await gateway?.end("SIGTERM");
  await node?.stop();
  if (directory !== undefined) rmSync(directory, { recursive: true });
});

/** Sends a record and reads it as a member of a group. */
async function works(sasl: NonNullable<KafkaOptions["sasl"]>): Promise<void> {
  await using page = new Kafka({ brokers: url, sasl });
  const topic = `topic-${crypto.randomUUID()}`;
  await page.producer().send(topic, { value: "from a page" });
  for await (const { value } of page.consumer({ topics: topic, group: topic, from: "earliest" })) {
    assert.equal(String(value), "from a page");
    return;
  }
}

describe("a web page authenticates through the WebSocket gateway", () => {
  for (const mechanism of ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const)
    test(`a web page authenticates with ${mechanism}`, () => works({ mechanism, ...user }));

  test("a web page authenticates with an identity provider's token", () => {
    const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
    const nowS = Date.now() / 1000;
    const token = `${part({ alg: "none" })}.${part({ sub: "shop", iat: nowS, exp: nowS + 60 })}.`;
    return works({ mechanism: "OAUTHBEARER", token: () => token });
  });

  test("a web page authenticates with a delegation token", async () => {
    await using server = new Kafka({ brokers: url, sasl: { mechanism: "SCRAM-SHA-256", ...user } });
    const { tokens } = server.admin();
    const { id: username, hmac: password } = await tokens.create();
    // The broker learns of the new token from the metadata log.
    while ((await tokens.describe()).length === 0);
    await works({ mechanism: "SCRAM-SHA-256", username, password, tokenAuth: true });
  });

  test("the web gateway does not lend its own login to a web page without valid credentials", async () => {
    await using page = new Kafka({ brokers: url, timeoutMs: 5000 });
    await assert.rejects(page.admin().topics.list(), /does it require authentication/);
    const sasl = { mechanism: "PLAIN", username: user.username, password: "wrong" } as const;
    await using other = new Kafka({ brokers: url, sasl });
    await assert.rejects(other.connect(), { code: "SASL_AUTHENTICATION_FAILED" });
  });
});

test("a web page re-authenticates during a transaction without losing records", async () => {
  await using page = new Kafka({ brokers: url, sasl: { mechanism: "SCRAM-SHA-512", ...user } });
  const producer = page.producer({ transactionalId: "page" });
  const startedMs = performance.now();
  let sent = 0;
  while (performance.now() - startedMs < 2 * loginMsMax) {
    const value = String(sent++);
    await producer.transaction(async () => void producer.send("prices", { value, partition: 0 }));
  }
  let read = 0;
  for await (const { value } of page.consumer({ topics: "prices", from: "earliest", isolation: "read_committed" })) {
    assert.equal(String(value), String(read++));
    if (read === sent) break;
  }
});

test("the web gateway accepts a request that is split into one-byte WebSocket messages", async () => {
  const socket = new OtherWebSocket(url);
  await once(socket, "open");
  const message = { clientSoftwareName: "page", clientSoftwareVersion: "1", forwardedFor: "1 proof 10.0.0.7" };
  const frame = Buffer.concat(encodeRequestFrame(apiVersionsCodec, 3, 7, "page", message));
  for (const byte of frame) socket.send(Buffer.of(byte));
  let response = Buffer.alloc(0);
  while (response.length < 4 || response.length < 4 + response.readInt32BE(0))
    response = Buffer.concat([response, (await once(socket, "message"))[0]]);
  assert.equal(response.readInt32BE(4), 7);
  assert.equal(decodeMessage(apiVersionsResponse, 3, response.subarray(8)).errorCode, 0);
  socket.close();
});

test("the web gateway refuses to start with a client certificate, which would give every web page that user's permissions", async () => {
  const args = gatewayArgs("SSL", {
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": join(directory, "ca.pem"),
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": join(directory, "client.pem"),
  });
  const { stderr } = await run(...samsaCommand([...args, "--port", "0"]), { exitCodes: [1] });
  assert.match(
    stderr,
    /every web page would have the permissions of its user. Connect the gateway to a listener with SASL/,
  );
});
