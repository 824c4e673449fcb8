/**
 * Gives the change events of a database's table the columns that the table has now. A connector does not write the rows
 * again after a rename, or for most new columns. Instead its newer events list the migration in their
 * header, and it makes sure that the topic has such an event.
 *
 * An instance serves one read of the topic from its start. Before the first event it looks up the topic's newest event,
 * because a schema of the program would refuse the older rows as they were written. Other topics cause no request.
 */
import type { Deadline } from "../cluster/deadline.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import type { Kafka } from "../kafka.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { TopicReader } from "../replay/topic-reader.ts";
import { type ColumnMigrations, migrateChangeEvent, noMigrations, parseColumnMigrations } from "./column-migrations.ts";

export interface MigratedEventsOptions {
  readonly kafka: Kafka;
  readonly topic: string;
  /** Returns the time limit for finding the newest event. */
  readonly deadline: () => Deadline;
  /** Called when an event has a further migration. The reader must then read the topic again, with a new instance. */
  readonly onMigration: () => void;
}

const eventStart = '{"before":';

function isChangeEvent({ value }: RawRecord): boolean {
  for (let at = 0; at < eventStart.length; at++) if (value?.[at] !== eventStart.charCodeAt(at)) return false;
  return true;
}

/** The search reads so many offsets before a partition's end, and goes back by this factor while it finds no event. */
const searchFactor = 16;

export class MigratedEvents {
  readonly #options: MigratedEventsOptions;
  /** By partition, the offset of the newest event that is known. */
  readonly #lastOffsets = new Map<number, number>();
  #newest:
    | { readonly partition: number; readonly timestamp: number; readonly migrations: ColumnMigrations }
    | undefined;
  /** Most events have the same header as the event before. */
  #lastHeader: { readonly bytes: Buffer; readonly migrations: ColumnMigrations } | undefined;
  #search: Promise<void> | "done" | undefined;

  constructor(options: MigratedEventsOptions) {
    this.#options = options;
  }

  /** If it returns a promise, `migrate` must wait for it. */
  prepare(record: RawRecord): Promise<void> | undefined {
    if (this.#search === "done" || !isChangeEvent(record)) return undefined;
    this.#search ??= this.#findNewest().then(() => {
      this.#search = "done";
    });
    return this.#search;
  }

  /** Returns the same record if it needs no change. */
  migrate(record: RawRecord, partition: number): RawRecord {
    if (!isChangeEvent(record)) return record;
    const before = this.#newest?.migrations;
    const own = this.#note(record, partition);
    const newest = this.#newest?.migrations ?? noMigrations;
    if (newest === noMigrations) return record;
    if (newest.id !== before?.id) this.#options.onMigration();
    return own.id === newest.id
      ? record
      : { ...record, value: Buffer.from(migrateChangeEvent(`${record.value}`, newest)) };
  }

  /** Only the newest header counts, because a former name can return as another column. Returns the event's own. */
  #note({ offset, timestamp, headers }: RawRecord, partition: number): ColumnMigrations {
    const header = headers?.headers.findLast(({ key }) => key === "samsa.types")?.value;
    if (header && !this.#lastHeader?.bytes.equals(header)) {
      const bytes = Buffer.from(header);
      this.#lastHeader = { bytes, migrations: parseColumnMigrations(bytes, this.#options.topic) };
    }
    const migrations = (header && this.#lastHeader?.migrations) || noMigrations;
    if (offset <= (this.#lastOffsets.get(partition) ?? -1)) return migrations;
    this.#lastOffsets.set(partition, offset);
    // Only timestamps order the events of different partitions.
    if (this.#newest === undefined || this.#newest.partition === partition || timestamp > this.#newest.timestamp)
      this.#newest = { partition, timestamp, migrations };
    return migrations;
  }

  /** A partition can end with tombstones, with markers of transactions, and with gaps from compaction. */
  async #findNewest(): Promise<void> {
    const { kafka, topic } = this.#options;
    const deadline = this.#options.deadline();
    const { partitions } = await kafka.cluster.topic(topic, deadline);
    const requested = partitions.map(({ partition }) => ({ topic, partition }));
    const list = (at: number) =>
      listOffsetsForTimestamp(kafka.cluster, requested, at, { isReadCommitted: true, deadline });
    const [firsts, ends] = await Promise.all([
      list(listOffsetsTimestamps.earliest),
      list(listOffsetsTimestamps.latest),
    ]);
    const starts = new Map(firsts.map(({ partition, offset }) => [partition, offset]));
    const unread = new Map(ends.map(({ partition, offset }) => [partition, offset]));
    for (let span = searchFactor; ; span *= searchFactor) {
      const ranges = new Map<number, OffsetRange>();
      for (const [partition, end] of unread) {
        const start = Math.max(starts.get(partition) ?? 0, end - span);
        if (start < end && !this.#lastOffsets.has(partition)) ranges.set(partition, { start, end });
        unread.set(partition, start);
      }
      if (ranges.size === 0) return;
      const ending = new AbortController();
      const reading = this.#noteRanges(ranges, ending.signal);
      await deadline.within(reading, `the last records of ${topic} were not read`).finally(() => ending.abort());
    }
  }

  async #noteRanges(ranges: Map<number, OffsetRange>, signal: AbortSignal): Promise<void> {
    const reader = new TopicReader(this.#options.kafka, this.#options.topic);
    for (const [partition, { start }] of ranges) reader.add(partition, start);
    for await (const { partition, records, nextOffset } of reader.read(signal)) {
      for (const record of records) if (isChangeEvent(record)) this.#note(record, partition);
      if (nextOffset >= (ranges.get(partition)?.end ?? 0)) ranges.delete(partition);
      if (ranges.size === 0) return;
    }
  }
}

interface OffsetRange {
  readonly start: number;
  readonly end: number;
}
