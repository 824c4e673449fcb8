/** The epochs that a server appends for the boundaries that it has read. */
import assert from "node:assert/strict";
import { setMaxListeners } from "node:events";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { SourceBoundaries } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { EpochLog } from "./epoch-log.ts";
import { isLoaded, LogTails } from "./log-tails.ts";

async function openLog(t: TestContext, stack: AsyncDisposableStack) {
  const node = stack.use(await startNode());
  const kafka = stack.use(new Kafka({ brokers: node.bootstrapServers, logger: silentLogger }));
  const { signal } = stack.adopt(new AbortController(), (closing) => closing.abort());
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  const log = new EpochLog(kafka, "epochs", "commits", new LogTails(kafka, silentLogger, signal, () => {}), boundaries);
  stack.defer(() => log.close());
  await kafka.admin().topics.create([{ name: "a" }, { name: "b" }]);
  await t.waitFor(() => assert(isLoaded(log.tail)), { timeout: 60_000 });
  return { kafka, boundaries, log, signal };
}

test("an epoch goes back for a source that has lost records, but not for boundaries that are read late", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { boundaries, log, signal } = await openLog(t, stack);
  async function epochAfter(pace: "prompt" | "slow", topics: string[], end: number) {
    const boundary = { connector: "shop", ends: [end], completeMs: 0 };
    boundaries.latest = async () => new Map(topics.map((topic) => [topic, boundary]));
    boundaries.mayBeOutdated = () => pace === "slow";
    await log.update(topics, { clockMs: 0, isDue: false, dueInMs: 1 }, signal);
    return Object.fromEntries(log.recent.at(-1)?.ends ?? []);
  }
  assert.deepEqual(await epochAfter("prompt", ["a"], 5), { a: [5] });
  assert.deepEqual(await epochAfter("slow", ["a", "b"], 4), { a: [5] });
  assert.deepEqual(await epochAfter("slow", ["a", "b"], 6), { a: [6], b: [6] });
  assert.deepEqual(await epochAfter("prompt", ["a", "b"], 2), { a: [2], b: [2] });
});

test("an epoch lists outdated columns apart from its ends, and another one follows when they are renewed", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { kafka, boundaries, log, signal } = await openLog(t, stack);
  const partial = { ends: [5], outdatedColumns: ["fee"], completeMs: 0 };
  for (const boundary of [{ ends: undefined, partial }, { ends: [5] }]) {
    boundaries.latest = async () => new Map([["a", { connector: "shop", completeMs: 0, ...boundary }]]);
    for (let sample = 0; sample < 2; sample++)
      await log.update(["a"], { clockMs: 0, isDue: false, dueInMs: 1 }, signal);
  }
  assert.deepEqual(
    log.recent.map(({ ends, outdatedColumns }) => [ends.get("a"), outdatedColumns?.get("a")]),
    [
      [[5], ["fee"]],
      [[5], undefined],
    ],
  );
  // A server that knows no other field of an epoch reads only `ends`.
  const ends: unknown[] = [];
  await using consumer = kafka.consumer({ topics: "epochs", from: "earliest", until: "end" });
  for await (const { value } of consumer) ends.push(JSON.parse(String(value)).ends);
  assert.deepEqual(ends, [{}, { a: [5] }]);
});

test("twenty tails that begin together cause no warning about the listeners of their signal", async (t) => {
  await using stack = new AsyncDisposableStack();
  const node = stack.use(await startNode({ topics: { a: 1 } }));
  const kafka = stack.use(new Kafka({ brokers: node.bootstrapServers, logger: silentLogger }));
  const { signal } = stack.adopt(new AbortController(), (closing) => closing.abort());
  // That is the default of older versions of Node.
  setMaxListeners(10, signal);
  const { mock } = t.mock.method(process, "emitWarning");
  const tails = new LogTails(kafka, silentLogger, signal, () => {});
  const all = Array.from({ length: 20 }, () => tails.follow("a", { async prepare() {}, take: () => true }));
  await t.waitFor(() => assert(all.every(isLoaded)), { timeout: 60_000 });
  assert.equal(mock.callCount(), 0);
});

test("a tail reads only the last records of its topic, unless none of them has a state", async (t) => {
  await using stack = new AsyncDisposableStack();
  const node = stack.use(await startNode({ topics: { a: 1 } }));
  const kafka = stack.use(new Kafka({ brokers: node.bootstrapServers, logger: silentLogger }));
  const { signal } = stack.adopt(new AbortController(), (closing) => closing.abort());
  const producer = stack.use(kafka.producer());
  for (let count = 0; count < 4; count++) await producer.send("a", { value: "x" });
  const tails = new LogTails(kafka, silentLogger, signal, () => {});
  async function offsetsRead(stateOffset: number): Promise<number[]> {
    const offsets: number[] = [];
    const take = ({ offset }: { readonly offset: number }): boolean => {
      offsets.push(offset);
      return offset === stateOffset;
    };
    const tail = tails.follow("a", { async prepare() {}, take, recentOffsets: 2 });
    await t.waitFor(() => assert(isLoaded(tail)), { timeout: 60_000 });
    return offsets;
  }
  assert.deepEqual(await offsetsRead(2), [2, 3]);
  assert.deepEqual(await offsetsRead(0), [2, 3, 0, 1, 2, 3]);
});
