/** The console of a node: available on demand, served by a process that starts and exits as needed. */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { Socket } from "node:net";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { startNode } from "samsa";
import { ConsoleConnections, consoleIdleTimeoutMs } from "./console-connections.ts";

const started: ChildProcess[] = [];
subscribe("child_process", (message) => void started.push((message as { readonly process: ChildProcess }).process));
const consoleProcesses = () => started.filter(({ spawnargs }) => spawnargs.some((text) => text.includes('"console"')));

async function request(address: string, operation: string): Promise<unknown> {
  const headers = { "content-type": "application/json", origin: address };
  const response = await fetch(`${address}/api/${operation}`, { method: "POST", headers, body: "{}" });
  return ((await response.json()) as { readonly result: unknown }).result;
}

/** Returns the first state that the feed sends. */
async function follow(address: string, feed: string, input: object): Promise<unknown> {
  const socket = new WebSocket(`${address.replace("http", "ws")}/live`, { headers: { origin: address } });
  await once(socket, "open");
  socket.send(JSON.stringify({ id: 1, feed, input }));
  const [{ data }] = (await once(socket, "message")) as [{ readonly data: string }];
  socket.close();
  return (JSON.parse(data) as { readonly state: unknown }).state;
}

test("an embedded node serves the console if the console is enabled", async (context) => {
  await using without = await startNode();
  assert.equal(without.consoleAddress, undefined);
  await using node = await startNode({ topics: { orders: 2 }, consolePort: 0 });
  const address = node.consoleAddress ?? assert.fail("it has a page");
  assert.equal(consoleProcesses().length, 0, "nobody has looked yet");
  await context.test("an embedded node's console serves the data of the node's cluster", async () => {
    const page = await fetch(address);
    assert.equal(page.status, 200);
    assert.match(await page.text(), /<title>/);
    const topics = (await request(address, "listTopics")) as readonly { readonly name: string }[];
    assert.deepEqual(
      topics.map(({ name }) => name),
      ["orders"],
    );
  });
  await context.test("the console gets the segments of each partition from its own node", async () => {
    const { partitions } = (await follow(address, "topicLog", { topic: "orders" })) as { partitions: unknown[] };
    const segments = [{ baseOffset: 0, sizeInBytes: 0, largestTimestamp: -1 }];
    assert.equal(partitions.length, 2);
    for (const partition of partitions) assert.deepEqual((partition as { segments: unknown }).segments, segments);
  });
  await context.test("the console process is restarted after it is killed", async () => {
    const [first, ...others] = consoleProcesses();
    assert(first !== undefined && others.length === 0);
    first.kill("SIGKILL");
    await once(first, "exit");
    assert.equal((await fetch(address)).status, 200);
    assert.equal(consoleProcesses().length, 2);
  });
  await context.test("a node reports that its console port is already in use", async () => {
    await assert.rejects(startNode({ consolePort: Number(new URL(address).port) }), /cannot listen/);
  });
  await node.stop();
  const last = consoleProcesses().at(-1);
  if (last?.exitCode === null) await once(last, "exit");
});

function simulatedConsole() {
  const simulation = createSimulation({ seed: 1 });
  const events: unknown[] = [];
  const page: ConsoleConnections = new ConsoleConnections({
    world: { clock: simulation.world("node").clock, logger: silentLogger },
    node: {
      inspectSegments: () => Promise.reject(new Error("the log is closed")),
      inspectAcquired: () => new Map(),
      inspectStored: () => new Map(),
    },
    furtherBrokers: [],
    start: () => void events.push("start"),
    stop() {
      events.push("stop");
      page.ended();
    },
    send: (message, connection) => void events.push(connection === undefined ? message : "connection"),
  });
  return { page, events, pass: (forMs: number) => simulation.run({ forMs, eventsMax: 100 }) };
}

test("the console process stops when idle, and the next connection restarts it", async () => {
  const { page, events, pass } = simulatedConsole();
  for (const _ of ["first", "second"]) {
    page.take(new Socket(), Buffer.alloc(0));
    page.ready();
    // This report was sent before the process had the connection.
    await page.receive({ kind: "idle", taken: 0 });
    await pass(consoleIdleTimeoutMs + 1);
    assert.deepEqual(events.splice(0), ["start", "connection"]);
    await page.receive({ kind: "idle", taken: 1 });
    await pass(consoleIdleTimeoutMs + 1);
    assert.deepEqual(events.splice(0), ["stop"]);
  }
});

test("the console shows an empty segment list if the segments are unreadable", async () => {
  const { page, events } = simulatedConsole();
  await page.receive({ kind: "segments", id: 7, topic: "orders" });
  assert.deepEqual(events, [{ kind: "segments", id: 7, partitions: [] }]);
});
