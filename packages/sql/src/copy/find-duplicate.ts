/** Finds a duplicate key among more records than fit in memory. */
import type { Kafka } from "@samsa/client";
import { KeyShare } from "../reads/pull/key-share.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import type { QueryMemory } from "../reads/query-memory.ts";
import { createKeyReader } from "../records/key-writer.ts";
import { sourceKeyFormatAndColumns } from "../records/source-keys.ts";
import type { DataSource } from "../sources/source.ts";
import { hasRecords, readTopicRecords } from "../topics/topic-records.ts";
import type { Row } from "../values/sql-value.ts";
import type { PendingWrites } from "../writes/pending-writes.ts";
import { keyIdentifier } from "../writes/table-records.ts";
import type { RecordSpool } from "./record-spool.ts";

export interface DuplicateKey {
  readonly key: Row;
  readonly line: number;
  /** Undefined if the topic has the key. */
  readonly earlierLine?: number;
}

interface SearchOptions {
  readonly memory: QueryMemory;
  readonly signal: AbortSignal;
  /** If set, the rows of the table's topic count too. */
  readonly kafka?: Kafka;
  /** Its records follow those of the topic. */
  readonly pending?: PendingWrites;
}

export async function findDuplicateKey(
  records: RecordSpool,
  source: DataSource,
  options: SearchOptions,
): Promise<DuplicateKey | undefined> {
  const found = (await findRepeated(records, options)) ?? (await findExistingInPasses(records, source, options));
  const readKey = createKeyReader(sourceKeyFormatAndColumns(source));
  return found && { ...found, key: readKey(Buffer.from(found.id, "latin1")) };
}

type Found = Omit<DuplicateKey, "key"> & { readonly id: string };

/** The keys are Samsa's own, so equal ones have equal bytes. */
async function findRepeated(records: RecordSpool, { signal }: SearchOptions): Promise<Found | undefined> {
  for await (const hashes of (await records.index()).repeatedHashes()) {
    const lines = new Map<string, number>();
    for await (const batch of records.withHashes(hashes)) {
      signal.throwIfAborted();
      for (const { key, line } of batch) {
        const id = key?.toString("latin1") ?? "";
        const earlierLine = lines.get(id);
        if (earlierLine !== undefined) return { id, line, earlierLine };
        lines.set(id, line);
      }
    }
  }
  return undefined;
}

async function findExistingInPasses(
  records: RecordSpool,
  source: DataSource,
  options: SearchOptions,
): Promise<Found | undefined> {
  const { kafka, pending, memory } = options;
  if (kafka === undefined || !(pending?.sources.has(source.topic) || (await hasRecords(kafka, source.topic))))
    return undefined;
  const share = new KeyShare(memory.passBytesMax);
  do {
    const account = memory.openAccount();
    try {
      const lines = new LatestByKey<number>(source.name, account, () => 0, share);
      for await (const batch of records.batches())
        for (const { key, line } of batch) lines.set(key?.toString("latin1") ?? "", line);
      const found = await findExisting(source, lines.items, { ...options, kafka });
      if (found !== undefined) return found;
    } finally {
      account.close();
    }
  } while (share.advance());
  return undefined;
}

/** Marks the keys that have a row by a negative line, which needs no further memory. */
async function findExisting(
  source: DataSource,
  lines: Map<string, number>,
  { kafka, pending, signal }: SearchOptions & { readonly kafka: Kafka },
): Promise<Found | undefined> {
  const idOf = keyIdentifier(source);
  const committed = readTopicRecords(kafka, new Map([[source.topic, "earliest"]]), { endsWithLast: true, signal });
  for (const batches of [committed, pending?.recordsOf(source.topic, lines) ?? []])
    for await (const batch of batches)
      for (const { key, value, headers } of batch) {
        const id = key === null ? "" : idOf(key, headers?.headers);
        const line = lines.get(id);
        if (key !== null && line !== undefined) lines.set(id, value === null ? Math.abs(line) : -Math.abs(line));
      }
  signal.throwIfAborted();
  for (const [id, line] of lines) if (line < 0) return { id, line: -line };
  return undefined;
}
