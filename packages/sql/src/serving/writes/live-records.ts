/**
 * Finds the records that would bring a deleted row back. Compaction removes only the records that have a tombstone's
 * partition and key bytes, and later the tombstone itself. A row can have further records if partitions were added, or
 * if a producer has another partitioner, spelling or schema of keys. Each of these needs a tombstone of its own.
 *
 * For example, a row has records in partitions 0 and 3. With a tombstone only in partition 3, the record in partition 0
 * would be the row again once compaction has removed the tombstone.
 */

import { createKeyReader } from "../../engine/records/key-writer.ts";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { readTopicRecords, type StoredRecord } from "../../engine/topics/topic-records.ts";
import type { TableEntry } from "../../engine/views/table/table-rows.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { columnsWithRole, type DataSource, mayHaveFormerKey } from "../../language/sources/source.ts";
import { isUncommitted } from "../../language/sources/uncommitted-tables.ts";
import { sortKey } from "../../storage/stores/sort-keys.ts";
import { type CurrentRowsOptions, hasCurrentCopy, withCurrentCopy } from "./current-copy.ts";
import { encodeKey } from "./insert-values.ts";
import { positionOf, readAtPositions } from "./other-fields.ts";
import { keyPickerOf, readPrefixes, storeKeyReader } from "./stored-rows.ts";
import type { CachedTable } from "./table-cache.ts";
import { keyIdentifier, readBetween } from "./table-records.ts";

/** The last record with these bytes of a key in its partition, if that is no tombstone. */
export interface LiveRecord {
  readonly key: Buffer;
  readonly partition: number;
}

/** The live records by the id of their key, which is the same for all spellings. */
type LiveRecords = Map<string, LiveRecord[]>;
type KeyIdentifier = ReturnType<typeof keyIdentifier>;

/** Returns the committed live records of each key. `cached` is the table as the statement has read it. */
export async function findLiveRecords(
  source: DataSource,
  keys: readonly Uint8Array[],
  options: CurrentRowsOptions,
  cached?: Pick<CachedTable, "latest" | "hasScatteredKeys">,
): Promise<LiveRecord[][]> {
  const { kafka, signal, pending } = options;
  if (isUncommitted(source) || pending?.truncationOf(source.topic)) return [];
  const idOf = hasIrreproducibleKeyBytes(source) ? decodingIdentifier(source) : keyIdentifier(source);
  const ids = keys.map((key) => idOf(key));
  const latest = cached?.hasScatteredKeys ? undefined : cached?.latest?.items;
  if (latest !== undefined)
    return ids.map((id) => {
      const record = latest.get(id);
      return record === undefined ? [] : [{ key: Buffer.from(record.key, "latin1"), partition: record.partition }];
    });
  // The copy lacks a record whose row was written again with another spelling.
  const readsCopy = hasCurrentCopy(source) && !keys.some((key) => mayHaveFormerKey(source, key));
  let found = readsCopy ? await findInCopy(source, ids, options) : undefined;
  if (found === undefined) {
    found = new Map(ids.map((id) => [id, []]));
    const all = readTopicRecords(kafka, new Map([[source.topic, "earliest"]]), { endsWithLast: true, signal });
    await applyRecords(found, all, idOf);
  }
  signal.throwIfAborted();
  return ids.map((id) => found.get(id) ?? []);
}

/** The copy has the last record of each partition. Only the topic has the spelling of its key. */
function findInCopy(
  source: DataSource,
  ids: readonly string[],
  options: CurrentRowsOptions,
): Promise<LiveRecords | undefined> {
  const [idOf, pickKey] = [keyIdentifier(source), keyPickerOf(source)];
  const { kafka, signal } = options;
  const offsetAt = rowLayoutOf(source).indexOf("ROWOFFSET");
  const readsSpellings = !source.ownsTopic && source.keyFormat.name !== "KAFKA";
  return withCurrentCopy(
    source,
    options,
    ({ records, starts, ends }) => ({ starts, ends, isInTail: ids.some((id) => records.has(id)) }),
    async ({ store, taken: { starts, ends, isInTail } }) => {
      const found: LiveRecords = new Map(ids.map((id) => [id, []]));
      const positions = new Map<string, { readonly id: string; readonly partition: number; readonly offset: number }>();
      for await (const entries of readPrefixes(store, { prefixes: ids.map(storeKeyReader(source)) }, options))
        for (const entry of entries) {
          const [, partition, older] = entry[1] as TableEntry;
          const row = store.rowOf(entry);
          const key = Buffer.from(encodeKey(pickKey(row), source) as Uint8Array);
          const [id, offset] = [idOf(key), Number(row[offsetAt])];
          const partitions = (older ?? []).flatMap(([other, , values]) => (values === null ? [] : other));
          found.get(id)?.push(...[...partitions, partition].map((each) => ({ key, partition: each })));
          if (readsSpellings) positions.set(positionOf({ partition, offset }), { id, partition, offset });
        }
      for await (const batch of readAtPositions(source, [...positions.values()], options))
        for (const record of batch) {
          const own = found.get(positions.get(positionOf(record))?.id ?? "");
          if (own !== undefined && record.key !== null)
            own[own.length - 1] = { key: Buffer.from(record.key), partition: record.partition };
        }
      if (isInTail) await applyRecords(found, readBetween(source.topic, starts, ends, { kafka, signal }), idOf);
      return found;
    },
  );
}

/** Updates `found` with later records. Keys that `found` lacks are ignored. */
async function applyRecords(
  found: LiveRecords,
  batches: AsyncIterable<readonly StoredRecord[]>,
  idOf: KeyIdentifier,
): Promise<void> {
  for await (const batch of batches)
    for (const { key, value, headers, partition } of batch) {
      if (key === null) continue;
      const id = idOf(key, headers?.headers);
      const others = found.get(id)?.filter((each) => each.partition !== partition || !each.key.equals(key));
      if (others) found.set(id, value === null ? others : [...others, { key: Buffer.from(key), partition }]);
    }
}

/** For keys with a schema. The statement has read the topic, and so has loaded the schemas of all its keys. */
function decodingIdentifier(source: DataSource): KeyIdentifier {
  const read = createKeyReader({ format: source.keyFormat, columns: columnsWithRole(source, "key") });
  return (key) => {
    try {
      return read(key).map(sortKey).join("");
    } catch {
      // A key that cannot be decoded belongs to no row.
      return "";
    }
  };
}
