/** One partition of `journal-run.ts`: does random things to its log, and knows which records must survive. */
import assert from "node:assert/strict";
import { completed, sleep, type World } from "@samsa/env";
import { type AppendResult, defaultLogConfig, type LogConfig, type LogStore, type PartitionLog } from "@samsa/log";
import { buildRecordBatch, readRecords, recordBatch } from "@samsa/protocol/records";

/** A replica that leaves a node and returns has the same id, so the journal cannot rely on a new one. */
const topicId = "kiRzcid2TNO3JShn3dDf-A";

export const configOf = (topic: string): LogConfig => ({
  ...defaultLogConfig,
  segmentBytes: 2048,
  fileDeleteDelayMs: 5,
  retentionMs: Number.POSITIVE_INFINITY,
  cleanupCompact: topic === "compacted",
  cleanupDelete: topic !== "compacted",
  minCleanableDirtyRatio: 0,
});

const keyOf = (value: string): string => value.slice(0, 1);

export class JournalPartition {
  readonly #topic: string;
  readonly #index: number;
  /** By offset, with those that are being written. A hole stands for a record that was lost before it was synced. */
  #values: (string | undefined)[] = [];
  /** The records from `#startOffset` up to here were acknowledged. */
  #durableOffset = 0;
  #startOffset = 0;
  #written = 0;
  /** With their offsets. A write that fails on a full disk can still leave its whole batch there. */
  readonly #refused = new Set<string>();
  /** As in a cluster, an offset is only written again in a later leader epoch. */
  #epoch = 0;
  /** An offline directory keeps an outdated copy of a deleted log, which the broker would not promote. */
  #isDeleting = false;

  constructor(topic: string, index: number) {
    this.#topic = topic;
    this.#index = index;
  }

  /** Ends only with its process, or when the directory has failed. */
  async run(world: World, store: LogStore): Promise<never> {
    const name = { topic: this.#topic, partition: this.#index };
    const { random, clock } = world;
    for (;;) {
      const log = await store.create({ ...name, topicId, config: configOf(this.#topic) });
      // As the broker does for a log whose creation was interrupted.
      if (log.topicId !== topicId) await log.assignTopicId(topicId);
      log.updateConfig(configOf(this.#topic));
      const choice = random.integer(100);
      if (choice < 78) await this.#append(world, log);
      else if (choice < 86) await sleep(clock, random.integer(4));
      else if (choice < 88) await completed((done) => log.flush(done));
      else if (choice < 91) await this.#move(world, store);
      else if (choice < 93) await this.#delete(store);
      else if (this.#topic === "compacted") await sleep(clock, 1);
      else if (choice < 98) await this.#truncate(world, log);
      else await this.#deleteRecords(log);
    }
  }

  async #append({ random }: World, log: PartitionLog): Promise<void> {
    const value = `${random.integer(8)} ${this.#written++} ${"x".repeat(random.integer(120))}`;
    const records = buildRecordBatch({
      records: [{ timestamp: 1000, key: Buffer.from(keyOf(value)), value: Buffer.from(value) }],
    });
    const offset = log.logEndOffset;
    this.#values[offset] = value;
    const request = { records, owner: undefined, leaderEpoch: this.#epoch, origin: "client" } as const;
    const { error } = await new Promise<AppendResult>((resolve) => log.append(request, resolve));
    if (error !== 0) {
      this.#refused.add(`${offset} ${value}`);
      return;
    }
    log.updateHighWatermark(log.logEndOffset);
    // One record in four has `acks=1`, and the producer does not wait for a further one.
    const kind = random.integer(4);
    if (kind === 0) return;
    const epoch = this.#epoch;
    const synced = new Promise<void>((resolve) =>
      log.sync((failure) => {
        const isAcknowledged = failure === undefined && epoch === this.#epoch;
        if (isAcknowledged) this.#durableOffset = Math.max(this.#durableOffset, offset + 1);
        resolve();
      }),
    );
    if (kind > 1) await synced;
  }

  async #truncate({ random }: World, log: PartitionLog): Promise<void> {
    const offset = Math.max(this.#startOffset, log.logStartOffset, log.logEndOffset - random.integer(6));
    this.#epoch++;
    this.#durableOffset = Math.min(this.#durableOffset, offset);
    await log.truncateTo(offset);
    this.#values.length = offset;
  }

  async #deleteRecords(log: PartitionLog): Promise<void> {
    this.#startOffset = Math.max(this.#startOffset, Math.min(this.#durableOffset, log.highWatermark) - 3);
    await log.incrementLogStartOffset(this.#startOffset);
  }

  async #delete(store: LogStore): Promise<void> {
    this.#epoch++;
    this.#durableOffset = 0;
    this.#isDeleting = true;
    await store.delete([{ topic: this.#topic, partition: this.#index }], (_, error) => {
      throw error;
    });
    // An offline directory keeps the log. The broker removes it at the next start, by its topic id.
    for (const { failure } of store.directories) if (failure !== undefined) throw failure;
    this.#isDeleting = false;
    this.#values = [];
    this.#startOffset = 0;
  }

  async #move({ random }: World, store: LogStore): Promise<void> {
    const target = store.directories[random.integer(store.directories.length)];
    assert(target !== undefined);
    await store.move(this.#topic, this.#index, target, async () => true);
  }

  /** After a start: every record is one that was written at its offset, and none that was acknowledged is missing. */
  async check(store: LogStore): Promise<void> {
    const [topic, index] = [this.#topic, this.#index];
    const directoryId = store.targetOf(topic, index)?.id ?? "";
    let log = store.get(topic, index);
    if (!this.#isDeleting) log ??= await store.promoteFuture(topic, index, { topicId, directoryId });
    this.#isDeleting = false;
    const found = log === undefined ? [] : await readValues(log);
    found.forEach((value, offset) => {
      if (offset >= this.#durableOffset && this.#refused.has(`${offset} ${value}`)) return;
      assert.equal(value, this.#values[offset], `${topic}-${index} has a wrong record at ${offset}`);
    });
    for (let offset = this.#startOffset; offset < this.#durableOffset; offset++) {
      const value = this.#values[offset];
      if (value === undefined || found[offset] === value) continue;
      const isReplaced = topic === "compacted" && found.some((each, at) => at > offset && keyOf(each) === keyOf(value));
      assert(isReplaced, `${topic}-${index} has lost the acknowledged record at ${offset}`);
    }
    this.#values = found;
    this.#epoch++;
    this.#startOffset = Math.min(this.#startOffset, log?.logEndOffset ?? 0);
    await store.resumeMove(topic, index, async () => true);
  }
}

/** By offset, with holes. */
async function readValues(log: PartitionLog): Promise<string[]> {
  const values: string[] = [];
  for (let offset = log.logStartOffset; offset < log.logEndOffset;) {
    const request = { offset, bytesMax: 1 << 20, minOneBatch: true, upTo: log.logEndOffset };
    const batches = await new Promise<Buffer>((resolve) =>
      log.read(request, (result) => {
        resolve(Buffer.concat(result.parts));
        result.release();
      }),
    );
    if (batches.length === 0) break;
    for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
      assert(recordBatch.isCrcValid(batches, at), `${log.name} has a corrupt batch`);
      for (const record of readRecords(batches, at, { decompressedBytesMax: 1 << 20 }))
        values[record.offset] = String(record.value);
      offset = recordBatch.lastOffset(batches, at) + 1;
    }
  }
  return values;
}
