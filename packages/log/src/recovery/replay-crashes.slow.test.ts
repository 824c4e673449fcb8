/**
 * Kills and power failures while replay points are taken. The simulation is deterministic, so each history runs twice:
 * the last start uses the points in one run, and scans whole segments in the other. Both must find the same log.
 */
import assert from "node:assert";
import { test } from "node:test";
import { completed, sleep } from "@samsa/env";
import { recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { defaultCleanerConfig } from "../compaction/log-cleaner.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendResult, ReadResult } from "../partition-log-api.ts";
import { TestStore, topicId } from "../store/test-store.ts";
import { buildTestBatch, buildTestMarker, smallTestLogConfig } from "../test-log.ts";

const config = { ...smallTestLogConfig, segmentBytes: 3000, cleanupCompact: true, cleanupDelete: false };
const cleaner = { ...defaultCleanerConfig, backoffMs: 30 };
const transactionalIds = [1, 2];

type Step =
  | { readonly kind: "append" | "commit" | "abort"; readonly producerId: number }
  | { readonly kind: "truncate" | "delete"; readonly back: number }
  | { readonly kind: "elect" | "flush" | "wait" };

interface Life {
  readonly steps: readonly Step[];
  /** It ends after this many events of the simulation. */
  readonly events: number;
  readonly end: "crash" | "kill" | "stop" | "kill during the stop";
  /** False for a store that writes no replay points. */
  readonly hasPoints: boolean;
}

interface Written {
  readonly records: Buffer;
  readonly offset: number;
}

class History {
  readonly t: TestStore;
  /** The batches since the last clean shutdown, which forgets the earlier batches of producers. */
  written: Written[] = [];
  durableOffset = 0;
  isFinished = false;
  #leaderEpoch = 0;
  #made = 0;
  readonly #isCompacted: boolean;

  constructor(seed: number, isCompacted: boolean) {
    this.#isCompacted = isCompacted;
    this.t = new TestStore(["/data"], seed);
  }

  async open(hasPoints: boolean, isCleaning = true): Promise<PartitionLog> {
    const limits = {
      replayBytesMax: hasPoints ? 600 : undefined,
      cleaner: isCleaning && this.#isCompacted ? cleaner : defaultCleanerConfig,
    };
    const store = await this.t.open({ limits, configFor: () => config });
    const log = store.get("t", 0) ?? (await this.t.settle(store.create({ topic: "t", topicId, partition: 0, config })));
    if (isCleaning) log.updateConfig(config);
    this.written = this.written.filter(({ offset }) => offset < log.logEndOffset);
    assert(log.logEndOffset >= this.durableOffset, "flushed records are lost");
    return log;
  }

  async live({ steps, events, end, hasPoints }: Life): Promise<void> {
    const { t } = this;
    const log = await this.open(hasPoints);
    this.isFinished = false;
    const work = async (): Promise<void> => {
      for (const step of steps) await this.#take(log, step);
      if (end === "stop" || end === "kill during the stop") {
        this.written = [];
        await t.store.close();
      }
      this.isFinished = true;
    };
    const working = work();
    if (end === "stop") await t.settle(working);
    else await t.simulation.run({ eventsMax: events, until: () => this.isFinished });
    assert.deepStrictEqual(t.failed, []);
    if (end === "crash") t.simulation.crash("disk");
    else t.simulation.kill("disk");
    t.world = t.simulation.restart("disk");
  }

  async #take(log: PartitionLog, step: Step): Promise<void> {
    const back = "back" in step ? Math.max(log.logStartOffset, log.logEndOffset - step.back) : 0;
    switch (step.kind) {
      case "append":
      case "commit":
      case "abort":
        return this.#append(log, step.kind, step.producerId);
      case "truncate":
        // Below a compaction, even a full scan changes the end offset and the aborted transactions.
        if (this.#isCompacted && back < this.#highestBaseOffset()) return;
        this.durableOffset = Math.min(this.durableOffset, back);
        this.written = [];
        this.#leaderEpoch++;
        return log.truncateTo(back);
      case "delete":
        // Otherwise a power failure could leave a log that ends below its start.
        await this.#take(log, { kind: "flush" });
        return log.incrementLogStartOffset(back);
      case "elect":
        this.#leaderEpoch++;
        return;
      case "flush":
        await completed((done) => log.flush(done));
        this.durableOffset = log.logEndOffset;
        return;
      case "wait":
        return sleep(this.t.world.clock, 40);
    }
  }

  #highestBaseOffset(): number {
    const names = this.t.world.files.listNow("/data/t-0").filter((name) => name.endsWith(".log"));
    return Math.max(...names.map((name) => Number.parseInt(name, 10)));
  }

  async #append(log: PartitionLog, kind: "append" | "commit" | "abort", producerId: number): Promise<void> {
    const made = this.#made++;
    // Timestamps are not in order, so that the time index lacks some of them.
    const timestamp = this.t.world.clock.nowMs() + ((made * 37) % 101);
    const lastSequence = log.activeProducers.find((each) => each.producerId === producerId)?.lastSequence ?? -1;
    const producer = { producerId, producerEpoch: 0 };
    const records =
      kind === "append"
        ? buildTestBatch({
            ...producer,
            values: [`${made}`.padEnd(100, ".")],
            keys: [`${made % 7}`],
            timestamp,
            baseSequence: lastSequence + 1,
            isTransactional: transactionalIds.includes(producerId),
          })
        : buildTestMarker(kind === "commit" ? "COMMIT" : "ABORT", producerId, timestamp);
    const { error, baseOffset } = await append(log, records, this.#leaderEpoch);
    assert.strictEqual(error, 0);
    if (kind === "append") this.written.push({ records, offset: baseOffset });
    log.updateHighWatermark(log.logEndOffset);
  }
}

function append(log: PartitionLog, records: Buffer, leaderEpoch: number): Promise<AppendResult> {
  const origin = recordBatch.isControl(records, 0) ? "coordinator" : "client";
  return new Promise((resolve) => {
    log.append({ records: Buffer.from(records), owner: undefined, leaderEpoch, origin }, resolve);
  });
}

/** Returns the last five batches of each producer. A scan of a compacted log may also find older ones. */
function retriable(written: readonly Written[]): Written[] {
  const byProducer = Map.groupBy(written, ({ records }) => recordBatch.producerId(records, 0));
  return [...byProducer.values()].flatMap((batches) => batches.slice(-5));
}

/** Returns what clients can see of the log. */
async function observe(log: PartitionLog, nowMs: number): Promise<unknown> {
  const { logStartOffset, logEndOffset, latestEpoch } = log;
  log.updateHighWatermark(logEndOffset);
  const batches: string[] = [];
  for (let offset = logStartOffset; offset < logEndOffset; offset++) {
    const request = { offset, bytesMax: 1, minOneBatch: true, upTo: logEndOffset };
    const result = await new Promise<ReadResult>((resolve) => log.read(request, resolve));
    assert.strictEqual(result.error, 0);
    batches.push(Buffer.concat(result.parts).toString("base64"));
    result.release();
  }
  const searches: unknown[] = [];
  for (const timestamp of ["maxTimestamp", nowMs - 200, nowMs - 50, nowMs, nowMs + 50] as const)
    searches.push(await new Promise((resolve) => log.offsetForTimestamp(timestamp, resolve)));
  return { logStartOffset, logEndOffset, latestEpoch, batches, searches };
}

/** After a deletion of records, a full scan loses their producers, or restores their epochs with them. */
function observeState(log: PartitionLog): unknown {
  return {
    leaderEpochs: log.leaderEpochs,
    lastStableOffset: log.lastStableOffset,
    aborted: log.abortedTransactions(0, log.logEndOffset),
    producers: log.activeProducers.sort((left, right) => left.producerId - right.producerId),
  };
}

/** Returns whether the last life has done all its steps, and whether the start has used a replay point. */
async function compareStarts(
  seed: number,
  lives: readonly Life[],
  isCompacted = true,
): Promise<{ isFinished: boolean; isUsed: boolean }> {
  const hasDeletion = lives.some(({ steps }) => steps.some(({ kind }) => kind === "delete"));
  const run = async (hasPoints: boolean) => {
    const history = new History(seed, isCompacted);
    for (const life of lives) await history.live(life);
    const { t, isFinished } = history;
    const nowMs = t.world.clock.nowMs();
    const log = await history.open(hasPoints, false);
    const isUsed = log.replayPoint !== undefined;
    const seen = [await t.settle(observe(log, nowMs)), hasDeletion || observeState(log)];
    const duplicates: number[] = [];
    for (const { records, offset } of hasDeletion ? [] : retriable(history.written)) {
      const { baseOffset } = await t.settle(append(log, records, log.latestEpoch));
      if (baseOffset === offset) duplicates.push(offset);
    }
    const complaints = t.lines.filter(({ level, message }) => level === "error" || message.includes("index does not"));
    assert.deepStrictEqual(complaints, []);
    return { seen, duplicates, isFinished, isUsed };
  };
  const [replayed, scanned] = [await run(true), await run(false)];
  assert.deepStrictEqual(replayed.seen, scanned.seen);
  const missed = scanned.duplicates.filter((offset) => !replayed.duplicates.includes(offset));
  assert.deepStrictEqual(missed, [], "retries are not recognized as duplicates");
  return replayed;
}

const appends = (...producerIds: number[]): Step[] => producerIds.map((producerId) => ({ kind: "append", producerId }));
const point: Step = { kind: "wait" };
const transactions: Step[] = [...appends(1, 3, 2, 3), { kind: "abort", producerId: 1 }, point, ...appends(3, 1)];

const scenarios: Record<string, readonly Step[]> = {
  transactions: [{ kind: "elect" }, { kind: "abort", producerId: 2 }, ...transactions],
  "a truncation below the point": [{ kind: "truncate", back: 5 }, ...appends(2, 1, 3, 3, 3), point],
  "a roll and a compaction": [
    ...appends(3, 3, 3, 3, 3, 3),
    { kind: "commit", producerId: 1 },
    { kind: "abort", producerId: 2 },
    ...appends(3, 3, 3, 3, 3),
    { kind: "wait" },
    { kind: "wait" },
  ],
};

for (const [name, steps] of Object.entries(scenarios)) {
  test(`after a power failure at each step of ${name}, a start from the replay point equals a full scan`, async () => {
    const first: Life = { steps: transactions, events: 10_000, end: "kill", hasPoints: true };
    let used = 0;
    for (let events = 0, isFinished = false; !isFinished; events++) {
      const result = await compareStarts(events + 1, [first, { steps, events, end: "crash", hasPoints: true }]);
      isFinished = result.isFinished;
      used += Number(result.isUsed);
    }
    assert(used > 10, `only ${used} starts have used a point`);
  });
}

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 14, arbitrary: fc.record({ kind: fc.constant("append"), producerId: fc.integer({ min: 1, max: 4 }) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom("commit", "abort"),
      producerId: fc.constantFrom(...transactionalIds),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom("elect", "flush", "wait", "wait") }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom("truncate", "truncate", "truncate", "delete"), back: fc.nat(12) }),
  },
);

const life: fc.Arbitrary<Life> = fc.record({
  steps: fc.array(step, { maxLength: 40, size: "max" }),
  events: fc.noBias(fc.nat(400)),
  end: fc.constantFrom("crash", "crash", "kill", "stop", "kill during the stop"),
  hasPoints: fc.constantFrom(true, true, true, false),
});

test("after random histories, also with an earlier release in between, a start from the replay point equals a full scan", async () => {
  const histories = fc.array(life, { minLength: 2, maxLength: 4 });
  const property = fc.property(
    fc.integer({ min: 1, max: 2 ** 30 }),
    histories,
    fc.boolean(),
    async (seed, lives, isCompacted) => {
      await compareStarts(seed, lives, isCompacted);
    },
  );
  await fc.assert(property, { numRuns: Number(process.env.SAMSA_SEEDS ?? 100), endOnFailure: true });
});
