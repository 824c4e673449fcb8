/** The rows of a stream or table as a transaction sees them: the committed records, and then its own. */

import type { ReadStep } from "../planning/steps.ts";
import { flatMapInBatches, type RowBatches } from "../reads/pull/execute-step.ts";
import { type StoredRecord, unpackRecord } from "../reads/pull/latest-records.ts";
import { decodeRecordsToRows, type RecordRowsOptions } from "../reads/pull/record-rows.ts";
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
  const step: ReadStep = { type: "read", source };
  if (cached !== undefined && keys !== undefined) {
    const idOf = keyIdentifier(source);
    const ids = new Set(keys.flatMap((key) => encodeKey(key, source) ?? []).map((key) => idOf(key)));
    const found = [...ids].flatMap((id): StoredRecord | [] => {
      const packed = cached.get(id);
      return pending?.latest.get(rowNameOf(source, id)) ?? (packed ? unpackRecord(packed) : []);
    });
    return yield* decodeRecordsToRows(step, [found], options);
  }
  async function* records(): AsyncGenerator<readonly StoredRecord[]> {
    if (cached !== undefined) yield* flatMapInBatches([...cached.values()], (packed) => [unpackRecord(packed)]);
    else yield* readTopicRecords(kafka, new Map([[source.topic, "earliest"]]), { ...options, endsWithLast: true });
    yield pending?.records.filter((record) => record.source.topic === source.topic) ?? [];
  }
  yield* decodeRecordsToRows(step, records(), { ...options, keys: keys?.map((values) => ({ values, condition: "" })) });
}
