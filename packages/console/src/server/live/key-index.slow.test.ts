/** The console's searches for one key find the same records with the key index as by scanning. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withBytesRead } from "@samsa/client/read-bytes";
import type { SchemaReader } from "../context.ts";
import { compileSearchQuery } from "../search/query.ts";
import { openSelectedRecords } from "../selection/selected-records.ts";
import { startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { findByKey } from "./find-by-key.ts";
import { search } from "./search.ts";

const running = await startConsoleTestNode();
after(() => running[Symbol.asyncDispose]());
const { context } = running;
await context.admin.topics.create([
  { name: "indexed", partitions: 2, configs: { "samsa.key.index": "on" } },
  { name: "plain", partitions: 2 },
]);
const producer = context.kafka.producer({ compression: "none" });
const timestamp = Date.now();
const others = Array.from({ length: 500 }, (_, index) => ({ key: `ann ${index}`, value: "x".repeat(1000), timestamp }));
for (const topic of ["indexed", "plain"]) {
  const records = Array.from({ length: 600 }, (_, n) => ({
    key: "ann",
    value: `{"n":${n}}`,
    partition: n % 2,
    timestamp: timestamp - 1000 + n,
    headers: n < 2 ? { [n === 0 ? "by" : "\ufffd"]: "web" } : {},
  }));
  await producer.send(topic, records);
  await producer.send(topic, others);
}
const from = [0, 1].map((partition) => ({ partition, offset: 0 }));

/** Continues the search until it is over. */
async function findAll(topic: string, filter: string, until?: typeof from): Promise<unknown[]> {
  const states = await collectFeedStates(search, context, { topic, from, filter, ...(until && { until }) });
  const last = states.at(-1);
  return [
    ...states.flatMap(({ found }) => found),
    ...(last?.isFull ? await findAll(topic, filter, [...last.next]) : []),
  ];
}

async function offsetsToSave(topic: string): Promise<number[]> {
  const selection = { topic, from, filter: "key = ann and n < 100", newest: 5 };
  const offsets: number[] = [];
  for (const source of (await openSelectedRecords(context, selection, new AbortController().signal)).sources)
    for (await source.fill(); source.head !== undefined; source.take(), await source.fill())
      offsets.push(source.head.offset);
  return offsets;
}

const findNewest = async (topic: string) =>
  (await collectFeedStates(findByKey, context, { topic, key: btoa("ann") })).at(-1)?.found;

test("a search for a key in several partitions has the same matches with an index", async () => {
  for (const [filter, count] of [
    ["key = ann", 600],
    ["n < 7 and key = ann", 7],
    ["key = bo", 0],
  ] as const) {
    const found = await findAll("indexed", filter);
    assert.equal(found.length, count);
    assert.deepEqual(found, await findAll("plain", filter));
  }
  assert.deepEqual(await offsetsToSave("indexed"), [48, 49, 47, 48, 49]);
  assert.equal((await findNewest("indexed"))?.value?.base64, btoa('{"n":599}'));
});

test("with an index, the cost of a search for a key does not grow with the records of other keys", async () => {
  const bytesOf = async (topic: string): Promise<number> => {
    const read = () => Promise.all([findAll(topic, "key = ann and n > 1"), findNewest(topic), offsetsToSave(topic)]);
    return (await withBytesRead(read))[1];
  };
  const before = await bytesOf("indexed");
  await producer.send("indexed", others);
  assert.equal(await bytesOf("indexed"), before);
  assert((await bytesOf("plain")) > 10 * before);
});

test("a filter uses the index only if all its matches have the same bytes as their key", () => {
  const keyOf = (filter: string, schemas?: SchemaReader) =>
    compileSearchQuery({ filter }, { ...context, ...(schemas && { schemas }) }).key?.toString();
  for (const filter of ["key = ann or n = 1", "not key = ann", "key <> ann", "json.key = ann", 'key = "\ufffd"'])
    assert.equal(keyOf(filter), undefined, filter);
  const schemas = {} as SchemaReader;
  assert.deepEqual([keyOf('key = "7"'), keyOf('key = "7"', schemas), keyOf("key = a", schemas)], ["7", undefined, "a"]);
});
