/** The keys of all rows of a table as a transaction sees them, in limited memory. */

import { toBufferView } from "@samsa/values";
import { readTopicRecords } from "../../engine/topics/topic-records.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { flatMapInBatches } from "../reads/pull/execute-node.ts";
import { KeyShare } from "../reads/pull/key-share.ts";
import { LatestByKey } from "../reads/pull/latest-records.ts";
import { type CurrentRowsOptions, hasCurrentCopy, namesOf } from "./current-copy.ts";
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
  // A load into another table can have the key of an existing row.
  const areLoadsApart = source.ownsTopic || !pending?.loadsOf(source.topic).length;
  const readsCopy = hasCurrentCopy(source) && areLoadsApart && !pending?.truncationOf(source.topic);
  const store = readsCopy ? await openCurrentStore(source, options) : undefined;
  if (store === undefined) return yield* readKeysInPasses(source, options);
  const [pickKey, partitionAt] = [keyPickerOf(source), namesOf(source).indexOf("ROWPARTITION")];
  for await (const rows of readAllRows(store, options))
    yield rows.map((row) => {
      const key = toBufferView(encodeKey(pickKey(row), source) as Uint8Array);
      const own = pending?.latest.get(rowNameOf(source, key.toString("latin1")));
      return { key, partition: own ? (own.keptPartition ?? -1) : (row[partitionAt] as number) };
    });
  for await (const records of pending?.loadedRecordsOf(source) ?? [])
    yield records.map(({ key }) => ({ key: key as Buffer, partition: -1 }));
}

/** It decodes no values, so it also finds the rows with bad ones. */
async function* readKeysInPasses(source: DataSource, options: CurrentRowsOptions): KeyBatches {
  const { kafka, signal, pending, memory, passBytesMax = Number.POSITIVE_INFINITY } = options;
  const { topic } = source;
  const [idOf, share] = [keyIdentifier(source), new KeyShare(passBytesMax)];
  await fetchStableEnds(topic, options);
  do {
    const partitions = new LatestByKey<number>(source.name, memory, () => 0, share);
    const whole = new Map([[topic, "earliest" as const]]);
    const committed = pending?.truncationOf(topic)
      ? []
      : readTopicRecords(kafka, whole, { endsWithLast: true, signal });
    for (const batches of [committed, pending?.recordsOf(topic) ?? []])
      for await (const batch of batches)
        for (const { key, value, headers, partition } of batch) {
          if (key === null) continue;
          const id = idOf(key, headers?.headers);
          partitions.set(id, value && (partition < 0 ? (partitions.items.get(id) ?? -1) : partition));
        }
    signal.throwIfAborted();
    yield* flatMapInBatches(partitions.items, ([id, partition]) => [{ key: Buffer.from(id, "latin1"), partition }]);
    memory.close();
  } while (share.advance());
}
