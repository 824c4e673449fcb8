/** The store requests that readers at different offsets of one log cause. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ObjectStore } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { ReadRequest } from "@samsa/log";
import { formatSegmentManifest } from "../layout/manifest.ts";
import type { RemoteSegment } from "../metadata/remote-segment.ts";
import type { RemotePartition } from "../remote-partition.ts";
import { ObjectCache } from "./object-cache.ts";
import { RemoteReader } from "./remote-reader.ts";

const mebibyte = 1024 * 1024;
/** Each batch has one record. */
const batchBytes = 300_000;
const batches = 6000;
const sizeInBytes = batches * batchBytes;
const remotePartition = { topic: "orders", topicId: "1", partition: 0 };
const segment: RemoteSegment = {
  ...{ id: "a", startOffset: 0, endOffset: batches - 1, maxTimestamp: 0, createdMs: 0, sizeInBytes, epochs: [] },
  ...{ brokerId: 1, hasAbortedTransactions: false, state: 1 },
};
const partition = { ...remotePartition, remote: { at: () => segment } } as unknown as RemotePartition;

/** Batches that are zeros, except for their offsets, lengths and magic bytes. */
function logBetween(from: number, to: number): Buffer {
  const bytes = Buffer.alloc(to - from);
  for (let offset = Math.floor(from / batchBytes); offset * batchBytes < to; offset++) {
    const header = Buffer.alloc(17);
    header.writeBigInt64BE(BigInt(offset));
    header.writeInt32BE(batchBytes - 12, 8);
    header[16] = 2;
    const at = offset * batchBytes - from;
    if (at > -header.length) header.copy(bytes, Math.max(0, at), Math.max(0, -at));
  }
  return bytes;
}

function openReader() {
  const index = Buffer.alloc(8 * batches);
  for (let offset = 0; offset < batches; offset++) {
    index.writeInt32BE(offset, 8 * offset);
    index.writeInt32BE(offset * batchBytes, 8 * offset + 4);
  }
  const manifest = formatSegmentManifest(
    { ...segment, partition: remotePartition, createdMs: 0 },
    new Map([["offset", index]]),
  );
  const loaded = { requests: 0, bytes: 0 };
  const get: ObjectStore["get"] = async (key, range) => {
    if (range === undefined) return key.endsWith(".indexes") ? index : Buffer.from(manifest);
    loaded.requests++;
    loaded.bytes += range.to - range.from;
    return logBetween(range.from, range.to);
  };
  const world = createSimulation({ seed: 1 }).world("broker");
  const cache = new ObjectCache({ bytesMax: 256 * mebibyte, loadsMax: 32 });
  const reader = new RemoteReader(world, {
    world,
    store: { get } as ObjectStore,
    prefix: "",
    cache,
    caughtUp: async () => {},
  });
  /** Returns the next offset, and whether the fetch had to wait. */
  const fetch = async (offset: number) => {
    const request: ReadRequest = { offset, upTo: batches, bytesMax: mebibyte, minOneBatch: true };
    for (let hasWaited = false; ; hasWaited = true) {
      const arrival = Promise.withResolvers<void>();
      const result = reader.read(partition, request, arrival.resolve);
      if (result !== undefined) {
        assert("parts" in result);
        assert(
          Buffer.concat(result.parts).equals(logBetween(offset * batchBytes, offset * batchBytes + result.sizeInBytes)),
        );
        // What is read ahead arrives meanwhile.
        await new Promise(setImmediate);
        return { next: offset + result.sizeInBytes / batchBytes, hasWaited };
      }
      await arrival.promise;
    }
  };
  return { fetch, loaded };
}

test("100 concurrent remote readers download each byte from the object store about once", async () => {
  const { fetch, loaded } = openReader();
  const offsets = Array.from({ length: 100 }, (_, reader) => reader * 60);
  let read = 0;
  for (let round = 0; round < 12; round++) {
    for (const [reader, offset] of offsets.entries()) {
      const { next } = await fetch(offset);
      read += (next - offset) * batchBytes;
      offsets[reader] = next;
    }
  }
  assert(loaded.bytes < 1.3 * read, `${loaded.bytes} bytes were loaded for ${read}`);
});

test("a sequential reader's remote records are prefetched in few object store requests", async () => {
  const { fetch, loaded } = openReader();
  let waits = 0;
  for (let offset = batches - 300; offset < batches;) {
    const { next, hasWaited } = await fetch(offset);
    if (hasWaited) waits++;
    offset = next;
  }
  assert(waits <= 2, `${waits} fetches have waited`);
  assert(loaded.bytes / loaded.requests > 3 * mebibyte, JSON.stringify(loaded));
});

test("remote data prefetched for a reader that has left is evicted to make room for other readers", async () => {
  const cache = new ObjectCache({ bytesMax: 3, loadsMax: 1 });
  const load = (key: string) => cache.load([key], async () => [{ value: key, sizeInBytes: 1 }]);
  for (const key of ["left", "also left", "first"]) await load(key);
  cache.use("first");
  await load("second");
  assert.deepEqual([cache.has("left"), cache.has("first"), cache.has("second")], [false, true, true]);
});
