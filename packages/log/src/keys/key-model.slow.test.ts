/** Whatever happens to a log, a search by key returns what a filtered scan does. */
import assert from "node:assert";
import { test } from "node:test";
import type { Random } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import {
  type Compression,
  isAbortMarker,
  iterateStoredBatches,
  readRecords,
  recordBatch,
} from "@samsa/protocol/records";
import type { LogConfig } from "../log-config.ts";
import { buildTestBatch, buildTestMarker, TestLog } from "../test-log.ts";
import { compactLog, indexedConfig, searchKey, untilIndexed } from "./test-keys.ts";

interface ScannedRecord {
  readonly key: string | undefined;
  readonly offset: number;
  readonly text: string;
  fate: "committed" | "aborted" | "open";
}

/** Takes the fates from the markers, and nothing from the indexes. */
async function scan(t: TestLog): Promise<ScannedRecord[]> {
  const all: ScannedRecord[] = [];
  const open = new Map<number, ScannedRecord[]>();
  for (let next = t.log.logStartOffset; next < t.log.logEndOffset;) {
    const result = await t.read({ offset: next });
    assert.strictEqual(result.error, 0);
    if (result.sizeInBytes === 0) break;
    for (const { bytes, lastOffset } of iterateStoredBatches(Buffer.concat(result.parts))) {
      next = lastOffset + 1;
      const producerId = recordBatch.producerId(bytes, 0);
      const records = readRecords(bytes, 0, { decompressedBytesMax: 1 << 24 });
      if (recordBatch.isControl(bytes, 0)) {
        const isAbort = isAbortMarker(records[0]?.key ?? null);
        for (const each of open.get(producerId) ?? []) each.fate = isAbort ? "aborted" : "committed";
        open.delete(producerId);
        continue;
      }
      const fate = recordBatch.isTransactional(bytes, 0) ? "open" : "committed";
      for (const { key, offset, value } of records) {
        const record: ScannedRecord = { key: key?.toString(), offset, text: `${offset}:${value}`, fate };
        if (offset >= t.log.logStartOffset) all.push(record);
        if (fate === "open") open.getOrInsert(producerId, []).push(record);
      }
    }
    result.release();
  }
  return all;
}

class Model {
  readonly t: TestLog;
  readonly #random: Random;
  #config: LogConfig;
  #epoch = 0;
  #values = 0;
  #nextProducerId = 1;
  /** The next sequence number of each open transaction. */
  readonly #open = new Map<number, number>();

  constructor(t: TestLog, config: LogConfig) {
    this.t = t;
    this.#random = t.simulation.world("model").random;
    this.#config = config;
    t.log.updateConfig(config);
  }

  #pick<T>(...choices: T[]): T {
    return choices[this.#random.integer(choices.length)] as T;
  }

  #key(): string {
    return this.#pick("hot", "", `k${this.#random.integer(8)}`, `key-${this.#random.integer(300)}`);
  }

  async #write(batch: Buffer): Promise<void> {
    const { t } = this;
    const origin = recordBatch.isControl(batch, 0) ? "coordinator" : "client";
    const asFollower = this.#random.integer(4) === 0;
    if (asFollower) recordBatch.setBaseOffset(batch, 0, t.log.logEndOffset);
    recordBatch.setPartitionLeaderEpoch(batch, 0, this.#epoch);
    const result = await (asFollower
      ? t.appendAtOffsets(batch)
      : t.append(batch, { origin, leaderEpoch: this.#epoch }));
    assert.strictEqual(result.error, 0);
    t.log.updateHighWatermark(t.log.logEndOffset);
  }

  async #append(): Promise<void> {
    const count = this.#pick(1, 3, 40, 120);
    const hasKey = (): boolean => this.#config.cleanupCompact || this.#random.integer(10) > 0;
    const keys = Array.from({ length: count }, () => (hasKey() ? this.#key() : null));
    const values = keys.map(() => `${this.#values++}`.padEnd(this.#pick(1, 1, 60, 60, 60, 60, 600), "v"));
    const compression = this.#pick<Compression>(0, 0, 0, 0, 1, 2, 3, 4);
    const batch = { keys, values, compression, timestamp: this.t.world.clock.nowMs() };
    if (this.#random.integer(4) > 0) return this.#write(buildTestBatch(batch));
    const producerId = this.#pick(...this.#open.keys(), this.#nextProducerId++);
    const baseSequence = this.#open.get(producerId) ?? 0;
    this.#open.set(producerId, baseSequence + count);
    return this.#write(buildTestBatch({ ...batch, producerId, producerEpoch: 0, baseSequence, isTransactional: true }));
  }

  async #endTransactions(): Promise<void> {
    for (const producerId of this.#open.keys())
      await this.#write(buildTestMarker(this.#pick("ABORT", "COMMIT"), producerId, this.t.world.clock.nowMs()));
    this.#open.clear();
  }

  /** Records that replace lost ones have a later epoch, as after an election. */
  #continue(): void {
    const { log } = this.t;
    log.updateConfig(this.#config);
    log.updateHighWatermark(log.logEndOffset);
    this.#epoch++;
    this.#open.clear();
    for (const { producerId, lastSequence } of log.openTransactions) this.#open.set(producerId, lastSequence + 1);
  }

  #offset(): number {
    const { logStartOffset, logEndOffset } = this.t.log;
    return logStartOffset + this.#random.integer(logEndOffset - logStartOffset + 1);
  }

  /** Compacted records are committed, so no truncation reaches them. */
  async #truncate(): Promise<void> {
    const { log } = this.t;
    await this.t.settle(log.truncateTo(Math.max(this.#offset(), this.#offset(), log.cleanedUpTo ?? 0)));
  }

  /** As another program does, such as Apache Kafka: the log changes, and the files of the index stay. */
  async #changeWithoutIndex(): Promise<void> {
    const { t } = this;
    await t.restart({ cleanedUpTo: t.log.cleanedUpTo });
    await this.#truncate();
    for (const { producerId } of t.log.openTransactions) this.#open.delete(producerId);
    this.#epoch++;
    const values = Array.from({ length: 700 }, () => `${this.#values++}`);
    await this.#write(buildTestBatch({ values, keys: values.map(() => this.#key()) }));
  }

  async #damageRun(): Promise<void> {
    const name = this.#pick(...(await this.t.files()).filter((each) => each.endsWith(".keys")), undefined);
    if (name === undefined) return;
    const file = this.t.world.files.openNow(`/data/t-0/${name}`, "write");
    file.writeNow([Buffer.alloc(64, 7)], this.#random.integer(file.sizeNow() + 1));
    file.closeNow();
  }

  async step(): Promise<void> {
    const { t } = this;
    const dice = this.#random.integer(100);
    const reopened = { cleanedUpTo: t.log.cleanedUpTo, logStartOffset: t.log.logStartOffset };
    if (dice < 62) return this.#append();
    if (dice < 72) return this.#endTransactions();
    if (dice < 78) return this.#config.keyIndex === "on" ? untilIndexed(t.simulation, t.log) : undefined;
    if (dice < 83) return compactLog(t);
    if (dice < 85) return this.#damageRun();
    if (dice < 87)
      return t.settle(t.log.incrementLogStartOffset(Math.min(this.#offset(), this.#offset(), this.#offset())));
    if (dice < 89) return t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
    if (dice < 92) await this.#truncate();
    else if (dice < 94) await t.restart(reopened);
    else if (dice < 95) await t.kill(reopened);
    else if (dice < 97) await t.crash(reopened);
    else if (dice < 99) await this.#changeWithoutIndex();
    else t.log.updateConfig({ ...this.#config, keyIndex: "off" });
    this.#continue();
  }

  async check(): Promise<void> {
    const all = await scan(this.t);
    for (let left = 4; left > 0; left--) {
      const key = this.#key();
      const fromOffset = this.#pick(0, this.#offset());
      const toOffset = this.#pick(this.t.log.logEndOffset, this.#offset());
      const newestFirst = this.#pick(true, false);
      const own = all.filter((each) => each.key === key && each.offset >= fromOffset && each.offset < toOffset);
      if (newestFirst) own.reverse();
      const expected = own.flatMap(({ fate, text }) => (fate === "aborted" ? [] : fate === "open" ? "blocked" : text));
      if (expected.includes("blocked")) expected.length = expected.indexOf("blocked") + 1;
      const limits = {
        recordsMax: this.#pick(7, 1000),
        bytes: this.#pick(2000, 1 << 20),
        workMs: this.#pick(0.02, 50),
      };
      const search = { fromOffset, toOffset, newestFirst, ...limits };
      const found = await this.t.settle(searchKey(this.t.log, key, search));
      assert.deepStrictEqual(found, expected, `"${key}" ${JSON.stringify(search)}`);
    }
  }
}

for (const seed of seedsOf(6))
  test(`a search by key equals a filtered scan, whatever happens to the log (seed ${seed})`, async () => {
    const cleanup = seed % 2 === 0 ? { cleanupCompact: true, cleanupDelete: false } : { retentionBytes: 256 * 1024 };
    const config = { ...indexedConfig, ...cleanup, deleteRetentionMs: 1000, indexIntervalBytes: 4096 };
    const t = await TestLog.open({ seed, config, isSlow: seed % 5 === 0, keyIndexBytes: 16 * 1024 });
    const model = new Model(t, config);
    for (let step = 0; step < 160; step++) {
      await model.step();
      if (step % 4 === 0) await model.check();
    }
    await untilIndexed(t.simulation, t.log);
    await model.check();
    await t.restart();
    // The calls of a killed process fail with EIO.
    const unexpected = t.lines.filter(
      ({ message, fields }) => /key index/.test(message) && !/damaged|EIO/.test(`${fields.problem}`),
    );
    assert.deepStrictEqual(unexpected, []);
  });
