/**
 * A corrupt log directory: flipped bits; truncated, extended, swapped or missing files. The store either starts or
 * reports the corrupt file; it never crashes. After an unclean shutdown, no batch above the recovery point is served if
 * its CRC is wrong. A corrupt index hides no record from a read.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { World } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import { buildControlBatch, recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { LogDirectoryError } from "../files/meta-properties.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendOrigin, AppendResult, ReadResult } from "../partition-log-api.ts";
import { LogStore } from "../store/log-store.ts";
import { buildTestBatch, createCollectingLogger, type LoggedMessage, smallTestLogConfig } from "../test-log.ts";

const topicId = "kiRzcid2TNO3JShn3dDf-A";
const recoveryPoint = 20;
const endOffset = 41;
const eventsMax = 200_000;
const config = { ...smallTestLogConfig, segmentBytes: 1024 };

interface Damage {
  /** "header" flips a bit in the header of a batch, "offset" in its base offset. */
  readonly kind: "header" | "offset" | "flip" | "cut" | "lengthen" | "zero" | "swap" | "remove";
  /** The file and the position in it, as fractions. */
  readonly file: number;
  readonly other: number;
  readonly at: number;
  readonly bit: number;
}

/** Uniform, unlike `fc.double`, whose values are nearly all about 0. */
const part = fc.noBias(fc.nat(99_999)).map((n) => n / 100_000);
const damage: fc.Arbitrary<Damage> = fc.record({
  kind: fc.constantFrom(
    "header" as const,
    "offset" as const,
    "flip" as const,
    "cut" as const,
    "lengthen" as const,
    "zero" as const,
    "swap" as const,
    "remove" as const,
  ),
  file: part,
  other: part,
  at: part,
  bit: fc.integer({ min: 0, max: 7 }),
});

function batchPosition(log: Buffer, fraction: number): number {
  const positions: number[] = [];
  for (let at = 0; at + recordBatchHeaderBytes <= log.length;) {
    positions.push(at);
    at += Math.max(recordBatchHeaderBytes, recordBatch.sizeInBytes(log, at));
  }
  return positions[Math.floor(fraction * positions.length)] ?? 0;
}

class Directory {
  readonly simulation: Simulation;
  readonly lines: LoggedMessage[] = [];
  world: World;
  pool = createBufferPool({ bytesMax: 1 << 24 });

  constructor(seed: number) {
    this.simulation = createSimulation({ seed, logger: () => createCollectingLogger(this.lines) });
    this.world = this.simulation.world("disk");
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.settle(promise, { eventsMax });
  }

  open(): Promise<LogStore> {
    const options = { directories: ["/data"], clusterId: "vQ2leTyNSiq5v2Bf6-Ir4Q", nodeId: 1, configFor: () => config };
    return this.settle(LogStore.open(this.world, { ...options, pool: this.pool }));
  }

  append(log: PartitionLog, records: Buffer, origin: AppendOrigin = "client"): Promise<AppendResult> {
    return this.settle(
      new Promise((resolve) => log.append({ records, owner: undefined, leaderEpoch: 0, origin }, resolve)),
    );
  }

  /** Appends plain, idempotent and transactional batches in several segments, flushed up to the recovery point. */
  async fill(isClean: boolean, flushedUpTo = recoveryPoint): Promise<void> {
    const store = await this.open();
    const log = await this.settle(store.create({ topic: "a", topicId, partition: 0, config }));
    const value = "v".repeat(100);
    for (let index = 0; index < 20; index++) {
      const producer = { producerId: 5 + (index % 2), producerEpoch: 0, baseSequence: index - (index % 2) };
      const isTransactional = index % 2 === 0;
      if (index === flushedUpTo / 2) {
        await this.settle(new Promise<void>((resolve) => log.flush(() => resolve())));
        await this.settle(store.directories[0]?.checkpointRecoveryPoints() ?? Promise.resolve());
      }
      await this.append(
        log,
        buildTestBatch({ values: [value, value], ...producer, isTransactional, timestamp: 1000 + index }),
      );
    }
    const marker = { type: "ABORT" as const, message: { version: 0, coordinatorEpoch: 0 } };
    const end = { timestamp: 5000, producerId: 5, producerEpoch: 0, isTransactional: true };
    await this.append(log, buildControlBatch({ records: [marker], ...end }), "coordinator");
    assert.strictEqual(log.logEndOffset, endOffset);
    if (isClean) await this.settle(store.close());
    this.simulation.kill("disk");
    this.world = this.simulation.restart("disk");
    this.pool = createBufferPool({ bytesMax: 1 << 24 });
  }

  async files(): Promise<string[]> {
    const { files } = this.world;
    const inside = (await this.settle(files.list("/data/a-0"))).map((name) => `/data/a-0/${name}`);
    const siblings = (await this.settle(files.list("/data"))).map((name) => `/data/${name}`);
    return [...inside, ...siblings.filter((path) => path !== "/data/a-0" && !path.endsWith(".lock"))];
  }

  /** Returns their contents. The stored recovery point counts, which damage may have raised. */
  async segmentsBelowRecoveryPoint(): Promise<Buffer[]> {
    const read = (path: string): Promise<Buffer> => this.settle(this.world.files.readWhole(path));
    const paths = (await this.files()).sort();
    const checkpoint = "/data/recovery-point-offset-checkpoint";
    const text = paths.includes(checkpoint) ? String(await read(checkpoint)) : "";
    const stored = Number(/a 0 (\d+)/.exec(text)?.[1] ?? recoveryPoint);
    const logs = paths.filter((path) => Number(/(\d+)\.log$/.exec(path)?.[1]) <= stored);
    const contents: Buffer[] = [];
    for (const path of logs.slice(0, -1)) contents.push(await read(path));
    return contents;
  }

  async damage({ kind, file, other, at, bit }: Damage, suffix = ""): Promise<void> {
    const { files } = this.world;
    const isInBatch = suffix === "" && (kind === "header" || kind === "offset");
    const paths = (await this.files()).filter((path) => path.endsWith(isInBatch ? ".log" : suffix));
    const path = paths[Math.floor(file * paths.length)];
    const second = paths[Math.floor(other * paths.length)];
    assert(path !== undefined && second !== undefined);
    const content = await this.settle(files.readWhole(path));
    const headerBytes = kind === "offset" ? 8 : recordBatchHeaderBytes;
    const where = isInBatch
      ? batchPosition(content, other) + Math.floor(at * headerBytes)
      : Math.floor(at * content.length);
    if (kind === "remove") return this.settle(files.remove(path));
    if (kind === "swap") {
      await this.#write(path, await this.settle(files.readWhole(second)));
      return this.#write(second, content);
    }
    if (kind === "cut") return this.#write(path, content.subarray(0, where));
    if (kind === "lengthen") return this.#write(path, Buffer.concat([content, Buffer.alloc(1 + where, bit)]));
    if (content.length === 0) return;
    if (kind === "zero") content.fill(0, where);
    else content[where] = (content[where] ?? 0) ^ (1 << bit);
    await this.#write(path, content);
  }

  async #write(path: string, content: Buffer): Promise<void> {
    const file = this.world.files.openNow(path, "write");
    file.truncateNow(0);
    if (content.length > 0) file.writeNow([content], 0);
    await this.settle(file.close());
  }

  /** Reads backwards, so that each read needs the index. */
  async assertServesEachOffset(): Promise<void> {
    const log = (await this.open()).get("a", 0);
    assert(log !== undefined, "the log is loaded");
    assert.strictEqual(log.logEndOffset, endOffset);
    for (let offset = endOffset - 1; offset >= 0; offset--) {
      const request = { offset, bytesMax: 1, minOneBatch: true, upTo: endOffset, includeAborted: true };
      const result = await this.settle(new Promise<ReadResult>((resolve) => log.read(request, resolve)));
      const [batch] = result.parts;
      if (result.error === 0) {
        assert(batch !== undefined && recordBatch.isCrcValid(batch, 0), `no batch at offset ${offset}`);
        assert.strictEqual(recordBatch.baseOffset(batch, 0), offset - (offset % 2));
      }
      result.release();
    }
  }

  /** Reads everything from the log start offset, until a read fails. */
  async serve(log: PartitionLog, check: (part: Buffer, at: number) => void): Promise<void> {
    for (let next = log.logStartOffset; next < log.logEndOffset;) {
      const request = { offset: next, bytesMax: 2000, minOneBatch: true, upTo: log.logEndOffset, includeAborted: true };
      const result = await this.settle(new Promise<ReadResult>((resolve) => log.read(request, resolve)));
      if (result.error !== 0 || result.sizeInBytes === 0) {
        result.release();
        return;
      }
      for (const read of result.parts) {
        for (let at = 0; at < read.length; at += recordBatch.sizeInBytes(read, at)) {
          check(read, at);
          next = Math.max(next + 1, recordBatch.lastOffset(read, at) + 1);
        }
      }
      result.release();
    }
  }
}

for (const isClean of [false, true]) {
  test(`a fuzzed log directory is loaded or rejected cleanly after ${isClean ? "a clean" : "an unclean"} shutdown`, async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 2 ** 31 }),
        fc.array(damage, { minLength: 1, maxLength: 3 }),
        async (seed, damages) => {
          const t = new Directory(seed);
          // A segment starts at offset 18.
          await t.fill(isClean, seed % 2 === 0 ? 18 : recoveryPoint);
          for (const each of damages) await t.damage(each);
          const unchecked = await t.segmentsBelowRecoveryPoint();
          let store: LogStore;
          try {
            store = await t.open();
          } catch (error) {
            assert(error instanceof LogDirectoryError, `${Error.isError(error) ? error.stack : error}`);
            assert(/\/data/.test(error.message), `"${error.message}" names no file`);
            return;
          }
          const log = store.get("a", 0);
          // If the log is missing, an error must be logged.
          if (log === undefined) {
            assert(t.lines.some((line) => line.level === "error"));
            return;
          }
          await t.serve(log, (b, at) => {
            if (isClean || recordBatch.magic(b, at) !== 2 || recordBatch.isCrcValid(b, at)) return;
            // Its base offset may be corrupt, too, so only its file shows where the batch is.
            const batch = b.subarray(at, at + recordBatch.sizeInBytes(b, at));
            assert(
              unchecked.some((segment) => segment.includes(batch)),
              "CRC above the recovery point",
            );
          });
          await t.settle(new Promise((resolve) => log.offsetForTimestamp(1005, resolve)));
          const before = log.logEndOffset;
          const result = await t.append(log, buildTestBatch({ values: ["after"] }));
          if (result.error === 0) assert.strictEqual(result.baseOffset, before);
          await t.settle(store.close());
        },
      ),
      { numRuns: 400 },
    );
  });
}

test("with fuzzed indexes, a read from any offset returns its batch or fails", async () => {
  const damages = fc.array(fc.tuple(damage, fc.constantFrom(".index", "index")), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 2 ** 31 }), fc.boolean(), damages, async (seed, isClean, changes) => {
      const t = new Directory(seed);
      await t.fill(isClean);
      for (const [each, suffix] of changes) await t.damage(each, suffix);
      await t.assertServesEachOffset();
    }),
    { numRuns: 200 },
  );
});

test("a clean start keeps the last segment if its last index entry has a negative position", async () => {
  const t = new Directory(1);
  await t.fill(true);
  await t.damage({ kind: "flip", file: 0.99, other: 0, at: 0.75, bit: 7 }, ".index");
  await t.assertServesEachOffset();
});

test("a clean start finds the log end offset if the offset of the last batch is outside its segment", async () => {
  const t = new Directory(1);
  await t.fill(true);
  await t.damage({ kind: "offset", file: 0.99, other: 0.99, at: 0.99, bit: 5 });
  assert.strictEqual((await t.open()).get("a", 0)?.logEndOffset, endOffset);
  assert(t.lines.some((line) => line.level === "error"));
});
