/**
 * Checks all rows of a table against a constraint, for a new constraint and for a large COPY. To limit the memory, the
 * table can be read in several *passes*, each of which keeps only the values whose hashes lie in one range.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { violationError } from "../../../common/parser/violations.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { StoredRecord } from "../../../engine/topics/topic-records.ts";
import { describeKey, type Link, type RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { flatMapInBatches, type RowBatches } from "../../reads/pull/execute-node.ts";
import { HashRange } from "../../reads/pull/hash-range.ts";
import { LatestByKey, packedBytes, packRecord, unpackRecord } from "../../reads/pull/latest-records.ts";
import { decodeRecordsToRows } from "../../reads/pull/record-rows.ts";
import { withEventLoopYields } from "../../reads/pull/time-slices.ts";
import type { QueryMemory } from "../../reads/query-memory.ts";
import type { CurrentRowsOptions } from "../current-copy.ts";
import { readLatestInPasses } from "../current-keys.ts";
import { fetchStableEnds } from "../table-records.ts";
import { orphanError, textOfRow } from "./claims.ts";

export interface ScanOptions extends CurrentRowsOptions {
  /**
   * The memory for the constraint's values. They need their own account, because a scan closes `memory` after each
   * pass.
   */
  readonly queryMemory: QueryMemory;
}

/** Decodes each record to a row, also if several have the same key. Tombstones are skipped. */
export function decodeEach(
  source: DataSource,
  records: readonly StoredRecord[],
  options: CurrentRowsOptions,
): RowBatches {
  const batches = flatMapInBatches(records, (record) => (record.value === null ? [] : [record]));
  const paused = withEventLoopYields(batches, options.kafka.cluster.world.clock);
  return decodeRecordsToRows({ type: "read", source: { ...source, kind: "STREAM" } }, paused, options);
}

/** The rows and the constraint's values each get half of the memory of a pass. */
const passBytesOf = ({ queryMemory }: ScanOptions): number => queryMemory.passBytesMax / 2;

/** Reads the rows from the topic, so `source` can be a definition that is not in the catalogue yet. */
export async function* scanRows(source: DataSource, given: ScanOptions): RowBatches {
  const options = { ...given, passBytesMax: passBytesOf(given) };
  await fetchStableEnds(source.topic, options);
  const pack = (record: StoredRecord) => record.value && packRecord(record, record.key as Buffer, record.value);
  for await (const entries of readLatestInPasses(source, options, pack, packedBytes))
    yield* decodeEach(
      source,
      entries.map(([, packed]) => unpackRecord(packed)),
      options,
    );
}

/** Calls `pass` for one range of hashes after the other. */
async function inPasses(options: ScanOptions, pass: (values: LatestByKey<Row>) => Promise<void>): Promise<void> {
  const share = new HashRange(passBytesOf(options));
  do {
    using memory = options.queryMemory.openAccount();
    await pass(new LatestByKey<Row>("A constraint", memory, estimateBytes, share));
  } while (share.advance());
}

export function requireUniqueRows(constraint: string, key: RowKey, options: ScanOptions): Promise<void> {
  return inPasses(options, async (seen) => {
    for await (const rows of scanRows(key.source, options))
      for (const row of rows) {
        const text = textOfRow(key, row);
        if (text === undefined) continue;
        if (seen.items.has(text))
          throw violationError("unique_violation", {
            message: `rows violate unique constraint "${constraint}"`,
            detail: `${describeKey(key, key.valuesOf(row) as Row)} is duplicated.`,
            table: defaultSpelling(key.source.name),
            constraint,
          });
        seen.set(text, []);
      }
  });
}

export function requireParents(link: Link, readChildren: () => RowBatches, options: ScanOptions): Promise<void> {
  const { child, parent } = link;
  return inPasses(options, async (open) => {
    for await (const rows of readChildren())
      for (const row of rows) {
        const values = child.valuesOf(row);
        if (values !== undefined) open.set(child.textOf(values), values);
      }
    for await (const rows of open.items.size > 0 ? scanRows(parent.source, options) : [])
      for (const row of rows) open.set(textOfRow(parent, row) ?? "", null);
    const [orphan] = open.items.values();
    if (orphan !== undefined) throw orphanError(link, orphan);
  });
}
