/** A topic and its table in memory, with the real writer between them. */
import type { RawRecord } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { createSchemaWriter, SlabAllocator, type StoredSchema } from "@samsa/registry/values";
import { type Cell, isKafkaMetadataColumn } from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { initialColumns } from "../columns/schema-evolution.ts";
import { mergeDataFiles } from "../maintenance/merge-files.ts";
import { FileMetadataStore } from "../table/file-metadata-store.ts";
import { isDeleteManifest, readCurrentManifests, readDeletedRows, readLiveRows } from "../table/live-files.ts";
import {
  createTableMetadata,
  currentSchema,
  type TableMetadata,
  type TypeMappingVersion,
} from "../table/table-metadata.ts";
import { computeTableProgress, partitionPositionsOf } from "../topics/positions.ts";
import { RecordAppender } from "../topics/record-appender.ts";
import type { TopicReadOptions, TopicReadResult } from "../topics/source-topic-reader.ts";
import { tableProblemsOf } from "../topics/table-problems.ts";
import { summarizeColumns } from "../topics/table-state.ts";
import { createRegistryValueReader } from "../values/registry-values.ts";
import { MemoryObjectStore } from "./memory-store.ts";

type Bytes = Buffer | string | null;

export interface SentRecord {
  readonly key?: Bytes;
  readonly value: Bytes;
  readonly headers?: Readonly<Record<string, Bytes>>;
  readonly partition?: number;
  readonly timestamp?: number;
}

export interface MemoryTableOptions {
  readonly isLatest?: boolean;
  readonly mapping?: TypeMappingVersion;
  readonly listedColumns?: string;
  /** If false, each record is decoded. */
  readonly scans?: boolean;
  /** The records of each partition in one commit. */
  readonly recordsMax?: number;
}

export const memoryTableTopic = "orders";

export class MemoryTable {
  readonly store: MemoryObjectStore = new MemoryObjectStore();
  /** The id of a schema is its index plus 1. */
  readonly schemas: StoredSchema["source"][] = [];
  /** The records whose rows were written without decoding. */
  scanned = 0;
  readonly #options: MemoryTableOptions;
  readonly #partitions: RawRecord[][] = [];
  readonly #versions = new FileMetadataStore(this.store.warehouse, memoryTableTopic);
  readonly #world = createSimulation({ seed: 1 }).world("writer");
  readonly #appender: RecordAppender;

  constructor(options: MemoryTableOptions = {}) {
    this.#options = options;
    const get = (id: number | string): StoredSchema => {
      const source = this.schemas[Number(id) - 1];
      if (source === undefined) throw new Error(`the schema ${id} is not in the registry`);
      return { id: Number(id), guid: undefined, source };
    };
    this.#appender = new RecordAppender({
      name: memoryTableTopic,
      topic: memoryTableTopic,
      listedColumns: options.listedColumns ?? "",
      versions: this.#versions,
      clock: this.#world.clock,
      random: this.#world.random,
      logger: silentLogger,
      reader: {
        read: (from, how) => this.#read(from, how),
        offsetsAt: async (timestampMs) =>
          new Map(
            this.#partitions.flatMap((all, partition) => {
              const found = all.find(({ timestamp }) => timestamp >= timestampMs);
              return found === undefined ? [] : [[partition, found.offset]];
            }),
          ),
        startOffsets: async () => new Map(),
        maxTimestamps: async () => new Map(),
        partitions: async () => [],
        config: async () => "",
        withBatchCrc: async (_, position) => position,
        brokerCount: async () => 1,
      },
      values: createRegistryValueReader({ get, load: () => undefined }),
      keysMax: () => 1000,
    });
  }

  /** Registers the schema, and returns the encoder of its plain values. */
  encoder(schemaType: StoredSchema["source"]["schemaType"], schema: string | object): (plain: unknown) => Buffer {
    const text = typeof schema === "string" ? schema : JSON.stringify(schema);
    const source = { schemaType, schema: text, references: [], dependencies: new Map() };
    const { encoder, prefix } = createSchemaWriter({ id: this.schemas.push(source), guid: undefined, source });
    return (plain) => Buffer.from(encoder.encode(plain, prefix, new SlabAllocator()));
  }

  /** Adds the records to the topic, and commits everything that the table lacks. */
  async send(...records: readonly (SentRecord | string)[]): Promise<void> {
    for (const record of records) this.#add(typeof record === "string" ? { value: record } : record);
    const ranges = new Map(
      Array.from(this.#partitions, (all = [], index) => [index, { start: 0, end: all.length, leaderEpoch: 0 }]),
    );
    for (;;) {
      const version = (await this.#versions.load()) ?? (await this.#versions.create(this.#empty()));
      const progress = computeTableProgress(partitionPositionsOf(version.metadata), ranges, new Map());
      if (progress.behind.size === 0) return;
      if ((await this.#appender.append(version, progress)) === undefined) throw new Error("a commit made no progress");
    }
  }

  #add({ key = null, value, headers, partition = 0, timestamp = 1000 }: SentRecord): void {
    const bytes = (text: Bytes) => (text === null ? null : Buffer.from(text));
    const all = this.#partitions[partition] ?? [];
    const view = headers && {
      headers: Object.entries(headers).map(([name, text]) => ({ key: name, value: bytes(text) })),
    };
    const parts = { key: bytes(key), value: bytes(value), headers: view as RawRecord["headers"] };
    all.push({ offset: all.length, timestamp, timestampType: "create", leaderEpoch: 0, ...parts });
    this.#partitions[partition] = all;
  }

  #empty(): TableMetadata {
    const { isLatest = false, mapping = 2 } = this.#options;
    const owner = { uuid: "u", topic: memoryTableTopic, topicId: "1", location: this.#versions.location, nowMs: 0 };
    return createTableMetadata({
      ...owner,
      isLatest,
      mapping,
      columns: initialColumns.columns,
      lastColumnId: initialColumns.lastId,
    });
  }

  async #read(from: ReadonlyMap<number, { readonly offset: number }>, how: TopicReadOptions): Promise<TopicReadResult> {
    const { scans = true, recordsMax = Number.POSITIVE_INFINITY } = this.#options;
    const records: DecodedRecord[] = [];
    const offsets = new Map<number, number>();
    for (const [partition, { offset }] of from) {
      const part = this.#partitions[partition]?.slice(offset, offset + recordsMax) ?? [];
      for (const record of part) {
        if (scans && how.scan?.(partition, record) === true) this.scanned++;
        else records.push(how.decoder.decode(partition, record));
      }
      offsets.set(partition, offset + part.length);
    }
    return { records, offsets, gapEnds: new Map() };
  }

  async metadata(): Promise<TableMetadata> {
    return (await this.#versions.load())?.metadata ?? this.#empty();
  }

  /** The types of the records' fields, by name. */
  async columns(): Promise<Record<string, string>> {
    const own = summarizeColumns(await this.metadata()).filter(({ name }) => !name.startsWith("kafka_"));
    return Object.fromEntries(own.map(({ name, type }) => [name, type]));
  }

  /** The cells that are not null, by partition and offset. Of the columns that every table has, `kafka_unfit` and `more`. */
  async rows(...more: readonly string[]): Promise<Record<string, Cell>[]> {
    const [{ warehouse }, metadata] = [this.store, await this.metadata()];
    const columns = currentSchema(metadata).fields;
    const manifests = await readCurrentManifests(warehouse, metadata);
    const deleted = await readDeletedRows(warehouse, manifests);
    const rows: Record<string, Cell>[] = [];
    for (const { data_file: file } of manifests
      .filter((each) => !isDeleteManifest(each))
      .flatMap(({ entries }) => entries))
      for (const cells of readLiveRows(await warehouse.read(file.file_path), columns, deleted?.get(file.file_path)))
        for (const row of cells[0]?.keys() ?? [])
          rows.push(Object.fromEntries(columns.map(({ name }, index) => [name, cells[index]?.[row] ?? null])));
    const order = (row: Record<string, Cell>) => Number(row.kafka_partition) * 1e9 + Number(row.kafka_offset);
    const shown = columns.filter(
      (column) => !isKafkaMetadataColumn(column) || ["kafka_unfit", ...more].includes(column.name),
    );
    return rows
      .sort((one, other) => order(one) - order(other))
      .map((row) =>
        Object.fromEntries(shown.flatMap(({ name }) => (row[name] === null ? [] : [[name, row[name] ?? null]]))),
      );
  }

  /** Resolves to the number of files that were merged. */
  merge(): Promise<number> {
    const { random, clock } = this.#world;
    return mergeDataFiles({
      warehouse: this.store.warehouse,
      versions: this.#versions,
      random,
      clock: { ...clock, nowMs: () => 1, defer: (next) => next() },
      exclusively: (work) => work(),
    });
  }
}

export const tableWarningsOf = (metadata: TableMetadata): string[] =>
  tableProblemsOf(metadata).flatMap(({ details }) => details);
