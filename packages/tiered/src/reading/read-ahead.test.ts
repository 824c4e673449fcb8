/** What a reader of many segments in a distant object store waits for. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertGrowth, createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { formatSegmentManifest } from "../layout/manifest.ts";
import { segmentObjectKeys } from "../layout/object-names.ts";
import type { RemoteSegment } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { ObjectCache } from "./object-cache.ts";
import { RemoteReader } from "./remote-reader.ts";

const mebibyte = 1024 * 1024;
const names = { topic: "orders", topicId: "1", partition: 0 };

/** Each segment has one batch with one record. */
function storeSegments(count: number, sizeInBytes: number, localStartOffset = count) {
  const bucket = new SimulatedBucket();
  const segments = Array.from({ length: count }, (_, offset): RemoteSegment => {
    const segment = {
      ...{
        id: `s${offset}`,
        startOffset: offset,
        endOffset: offset,
        maxTimestamp: 0,
        createdMs: 0,
        sizeInBytes,
        epochs: [],
      },
      ...{ brokerId: 1, hasAbortedTransactions: false, state: 1 },
    };
    const batch = Buffer.alloc(sizeInBytes);
    batch.writeBigInt64BE(BigInt(offset));
    batch.writeInt32BE(sizeInBytes - 12, 8);
    batch[16] = 2;
    const { log, indexes, manifest } = segmentObjectKeys("", names, segment);
    const text = formatSegmentManifest({ ...segment, partition: names, createdMs: 0 }, new Map());
    bucket.objects.set(log, batch).set(indexes, Buffer.alloc(0)).set(manifest, Buffer.from(text));
    return segment;
  });
  const partition = { ...names, log: { localStartOffset }, remote: { at: (offset: number) => segments[offset] } };
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("broker");
  const cache = new ObjectCache({ bytesMax: 256 * mebibyte, loadsMax: 32 });
  const store = bucket.from(world.clock);
  const reader = new RemoteReader(world, { world, store, prefix: "", cache, caughtUp: async () => {} });
  const fetch = async (offset: number): Promise<number> => {
    const request = { offset, upTo: count, bytesMax: mebibyte, minOneBatch: true };
    const { promise, resolve } = Promise.withResolvers<void>();
    const result = reader.read(partition as unknown as RemotePartition, request, resolve);
    if (result === undefined) return promise.then(() => fetch(offset));
    assert("parts" in result);
    if (result.error === errorCode.NONE) assert.equal(result.parts[0]?.readBigInt64BE(), BigInt(offset));
    return result.error;
  };
  /** Returns the offsets that could not be read, and the costs with all that is loaded ahead. */
  const readUpTo = async (end: number) => {
    const failed: number[] = [];
    const readAll = async (): Promise<void> => {
      for (let offset = 0; offset < end; offset++) if ((await fetch(offset)) !== errorCode.NONE) failed.push(offset);
    };
    await simulation.settle(readAll(), { eventsMax: 100_000 });
    await simulation.run({ forMs: 1000, eventsMax: 100_000 });
    return { failed, costs: simulation.costs("broker") };
  };
  return { bucket, segments, readUpTo };
}

test("a reader of many small segments waits for far fewer round trips than there are segments", async () => {
  const task = async (count: number) => (await storeSegments(count, 1000).readUpTo(count)).costs;
  const { large } = await assertGrowth(30, task, { bucketRequests: "linear" });
  assert.equal(large.bucketRequests, 3 * 300, "each object is requested once");
  assert(large.roundTrips < 100, `${large.roundTrips} round trips`);
});

test("at most 8 MiB are loaded ahead, however many segments follow", async () => {
  const { costs } = await storeSegments(40, mebibyte).readUpTo(12);
  assert(costs.networkBytes > 19 * mebibyte && costs.networkBytes < 21 * mebibyte, `${costs.networkBytes} bytes`);
});

test("a single fetch loads no later segment, and no reader loads one that is still on the disk", async () => {
  assert.equal((await storeSegments(20, 1000).readUpTo(1)).costs.bucketRequests, 3);
  assert.equal((await storeSegments(20, 1000, 5).readUpTo(5)).costs.bucketRequests, 3 * 5);
});

test("a missing later segment fails only the fetch that reaches it, and a failed read-ahead fails none", async () => {
  const { bucket, segments, readUpTo } = storeSegments(20, 1000);
  const keysOf = (offset: number) => segmentObjectKeys("", names, segments[offset] ?? assert.fail());
  bucket.objects.delete(keysOf(7).manifest);
  const failsOnce = new Set([keysOf(12).log]);
  bucket.faultOf = ({ key }) => (failsOnce.delete(key) ? "unavailable" : undefined);
  assert.deepEqual((await readUpTo(20)).failed, [7]);
});
