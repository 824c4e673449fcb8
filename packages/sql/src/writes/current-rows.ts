/** The rows of a stream or table as a transaction sees them: the committed records, and then its own. */

import { mapInSteps, runInSlices } from "../parser/work-steps.ts";
import type { ReadStep } from "../planning/steps.ts";
import { flatMapInBatches, type RowBatches } from "../reads/pull/execute-step.ts";
import { type StoredRecord, unpackRecord } from "../reads/pull/latest-records.ts";
import { decodeRecordsToRows, type RecordRowsOptions } from "../reads/pull/record-rows.ts";
import { withEventLoopYields } from "../reads/pull/time-slices.ts";
import type { DataSource } from "../sources/source.ts";
import { readTopicRecords } from "../topics/topic-records.ts";
import type { Row } from "../values/sql-value.ts";
import { encodeKey } from "./insert-values.ts";
import { type PendingWrites, rowNameOf } from "./pending-writes.ts";
import { keyIdentifier, type TableReader, type TableReadOptions } from "./table-cache.ts";

interface CurrentRowsOptions extends TableReadOptions, Pick<RecordRowsOptions, "log" | "memory"> {
  readonly tables: TableReader;
  readonly pending: PendingWrites | undefined;
}

export async function* readCurrentRows(
  source: DataSource,
  keys: readonly Row[] | undefined,
  options: CurrentRowsOptions,
): RowBatches {
  const { kafka, tables, pending } = options;
  const cached = source.kind === "TABLE" ? (await tables.current(source, options)).latest?.items : undefined;
  const { clock } = kafka.cluster.world;
  const step: ReadStep = { type: "read", source };
  if (cached !== undefined && keys !== undefined) {
    const idOf = keyIdentifier(source);
    const ids = new Set<string>();
    const encoding = mapInSteps(keys, (values) => {
      const key = encodeKey(values, source);
      if (key !== null) ids.add(idOf(key));
    });
    await runInSlices(encoding, clock);
    // One pass without a pause sees all rows of another commit or none.
    const found = Array.from(ids, (id) => pending?.latest.get(rowNameOf(source, id)) ?? cached.get(id));
    const batches = flatMapInBatches(found, (record) =>
      record === undefined ? [] : ["source" in record ? record : unpackRecord(record)],
    );
    return yield* decodeRecordsToRows(step, withEventLoopYields(batches, clock), options);
  }
  async function* records(): AsyncGenerator<readonly StoredRecord[]> {
    if (cached !== undefined) yield* flatMapInBatches([...cached.values()], (packed) => [unpackRecord(packed)]);
    else yield* readTopicRecords(kafka, new Map([[source.topic, "earliest"]]), { ...options, endsWithLast: true });
    yield pending?.records.filter((record) => record.source.topic === source.topic) ?? [];
  }
  yield* decodeRecordsToRows(step, withEventLoopYields(records(), clock), {
    ...options,
    keys: keys?.map((values) => ({ values, condition: "" })),
  });
}
