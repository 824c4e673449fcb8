/**
 * Addresses without a broker, or with one that the client speaks to in the wrong way. The error states what is wrong
 * and where, within the time limit of the call, and no connection stays open.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import type { KafkaOptions } from "../kafka-options.ts";

const timeoutMs = 700;
/** Long enough for a busy machine. */
const waitMsMax = 2500;

let node: RunningNode;
const servers: Server[] = [];
const sockets = new Set<Socket>();

async function listen(server: Server): Promise<string> {
  servers.push(server);
  server.on("connection", (socket: Socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.once("close", () => sockets.delete(socket));
  });
  server.on("tlsClientError", () => {});
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

before(async () => {
  node = await startNode({ properties: { "auto.create.topics.enable": "false" } });
});

after(async () => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers) server.close();
  await node?.stop();
});

const httpResponse = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n";
const silent = (): Server => createServer({ allowHalfOpen: true }, (socket) => socket.resume());
const closing = (): Server => createServer((socket) => socket.end());
const http = (): Server => createServer((socket) => socket.once("data", () => socket.write(httpResponse)));

interface Case {
  readonly what: string;
  readonly address: () => Promise<string>;
  readonly options?: Partial<KafkaOptions>;
  readonly expected: (address: string) => string;
}

const cases: readonly Case[] = [
  {
    what: "a port that closes each connection",
    address: () => listen(closing()),
    expected: (address) => `${address} accepts connections but does not speak Kafka's protocol`,
  },
  { what: "a port that never responds", address: () => listen(silent()), expected: (address) => address },
  {
    what: "a web server",
    address: () => listen(http()),
    expected: (address) => `${address} accepts connections but does not speak Kafka's protocol`,
  },
  {
    what: "a port that speaks TLS",
    address: () => listen(createTlsServer()),
    expected: (address) => `${address} accepts connections but does not speak Kafka's protocol`,
  },
  {
    what: "a plaintext broker with the option tls",
    address: async () => node.bootstrapServers,
    options: { tls: true },
    expected: (address) => `${address} does not support TLS`,
  },
];

/** Returns the error, and checks how long it took. */
async function failure(work: Promise<unknown>): Promise<KafkaError> {
  const startedMs = performance.now();
  const error = await work.then(
    () => assert.fail("it succeeded"),
    (reason: unknown) => reason,
  );
  assert(KafkaError.is(error), String(error));
  const tookMs = performance.now() - startedMs;
  assert(tookMs < waitMsMax, `took ${tookMs} ms: ${error.message}`);
  assert(!error.message.includes("\n"), error.message);
  return error;
}

async function readOne(kafka: Kafka, options: { readonly group?: string }): Promise<void> {
  for await (const _ of kafka.consumer({ topics: "orders", ...options })) return;
}

describe("connecting to a wrong address fails in time, with an error that names the cause", { concurrency: 3 }, () => {
  for (const { what, address, options, expected } of cases) {
    test(`connecting to ${what} fails in time, with an error that names the cause`, async () => {
      const brokers = await address();
      const kafka = new Kafka({ brokers, timeoutMs, ...options });
      const requested = [
        kafka.connect(),
        kafka.producer({ deliveryTimeoutMs: timeoutMs }).send("orders", { value: "1" }),
        kafka.producer({ deliveryTimeoutMs: timeoutMs, transactionalId: "t" }).transaction(() => {}),
        kafka.admin().topics.list(),
        readOne(kafka, {}),
        readOne(kafka, { group: "g" }),
      ];
      for (const error of await Promise.all(requested.map(failure)))
        assert(error.message.includes(expected(brokers)), `${error.message}\nsays "${expected(brokers)}"`);
      const closingMs = performance.now();
      await kafka.close();
      assert(performance.now() - closingMs < waitMsMax, "closed at once");
    });
  }
});

test("client calls fail with errors that name a refused connection or an unknown host", async () => {
  const simulation = createSimulation({ seed: 1 });
  simulation.world("idle");
  for (const [brokers, expected] of [
    ["idle:9092", /connection refused by idle:9092/],
    ["nowhere:9092", /unknown host nowhere/],
  ] as const) {
    const kafka = new Kafka({ brokers, timeoutMs, world: simulation.world("client") });
    const requested = [
      kafka.connect(),
      kafka.producer({ deliveryTimeoutMs: timeoutMs }).send("orders", { value: "1" }),
      kafka.producer({ deliveryTimeoutMs: timeoutMs, transactionalId: "t" }).transaction(() => {}),
      kafka.admin().topics.list(),
      readOne(kafka, {}),
      readOne(kafka, { group: "g" }),
    ];
    const received = Promise.all(requested.map((work) => assert.rejects(Promise.resolve(work), { message: expected })));
    const startedMs = simulation.nowMs;
    await simulation.settle(received, { eventsMax: 100_000 });
    assert(simulation.nowMs - startedMs < 2 * timeoutMs, `took ${simulation.nowMs - startedMs} ms`);
  }
});

describe("one reachable bootstrap address is enough, whatever the others are", { concurrency: 3 }, () => {
  for (const { what, address, options } of cases) {
    if (options !== undefined) continue;
    test(`the client connects although another bootstrap address is ${what}`, async () => {
      const warnings: string[] = [];
      const logger = { ...silentLogger, warn: (_: string, fields = {}) => void warnings.push(JSON.stringify(fields)) };
      const wrong = await address();
      await using kafka = new Kafka({ brokers: [wrong, node.bootstrapServers], timeoutMs: waitMsMax, logger });
      await kafka.admin().topics.list();
      assert(what !== "a web server" || warnings.some((warning) => warning.includes(wrong)), "somebody is warned");
    });
  }
});

test("the error for a missing topic names the topic and the cluster", async () => {
  const { bootstrapServers: brokers } = node;
  await using kafka = new Kafka({ brokers, timeoutMs });
  const error = await failure(kafka.producer({ deliveryTimeoutMs: timeoutMs }).send("nowhere", { value: "1" }));
  assert.match(error.message, /topic nowhere does not exist/);
  assert(error.message.includes(brokers), error.message);
});

test("an AbortSignal cancels only the client call that it was passed to", async () => {
  const brokers = await listen(silent());
  await using kafka = new Kafka({ brokers, timeoutMs });
  const caller = new AbortController();
  const given = failure(kafka.connect({ signal: caller.signal }));
  const others = failure(kafka.connect());
  caller.abort();
  assert.equal((await given).code, "ABORTED");
  assert.equal((await others).code, "TIMED_OUT");
});

test("a closed client does not keep the process alive, and failures of unawaited calls do not crash the process", async () => {
  const [brokers, ending] = [await listen(silent()), await listen(closing())];
  const source = `
    import { Kafka } from ${JSON.stringify(join(import.meta.dirname, "..", "index.ts"))};
    for (const brokers of ${JSON.stringify([ending, brokers])}) {
      const kafka = new Kafka({ brokers, timeoutMs: 300 });
      kafka.producer({ deliveryTimeoutMs: 200 }).send("orders", { value: "1" });
      kafka.producer({ deliveryTimeoutMs: 60_000 }).send("orders", { value: "1" });
      const consumer = kafka.consumer({ topics: "orders", group: "g" });
      consumer[Symbol.asyncIterator]().next().catch(() => {});
      await kafka.connect().catch((error) => console.log(error.code));
      await kafka.close({ timeoutMs: 300 }).catch((error) => console.log(error.code));
    }
    console.log("closed");`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", source]);
  let output = "";
  let closedMs = Number.NaN;
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => {
      output += chunk.toString();
      if (output.includes("closed")) closedMs = performance.now();
    });
  }
  const [code] = await once(child, "exit");
  assert.equal(code, 0, output);
  assert(performance.now() - closedMs < waitMsMax, output);
});
