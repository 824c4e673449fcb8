/** The memory and the reads of a start and a fetch do not grow with a segment. */
import assert from "node:assert";
import { test } from "node:test";
import { assertGrowth } from "@samsa/env/simulated";
import { recordBatch } from "@samsa/protocol/records";
import type { ReadResult } from "../partition-log-api.ts";
import { ProducerState } from "../producers/producer-state.ts";
import { TestStore, topicId } from "../store/test-store.ts";
import { buildTestBatch, buildTestMarker, smallTestLogConfig } from "../test-log.ts";

const config = { ...smallTestLogConfig, segmentBytes: 1 << 30, indexIntervalBytes: 1 };

/** Starts a store without replay points after a kill. Its log has these batches of one record each. */
async function recover(batchesOf: (nowMs: number) => Buffer[]): Promise<TestStore> {
  const t = new TestStore(["/data"]);
  await t.settle((await t.open()).create({ topic: "t", topicId, partition: 0, config }));
  const batches = batchesOf(t.world.clock.nowMs());
  const content = Buffer.concat(batches);
  for (let offset = 0, at = 0; at < content.length; at += recordBatch.sizeInBytes(content, at))
    recordBatch.setBaseOffset(content, at, offset++);
  t.world.files.openNow("/data/t-0/00000000000000000000.log", "write").writeNow([content], 0);
  t.simulation.kill("disk");
  t.world = t.simulation.restart("disk");
  await t.open({ configFor: () => config, limits: { replayBytesMax: undefined } });
  return t;
}

const producer = { producerId: 7, producerEpoch: 0 };

test("ended transactions above the high watermark need bounded memory, and hold back the last stable offset", () => {
  const producers = new ProducerState();
  const data = { kind: "data", producerId: 7, epoch: 0, lastSequence: 0, timestamp: 0, isTransactional: true } as const;
  const marker = {
    kind: "marker",
    producerId: 7,
    epoch: 0,
    coordinatorEpoch: 0,
    timestamp: 0,
    isAbort: false,
  } as const;
  for (let offset = 0; offset < 40_000; offset += 2) {
    producers.commit({ ...data, firstOffset: offset, lastOffset: offset });
    producers.commit({ ...marker, offset: offset + 1 });
  }
  const steps = new Set<number>();
  for (let highWatermark = 0; highWatermark < 40_000; highWatermark += 7) {
    producers.replicatedUpTo(highWatermark);
    const unstable = producers.firstUnstableOffset ?? assert.fail();
    assert(unstable <= highWatermark && unstable % 2 === 0);
    steps.add(unstable);
  }
  assert(steps.size <= 1024, `${steps.size} transactions are kept`);
  producers.replicatedUpTo(40_000);
  assert.strictEqual(producers.firstUnstableOffset, undefined);
});

test("recovery keeps open transactions, producers that are alive and the newest expired ones", async () => {
  const kept = async (expired: number): Promise<{ producers: number }> => {
    const t = await recover((timestamp) => [
      buildTestBatch({ ...producer, values: [""], baseSequence: 0, isTransactional: true }),
      buildTestBatch({ ...producer, producerId: 8, values: [""], baseSequence: 0, timestamp }),
      ...Array.from({ length: expired }, (_, index) =>
        buildTestBatch({ ...producer, producerId: 100 + index, values: [""], baseSequence: 0 }),
      ),
    ]);
    const ids = t.store.get("t", 0)?.activeProducers.map(({ producerId }) => producerId) ?? [];
    for (const id of [7, 8, 99 + expired]) assert(ids.includes(id), `producer ${id} is missing`);
    return { producers: ids.length };
  };
  await assertGrowth(1500, kept, { producers: "constant" });
});

test("a clean start and a fetch read a few pages of each index", async () => {
  const costs = async (transactions: number) => {
    const t = await recover((timestamp) => {
      const data = buildTestBatch({ ...producer, values: [""], baseSequence: 0, isTransactional: true, timestamp });
      const abort = buildTestMarker("ABORT", 7, timestamp);
      return Array.from({ length: 2 * transactions }, (_, index) => (index % 2 === 0 ? data : abort));
    });
    await t.settle(t.store.close());
    t.simulation.startCounting();
    const log = (await t.open({ configFor: () => config })).get("t", 0) ?? assert.fail();
    const start = t.simulation.costs("disk").fileBytesRead;
    t.simulation.startCounting();
    const request = { offset: 600, bytesMax: 1, minOneBatch: true, upTo: log.logEndOffset, includeAborted: true };
    const result = await t.settle(new Promise<ReadResult>((resolve) => log.read(request, resolve)));
    assert.deepStrictEqual(result.abortedTransactions, [{ producerId: 7, firstOffset: 600 }]);
    result.release();
    return { start, fetch: t.simulation.costs("disk").fileBytesRead };
  };
  // The large indexes have 320 and 680 KB. A binary search reads three or four more pages of each.
  const { small, large } = await assertGrowth(2000, costs, { start: "constant" });
  assert(large.fetch <= small.fetch + 8 * 4096, `${small.fetch} and ${large.fetch} bytes`);
});
