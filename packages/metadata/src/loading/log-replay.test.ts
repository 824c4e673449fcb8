/** A metadata log, snapshot and bootstrap file of Apache Kafka 4.3.1 replay without loss. */
import assert from "node:assert";
import test from "node:test";
import { silentLogger } from "@samsa/env";
import { ManualClock } from "../controller/controller-test-bed.ts";
import { featureLevelRecord } from "../image/features-image.ts";
import type { MetadataDelta } from "../image/metadata-delta.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { MetadataLogReplayer } from "./log-replay.ts";
import { type MetadataImageUpdateSource, MetadataLoader } from "./metadata-loader.ts";
import { SnapshotGenerator } from "./snapshot-generator.ts";

const begin: MetadataRecord = { type: "BeginTransactionRecord", version: 0, message: { name: null } };
const end: MetadataRecord = { type: "EndTransactionRecord", version: 0, message: {} };
const abort: MetadataRecord = { type: "AbortTransactionRecord", version: 0, message: { reason: null } };
const feature = (name: string) => featureLevelRecord(name, 1);

function batch(baseOffset: number, records: readonly MetadataRecord[], sizeInBytes = 10) {
  const lastOffset = baseOffset + Math.max(1, records.length) - 1;
  return { baseOffset, lastOffset, epoch: 1, appendTimestampMs: 7, sizeInBytes, records };
}

const names = (replay: { image: MetadataLogReplayer["image"] }) => [...replay.image.features.levels.keys()];

test("a metadata transaction over several batches is published only when the transaction ends", () => {
  const replay = new MetadataLogReplayer();
  assert.strictEqual(replay.replayBatch(batch(0, [feature("a")])).length, 1);
  assert.strictEqual(replay.replayBatch(batch(1, [begin, feature("b")])).length, 0);
  assert.strictEqual(replay.openTransactionOffset, 1);
  assert.deepStrictEqual(names(replay), ["a"]);
  const [update] = replay.replayBatch(batch(3, [feature("c"), end]));
  assert.deepStrictEqual(names(replay), ["a", "b", "c"]);
  assert.strictEqual(update?.image.provenance.lastContainedOffset, 4);
  assert.strictEqual(replay.openTransactionOffset, undefined);
});

test("an aborted metadata transaction leaves the image unchanged", () => {
  const replay = new MetadataLogReplayer();
  replay.replayBatch(batch(0, [begin, feature("b")]));
  replay.replayBatch(batch(2, [abort, feature("c")]));
  assert.deepStrictEqual(names(replay), ["c"]);
});

test("metadata records that precede a transaction in the same batch are published as a separate image", () => {
  const updates = new MetadataLogReplayer().replayBatch(batch(0, [feature("a"), begin, feature("b"), end]));
  assert.deepStrictEqual(
    updates.map(({ image, batchAligned }) => [
      image.provenance.lastContainedOffset,
      batchAligned,
      image.features.levels.size,
    ]),
    [
      [0, false, 1],
      [3, true, 2],
    ],
  );
});

test("loading a metadata snapshot replaces the image, and the delta lists what was removed", () => {
  const replay = new MetadataLogReplayer();
  replay.replayBatch(batch(0, [feature("a"), feature("b")]));
  const { delta } = replay.replaySnapshot({
    id: { offset: 10, epoch: 2 },
    lastContainedLogTimestampMs: 1,
    batches: [[feature("b")], [feature("c")]],
  });
  assert.deepStrictEqual(names(replay), ["b", "c"]);
  assert.strictEqual(delta.features?.changes.get("a"), undefined);
  assert(delta.features?.changes.has("a"));
  assert.strictEqual(replay.image.provenance.lastContainedOffset, 9);
});

test("metadata publishers are notified in order, and a publisher that is added later first gets the whole image", () => {
  const seen: string[] = [];
  const publisher = (name: string) => ({
    name,
    onMetadataUpdate: (_delta: unknown, image: MetadataLogReplayer["image"], source: MetadataImageUpdateSource) => {
      seen.push(`${name} ${source.kind} ${image.provenance.lastContainedOffset} ${source.sizeInBytes}`);
    },
  });
  const loader = new MetadataLoader(silentLogger, [publisher("first"), publisher("second")]);
  loader.handleCommit(batch(0, [feature("a")]));
  loader.handleCommit(batch(1, [begin]));
  loader.addPublisher(publisher("late"));
  loader.handleCommit(batch(2, [end]));
  assert.deepStrictEqual(seen, [
    "first log 0 10",
    "second log 0 10",
    "late snapshot 0 0",
    "first log 2 20",
    "second log 2 20",
    "late log 2 20",
  ]);
});

test("metadata publishers are not notified until the loader has reached the high watermark", () => {
  const seen: string[] = [];
  const publisher = {
    name: "first",
    onMetadataUpdate: (
      delta: MetadataDelta,
      image: MetadataLogReplayer["image"],
      { kind, sizeInBytes }: MetadataImageUpdateSource,
    ) => {
      const changes = [...(delta.features?.changes.keys() ?? [])].join(",");
      seen.push(`${kind} ${image.provenance.lastContainedOffset} ${sizeInBytes}: ${changes}`);
    },
  };
  const raft = { quorumHighWatermark: 4 };
  const loader = new MetadataLoader(silentLogger, [publisher], raft);
  loader.handleLoadSnapshot({
    id: { offset: 2, epoch: 1 },
    lastContainedLogTimestampMs: 1,
    batches: [[feature("a")], [feature("b")]],
  });
  loader.handleCommit(batch(2, [feature("c")]));
  assert.deepStrictEqual(seen, []);
  loader.handleCommit(batch(3, [feature("d")]));
  raft.quorumHighWatermark = 6;
  loader.handleCommit(batch(4, [feature("e")]));
  assert.deepStrictEqual(seen, ["log 3 20: a,b,c,d", "log 4 10: e"]);
});

function snapshotBed(limits: { bytes: number; ms: number }) {
  const clock = new ManualClock();
  const written: string[] = [];
  const failures: unknown[] = [];
  const pending: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const generator = new SnapshotGenerator({
    clock,
    logger: silentLogger,
    raft: {
      createSnapshot(id, _timestampMs, batches) {
        written.push(`${id.offset}-${id.epoch}: ${[...batches].flat().length}`);
        return new Promise((resolve, reject) => pending.push({ resolve, reject }));
      },
    },
    recordBytesBetweenSnapshotsMax: limits.bytes,
    snapshotIntervalMsMax: limits.ms,
    failed: (error) => failures.push(error),
  });
  return { clock, written, failures, pending, loader: new MetadataLoader(silentLogger, [generator]) };
}

test("a metadata snapshot is written after the configured number of bytes, and never while another snapshot is being written", async () => {
  const { loader, written, pending } = snapshotBed({ bytes: 100, ms: 0 });
  loader.handleCommit(batch(0, [feature("a")], 60));
  assert.deepStrictEqual(written, []);
  loader.handleCommit(batch(1, [feature("b")], 60));
  assert.deepStrictEqual(written, ["2-1: 2"]);
  loader.handleCommit(batch(2, [feature("c")], 200));
  assert.deepStrictEqual(written, ["2-1: 2"]);
  pending[0]?.resolve();
  await Promise.resolve();
  loader.handleCommit(batch(3, [feature("d")], 10));
  assert.deepStrictEqual(written, ["2-1: 2", "4-1: 4"]);
});

test("a metadata snapshot is written after the configured interval, and never inside a batch", () => {
  const { loader, written, clock } = snapshotBed({ bytes: 1000, ms: 3_600_000 });
  loader.handleCommit(batch(0, [feature("a")]));
  clock.advance(3_600_000);
  loader.handleCommit(batch(1, [feature("b"), begin, feature("c")]));
  assert.deepStrictEqual(written, []);
  loader.handleCommit(batch(4, [end]));
  assert.deepStrictEqual(written, ["5-1: 3"]);
});

test("a failure to write a metadata snapshot is reported", async () => {
  const { loader, failures, pending } = snapshotBed({ bytes: 1, ms: 0 });
  loader.handleCommit(batch(0, [feature("a")]));
  pending[0]?.reject(new Error("disk"));
  await Promise.resolve();
  await Promise.resolve();
  assert.deepStrictEqual(failures.map(String), ["Error: disk"]);
});
