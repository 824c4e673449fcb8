/**
 * The offsets of a sink, in the database itself: rows and offsets are committed in one transaction, so each record is
 * written exactly once.
 */
import type { ISql } from "postgres";
import type { PartitionOffset, SinkPartition, SinkRecord } from "../../connector/index.ts";

const offsetsTable = "samsa_connect_offsets";
const table = offsetsTable;

const nameOf = ({ originalTopic, partition }: SinkRecord): string => `${partition} ${originalTopic}`;

const exists = async (sql: ISql): Promise<boolean> =>
  (await sql.unsafe("SELECT WHERE to_regclass($1) IS NOT NULL", [table])).length > 0;

export class SinkOffsetsTable {
  readonly #connector: string;

  constructor(connector: string) {
    this.#connector = connector;
  }

  async create(sql: ISql): Promise<void> {
    // CREATE TABLE IF NOT EXISTS needs a privilege also if the table exists.
    if (await exists(sql)) return;
    await sql.unsafe(
      `CREATE TABLE IF NOT EXISTS ${table}
         (connector text, topic text, partition int, topic_id text NOT NULL, next_offset bigint NOT NULL,
          PRIMARY KEY (connector, topic, partition))`,
    );
  }

  /** `partitions`: undefined for all. */
  async delete(sql: ISql, partitions: readonly Omit<PartitionOffset, "offset">[] | undefined): Promise<void> {
    if (!(await exists(sql))) return;
    await sql.unsafe(
      `DELETE FROM ${table} WHERE connector = $1 AND ($2::text::jsonb = 'null' OR $2::text::jsonb ? (partition || ' ' || topic))`,
      [this.#connector, JSON.stringify(partitions?.map(({ topic, partition }) => `${partition} ${topic}`) ?? null)],
    );
  }

  async read(sql: ISql, partitions: readonly SinkPartition[]): Promise<PartitionOffset[]> {
    const idOf = new Map(partitions.map(({ topic, partition, topicId }) => [`${partition} ${topic}`, topicId]));
    const stored = await sql.unsafe<(PartitionOffset & { readonly topicId: string })[]>(
      `SELECT topic, partition, topic_id AS "topicId", next_offset::float8 AS offset FROM ${table} WHERE connector = $1`,
      [this.#connector],
    );
    return stored.filter(({ topic, partition, topicId }) => idOf.get(`${partition} ${topic}`) === topicId);
  }

  /**
   * Locks the partitions and returns the records that are not written yet. Another task may have written some of them
   * since it took over.
   */
  async unwritten(sql: ISql, records: readonly SinkRecord[]): Promise<readonly SinkRecord[]> {
    const next = new Map<string, number>();
    const partitions = new Map(records.map((record) => [nameOf(record), record]));
    // Always in the same order, so that two tasks do not wait for each other.
    for (const [name, { originalTopic, partition, topicId }] of [...partitions].toSorted(([a], [b]) =>
      a < b ? -1 : 1,
    )) {
      const [row] = await sql.unsafe<{ offset: number }[]>(
        `INSERT INTO ${table} VALUES ($1, $2, $3, $4, 0) ON CONFLICT (connector, topic, partition)
           DO UPDATE SET next_offset = CASE ${table}.topic_id WHEN $4 THEN ${table}.next_offset ELSE 0 END, topic_id = $4
           RETURNING next_offset::float8 AS offset`,
        [this.#connector, originalTopic, partition, topicId],
      );
      next.set(name, row?.offset ?? 0);
    }
    return records.filter((record) => record.offset >= (next.get(nameOf(record)) ?? 0));
  }

  /** A task whose worker was frozen may store earlier offsets than its successor. */
  async store(sql: ISql, records: readonly SinkRecord[]): Promise<void> {
    const ends = new Map(records.map((record) => [nameOf(record), record]));
    for (const { originalTopic, partition, offset } of ends.values()) {
      await sql.unsafe(
        `UPDATE ${table} SET next_offset = greatest(next_offset, $4) WHERE connector = $1 AND topic = $2 AND partition = $3`,
        [this.#connector, originalTopic, partition, offset + 1],
      );
    }
  }
}
