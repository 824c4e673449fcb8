/**
 * Finds a partition that the transaction which has created it may also have truncated. It gets no new file then, and
 * PostgreSQL sends no TRUNCATE if it is published through its parent.
 *
 * Invariant: the position passes that transaction only when a TRUNCATE is ruled out or a warning is stored.
 */
import { queryRowIfReadable, quoteIdentifier, quoteTableName, type TablePartition } from "../catalog/table-catalog.ts";
import { parseLsn } from "../lsn.ts";
import type { PgoutputChange, PgoutputTuple } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { truncatedNewPartitionWarning } from "../table-problems.ts";
import type { DiscoveredTable } from "./table-discovery.ts";
import type { TruncateChecksOptions } from "./truncate-checks.ts";

/** Subtransactions have later ids than their transaction. Ids wrap around, so very old ones look later, too. */
const subtransactionDistanceMax = 1_000_000;

/** The first row that the transaction has inserted into a partition. If it has survived, there was no later TRUNCATE. */
interface FirstRow {
  readonly tableId: number;
  /** The values that identify it, by the columns' names. */
  readonly values: readonly (readonly [name: string, text: PgoutputTuple[number]])[];
  /** A query has found it. That counts unless a change before this position has written it again. */
  foundAtLsn?: bigint;
  hasSurvived?: true;
  /** Withdraws the warning. */
  readonly event: string;
}

/** What one transaction has written to one table. */
interface Filling {
  readonly tableId: number;
  readonly transactionId: number;
  /** The partitions that it may have created, and how often it has announced each. */
  readonly announcements: Map<number, number>;
  /** By the partitions' ids. */
  readonly firstRows: Map<number, FirstRow>;
  /** The partition of the next change, if it has just been announced. */
  announced?: number | undefined;
  /** Those since the first announcement. A change does not name its partition. */
  inserts: number;
}

export class NewPartitionChecks {
  readonly #options: TruncateChecksOptions;
  /** Of the current transaction, by the table's id. */
  readonly #current = new Map<number, Filling>();
  #locked: Filling[] = [];
  /** The rows whose survival later changes can still prove. */
  readonly #watched = new Set<FirstRow>();

  constructor(options: TruncateChecksOptions) {
    this.#options = options;
  }

  get isDue(): boolean {
    return this.#current.size > 0;
  }

  noteAnnouncement(relationId: number, transactionId: number): void {
    const { relation, root } = this.#options.survey.surveyed(relationId) ?? {};
    if (root === undefined || !relation?.attachment) return;
    if ((Number(relation.attachment) - transactionId) >>> 0 >= subtransactionDistanceMax) return;
    const filling: Filling = this.#current.get(root.id) ?? {
      tableId: root.id,
      transactionId,
      announcements: new Map(),
      firstRows: new Map(),
      inserts: 0,
    };
    filling.announcements.set(relationId, (filling.announcements.get(relationId) ?? 0) + 1);
    filling.announced = relationId;
    this.#current.set(root.id, filling);
  }

  noteChange({ tableId, columns, identity }: PostgresTableMapping, change: PgoutputChange): void {
    for (const row of this.#watched) {
      const isRow = (tuple: PgoutputTuple | undefined): boolean =>
        row.tableId === tableId &&
        row.values.every(([name, text]) => tuple?.[columns.findIndex((each) => each.name === name)] === text);
      const after = "after" in change ? change.after : undefined;
      if (change.type !== "insert" && isRow(change.before ?? after)) this.#noteSurvival(row);
      else if (isRow(after)) this.#watched.delete(row);
    }
    const filling = this.#current.get(tableId);
    if (filling === undefined) return;
    const { announced, transactionId } = filling;
    filling.announced = undefined;
    if (change.type !== "insert") return;
    filling.inserts++;
    if (announced === undefined) return;
    const values = columns.flatMap(({ name }, index) =>
      identity.length === 0 || identity.includes(index) ? [[name, change.after[index]] as const] : [],
    );
    filling.firstRows.set(announced, { tableId, values, event: `${tableId}:survival:${announced}:${transactionId}` });
  }

  /** All transactions before `lsn` are read. */
  notePosition(lsn: bigint): void {
    for (const row of this.#watched) if (row.foundAtLsn !== undefined && lsn >= row.foundAtLsn) this.#noteSurvival(row);
  }

  async noteCommit(): Promise<void> {
    for (const filling of this.#current.values()) {
      for (const row of filling.firstRows.values()) this.#watched.add(row);
      await this.#check(filling);
    }
    this.#current.clear();
  }

  async retryLocked(): Promise<void> {
    for (const filling of this.#locked.splice(0)) await this.#check(filling);
  }

  #noteSurvival(row: FirstRow): void {
    row.hasSurvived = true;
    this.#watched.delete(row);
    this.#options.status.withdrawDifferences(row.event);
  }

  /** A partition is announced before its first row. After a TRUNCATE it is announced again, or has lost all its rows. */
  async #check(filling: Filling): Promise<void> {
    const { survey, status } = this.#options;
    const { tableId, transactionId, announcements, firstRows, inserts } = filling;
    const table = survey.readable.find(({ id }) => id === tableId);
    if (table === undefined) return;
    const unlocked = `${tableId}:unlocked:${transactionId}`;
    const warnings: [text: string, unless: string][] = [];
    let found = 0;
    for (const partition of table.published?.hiddenPartitions.filter(({ id }) => announcements.has(id)) ?? []) {
      const warning = truncatedNewPartitionWarning(table, partition);
      const first = firstRows.get(partition.id);
      const result = await this.#findRows(table, partition, filling);
      if (result === "locked") {
        this.#locked.push(filling);
        return status.addDifference(warning, unlocked);
      }
      const [own = "0", lsn] = result ?? [];
      found += Number(own);
      if (first !== undefined && lsn) first.foundAtLsn = parseLsn(lsn);
      const isTraceless = announcements.get(partition.id) === 1 && partition.isAnnouncedAfterTruncate;
      if (isTraceless && (own !== "0" || first?.hasSurvived)) continue;
      warnings.push([warning, isTraceless && first !== undefined ? first.event : `${tableId}:partition`]);
    }
    if (found < inserts) for (const [text, unless] of warnings) status.addDifference(text, unless);
    status.withdrawDifferences(unlocked);
    for (const row of firstRows.values())
      if (found >= inserts || !warnings.some(([, unless]) => unless === row.event)) this.#watched.delete(row);
  }

  /** Returns how many rows of the transaction the partition has, and the current position if the first one is there. */
  async #findRows(table: DiscoveredTable, partition: TablePartition, { transactionId, firstRows }: Filling) {
    const values = firstRows.get(partition.id)?.values ?? [];
    const isFirst = values.map(([name], index) => `concat(${quoteIdentifier(name)}) = $${index + 3}::text`);
    const query = (rows: string) =>
      queryRowIfReadable(
        this.#options.database,
        `SELECT count(*) FILTER (WHERE xmin = $1::text::xid OR xmin = $2::text::xid),
                CASE WHEN bool_or(${isFirst.join(" AND ") || "false"}) THEN pg_current_wal_insert_lsn() END FROM ${rows}`,
        [String(transactionId), String(partition.attachment), ...values.map(([, text]) => text ?? "")],
      );
    const result = await query(quoteTableName(partition));
    if (result !== undefined || !partition.isAnnouncedAfterTruncate || table.partitionsWithoutWal.length > 0)
      return result;
    // Often only the table is granted. That query visits all partitions, so it reads only their first pages.
    return query(`${quoteTableName(table)} WHERE tableoid = ${partition.id} AND ctid < '(1,0)'`);
  }
}
