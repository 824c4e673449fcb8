/** Searches the records of a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { RecordOrigin } from "@samsa/client";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { type RecordSearchState, search } from "./search.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({
    topics: { words: 2, codecs: 1, many: 1, aborted: 1, large: 1, schemas: 1, numbers: 1 },
  });
});

after(() => running?.[Symbol.asyncDispose]());

const everything = { in: ["key", "value", "headers"] as ("key" | "value" | "headers")[] };
const start = (partitions: number) => Array.from({ length: partitions }, (_, partition) => ({ partition, offset: 0 }));
const found = (states: readonly RecordSearchState[]) =>
  states.flatMap((state) => state.found.map(({ partition, offset }) => `${partition}:${offset}`));

test("a text search looks in the key, value and headers, or only in the selected parts", async () => {
  const producer = running.context.kafka.producer();
  await producer.send("words", { key: "Needle", value: "x", partition: 0 });
  await producer.send("words", { key: "x", value: '{"a":"a needle here"}', partition: 0 });
  await producer.send("words", { key: null, value: null, headers: { needle: null }, partition: 1 });
  await producer.send("words", { value: "x", headers: { x: "NEEDLE" }, partition: 1 });
  await producer.send("words", { value: "need", headers: { x: "le" }, partition: 1 });
  const input = { topic: "words", from: start(2), text: "needle" };
  const all = await collectFeedStates(search, running.context, { ...input, ...everything });
  assert.deepEqual(found(all).toSorted(), ["0:0", "0:1", "1:0", "1:1"]);
  const { searched, total, isDone, isFull } = all.at(-1) as RecordSearchState;
  assert.deepEqual({ searched, total, isDone, isFull }, { searched: 5, total: 5, isDone: true, isFull: false });
  const keys = await collectFeedStates(search, running.context, { ...input, in: ["key"] });
  assert.deepEqual(found(keys), ["0:0"]);
  const exact = await collectFeedStates(search, running.context, { ...input, ...everything, matchCase: true });
  assert.deepEqual(found(exact).toSorted(), ["0:1", "1:0"]);
  const until = [{ partition: 0, offset: 1 }];
  const part = await collectFeedStates(search, running.context, { ...input, from: start(1), until, ...everything });
  assert.deepEqual(found(part), ["0:0"]);
});

test("the console's search covers compressed records, also in batches that inflate to megabytes", async () => {
  for (const compression of ["none", "gzip", "snappy", "lz4", "zstd"] as const) {
    const producer = running.context.kafka.producer({ compression });
    const large = JSON.stringify(Array.from({ length: 80_000 }, (_, index) => index * 7));
    await producer.send("codecs", { value: `${large} ${compression}-needle` });
  }
  const input = { topic: "codecs", from: start(1), text: "-needle", ...everything };
  assert.deepEqual(found(await collectFeedStates(search, running.context, input)), ["0:4", "0:3", "0:2", "0:1", "0:0"]);
});

test("the console's search reports that it has reached its match limit, and the next search continues after the last match", async () => {
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 1200; index++) producer.send("many", { value: `row ${index}` });
  await producer.flush();
  const input = { topic: "many", text: "row", ...everything };
  const offsets = new Set<string>();
  let until: RecordSearchState["next"] | undefined;
  for (const count of [500, 500, 200]) {
    const states = await collectFeedStates(search, running.context, {
      ...{ ...input, from: start(1) },
      ...(until && { until: [...until] }),
    });
    const last = states.at(-1) as RecordSearchState;
    assert.deepEqual([found(states).length, last.isDone, last.isFull], [count, true, count === 500]);
    for (const each of found(states)) offsets.add(each);
    until = last.next;
  }
  assert.equal(offsets.size, 1200);
});

test("the console's search finds records of aborted transactions only on request", async () => {
  const producer = running.context.kafka.producer({ transactionalId: "search" });
  const abort = producer.transaction(async (transaction) => {
    await transaction.send("aborted", { value: "needle" });
    throw new Error("no");
  });
  await assert.rejects(abort);
  await producer.transaction((transaction) => transaction.send("aborted", { value: "needle" }));
  const input = { topic: "aborted", from: start(1), text: "needle", ...everything };
  assert.deepEqual(found(await collectFeedStates(search, running.context, input)), ["0:2"]);
  const all = await collectFeedStates(search, running.context, { ...input, isolation: "read_uncommitted" });
  assert.deepEqual(found(all), ["0:2", "0:0"]);
});

test("the console's search filter finds records by their content", async () => {
  const input = { topic: "many", from: start(1) };
  const states = await collectFeedStates(search, running.context, {
    ...input,
    filter: 'value == "row 7" || offset == 1100',
  });
  assert.deepEqual(found(states), ["0:1100", "0:7"]);
  const both = await collectFeedStates(search, running.context, { ...input, text: "row 110", filter: "offset > 1100" });
  assert.equal(found(both).length, 9);
  await assert.rejects(collectFeedStates(search, running.context, { ...input, filter: "offset >" }), {
    code: "BAD_VALUE",
  });
});

test("records with a schema are searched in their decoded form", async () => {
  const producer = running.context.kafka.producer();
  for (const id of [1, 2, 3]) await producer.send("schemas", { value: Buffer.of(0, 0, 0, 0, 9, id) });
  await producer.send("schemas", { value: '{"state":"PAID","id":2,"city":"\\u00c5lesund"}' });
  await producer.send("schemas", { value: Buffer.of(9, 7), headers: { __value_schema_id: Buffer.alloc(17, 1) } });
  const known = new Set<number | undefined>();
  const schemas = {
    write: () => Promise.reject(new Error("nothing is written")),
    prepare: async (bytes: Buffer) => void known.add(bytes[5]),
    read(bytes: Buffer, origin?: RecordOrigin) {
      const isInHeader = origin?.header("__value_schema_id") !== undefined;
      if (!isInHeader && (bytes[0] !== 0 || !known.has(bytes[5]))) return undefined;
      return { text: isInHeader ? '{"state":"LOST"}' : `{"state":"PAID","id":${bytes[5]}}`, schema: "schema 9" };
    },
  };
  const find = async (query: { text: string } | { filter: string }) => {
    const context = { ...running.context, schemas };
    return found(await collectFeedStates(search, context, { topic: "schemas", from: start(1), ...query }));
  };
  assert.deepEqual(await find({ text: "paid" }), ["0:3", "0:2", "0:1", "0:0"]);
  assert.deepEqual(await find({ filter: 'state = "PAID" and id = 2' }), ["0:3", "0:1"]);
  assert.deepEqual(await find({ text: '{"id":3}' }), ["0:2"]);
  assert.deepEqual(await find({ filter: 'city = "Ålesund"' }), ["0:3"]);
  assert.deepEqual(await find({ text: "lost" }), ["0:4"]);
  assert.deepEqual(await find({ text: "absent" }), []);
});

test("without a working schema registry, a search fails for values with a schema id, but only warns for 8-byte keys", async () => {
  const producer = running.context.kafka.producer();
  const key = Buffer.alloc(8);
  key.writeBigInt64BE(1_790_000_000_000n);
  await producer.send("numbers", { key, value: "paid" });
  const schemas = {
    write: () => assert.fail(),
    prepare: (bytes: Buffer) => (bytes[0] === 0 ? Promise.reject(new Error("Unauthorized")) : undefined),
    read: () => undefined,
  };
  const find = () =>
    collectFeedStates(search, { ...running.context, schemas }, { topic: "numbers", from: start(1), text: "paid" });
  const states = await find();
  assert.deepEqual([found(states), states.at(-1)?.lacksSchemas], [["0:0"], true]);
  await producer.send("numbers", { key, value: Buffer.of(0, 0, 0, 0, 9, 1) });
  await assert.rejects(find(), /cannot be searched: Unauthorized/);
});
