/** The committed records of a topic, and the one invariant: its rows and its fetched records equal them. */
import assert from "node:assert/strict";
import type { Features } from "./features.ts";

export interface CommittedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  /** Grows with each record that is sent; null for a tombstone. */
  readonly n: number | null;
}

type Row = Readonly<Record<string, unknown>>;

const textOf = ({ partition, offset, key, n }: CommittedRecord): string => `${partition}@${offset} ${key}=${n}`;

export class CommittedRecords {
  readonly #features: Features;
  /** In the order of their commits. */
  #records: CommittedRecord[] = [];
  /** Also those that are lost. */
  readonly #sent: CommittedRecord[] = [];
  /** Those that the topic has lost in a recovery, after they had become rows. */
  readonly #onlyInTable = new Set<CommittedRecord>();

  constructor(features: Features) {
    this.#features = features;
  }

  get count(): number {
    return this.#records.length;
  }

  add(records: readonly CommittedRecord[]): void {
    this.#records.push(...records);
    this.#sent.push(...records);
  }

  /** The topic ends at `topicEnds` after its recovery, and the table had the records below `tableEnds`. */
  truncate(topicEnds: readonly number[], tableEnds: readonly number[]): void {
    const isBelow = (ends: readonly number[], { partition, offset }: CommittedRecord) =>
      offset < (ends[partition] ?? 0);
    this.#records = this.#records.filter((record) => isBelow(topicEnds, record) || isBelow(tableEnds, record));
    for (const record of this.#records) if (!isBelow(topicEnds, record)) this.#onlyInTable.add(record);
  }

  checkRows(rows: readonly Row[]): void {
    const expected = this.#features.latest ? latestOf(this.#records) : this.#records;
    const found = rows.map((row) => ({
      partition: Number(row.kafka_partition),
      offset: Number(row.kafka_offset),
      key: String(row.kafka_key),
      n: row.n === null || row.n === undefined ? null : Number(row.n),
    }));
    assert.deepEqual(found.map(textOf).sort(), expected.map(textOf).sort(), "the rows equal the committed records");
  }

  /** `fetched`: the records of one partition from its log start offset on. */
  checkFetched(partition: number, start: number, fetched: readonly CommittedRecord[]): void {
    const all = this.#records.filter(
      (record) => record.partition === partition && record.offset >= start && !this.#onlyInTable.has(record),
    );
    const offsets = new Set(fetched.map(({ offset }) => offset));
    // A record that was replaced stays removed if its successor is lost in a recovery.
    const latest = new Set(latestOf(this.#sent));
    const expected = this.#features.compaction
      ? all.filter((each) => latest.has(each) || offsets.has(each.offset))
      : all;
    assert.deepEqual(fetched.map(textOf), expected.map(textOf), "the fetched records equal the committed records");
  }
}

function latestOf(records: readonly CommittedRecord[]): readonly CommittedRecord[] {
  return [...new Map(records.map((record) => [record.key, record])).values()].filter(({ n }) => n !== null);
}
