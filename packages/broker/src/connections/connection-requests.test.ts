/**
 * The request loop of one connection alone, without log and listener: when responses are sent, and how its waiting
 * requests affect other connections.
 */
import assert from "node:assert";
import diagnostics from "node:diagnostics_channel";
import { test } from "node:test";
import { type Clock, createBufferPool, type SharedBuffer, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { apiKey } from "@samsa/protocol";
import { unknownHost } from "@samsa/protocol/acl-codes";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import type { PipelinedRequest, RequestHandler } from "../handlers/handler.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { connectionResponseBytesUnsentMax } from "../limits.ts";
import { RequestCounters } from "../metrics/request-counters.ts";
import { ConnectionRequestLoop } from "./connection-requests.ts";
import type { RequestEvent } from "./diagnostics-channels.ts";
import type { ListenerContext } from "./listener-context.ts";
import { PartialRequestLimiter } from "./partial-requests.ts";
import { RequestMemoryBudget } from "./request-budget.ts";

const pool = createBufferPool({ bytesMax: 0 });
/** The size of the smallest frame with a header. */
const requestBytes = 10;

function requestOf(key: number, length: number): SharedBuffer {
  const frame = pool.take(length);
  // API key, version 0, correlation id, no client id.
  frame.bytes.fill(0).writeInt16BE(key);
  frame.bytes.writeInt16BE(-1, 8);
  return frame;
}

/**
 * A connection whose requests get their responses when the test finishes `slots`; `events` are the calls on its frames.
 */
function connect(changes: Partial<ListenerContext> = {}, remoteAddress = "client") {
  const events: string[] = [];
  const slots: PipelinedRequest[] = [];
  const handlerOf = (key: number): RequestHandler => ({
    apiKey: key,
    name: String(key),
    response: produceResponse,
    lowestVersion: 0,
    highestVersion: 0,
    advertisedLowestVersion: 0,
    begin: (slot) => void slots.push(slot),
  });
  const context: ListenerContext = {
    name: "PLAINTEXT",
    role: "broker",
    handlers: new Map([apiKey.PRODUCE, apiKey.FETCH].map((key) => [key, handlerOf(key)])),
    logger: silentLogger,
    clock: createSimulation({ seed: 1 }).world("node").clock,
    counters: new RequestCounters(),
    loginCounts: { successful: 0, failed: 0 },
    services: { current: {} as NodeServices },
    budget: new RequestMemoryBudget({ requestsMax: 100, bytesMax: 10_000 }),
    partialRequests: new PartialRequestLimiter({ bytesMax: 10_000 }),
    open: true,
    ...changes,
  };
  const frames = {
    id: 1,
    remoteAddress,
    remotePort: 1,
    unsentBytes: 0,
    lastActiveMs: 0,
    send: () => void events.push("send"),
    flush: () => void events.push("flush"),
    pause: () => void events.push("pause"),
    resume: () => void events.push("resume"),
    limitFrames() {},
    end(): void {
      events.push("end");
      requests.closed();
    },
    refuse(reason: string): void {
      events.push(`closed because of ${reason}`);
      requests.closed();
    },
    destroy() {},
  };
  const requests: ConnectionRequestLoop = new ConnectionRequestLoop(context, frames, () => {});
  return {
    requests,
    frames,
    events,
    slots,
    receive(key: number, { count = 1, length = requestBytes }: { count?: number; length?: number } = {}): void {
      for (let at = 0; at < count; at++) requests.frame(requestOf(key, length));
    },
  };
}

type TestConnection = ReturnType<typeof connect>;

/** A fetch that waits for records, as its handler reports it. */
function parkFetch({ receive, slots }: TestConnection): void {
  receive(apiKey.FETCH);
  const fetch = slots[0];
  assert(fetch !== undefined);
  fetch.releaseFrame();
}

/** Responds to all requests in progress, and those that start then; returns their number. */
function respondToAll({ slots }: TestConnection): number {
  let count = 0;
  for (let slot = slots.shift(); slot !== undefined; slot = slots.shift()) {
    slot.finish([], undefined);
    count++;
  }
  return count;
}

test("Produce responses are flushed together at the end of the event loop turn, and other responses at once", () => {
  const { receive, events, slots } = connect();
  for (const key of [apiKey.PRODUCE, apiKey.PRODUCE, apiKey.FETCH]) receive(key);
  for (const slot of slots.splice(0)) slot.finish([], undefined);
  assert.deepStrictEqual(events, ["send", "send"]);
  for (const slot of slots.splice(0)) slot.finish([], undefined);
  assert.deepStrictEqual(events, ["send", "send", "send", "flush"]);
});

test("requests queued behind a waiting fetch do not count toward the request limits that pause producers", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 3, bytesMax: 10_000 });
  const [consumer, producer] = [connect({ budget }), connect({ budget })];
  parkFetch(consumer);
  consumer.receive(apiKey.FETCH, { count: 10, length: 2000 });
  producer.receive(apiKey.PRODUCE, { count: 2 });
  assert.deepStrictEqual([budget.full, budget.bytesHeld, producer.events], [false, 2 * requestBytes, []]);
  assert.strictEqual(respondToAll(consumer), 11);
  assert.strictEqual(respondToAll(producer), 2);
  assert.deepStrictEqual([budget.full, budget.bytesHeld], [false, 0]);
});

test("a connection's queued fetches count as one request toward queued.max.requests", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 2, bytesMax: 10_000 });
  const [producer, first, second] = [connect({ budget }), connect({ budget }), connect({ budget })];
  producer.receive(apiKey.PRODUCE);
  for (const consumer of [first, second]) {
    assert.strictEqual(budget.full, false);
    consumer.receive(apiKey.FETCH, { count: 6 });
  }
  // At once, not after its next request.
  assert.deepStrictEqual([budget.full, producer.events], [true, ["pause"]]);
  first.slots[0]?.releaseFrame();
  assert.deepStrictEqual([budget.full, producer.events], [false, ["pause", "resume"]]);
  assert.strictEqual(budget.bytesHeld, 7 * requestBytes);
  for (const connection of [first, second]) assert.strictEqual(respondToAll(connection), 6);
  assert.strictEqual(budget.bytesHeld, requestBytes);
});

test("requests that arrive while the node is still starting count against queued.max.requests", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 2, bytesMax: 10_000 });
  const connections = [connect({ budget, open: false }), connect({ budget, open: false })];
  for (const { receive } of connections) receive(apiKey.FETCH, { count: 3 });
  assert.deepStrictEqual([budget.full, budget.bytesHeld], [true, 6 * requestBytes]);
  for (const { requests } of connections) requests.closed();
  assert.deepStrictEqual([budget.full, budget.bytesHeld], [false, 0]);
});

test("a client that does not read its responses blocks no other client, and is served again when it reads them", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 3, bytesMax: 10_000 });
  const [reader, producer] = [connect({ budget }), connect({ budget })];
  reader.frames.unsentBytes = connectionResponseBytesUnsentMax + 1;
  reader.receive(apiKey.FETCH, { count: 5 });
  producer.receive(apiKey.PRODUCE);
  assert.deepStrictEqual([reader.events, producer.events, budget.bytesHeld], [["pause"], [], requestBytes]);
  reader.frames.unsentBytes = 0;
  reader.requests.drained();
  assert.deepStrictEqual([reader.slots.length, reader.events], [1, ["pause", "resume"]]);
  assert.strictEqual(budget.bytesHeld, 6 * requestBytes);
  assert.strictEqual(respondToAll(reader), 5);
  assert.strictEqual(budget.bytesHeld, requestBytes);
});

test("if requests behind waiting fetches use too much memory, the connection with the most bytes is closed", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 100, bytesMax: 10_000 });
  const { outstanding } = pool;
  const producer = connect({ budget });
  producer.receive(apiKey.PRODUCE);
  const consumers = [connect({ budget }), connect({ budget }), connect({ budget })];
  for (const [index, consumer] of consumers.entries()) {
    parkFetch(consumer);
    consumer.receive(apiKey.FETCH, { length: index === 1 ? 5000 : 3500 });
  }
  const [first, second, third] = consumers.map(({ events }) => events.join());
  const others = [first, third];
  assert.match(second ?? "", /^closed because of too many requests behind its own waiting fetch/);
  assert.deepStrictEqual([others, producer.events], [["", ""], []]);
  // The producer's request, and one behind each fetch that still waits.
  assert.deepStrictEqual([budget.bytesHeld, pool.outstanding], [requestBytes, outstanding + 3]);
  for (const { requests } of [consumers[0], consumers[2]].filter((each) => each !== undefined)) requests.closed();
  assert.deepStrictEqual([budget.bytesHeld, pool.outstanding], [requestBytes, outstanding + 1]);
});

test("a disconnected client's requests are handled one at a time without responses, and then its connection ends", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 100, bytesMax: 10_000 });
  const { requests, receive, slots, events } = connect({ budget });
  requests.whenOver(() => events.push("over"));
  receive(apiKey.FETCH, { count: 3 });
  requests.disconnected();
  let releaseCount = 0;
  for (let left = 3; left > 0; left--) {
    assert.deepStrictEqual([slots.length, slots[0]?.abandoned, events.includes("over")], [1, true, false]);
    slots.shift()?.finish([], () => releaseCount++);
  }
  const withoutFlushes = events.filter((event) => event !== "flush");
  assert.deepStrictEqual([withoutFlushes, releaseCount, budget.bytesHeld], [["end", "over"], 3, 0]);
});

test("a node that is starting or stopping drops the requests of a disconnected client", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 100, bytesMax: 10_000 });
  const [starting, stopping] = [connect({ budget, open: false }), connect({ budget })];
  for (const { receive, requests } of [starting, stopping]) {
    receive(apiKey.FETCH, { count: 3 });
    requests.disconnected();
  }
  stopping.requests.stop();
  assert.deepStrictEqual([starting.events, stopping.events], [["end"], ["end"]]);
  assert.deepStrictEqual([respondToAll(starting), respondToAll(stopping), budget.bytesHeld], [0, 1, 0]);
});

test("a request's duration is published on the diagnostics channel only if a subscriber existed when the request began", () => {
  let nowMs = 1000;
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer: () => assert.fail("nothing is timed here"),
    defer() {},
  };
  const { receive, slots } = connect({ clock });
  const durationsMs: number[] = [];
  const note = (event: unknown): void => void durationsMs.push((event as RequestEvent).durationMs);
  receive(apiKey.FETCH, { count: 2 });
  diagnostics.subscribe("samsa:broker:request", note);
  nowMs += 10;
  slots.shift()?.finish([], undefined);
  nowMs += 20;
  slots.shift()?.finish([], undefined);
  diagnostics.unsubscribe("samsa:broker:request", note);
  assert.deepStrictEqual(durationsMs, [20]);
});

test("a connection that was reset before its address was read has the unknown address", () => {
  assert.strictEqual(connect({}, "").requests.remoteAddress, unknownHost);
});
