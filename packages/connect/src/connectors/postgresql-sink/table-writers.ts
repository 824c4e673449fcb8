/** Which topics have written to a table. A truncate record must not delete the rows of another topic. */
import type { Kafka } from "@samsa/client";
import { RecordRefused } from "../../connector/index.ts";
import { memoize } from "../../connector/memoize.ts";
import { hasMergedTables, mergedTablesReason, type RowChange } from "../../connector/rows/row-change.ts";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { Queries } from "../postgresql/connections/statements.ts";
import type { PipelinedQueries } from "../postgresql/connections/transaction.ts";
import { tableNameCollision } from "../row-names/collisions.ts";
import { tableExists } from "./target-columns.ts";

const table = "samsa_connect_tables";

interface TableWritersOptions {
  /** That of the tables' names. */
  readonly format: string;
  /** The setting `tables.merge`. */
  readonly isMerged: boolean;
}

/** Returns the topics that are known to have written to a table. */
export async function readTableWriters(sql: Queries, target: TableName): Promise<string[]> {
  if (!(await tableExists(sql, table))) return [];
  const query = `SELECT topic FROM ${table} WHERE target = $1`;
  return (await sql.query<{ topic: string }>(query, [quoteTableName(target)])).map(({ topic }) => topic);
}

export class TableWriters {
  /** False if the user may not create the table, which earlier versions did not need. */
  #isAvailable = false;
  /** The topics of each table. */
  readonly #stored = new Map<string, Set<string>>();
  readonly #kafka: Kafka;
  readonly #options: TableWritersOptions;

  constructor(kafka: Kafka, options: TableWritersOptions) {
    this.#kafka = kafka;
    this.#options = options;
  }

  async create(sql: Queries): Promise<void> {
    const [found] = await sql.query<{ isUsable: boolean | null; mayCreate: boolean }>(
      `SELECT has_table_privilege(to_regclass($1), 'SELECT') AND has_table_privilege(to_regclass($1), 'INSERT') AS "isUsable",
              has_schema_privilege(current_schema(), 'CREATE') AS "mayCreate"`,
      [table],
    );
    this.#isAvailable = found?.isUsable ?? found?.mayCreate === true;
    if (found?.isUsable !== null || !this.#isAvailable) return;
    await sql.query(`CREATE TABLE IF NOT EXISTS ${table} (target text, topic text, PRIMARY KEY (target, topic))`);
  }

  /** The transaction was rolled back. */
  forget(target: TableName): void {
    this.#stored.delete(quoteTableName(target));
  }

  /** Stores the topics of the changes. Throws RecordRefused for a truncate record that could delete other rows. */
  async admit(sql: PipelinedQueries, target: TableName, changes: readonly RowChange[]): Promise<void> {
    const stored = memoize(this.#stored, quoteTableName(target), () => new Set<string>());
    for (const topic of new Set(changes.map(({ record }) => record.originalTopic))) {
      if (!this.#isAvailable || stored.has(topic)) continue;
      const { format, isMerged } = this.#options;
      // A format that names one table merges on purpose. Even names with the topic collide if they are cut.
      const mayShare =
        isMerged || !/\$\{(?:table|topic)\}/.test(format) || changes.every(({ key }) => key === undefined);
      const owner = (mayShare ? undefined : await this.#firstTopicOf(sql, target)) ?? topic;
      if (owner !== topic) throw tableNameCollision(formatTableName(target), [owner, topic], "table.name.format");
      sql.send(`INSERT INTO ${table} VALUES ($1, $2) ON CONFLICT DO NOTHING`, [quoteTableName(target), topic]);
      stored.add(topic);
    }
    for (const change of changes) {
      const { isTruncate, record } = change;
      const problem = isTruncate ? await this.#problemOf(sql, target, change) : undefined;
      if (problem === undefined) continue;
      throw new RecordRefused(
        record,
        `the record deletes all earlier rows of its topic in ${formatTableName(target)}, but ${problem}. Delete these rows yourself, and move the connector's offset past the record`,
      );
    }
  }

  /** Returns the tables to which a topic is known to have written. */
  async filterWritten(sql: Queries, targets: readonly TableName[]): Promise<TableName[]> {
    if (!this.#isAvailable || targets.length === 0) return [];
    const rows = await sql.query<{ target: string }>(`SELECT target FROM ${table} WHERE $1::text::jsonb ? target`, [
      JSON.stringify(targets.map(quoteTableName)),
    ]);
    const written = new Set(rows.map(({ target }) => target));
    return targets.filter((target) => written.has(quoteTableName(target)));
  }

  async #problemOf(sql: Queries, target: TableName, change: RowChange): Promise<string | undefined> {
    const { originalTopic: topic, partition } = change.record;
    if (hasMergedTables(change, this.#options.format)) return mergedTablesReason;
    if (!this.#isAvailable) return `the user may not create or use the table ${table}`;
    const other = await this.otherTopicOf(sql, target, topic);
    if (other !== undefined) return `the topic ${other} has written to that table, too`;
    // Records without a key are all in one partition, and partitions have no order among each other.
    const isUnordered = await this.#hasOtherPartitions(topic, partition);
    return isUnordered ? "its rows come from several partitions, in any order" : undefined;
  }

  /** The rows are never updated, so their positions have the order in which they were inserted. */
  async #firstTopicOf(sql: Queries, target: TableName): Promise<string | undefined> {
    const query = `SELECT topic FROM ${table} WHERE target = $1 ORDER BY ctid LIMIT 1`;
    const [first] = await sql.query<{ topic: string }>(query, [quoteTableName(target)]);
    return first?.topic;
  }

  async otherTopicOf(sql: Queries, target: TableName, topic: string): Promise<string | undefined> {
    if (!this.#isAvailable) return undefined;
    const [other] = await sql.query<{ topic: string }>(`SELECT topic FROM ${table} WHERE target = $1 AND topic <> $2`, [
      quoteTableName(target),
      topic,
    ]);
    return other?.topic;
  }

  /** Whether another partition has ever had records. The sink may not have read them yet. */
  async #hasOtherPartitions(topic: string, own: number): Promise<boolean> {
    const admin = this.#kafka.admin();
    const [described] = await admin.topics.describe([topic]);
    if (described?.error !== undefined) throw described.error;
    const others = (described?.partitions ?? []).flatMap((_, partition) =>
      partition === own ? [] : [{ topic, partition }],
    );
    const ends = await admin.records.offsets(others, "latest");
    return ends.some((end) => {
      if (end.error !== undefined) throw end.error;
      return end.offset !== 0;
    });
  }
}
