/** Reading to the end terminates, even while others write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readTopicRecords } from "./topic-records.ts";

/** The records of the first fetch, by partition, and the end offsets that were returned before it. */
function kafkaWith(partitions: readonly { readonly end: number; readonly fetched: number }[]): Kafka {
  const offsets = (partitionsToList: readonly { partition: number }[], which: string) =>
    partitionsToList.map((position) => ({
      ...position,
      offset: which === "latest" ? partitions[position.partition]?.end : 0,
    }));
  const stateOf = ({ partition }: { partition: number }) => {
    const { fetched } = partitions[partition] ?? { fetched: 0 };
    let next = 0;
    return {
      topic: "in",
      partition,
      fetchOffset: fetched,
      get hasReady() {
        return next < fetched;
      },
      take: () => ({ offset: next++, timestamp: partition, key: null, value: null }),
    };
  };
  return {
    admin: () => ({ topics: { describe: async () => [{ name: "in", partitions }] }, records: { offsets } }),
    partitionReader: () => ({ add: stateOf, wake() {}, close() {} }),
    cluster: { world: createRealWorld({ logger: silentLogger }), metadata: { topics: new Map() } },
  } as unknown as Kafka;
}

test("a bounded read of a topic neither returns nor waits for records that are produced after the read started", async () => {
  const kafka = kafkaWith([
    { end: 0, fetched: 3 },
    { end: 2, fetched: 4 },
    { end: 1, fetched: 1 },
  ]);
  const found: string[] = [];
  const { signal } = new AbortController();
  for await (const batch of readTopicRecords(kafka, new Map([["in", "earliest"]]), { endsWithLast: true, signal }))
    found.push(...batch.map(({ partition, offset }) => `${partition}/${offset}`));
  assert.deepEqual(found, ["1/0", "1/1", "2/0"]);
});
