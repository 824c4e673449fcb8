/** Makes one commit of a table: reads its next records, turns them into rows, and adds them with their positions. */
import type { Clock, Logger, Random } from "@samsa/env";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { grownColumns } from "../columns/grown-columns.ts";
import { tableRows } from "../columns/table-rows.ts";
import { KeyIndex } from "../latest/key-index.ts";
import { latestRecords } from "../latest/latest-records.ts";
import { withUnchangedValues } from "../latest/unchanged-values.ts";
import { appendRows } from "../table/append-rows.ts";
import { currentSchema, hasLatestRows, type TableMetadata } from "../table/table-metadata.ts";
import type { TableVersion, TableVersions } from "../table/table-versions.ts";
import { columnsWithFractions, widenColumns } from "../upkeep/widen-columns.ts";
import { registryProperties, valuesFor } from "../values/registry-use.ts";
import type { ValueReader } from "../values/value-reader.ts";
import { type Positions, type Progress, positionProperties } from "./positions.ts";
import type { ReadRecords, TopicReader } from "./topic-reader.ts";

export interface RecordAppenderOptions {
  /** The name of the table. */
  readonly name: string;
  readonly versions: TableVersions;
  readonly reader: TopicReader;
  readonly values: ValueReader;
  readonly keysMax: () => number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export class RecordAppender {
  readonly #options: RecordAppenderOptions;
  /** Empty if each record is a row. */
  readonly #keys: KeyIndex;
  /** Columns of whole numbers that cannot have fractions. */
  readonly #wholeColumns = new Set<string>();
  /** Lowered while the unchanged values of the records are too large for one commit. */
  #rowsMax = Number.POSITIVE_INFINITY;

  constructor(options: RecordAppenderOptions) {
    this.#options = options;
    this.#keys = new KeyIndex(options.versions, options.keysMax);
  }

  /** The number of keys in memory. */
  get keys(): number {
    return this.#keys.size;
  }

  /** Must be called when the table is replaced. */
  reset(): void {
    this.#wholeColumns.clear();
  }

  /**
   * Resolves to the new version; to the same one if only columns were changed, and to undefined if the broker returned
   * nothing to commit. Rejects like `TopicReader.read` and `appendRows`.
   */
  async append(version: TableVersion, progress: Progress): Promise<TableVersion | undefined> {
    const { name, versions, reader, values, random, clock, logger } = this.#options;
    const { metadata } = version;
    const { records: all, offsets } = await this.#read(metadata, progress.behind);
    const positions = new Map(progress.moved);
    for (const [partition, { offset: from, leaderEpoch }] of progress.behind) {
      const offset = offsets.get(partition) ?? from;
      if (offset > from) positions.set(partition, { offset, leaderEpoch });
    }
    if (positions.size === 0) return undefined;
    const { missed, truncated } = progress;
    // Offsets are requested by the topic's name, so they could be those of its successor.
    if (missed + truncated > 0) await reader.partitions();
    const { records, deleted, unfitDeleted } = hasLatestRows(metadata)
      ? latestRecords(this.#keys, metadata, all)
      : { records: all, deleted: new Map(), unfitDeleted: 0 };
    if (await this.#widen(version, records)) return version;
    const grown = grownColumns(
      { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] },
      records,
    );
    const rows = tableRows(grown.columns, records);
    const change = {
      ...{ ...rows, deleted },
      unfitCount: rows.unfitCount - unfitDeleted,
      lastColumnId: grown.lastId,
      offsets: new Map(Array.from(positions, ([partition, { offset }]) => [partition, offset])),
      properties: {
        ...positionProperties(metadata, positions, progress),
        ...registryProperties(metadata, values, all),
      },
    };
    const access = { warehouse: versions.warehouse, random, versions };
    const committed = await appendRows(access, version, change, clock.nowMs());
    if (missed > 0) logger.warn(`Records were deleted before they were in the table ${name}`, { offsets: missed });
    if (truncated > 0) logger.warn(`The topic of the table ${name} has lost records`, { offsets: truncated });
    return committed;
  }

  async #read(metadata: TableMetadata, from: Positions): Promise<ReadRecords> {
    const { name, versions, reader } = this.#options;
    const values = valuesFor(name, metadata, this.#options.values);
    if (!hasLatestRows(metadata) || from.size === 0) return reader.read(from, { values });
    await this.#keys.follow(metadata);
    for (;;) {
      const read = await reader.read(from, { values, rows: this.#rowsMax });
      const table = { warehouse: versions.warehouse, metadata, index: this.#keys };
      const records = await withUnchangedValues(table, read.records, { isLimited: read.records.length > from.size });
      if (records !== undefined) {
        this.#rowsMax *= 2;
        return { ...read, records };
      }
      this.#rowsMax = Math.ceil(read.records.length / 4);
    }
  }

  /** Resolves to true if the records must be read again, for columns that have become fractions. */
  async #widen(version: TableVersion, records: readonly DecodedRecord[]): Promise<boolean> {
    const { versions, random, clock } = this.#options;
    const fractions = columnsWithFractions(currentSchema(version.metadata).fields, records, this.#wholeColumns);
    if (fractions.size === 0) return false;
    const access = { warehouse: versions.warehouse, random, versions };
    for (const name of await widenColumns(access, version, fractions, clock.nowMs())) this.#wholeColumns.add(name);
    return true;
  }
}
