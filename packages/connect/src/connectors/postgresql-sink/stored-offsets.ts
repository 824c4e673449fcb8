/**
 * The offsets of a sink, in the database itself: rows and offsets are committed in one transaction, so each record is
 * written exactly once.
 *
 * The row with the partition -1 - P has the last record of the partition P as its `topic_id`. A column for it could only
 * be added by the table's owner.
 */
import { formatTopicPartition } from "@samsa/client/internals";
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import type { PartitionOffset, SinkPartition, SinkRecord } from "../../connector/index.ts";
import type { Queries } from "../postgresql/connections/statements.ts";
import type { PipelinedQueries } from "../postgresql/connections/transaction.ts";
import {
  formatLastRecord,
  isLastRecordLost,
  lostRecordProblem,
  type SinkTopicAccess,
  type StoredSinkOffset,
} from "./lost-records.ts";
import { tableExists } from "./target-columns.ts";

const table = "samsa_connect_offsets";
const describeTimeoutMs = 30_000;
const storedColumns = `topic, partition, next_offset::float8 AS offset,
  (SELECT l.topic_id FROM ${table} l
    WHERE (l.connector, l.topic, l.partition) = (${table}.connector, ${table}.topic, -1 - ${table}.partition)) AS "lastRecord"`;

const nameOf = ({ originalTopic, partition }: SinkRecord): string => `${partition} ${originalTopic}`;

const lastOfEachPartition = (records: readonly SinkRecord[]): Iterable<SinkRecord> =>
  new Map(records.map((record) => [nameOf(record), record])).values();

/** `partitions`: undefined for all. */
export async function deleteSinkOffsets(
  sql: Queries,
  connector: string,
  partitions: readonly Omit<PartitionOffset, "offset">[] | undefined,
): Promise<void> {
  if (!(await tableExists(sql, table))) return;
  await sql.query(
    `DELETE FROM ${table} WHERE connector = $1 AND ($2::text::jsonb = 'null' OR $2::text::jsonb ? (greatest(partition, -1 - partition) || ' ' || topic))`,
    [connector, JSON.stringify(partitions?.map(({ topic, partition }) => `${partition} ${topic}`) ?? null)],
  );
}

export class SinkOffsetsTable {
  readonly #connector: string;
  readonly #topics: SinkTopicAccess;
  readonly #report: RaiseProblem;
  /** The offsets that the database is known to have had, by "topic-partition". */
  readonly #acknowledged = new Map<string, PartitionOffset>();

  constructor(connector: string, topics: SinkTopicAccess, report: RaiseProblem) {
    this.#connector = connector;
    this.#topics = topics;
    this.#report = report;
  }

  async create(sql: Queries): Promise<void> {
    // CREATE TABLE IF NOT EXISTS needs a privilege also if the table exists.
    if (!(await tableExists(sql, table)))
      await sql.query(
        `CREATE TABLE IF NOT EXISTS ${table}
         (connector text, topic text, partition int, topic_id text NOT NULL, next_offset bigint NOT NULL,
          PRIMARY KEY (connector, topic, partition))`,
      );
  }

  async read(sql: Queries, partitions: readonly SinkPartition[]): Promise<PartitionOffset[]> {
    const idOf = new Map(partitions.map(({ topic, partition, topicId }) => [`${partition} ${topic}`, topicId]));
    const stored = await sql.query<StoredSinkOffset>(
      `SELECT ${storedColumns}, topic_id AS "topicId" FROM ${table} WHERE connector = $1`,
      [this.#connector],
    );
    const written = partitions.filter(this.#topics.writtenPartitions.has);
    const current = stored.filter(({ topic, partition, topicId }) => idOf.get(`${partition} ${topic}`) === topicId);
    const own = current.filter(({ offset }) => offset > 0);
    const committed = own.length + written.length === 0 ? [] : await this.#topics.committedOffsets();
    // A group that was deleted or reset gets the records again.
    const continued = new Set(committed.filter(({ offset }) => offset > 0).map(formatTopicPartition));
    const expected = written.map(formatTopicPartition).filter((name) => continued.has(name));
    const found = new Set(current.map(formatTopicPartition));
    this.#reportMissing(expected.filter((name) => !found.has(name)));
    const valid: PartitionOffset[] = [];
    for (const each of own) {
      // The group's offset is lost together with the records.
      const isCommitted = committed.some(
        ({ topic, partition, offset }) => topic === each.topic && partition === each.partition && offset >= each.offset,
      );
      if (isCommitted || !(await this.#resetIfLost(sql, each))) valid.push(each);
    }
    for (const each of valid) this.#acknowledge(each);
    return valid;
  }

  /** Returns the offsets of all partitions; undefined if another transaction has the lock. */
  async lockTopic(
    sql: Queries,
    { topic, topicId }: Required<Omit<SinkPartition, "partition">>,
  ): Promise<Map<number, number> | undefined> {
    const [lock] = await sql.query<{ isHeld: boolean }>(
      `SELECT pg_try_advisory_xact_lock(hashtext($1), hashtext($2)) AS "isHeld"`,
      [this.#connector, topic],
    );
    if (!lock?.isHeld) return undefined;
    const stored = await sql.query<PartitionOffset>(
      `SELECT partition, next_offset::float8 AS offset FROM ${table}
        WHERE connector = $1 AND topic = $2 AND topic_id = $3 AND next_offset > 0`,
      [this.#connector, topic, topicId],
    );
    return new Map(stored.map(({ partition, offset }) => [partition, offset]));
  }

  /** The next step must not read the records again that were dropped or refused. */
  skipTo(sql: PipelinedQueries, { topic, partition, topicId = "", offset }: PartitionOffset): void {
    sql.send(
      `INSERT INTO ${table} VALUES ($1, $2, $3, $4, $5) ON CONFLICT (connector, topic, partition)
         DO UPDATE SET topic_id = $4, next_offset = $5 WHERE ${table}.topic_id <> $4 OR ${table}.next_offset < $5`,
      [this.#connector, topic, partition, topicId, offset],
    );
  }

  onCommitted(records: readonly SinkRecord[]): void {
    for (const { originalTopic: topic, topicId, partition, offset } of lastOfEachPartition(records))
      this.#acknowledge({ topic, topicId, partition, offset: offset + 1 });
  }

  #acknowledge(stored: PartitionOffset): void {
    const name = formatTopicPartition(stored);
    if (this.#acknowledged.get(name)?.topicId !== stored.topicId) this.#topics.writtenPartitions.add(stored);
    this.#acknowledged.set(name, stored);
  }

  forget(partitions: readonly Omit<PartitionOffset, "offset">[]): void {
    for (const each of partitions) this.#acknowledged.delete(formatTopicPartition(each));
  }

  /**
   * The client reconnects without an error, also to a server that has lost commits. A restarted task repeats them. All
   * partitions are checked, because a quiet one may get no further batch.
   */
  async requireAcknowledged(sql: PipelinedQueries): Promise<void> {
    if (this.#acknowledged.size === 0) return;
    const acknowledged = Array.from(this.#acknowledged, ([name, { topic, partition, topicId, offset }]) => ({
      name,
      topic,
      partition,
      topic_id: topicId,
      next: offset,
    }));
    const behind = await sql.expectNoRows<{ name: string; isMissing: boolean }>(
      `SELECT name, next_offset IS NULL AS "isMissing"
         FROM jsonb_to_recordset($2::text::jsonb) AS known (name text, topic text, partition int, topic_id text, next bigint)
         LEFT JOIN (SELECT * FROM ${table} WHERE connector = $1) stored USING (topic, partition, topic_id)
        WHERE next_offset IS NULL OR next_offset < known.next`,
      [this.#connector, JSON.stringify(acknowledged)],
    );
    const missing = behind.flatMap(({ name, isMissing }) => (isMissing && this.#acknowledged.get(name)) || []);
    // Another task may have written a step of the view that has the name now.
    if (missing.length > 0) this.forget(await this.#topics.ofDeletedTopics(missing, describeTimeoutMs));
    this.#reportMissing(missing.map(formatTopicPartition).filter((name) => this.#acknowledged.has(name)));
    const lost = behind.find(({ isMissing }) => !isMissing);
    if (lost !== undefined)
      throw new Error(`The database has lost committed records of ${lost.name}. They are written again.`);
  }

  #reportMissing(missing: readonly string[]): void {
    for (const name of missing) this.#acknowledged.delete(name);
    if (missing.length > 0)
      this.#report(
        createProblem(
          "target-lost",
          "",
          `The database has lost the offset of ${missing.toSorted().join(", ")}, as after a failover or a restore, so its tables may lack rows. Stop the connector, reset the offsets of these partitions, and resume it.`,
        ),
      );
  }

  async #resetIfLost(sql: Queries, stored: StoredSinkOffset): Promise<boolean> {
    if (!(await isLastRecordLost(this.#topics, stored))) return false;
    await this.#topics.confirmOwnership();
    this.#report(lostRecordProblem(stored));
    this.forget([stored]);
    await sql.query(
      `UPDATE ${table} SET next_offset = 0 WHERE connector = $1 AND topic = $2 AND partition = $3 AND next_offset = $4`,
      [this.#connector, stored.topic, stored.partition, stored.offset],
    );
    return true;
  }

  /**
   * Locks the partitions and returns the records that are not written yet. Another task may have written some of them
   * since it took over.
   */
  async unwritten(sql: PipelinedQueries, records: readonly SinkRecord[]): Promise<readonly SinkRecord[]> {
    const next = new Map<string, number>();
    // The first record of a partition has its lowest offset.
    const partitions = new Map(records.toReversed().map((record) => [nameOf(record), record]));
    // Always in the same order, so that two tasks do not wait for each other.
    for (const [name, { originalTopic, partition, topicId, offset }] of [...partitions].toSorted(([a], [b]) =>
      a < b ? -1 : 1,
    )) {
      sql.send(
        `INSERT INTO ${table} VALUES ($1, $2, $3, $4, 0) ON CONFLICT (connector, topic, partition)
           DO UPDATE SET next_offset = CASE ${table}.topic_id WHEN $4 THEN ${table}.next_offset ELSE 0 END, topic_id = $4`,
        [this.#connector, originalTopic, partition, topicId],
      );
      const [row] = await sql.expectNoRows<StoredSinkOffset>(
        `SELECT ${storedColumns} FROM ${table} WHERE connector = $1 AND topic = $2 AND partition = $3 AND next_offset > $4`,
        [this.#connector, originalTopic, partition, offset],
      );
      if (row !== undefined && !(await this.#resetIfLost(sql, row))) next.set(name, row.offset);
    }
    if (next.size === 0) return records;
    return records.filter((record) => record.offset >= (next.get(nameOf(record)) ?? 0));
  }

  /** A task whose worker was frozen may store earlier offsets than its successor. */
  store(sql: PipelinedQueries, records: readonly SinkRecord[]): void {
    for (const record of lastOfEachPartition(records)) {
      const { originalTopic, partition, offset } = record;
      sql.send(
        `WITH moved AS (UPDATE ${table} SET next_offset = $4
           WHERE connector = $1 AND topic = $2 AND partition = $3 AND next_offset < $4 RETURNING partition)
         INSERT INTO ${table} SELECT $1, $2, -1 - partition, $5, 0 FROM moved
           ON CONFLICT (connector, topic, partition) DO UPDATE SET topic_id = $5`,
        [this.#connector, originalTopic, partition, offset + 1, formatLastRecord(record)],
      );
    }
  }
}
