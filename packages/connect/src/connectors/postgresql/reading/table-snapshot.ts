/** Reads the rows that tables have at one moment. */
import { quoteIdentifier } from "@samsa/env";
import type { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import { findRootTable, formatTableName, listColumns, quoteTableName } from "../catalog/table-catalog.ts";
import { isTableGone, type Queries, quoteLiteral } from "../connections/statements.ts";
import type { PostgresTransaction } from "../connections/transaction.ts";
import { parseLsn } from "../lsn.ts";
import type { PgoutputTuple } from "../pgoutput.ts";
import type { ChangeOrigin } from "../records/change-records.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { readPublicationRowFilter } from "../replication/publication.ts";
import type { DiscoveredTable } from "./table-discovery.ts";
import type { CatalogTableMappings } from "./table-mappings.ts";

const batchBytesMax = 4 * 1024 * 1024;

/** In the order in which they are written. */
export type SnapshotEntry =
  | { readonly type: "truncate"; readonly shape: PostgresTableMapping; readonly origin: ChangeOrigin }
  | {
      readonly type: "rows";
      readonly shape: PostgresTableMapping;
      /** At least one. */
      readonly tuples: readonly PgoutputTuple[];
      /** The indexes of the columns by which the rows are sorted. */
      readonly order: readonly number[];
      readonly origin: ChangeOrigin;
    }
  | {
      readonly type: "end";
      readonly table: string;
      readonly shape: PostgresTableMapping;
      readonly origin: ChangeOrigin;
    };

type Rows = Extract<SnapshotEntry, { type: "rows" }>;

export interface SnapshotContext {
  /** Sees the current state of the database. */
  readonly database: Queries;
  readonly shapes: CatalogTableMappings;
  readonly rowsMax: number;
  readonly meter?: SnapshotMeter;
  /** If it is given, rows have the order of their primary key, and begin after the returned one. */
  lastKeyOf?(table: DiscoveredTable): readonly string[] | undefined;
  /** Whether the topic may have earlier rows that this snapshot does not replace. */
  needsTruncate(shape: PostgresTableMapping): Promise<boolean>;
}

export class TableSnapshot {
  /** `pg_current_snapshot()`: the transactions that the rows contain. */
  readonly visible: string;
  /** Transactions that commit behind this position are not contained. */
  readonly untilLsn: bigint;
  readonly #transaction: PostgresTransaction;
  readonly #origin: Omit<ChangeOrigin, "snapshot">;

  private constructor(transaction: PostgresTransaction, moment: { visible: string; untilLsn: bigint; us: bigint }) {
    const { visible, untilLsn, us: committedUs } = moment;
    this.#transaction = transaction;
    this.visible = visible;
    this.untilLsn = untilLsn;
    const transactionId = Number(BigInt.asUintN(32, BigInt(visible.split(":")[1] ?? 0)));
    this.#origin = { committedUs, transactionId, lsn: untilLsn, lastCommitLsn: undefined };
  }

  /** `transaction`: one that has not run a query yet. */
  static async begin(transaction: PostgresTransaction): Promise<TableSnapshot> {
    // The first statement decides what the transaction sees; the position is read after that.
    const [moment] = await transaction.query<{ visible: string; lsn: string; us: string }>(
      `SELECT s::text AS visible, pg_current_wal_insert_lsn()::text AS lsn,
              (extract(epoch FROM clock_timestamp()) * 1000000)::int8::text AS us
         FROM pg_current_snapshot() s`,
    );
    if (moment === undefined) throw new Error("PostgreSQL returned no row for pg_current_snapshot()");
    const { visible, lsn, us } = moment;
    return new TableSnapshot(transaction, { visible, untilLsn: parseLsn(lsn), us: BigInt(us) });
  }

  /**
   * A table that was altered since the snapshot's start gets no entry. One row is held back until it is known whether it
   * is the last one, since Debezium marks it.
   */
  async *read(tables: readonly DiscoveredTable[], reading: SnapshotContext): AsyncGenerator<readonly SnapshotEntry[]> {
    let held: Rows | undefined;
    let behindHeld: SnapshotEntry[] = [];
    let isFirst = true;
    const release = (mark: ChangeOrigin["snapshot"]): SnapshotEntry[] => {
      const others = behindHeld;
      behindHeld = [];
      if (held === undefined) return others;
      const snapshot = mark !== "last" && isFirst ? "first" : mark;
      isFirst = false;
      return [{ ...held, origin: { ...held.origin, snapshot } }, ...others];
    };
    this.#transaction.send("SAVEPOINT unlocked");
    for (const table of tables) {
      const shape = await this.#lock(table, reading);
      if (shape !== undefined) {
        if (await reading.needsTruncate(shape)) {
          behindHeld.push({ type: "truncate", shape, origin: { ...this.#origin, snapshot: "true" } });
        }
        let isFirstOfTable = true;
        const order = reading.lastKeyOf === undefined ? [] : await this.#primaryKeyOf(shape);
        for await (const batch of await this.#rowsOf(table, shape, order, reading)) {
          const entries: SnapshotEntry[] = [];
          // The first and the last row can get a mark of their own.
          const second = isFirstOfTable && batch.length > 1 ? 1 : 0;
          for (const tuples of [batch.slice(0, second), batch.slice(second, -1), batch.slice(-1)]) {
            if (tuples.length === 0) continue;
            for (const entry of release(isFirstOfTable ? "last_in_data_collection" : (held?.origin.snapshot ?? "true")))
              entries.push(entry);
            const snapshot = isFirstOfTable ? "first_in_data_collection" : "true";
            held = { type: "rows", shape, tuples, order, origin: { ...this.#origin, snapshot } };
            isFirstOfTable = false;
          }
          reading.meter?.add(formatTableName(table), batch.length);
          yield entries;
        }
        behindHeld.push({
          type: "end",
          table: formatTableName(table),
          shape,
          origin: { ...this.#origin, snapshot: "true" },
        });
      }
      reading.meter?.finish(formatTableName(table));
      // Releases the lock, so that the table can be altered while the others are read.
      await this.#transaction.query("ROLLBACK TO SAVEPOINT unlocked");
    }
    yield release("last");
  }

  /** Returns undefined if the table was altered. A table that was rewritten looks empty to an older snapshot. */
  async #lock(
    table: DiscoveredTable,
    { database, shapes }: SnapshotContext,
  ): Promise<PostgresTableMapping | undefined> {
    try {
      // LOCK needs a privilege for the whole table. A query takes the same lock, also of all partitions.
      const from = fromOf(table);
      await this.#transaction.query(
        table.deniedColumns === null ? `LOCK ${from} IN ACCESS SHARE MODE` : `SELECT FROM ${from} LIMIT 0`,
      );
    } catch (error) {
      if (isTableGone(error)) return undefined;
      throw error;
    }
    const [then, now] = await Promise.all([definitionOf(this.#transaction, table), definitionOf(database, table)]);
    if (JSON.stringify(then) !== JSON.stringify(now)) return undefined;
    const current = await findRootTable(database, table.id);
    if (current?.id !== table.id || formatTableName(current) !== formatTableName(table) || current.hidesRows)
      return undefined;
    return shapes.ofCatalog(table, now.columns);
  }

  /** In the order of its index. Empty for the operators of an extension, which can be outside the search path. */
  async #primaryKeyOf({ tableId, columns, hasCustomKey, keySchema }: PostgresTableMapping): Promise<number[]> {
    const key = await this.#transaction.query<{ position: number; isBuiltIn: boolean }>(
      `SELECT position, opcnamespace = 'pg_catalog'::regnamespace AS "isBuiltIn"
       FROM pg_index, unnest(indkey::int2[], indclass::oid[]) WITH ORDINALITY k (position, class, n)
       JOIN pg_opclass c ON c.oid = class WHERE indrelid = $1::text::oid AND indisprimary ORDER BY n`,
      [String(tableId)],
    );
    const order = key.map(({ position, isBuiltIn }) =>
      columns.findIndex(({ current }) => isBuiltIn && current?.position === position),
    );
    return hasCustomKey || keySchema === undefined || order.includes(-1) ? [] : order;
  }

  async #rowsOf(
    table: DiscoveredTable,
    shape: PostgresTableMapping,
    order: readonly number[],
    { rowsMax, lastKeyOf, meter }: SnapshotContext,
  ): Promise<AsyncIterable<readonly PgoutputTuple[]>> {
    const isNeeded = (index: number): boolean =>
      shape.identity.length === 0 || shape.identity.includes(index) || order.includes(index);
    const columns = shape.columns.map(({ name, codec }, index) =>
      codec || isNeeded(index) ? quoteIdentifier(name) : "NULL",
    );
    const filter = await readPublicationRowFilter(this.#transaction, table, table.published);
    const key = order.map((index) => columns[index]).join(", ");
    const last = lastKeyOf?.(table);
    const rest = last?.length === order.length ? ` AND (${key}) > (${last.map(quoteLiteral).join(", ")})` : "";
    const query = `SELECT ${columns.join(", ")} FROM ${fromOf(table)} WHERE (${filter})${rest}${key && ` ORDER BY ${key}`}`;
    if (meter !== undefined && (rest !== "" || filter !== "true")) {
      const [plan] = await this.#transaction.query<{ "QUERY PLAN": string }>(`EXPLAIN ${query}`);
      meter.expect(
        formatTableName(table),
        Number(/ rows=(\d+) width=\d+\)$/.exec(plan?.["QUERY PLAN"] ?? "")?.[1] ?? 0),
      );
    }
    return this.#transaction.copy(query, { rowsMax, bytesMax: batchBytesMax });
  }
}

/** Tables that inherit from this one are read by themselves. */
const fromOf = (table: DiscoveredTable): string => `${table.isPartitioned ? "" : "ONLY "}${quoteTableName(table)}`;

/** The files and columns of a table and its partitions, as the connection's snapshot sees them. */
async function definitionOf(database: Queries, { id }: DiscoveredTable) {
  const files = await database.query(
    `WITH RECURSIVE tree (id) AS (SELECT $1::text::oid UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = id)
     SELECT relname, relnamespace, relfilenode FROM pg_class JOIN tree ON oid = id ORDER BY oid`,
    [String(id)],
  );
  return { files, columns: await listColumns(database, [id]) };
}
