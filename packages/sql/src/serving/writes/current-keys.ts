/**
 * Scans a table's keys as a transaction sees them, for TRUNCATE, COPY and ADD COLUMN. The keys come from the table's
 * copy if possible. Otherwise the topic is read in several passes, each for one range of hashes, to limit the memory. A
 * *load* is a large COPY or a truncation within the transaction, and a key's *id* is its normalized bytes as Latin-1
 * text.
 */

import { toBufferView } from "@samsa/values";
import { entryBytes } from "../../common/values/value-bytes.ts";
import { readTopicRecords, type StoredRecord } from "../../engine/topics/topic-records.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isUncommitted } from "../../language/sources/uncommitted-tables.ts";
import { flatMapInBatches } from "../reads/pull/execute-node.ts";
import { HashRange } from "../reads/pull/hash-range.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "./current-copy.ts";
import { encodeKey } from "./insert-values.ts";
import { rowNameOf } from "./row-locks.ts";
import { keyPickerOf, openCurrentStore, readAllRows } from "./stored-rows.ts";
import { fetchStableEnds, keyIdentifier } from "./table-records.ts";

interface CurrentKey {
  readonly key: Buffer;
  /** -1 if the row is not committed. */
  readonly partition: number;
}

type KeyBatches = AsyncGenerator<readonly CurrentKey[], void, undefined>;

/** Rejects with ViewTaskMoved if the copy moves meanwhile. */
export async function* readCurrentKeys(source: DataSource, options: CurrentRowsOptions): KeyBatches {
  const { pending } = options;
  // A load into a table that does not own its topic can have the key of an existing row.
  const areLoadsApart = source.ownsTopic || !pending?.loadsOf(source.topic).length;
  const readsCopy = hasCurrentCopy(source) && areLoadsApart && !pending?.truncationOf(source.topic);
  const store = readsCopy ? await openCurrentStore(source, options) : undefined;
  if (store === undefined) return yield* readKeysInPasses(source, options);
  const [pickKey, partitionAt] = [keyPickerOf(source), rowLayoutOf(source).indexOf("ROWPARTITION")];
  for await (const rows of readAllRows(store, options))
    yield rows.map((row) => {
      const key = toBufferView(encodeKey(pickKey(row), source) as Uint8Array);
      const own = pending?.latest.get(rowNameOf(source, key.toString("latin1")));
      return { key, partition: own ? (own.keptPartition ?? -1) : (row[partitionAt] as number) };
    });
  for await (const records of pending?.loadedRecordsOf(source) ?? [])
    yield records.map(({ key }) => ({ key: key as Buffer, partition: -1 }));
}

/**
 * Yields the committed records that need a tombstone beside those of `readCurrentKeys`, because they have another
 * partition or spelling than the last record of their key. See `live-records.ts`.
 */
export async function* readScatteredKeys(source: DataSource, options: CurrentRowsOptions): KeyBatches {
  const { ends } = await fetchStableEnds(source.topic, options);
  const hasOneSpelling = source.ownsTopic && source.formerKey === undefined;
  if ((hasOneSpelling && ends.length === 1) || options.pending?.truncationOf(source.topic)) return;
  /** Where a key has live records. The last item is the place of the row, or undefined after a deletion. */
  type Places = readonly (readonly [key: string, partition: number] | undefined)[];
  const placesOf = ({ key: bytes, value, partition }: StoredRecord, before: Places = []): Places | null => {
    const key = bytes?.toString("latin1") ?? "";
    const others = before.filter((each) => each !== undefined && (each[0] !== key || each[1] !== partition));
    return value === null && others.length === 0 ? null : [...others, value === null ? undefined : [key, partition]];
  };
  const bytesOf = (places: Places): number =>
    places.reduce((sum, each) => sum + entryBytes + (each?.[0].length ?? 0), 0);
  for await (const entries of readLatestInPasses(source, { ...options, pending: undefined }, placesOf, bytesOf))
    yield entries.flatMap(([id, places]) =>
      places.flatMap((each, at) =>
        each === undefined || (at === places.length - 1 && each[0] === id)
          ? []
          : { key: Buffer.from(each[0], "latin1"), partition: each[1] },
      ),
    );
}

/** Reads the keys from the topic. It decodes no values, so it also finds the rows with bad values. */
async function* readKeysInPasses(source: DataSource, options: CurrentRowsOptions): KeyBatches {
  await fetchStableEnds(source.topic, options);
  const partitionOf = ({ value, partition }: StoredRecord, before = -1) =>
    value && (partition < 0 ? before : partition);
  for await (const entries of readLatestInPasses(source, options, partitionOf, () => 0))
    yield entries.map(([id, partition]) => ({ key: Buffer.from(id, "latin1"), partition }));
}

/** Yields the id of each key with the item of its latest record. An item of null deletes the key. */
export async function* readLatestInPasses<Item>(
  source: DataSource,
  options: CurrentRowsOptions,
  itemOf: (record: StoredRecord, before: Item | undefined) => Item | null,
  bytesOf: (item: Item) => number,
): AsyncGenerator<readonly [string, Item][], void, undefined> {
  const { memory, passBytesMax = Number.POSITIVE_INFINITY } = options;
  const share = new HashRange(passBytesMax);
  do {
    const latest = new LatestByKey(source.name, memory, bytesOf, share);
    await visitRecords(source, options, (id, record) => latest.set(id, itemOf(record, latest.items.get(id))));
    yield* flatMapInBatches(latest.items, (entry) => [entry]);
    memory.close();
  } while (share.advance());
}

/** Visits the committed records with a key, and then those of the transaction. `ids` selects among its loads' keys. */
export async function visitRecords(
  source: DataSource,
  { kafka, pending, signal }: CurrentRowsOptions,
  visit: (id: string, record: StoredRecord) => void,
  ids?: ReadonlyMap<string, unknown>,
): Promise<void> {
  const { topic } = source;
  const [idOf, whole] = [keyIdentifier(source), new Map([[topic, "earliest" as const]])];
  const isEmptied = pending?.truncationOf(topic) !== undefined || isUncommitted(source);
  const committed = isEmptied ? [] : readTopicRecords(kafka, whole, { endsWithLast: true, signal });
  for (const batches of [committed, pending?.recordsOf(topic, ids) ?? []])
    for await (const batch of batches)
      for (const record of batch) if (record.key !== null) visit(idOf(record.key, record.headers?.headers), record);
  signal.throwIfAborted();
}
