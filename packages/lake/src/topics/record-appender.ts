/** Makes one commit of a table: reads its next records, turns them into rows, and adds them with their positions. */

import type { Clock, Logger, Random } from "@samsa/env";
import { problemKey } from "@samsa/health/problems";
import type { DecodedRecord, FieldTypes } from "../columns/decoded-record.ts";
import { evolveColumns } from "../columns/schema-evolution.ts";
import { toTableRows } from "../columns/table-rows.ts";
import { earlierReleaseDeletions } from "../compat/earlier-deletions.ts";
import type { ParquetFileWriter } from "../files/parquet-file.ts";
import { LakeError } from "../lake-error.ts";
import { disambiguateBinaryKeys } from "../latest/key-encodings.ts";
import { KeyIndex } from "../latest/key-index.ts";
import { type LatestRecordsPerKey, selectLatestRecordsPerKey } from "../latest/latest-records.ts";
import { CrossPartitionRecordOrderer } from "../latest/partition-order.ts";
import { findMissingOrderColumn, lacksKeyColumn } from "../latest/required-columns.ts";
import { isRecordTruncated, lastTruncateRecords, withTruncatedRowsDeleted } from "../latest/truncations.ts";
import { fillUnchangedValues } from "../latest/unchanged-values.ts";
import { findWiderColumnTypes, widenColumns } from "../maintenance/widen-columns.ts";
import { appendRows } from "../table/append-rows.ts";
import { columnsOfDefinition, columnsOfNewestRecord, definedProperty } from "../table/defined-columns.ts";
import { rollbackProblem } from "../table/replaced-columns.ts";
import { unsupportedFeatureProblem } from "../table/supported-features.ts";
import {
  currentSchema,
  keepsOnlyLatestRows,
  type TableMetadata,
  typeMappingVersionOf,
} from "../table/table-metadata.ts";
import type { TableMetadataStore, TableVersion } from "../table/table-versions.ts";
import { RecordDecoder } from "../values/record-decoder.ts";
import { registryUseProperties, valueReaderForTable } from "../values/registry-use.ts";
import { JsonToParquetScanner } from "../values/row-scanner.ts";
import type { ValueReader } from "../values/value-reader.ts";
import { appliedDeletionsOf, deletionsProperty } from "./applied-deletions.ts";
import { commitWarningProperties } from "./commit-warnings.ts";
import { compactionLossProperties } from "./compacted-records.ts";
import { parseDeclaredTypes } from "./declared-types.ts";
import { withoutLateRecordsOfDeletedKeys } from "./late-records.ts";
import {
  type PartitionPositions,
  partitionPositionProperties,
  partitionPositionsOf,
  type TableProgress,
} from "./positions.ts";
import { recreatedTableProperties } from "./recreated-tables.ts";
import type { SourceTopicReader, TopicReadResult } from "./source-topic-reader.ts";
import { tableProblemsOf } from "./table-problems.ts";

export interface RecordAppenderOptions {
  /** The name of the table. */
  readonly name: string;
  readonly topic: string;
  /** The names and types of `--columns`; empty for none. */
  readonly listedColumns: string;
  /** Returns the value of `samsa.table.definition`. */
  readonly definition?: () => string | undefined;
  readonly versions: TableMetadataStore;
  readonly reader: Omit<SourceTopicReader, "ranges" | "availableStartOffsets" | "epochEnds" | "matchesLog">;
  readonly values: ValueReader;
  readonly keysMax: () => number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface NextRecords extends TopicReadResult {
  /** The rows of the other records, which needed no decoding. */
  readonly scanned?: ParquetFileWriter;
  /** See `RecordDecoder`. */
  readonly ignoredTypes?: Iterable<FieldTypes>;
  /** See `CompactionLossCheckInput`. */
  readonly unfilled?: readonly DecodedRecord[];
  /** The table's properties that must be committed with the records. */
  readonly properties?: Readonly<Record<string, string>>;
}

export class RecordAppender {
  readonly #options: RecordAppenderOptions;
  readonly #startMs: number;
  /** Empty if each record is a row. */
  readonly #keys: KeyIndex;
  readonly #order = new CrossPartitionRecordOrderer();
  /** Columns, each with a wider type that it cannot get. */
  readonly #refusedTypes = new Set<string>();
  /** Lowered while the unchanged values of the records are too large for one commit. */
  #rowsMax = Number.POSITIVE_INFINITY;

  constructor(options: RecordAppenderOptions) {
    this.#options = options;
    this.#startMs = options.clock.nowMs();
    this.#keys = new KeyIndex(options.versions, options.keysMax);
  }

  /** The number of keys in memory. */
  get keys(): number {
    return this.#keys.size;
  }

  /**
   * Resolves to the new version; to the same one if only columns were changed, and to undefined if the broker returned
   * nothing to commit. Rejects like `SourceTopicReader.read` and `appendRows`.
   */
  async append(version: TableVersion, progress: TableProgress): Promise<TableVersion | undefined> {
    const { name, versions, reader, values, random, clock, logger, listedColumns } = this.#options;
    const { metadata } = version;
    const problem = unsupportedFeatureProblem(metadata) ?? rollbackProblem(metadata);
    if (problem !== undefined) throw new LakeError("refused", problem);
    const listed = parseDeclaredTypes(typeMappingVersionOf(metadata) === 1 ? "" : listedColumns);
    const [applied, stored] = [partitionPositionsOf(metadata), appliedDeletionsOf(metadata)];
    const earlier = await earlierReleaseDeletions(metadata, applied, stored, reader, clock.nowMs());
    const history = earlier && { [deletionsProperty]: JSON.stringify(earlier) };
    const withHistory = { ...metadata, properties: { ...metadata.properties, ...history } };
    const readStartMs = clock.nowMs();
    const read = await this.#read(withHistory, progress, listed);
    const { records: all, gapEnds, scanned, properties, unfilled = [], ignoredTypes = [] } = read;
    const positions = await this.#positionsAfter(progress, read);
    if (positions.size === 0) return undefined;
    const { missed, truncated } = progress;
    // Offsets are requested by the topic's name, so they could be those of its successor.
    if (missed + truncated > 0) await reader.partitions();
    const { records, ...deletions } = await this.#latest(metadata, all);
    if (await this.#widen(version, records, listed)) return version;
    const isDefined = this.#definitionOf(metadata) !== undefined;
    const current = columnsOfNewestRecord(metadata, isDefined ? records : [], listed);
    const { columns, lastId } = evolveColumns(current, records, { listed, scanned: scanned?.rows ?? 0 });
    const compaction = await compactionLossProperties(metadata, {
      ends: progress.ends,
      gapEnds,
      writerStartMs: this.#startMs,
      readStartMs,
      nowMs: clock.nowMs(),
      unfilled,
      deleteRetentionMs: async () => Number(await reader.config("delete.retention.ms")),
      brokerCount: () => reader.brokerCount(),
    });
    const change = {
      ...toTableRows(columns, records),
      ...deletions,
      scanned,
      lastColumnId: lastId,
      offsets: new Map(Array.from(positions, ([partition, { offset }]) => [partition, offset])),
      properties: {
        ...partitionPositionProperties(metadata, positions, progress),
        ...compaction,
        ...(isDefined && definedProperty),
        ...recreatedTableProperties(metadata, { starts: progress.offsets, hasGaps: gapEnds.size > 0 }),
        ...history,
        ...properties,
        ...registryUseProperties(metadata, values, all, scanned?.rows),
        ...commitWarningProperties(metadata, all, {
          columns,
          listed,
          partitions: progress.ends.size,
          unfilled,
          ignoredTypes,
        }),
      },
    };
    const access = { warehouse: versions.warehouse, random, versions };
    const committed = await appendRows(access, version, change, clock.nowMs());
    const known = new Set(tableProblemsOf(metadata).map(problemKey));
    for (const { code, severity, details } of tableProblemsOf(committed.metadata).filter(
      (each) => !known.has(problemKey(each)),
    ))
      logger[severity === "notice" ? "info" : "warn"](details.join(" "), { table: name, code });
    return committed;
  }

  /** Commits the columns of the source's table that no record has brought. Rejects like `appendRows`. */
  async define(version: TableVersion): Promise<void> {
    const { versions, random, clock, listedColumns } = this.#options;
    const { metadata } = version;
    const definition = this.#definitionOf(metadata);
    if (definition === undefined || unsupportedFeatureProblem(metadata) !== undefined) return;
    const { columns, lastId } = columnsOfDefinition(metadata, definition, parseDeclaredTypes(listedColumns));
    if (JSON.stringify(columns) === JSON.stringify(currentSchema(metadata).fields)) return;
    const change = { columns, rows: [], lastColumnId: lastId, offsets: new Map() };
    await appendRows({ warehouse: versions.warehouse, random, versions }, version, change, clock.nowMs());
  }

  #definitionOf(metadata: TableMetadata): string | undefined {
    return keepsOnlyLatestRows(metadata) && typeMappingVersionOf(metadata) > 1
      ? this.#options.definition?.()
      : undefined;
  }

  /** The positions that the commit changes. */
  async #positionsAfter(progress: TableProgress, read: TopicReadResult): Promise<PartitionPositions> {
    const positions = new Map(progress.moved);
    const withoutCrc = new Map(
      [...positions].filter(([, { offset, crc }]) => progress.truncated > 0 && offset > 0 && crc === undefined),
    );
    for (const [partition, { offset: from, leaderEpoch }] of progress.behind) {
      const offset = read.offsets.get(partition) ?? from;
      if (offset <= from) continue;
      withoutCrc.delete(partition);
      // The last records that were read can wait for a later commit.
      const reached = read.positions?.get(partition);
      if (reached?.offset === offset) positions.set(partition, reached);
      else withoutCrc.set(partition, { offset, leaderEpoch });
    }
    const completed = Array.from(withoutCrc, async ([partition, position]) => {
      positions.set(partition, await this.#options.reader.withBatchCrc(partition, position));
    });
    await Promise.all(completed);
    return positions;
  }

  async #read(metadata: TableMetadata, progress: TableProgress, listed: FieldTypes): Promise<NextRecords> {
    const { behind, ends } = progress;
    const { name, topic, versions, reader } = this.#options;
    const values = valueReaderForTable(name, metadata, this.#options.values);
    const [mapping, isLatest] = [typeMappingVersionOf(metadata), keepsOnlyLatestRows(metadata)];
    const decoder = new RecordDecoder({ topic, values, mapping, isLatest, listed });
    const { ignoredTypes } = decoder;
    if (behind.size === 0) return { records: [], offsets: new Map(), gapEnds: new Map() };
    if (!isLatest) {
      const isPlain = decoder.isPlain.bind(decoder);
      const scanner = new JsonToParquetScanner(currentSchema(metadata).fields, { mapping, listed, isPlain });
      const read = await reader.read(behind, { decoder, scan: scanner.add.bind(scanner) });
      return { ...read, scanned: scanner.file, ignoredTypes };
    }
    if (lacksKeyColumn(metadata)) throw droppedColumnError(name, "kafka_key", "find the latest row of each key");
    await this.#keys.follow(metadata);
    for (;;) {
      const from = this.#order.readable(behind);
      const all = await reader.read(from, { decoder, rows: this.#rowsMax });
      const read = this.#order.cut(all, ends);
      if (read === undefined) continue;
      const table = { warehouse: versions.warehouse, metadata, index: this.#keys };
      const keyed = disambiguateBinaryKeys(metadata, read.records);
      const current = await withoutLateRecordsOfDeletedKeys(table, keyed.records, { reader, decoder, progress });
      const records = await fillUnchangedValues(table, current.records, { isLimited: all.records.length > from.size });
      if (records !== undefined) {
        this.#rowsMax *= 2;
        const properties = { ...keyed.properties, ...current.properties };
        return { ...all, ...read, records, unfilled: current.records, properties, ignoredTypes };
      }
      this.#rowsMax = Math.ceil(all.records.length / 4);
    }
  }

  async #latest(metadata: TableMetadata, all: readonly DecodedRecord[]): Promise<LatestRecordsPerKey> {
    if (!keepsOnlyLatestRows(metadata)) return { records: all, deleted: new Map(), unfitDeleted: 0 };
    const truncations = lastTruncateRecords(all);
    const missing = truncations.length === 0 ? undefined : findMissingOrderColumn(metadata);
    if (missing !== undefined) throw droppedColumnError(this.#options.name, missing, "apply a truncate record");
    const later = all.filter((record) => !record.isMergedTruncation && !isRecordTruncated(truncations, record));
    const table = { warehouse: this.#options.versions.warehouse, metadata };
    return withTruncatedRowsDeleted(table, selectLatestRecordsPerKey(this.#keys, metadata, later), truncations);
  }

  /** Resolves to true if the records must be read again, because columns were replaced by wider ones. */
  async #widen(version: TableVersion, records: readonly DecodedRecord[], listed: FieldTypes): Promise<boolean> {
    const { versions, random, clock } = this.#options;
    const { metadata } = version;
    const { fields } = currentSchema(metadata);
    const types = findWiderColumnTypes(fields, records, { mapping: typeMappingVersionOf(metadata), listed });
    // Any node can rebuild the table. It gets a new UUID then, or new column ids in another catalog.
    const refusalOf = (name: string) =>
      `${metadata["table-uuid"]} ${fields.find((column) => column.name === name)?.id} ${types.get(name)}`;
    for (const name of types.keys()) if (this.#refusedTypes.has(refusalOf(name))) types.delete(name);
    if (types.size === 0) return false;
    const access = { warehouse: versions.warehouse, random, versions };
    for (const name of await widenColumns(access, version, types, clock.nowMs()))
      this.#refusedTypes.add(refusalOf(name));
    return true;
  }
}

function droppedColumnError(table: string, column: string, purpose: string): LakeError {
  return new LakeError(
    "refused",
    `The column ${column} was dropped from the table ${table}, which needs it to ${purpose}. samsa tables rebuild ${table} fills the table again, with only the records that the topic still has.`,
  );
}
