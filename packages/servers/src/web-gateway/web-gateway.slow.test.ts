/** What browser clients can do through the gateway, and what is refused. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { signForwardedFor, usernameBeforeLogin } from "@samsa/client/connections";
import { type Clock, type ConnectionOwner, createRealWorld, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { encodeRequestFrame } from "@samsa/protocol";
import { unknownHost } from "@samsa/protocol/acl-codes";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { startNode } from "samsa";
import { WebSocket as OtherWebSocket } from "ws";
import { type BrokerAddressLookup, KnownBrokers } from "./known-brokers.ts";
import { defaultGatewayLimits } from "./limits.ts";
import { type GatewayOptions, WebGateway } from "./web-gateway.ts";

interface OpenGateway {
  readonly gateway: WebGateway;
  readonly url: string;
  readonly lines: string[];
}

async function openGateway(
  context: TestContext,
  findBrokers: BrokerAddressLookup,
  { network, clock, ...options }: Partial<GatewayOptions> & Partial<GatewayOptions["world"]> = {},
): Promise<OpenGateway> {
  const lines: string[] = [];
  const real = createRealWorld({ logger: { ...silentLogger, warn: (line) => void lines.push(line) } });
  const world = { ...real, network: network ?? real.network, clock: clock ?? real.clock };
  const brokers = new KnownBrokers(world.clock, findBrokers);
  const gateway = new WebGateway({
    world,
    brokers,
    origins: [],
    requiresLogin: false,
    isBehindProxy: false,
    ...options,
  });
  const port = await gateway.listen({ host: "127.0.0.1", port: 0 });
  context.after(() => gateway.close());
  return { gateway, url: `ws://127.0.0.1:${port}`, lines };
}

/** A broker that the test plays itself. */
async function playedBroker(context: TestContext) {
  const accepted: Socket[] = [];
  const server = createServer({ noDelay: true }, (socket) => void accepted.push(socket.on("error", () => {})));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  context.after(() => {
    server.close();
    for (const socket of accepted) socket.destroy();
  });
  const { port } = server.address() as { port: number };
  const next = async (): Promise<Socket> => {
    while (accepted.length === 0) await once(server, "connection");
    return accepted.shift() ?? next();
  };
  return { next, findBrokers: async () => new Map([[1, { host: "127.0.0.1", port }]]) };
}

async function browserAt(url: string, headers: Readonly<Record<string, string>> = {}): Promise<OtherWebSocket> {
  const browser = new OtherWebSocket(url, { headers });
  await once(browser, "open");
  return browser;
}

/** The HTTP status with which the gateway refuses a browser client. */
async function refusalOf(url: string, headers: Readonly<Record<string, string>> = {}): Promise<number> {
  const browser = new OtherWebSocket(url, { headers });
  const [, response] = await once(browser, "unexpected-response");
  response.resume();
  return response.statusCode;
}

test("a browser client produces and consumes records through the web gateway", async (context) => {
  await using node = await startNode({ topics: { prices: 1 } });
  const { gateway, url } = await openGateway(
    context,
    async () => new Map([[1, { host: "127.0.0.1", port: node.port }]]),
  );
  await using kafka = new Kafka({ brokers: `${url}/kafka` });
  await using producer = kafka.producer();
  await producer.send("prices", { value: "x".repeat(300_000) });
  for await (const { value } of kafka.consumer({ topics: ["prices"], from: "earliest" })) {
    assert.equal(value?.length, 300_000);
    break;
  }
  assert(gateway.stats.connections > 0);
});

test("only local origins may connect to the web gateway, unless other origins are configured", async (context) => {
  const { findBrokers } = await playedBroker(context);
  const { url, lines, gateway } = await openGateway(context, findBrokers);
  for (const origin of ["http://localhost:5173", "http://127.0.0.1", "https://app.localhost"])
    (await browserAt(`${url}/kafka`, { origin })).terminate();
  for (const origin of ["https://shop.example", "http://localhost.shop.example", "null", "http://127.0.0.1.example"])
    assert.equal(await refusalOf(`${url}/kafka`, { origin }), 403, origin);
  assert.match(lines[0] ?? "", /"https:\/\/shop\.example" was refused: samsa\.web\.origins/);
  assert.equal(gateway.stats.refused.origin, 4);
});

test("the gateway logs repeated rejections with the same cause only once", async (context) => {
  const { findBrokers } = await playedBroker(context);
  const { url, lines, gateway } = await openGateway(context, findBrokers);
  await Promise.all(Array.from({ length: 50 }, () => refusalOf(`${url}/kafka`, { origin: "https://a.example" })));
  assert.equal(gateway.stats.refused.origin, 50);
  assert.equal(lines.length, 1);
});

test("a browser client can reach only the cluster's brokers, by broker id", async (context) => {
  const { findBrokers } = await playedBroker(context);
  const { url, lines } = await openGateway(context, findBrokers);
  (await browserAt(`${url}/kafka/1`)).terminate();
  for (const path of ["/kafka/2", "/kafka/127.0.0.1:22", "/", "/kafka/1/2", "/kafka/99999999999"])
    assert.equal(await refusalOf(url + path), 404, path);
  assert.equal(
    lines[0],
    "A browser client requested broker 2, which is not among the running brokers of the cluster: 1",
  );
});

test("an invalid WebSocket frame closes only its own connection to the web gateway", async (context) => {
  const broker = await playedBroker(context);
  const { url, lines, gateway } = await openGateway(context, broker.findBrokers, { limits: { messageBytesMax: 1000 } });
  const good = await browserAt(`${url}/kafka`);
  const behindGood = await broker.next();
  const bad = await browserAt(`${url}/kafka`);
  // A reserved bit is set.
  (bad as unknown as { _socket: Socket })._socket.write(Buffer.from([0xf2, 0x80, 0, 0, 0, 0]));
  await once(bad, "close");
  const large = await browserAt(`${url}/kafka`);
  large.send(Buffer.alloc(1001));
  const [code] = await once(large, "close");
  assert.equal(code, 1009);
  for (const _ of [bad, large]) await broker.next();
  const text = await browserAt(`${url}/kafka`);
  const behindText = await broker.next();
  text.send("text");
  text.send(Buffer.from("more"));
  assert.equal((await once(text, "close"))[0], 1003);
  await once(behindText.resume(), "close");
  assert.equal(behindText.bytesRead, 0);
  good.send(Buffer.from("still here"));
  assert.equal(String((await once(behindGood, "data"))[0]), "still here");
  assert.equal(gateway.stats.refused.message, 3);
  assert.match(lines.join("\n"), /more than 1000 bytes: samsa\.web\.max\.message\.bytes/);
});

test("the gateway rejects connections above its connection limit", async (context) => {
  const { findBrokers } = await playedBroker(context);
  const { url, lines, gateway } = await openGateway(context, findBrokers, { limits: { connectionsMax: 2 } });
  const browsers = [await browserAt(`${url}/kafka`), await browserAt(`${url}/kafka`)];
  assert.equal(await refusalOf(`${url}/kafka`), 503);
  assert.match(lines[0] ?? "", /samsa\.web\.max\.connections/);
  browsers[0]?.close();
  await once(browsers[0] ?? assert.fail(), "close");
  while (gateway.stats.connections > 1) await new Promise(setImmediate);
  (await browserAt(`${url}/kafka`)).terminate();
});

test("a browser client that does not read delays no other client, and its buffer is bounded", async (context) => {
  const broker = await playedBroker(context);
  const { url } = await openGateway(context, broker.findBrokers);
  const slow = await browserAt(`${url}/kafka`);
  const behindSlow = await broker.next();
  slow.pause();
  const bytes = 40 * 1024 * 1024;
  behindSlow.end(Buffer.alloc(bytes));
  const quick = await browserAt(`${url}/kafka`);
  const behindQuick = await broker.next();
  // In this many turns the gateway could read everything.
  for (let turn = 0; turn < 300; turn++) {
    behindQuick.write("a");
    await once(quick, "message");
  }
  assert(behindSlow.writableLength > 0, "the gateway has read everything");
  let received = 0;
  slow.on("message", (data: Buffer) => {
    received += data.length;
  });
  slow.resume();
  await once(slow, "close");
  assert.equal(received, bytes);
});

test("the web gateway disconnects an unresponsive browser client", async (context) => {
  const broker = await playedBroker(context);
  const { clock } = createRealWorld({ logger: silentLogger });
  const looks: (() => void)[] = [];
  const setTimer: Clock["setTimer"] = (delayMs, callback, options) => {
    if (delayMs !== defaultGatewayLimits.silentMsMax) return clock.setTimer(delayMs, callback, options);
    looks.push(callback);
    return { cancel() {} };
  };
  const { url } = await openGateway(context, broker.findBrokers, { clock: { ...clock, setTimer } });
  const awake = await browserAt(`${url}/kafka`);
  const behindAwake = await broker.next();
  const asleep = new OtherWebSocket(`${url}/kafka`, { autoPong: false });
  await once(asleep, "open");
  const behindAsleep = (await broker.next()).resume();
  // The first time both have just connected. The second time they get a ping.
  for (let round = 0; round < 2; round++) looks.shift()?.();
  await once(awake, "ping");
  awake.send(Buffer.from("awake"));
  await once(behindAwake, "data");
  looks.shift()?.();
  await once(behindAsleep, "close");
  awake.send(Buffer.from("still here"));
  assert.equal(String((await once(behindAwake, "data"))[0]), "still here");
});

test("browser clients get an error response while no broker is reachable", async (context) => {
  const { network } = createSimulation({ seed: 1 }).world("nobody listens");
  const refused = {
    connect(address: { host: string; port: number }, owner: ConnectionOwner) {
      queueMicrotask(() => owner.closed(new Error("connect ECONNREFUSED")));
      return network.connect(address, { buffer: () => Buffer.alloc(1), received() {}, closed() {} });
    },
  };
  const { url, lines } = await openGateway(context, async () => new Map([[1, { host: "broker-1", port: 9092 }]]), {
    network: refused,
  });
  assert.equal(await refusalOf(`${url}/kafka/1`), 502);
  assert.equal(lines[0], "Browser clients cannot reach a broker: broker-1:9092: connect ECONNREFUSED");
  const silent = await openGateway(context, async () => Promise.reject(new Error("no answer")));
  assert.equal(await refusalOf(`${silent.url}/kafka/1`), 502);
});

test("the web gateway sends an HTTP response to requests that are not WebSocket upgrades", async (context) => {
  const { findBrokers } = await playedBroker(context);
  const { url } = await openGateway(context, findBrokers);
  const http = url.replace("ws:", "http:");
  assert.equal((await fetch(`${http}/healthz`)).status, 200);
  assert.equal((await fetch(`${http}/kafka`)).status, 426);
  // An upgrade without a key.
  const { port } = new URL(url);
  const socket = connect(Number(port), "127.0.0.1");
  socket.write("GET /kafka HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
  assert.match(String((await once(socket, "data"))[0]), /^HTTP\/1\.1 400/);
});

test("the web gateway of a cluster without authentication rejects clients behind a proxy that is not configured", async (context) => {
  const { url } = await openGateway(context, (await playedBroker(context)).findBrokers);
  for (const name of ["forwarded", "x-forwarded-for", "x-real-ip"])
    assert.equal(await refusalOf(`${url}/kafka`, { [name]: "192.0.2.1" }), 403, name);
});

test("behind a proxy, the web gateway reports a client's address without its port, and never the proxy's", async (context) => {
  const { findBrokers, next } = await playedBroker(context);
  const voucher = { nodeId: 1, incarnationId: "secret" };
  const { url } = await openGateway(context, findBrokers, { isBehindProxy: true, voucher });
  for (const [header, address] of [
    ["203.0.113.9:50123", "203.0.113.9"],
    ["unknown", unknownHost],
    [undefined, unknownHost],
  ] as const) {
    const browser = await browserAt(`${url}/kafka`, header === undefined ? {} : { "x-forwarded-for": header });
    const broker = await next();
    browser.send(Buffer.concat(encodeRequestFrame(apiVersionsRequest, 3, 1, "page", {})));
    const [bytes] = await once(broker, "data");
    assert(bytes.includes(signForwardedFor(voucher, { username: usernameBeforeLogin, address })), String(bytes));
    browser.terminate();
  }
});
