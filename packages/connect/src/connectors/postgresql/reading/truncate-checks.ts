/**
 * Compares a table with the changes that followed its TRUNCATE.
 *
 * Surveys find changes that PostgreSQL does not send by the table's new files. A TRUNCATE gives it new files, too, and
 * its transaction can also truncate a partition or change the table while it is unlogged. So the rows decide about all
 * files that surveys see until they are counted.
 *
 * Invariant: the position passes the TRUNCATE's transaction only when the rows are equal or a warning is stored. Later
 * changes can still explain the difference.
 */
import type { SourceProblemReporter } from "../../source-status.ts";
import { findRootTable, isTableEmpty, queryRowIfReadable, quoteTableName } from "../catalog/table-catalog.ts";
import type { PostgresDatabase } from "../connections/database.ts";
import { parseLsn } from "../lsn.ts";
import type { PgoutputChange } from "../pgoutput.ts";
import { readPublicationRowFilter } from "../replication/publication.ts";
import { SnapshotVisibility } from "../snapshot-visibility.ts";
import { changedAfterTruncateWarning } from "../table-problems.ts";
import type { DiscoveredTable, TableDiscovery } from "./table-discovery.ts";

const addedRows = { insert: 1, update: 0, delete: -1 } as const;

interface RowCounts {
  readonly all: number;
  /** The rows that the truncating transaction has written. */
  readonly own: number;
  /** Some rows may not be from the stream, because a rewrite has copied them or an attached partition has brought them. */
  readonly hasCopies: boolean;
  readonly visibility: SnapshotVisibility;
  /** The counted transactions have committed before this position. */
  readonly untilLsn: bigint;
}

interface Check {
  readonly transactionId: number;
  /** The rows that the table has according to the stream. */
  rows: number;
  /** Undefined until the truncating transaction ends. */
  counted?: RowCounts | "locked";
}

export interface TruncateChecksOptions {
  readonly database: PostgresDatabase;
  readonly survey: Pick<TableDiscovery, "readable" | "surveyed" | "awaitingCount">;
  readonly status: SourceProblemReporter;
  untilVisible(transactionId: number): Promise<unknown>;
}

export class TruncateChecks {
  readonly #options: TruncateChecksOptions;
  /** By the table's id. */
  readonly #checks = new Map<number, Check>();
  #isDue = false;

  constructor(options: TruncateChecksOptions) {
    this.#options = options;
  }

  /** Whether the current transaction has truncated a table whose rows must be counted. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** Whether the last survey was before that TRUNCATE. Ids wrap around. */
  get needsSurvey(): boolean {
    return [...this.#checks].some(
      ([tableId, { transactionId, counted }]) =>
        counted === undefined &&
        leavesOf(this.#tableOf(tableId)).some(({ version }) => ((Number(version) - transactionId) | 0) < 0),
    );
  }

  /** The truncate record also corrects what surveys and earlier checks have found. */
  begin(tableId: number, transactionId: number): void {
    const { survey, status } = this.#options;
    status.withdrawDifferences(String(tableId));
    if (this.#tableOf(tableId) === undefined) return;
    survey.awaitingCount.add(tableId);
    this.#checks.set(tableId, { transactionId, rows: 0 });
    this.#isDue = true;
  }

  noteChange(tableId: number, { type }: PgoutputChange, transactionId: number): void {
    const check = this.#checks.get(tableId);
    if (check !== undefined && (typeof check.counted !== "object" || check.counted.visibility.contains(transactionId)))
      check.rows += addedRows[type];
  }

  /** Called at the end of the truncating transaction, after a survey. */
  async noteCommit(): Promise<void> {
    this.#isDue = false;
    for (const [tableId, check] of this.#checks) if (check.counted === undefined) await this.#count(tableId, check);
  }

  async retryLocked(): Promise<void> {
    for (const [tableId, check] of this.#checks) if (check.counted === "locked") await this.#count(tableId, check);
  }

  /** All transactions before `lsn` are read. */
  notePosition(lsn: bigint): void {
    for (const [tableId, { rows, counted }] of this.#checks) {
      if (typeof counted !== "object" || lsn < counted.untilLsn) continue;
      this.#checks.delete(tableId);
      if (rows === counted.all) this.#options.status.withdrawDifferences(`${tableId}:count`);
    }
  }

  async #count(tableId: number, check: Check): Promise<void> {
    const { database, survey, status, untilVisible } = this.#options;
    const { transactionId, rows } = check;
    const table = this.#tableOf(tableId);
    await untilVisible(transactionId);
    const counts = table && (await countRows(database, table, transactionId));
    if (counts !== "locked") survey.awaitingCount.delete(tableId);
    const isEqual =
      check.counted === undefined &&
      typeof counts === "object" &&
      !counts.hasCopies &&
      counts.own === rows &&
      leavesOf(table).every(({ version }) => version === String(transactionId));
    if (table !== undefined && !isEqual) status.addDifference(changedAfterTruncateWarning(table), `${tableId}:count`);
    if (isEqual || counts === undefined || (counts !== "locked" && counts.hasCopies)) this.#checks.delete(tableId);
    else check.counted = counts;
  }

  #tableOf(tableId: number): DiscoveredTable | undefined {
    return this.#options.survey.readable.find((table) => table.id === tableId && canHideChanges(table));
  }
}

const leavesOf = (table: DiscoveredTable | undefined) =>
  table?.isPartitioned === false ? [table] : (table?.partitions ?? []);

/** A rewrite by ALTER TABLE replaces the TOAST table, which surveys notice. */
const canHideChanges = ({ published }: DiscoveredTable): boolean =>
  published !== undefined &&
  (published.hiddenPartitions.length > 0 ||
    published.unlisted.some(({ fileId, toastId }) => fileId !== 0 && toastId === 0));

const indexesOfTable = "ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = c.oid)";

/**
 * Whether a rewrite may have copied the rows `t` of the table `c`. It writes the catalogue's rows of the table and of all
 * its indexes after them, so an older one of those disproves it, as does one from the truncating transaction `$1`. But a
 * transaction that alters the table looks older than its subtransaction that has rewritten it.
 */
const isCopied = `c.reltoastrelid = 0 AND (t.command IS NOT NULL OR t.writer <> $1::text::xid) AND NOT EXISTS (
    SELECT FROM pg_class k WHERE k.oid = ANY(c.oid || ${indexesOfTable})
       AND CASE WHEN k.xmin = t.writer THEN k.cmin::text::int8 < t.command
                WHEN k.oid = c.oid AND t.writer IN (SELECT xmin FROM pg_class WHERE oid = ANY(${indexesOfTable})) THEN false
                ELSE k.xmin = $1::text::xid OR age(k.xmin) > age(t.writer) AND t.writer <> $1::text::xid END)`;

/** Whether the rows `t` were in their partition `c` before it, or a table above it, was attached. `$2` lists those. */
const isBroughtAlong = `EXISTS (
    SELECT FROM pg_inherits h WHERE h.inhrelid = ANY(string_to_array($2, ',')::oid[])
       AND h.inhrelid IN (SELECT pg_partition_ancestors(c.oid)) AND age(h.xmin) BETWEEN 0 AND age(t.writer)
       AND (h.xmin <> t.writer OR h.cmin::text::int8 > t.command))`;

/** Returns undefined if the rows cannot be read. A row's `cmin` is overwritten by an attempt to update or delete it. */
async function countRows(
  database: PostgresDatabase,
  table: DiscoveredTable,
  transactionId: number,
): Promise<RowCounts | "locked" | undefined> {
  const moment = "pg_current_snapshot(), pg_current_wal_insert_lsn()";
  const current = await findRootTable(database, table.id);
  if (current === undefined) return undefined;
  const attached = table.partitions.flatMap(({ ancestors }) => ancestors).filter(({ isAttached }) => isAttached);
  let found = current.hidesRows
    ? undefined
    : await queryRowIfReadable(
        database,
        `SELECT ${moment}, sum(t.rows), sum(t.rows) FILTER (WHERE t.writer = $1::text::xid),
                bool_or(${isCopied} OR ${isBroughtAlong})
           FROM (SELECT tableoid AS id, xmin AS writer, count(*) AS rows,
                        min(cmin::text::int8) FILTER (WHERE xmax = '0') AS command
                   FROM ${current.isPartitioned ? "" : "ONLY "}${quoteTableName(current)}
                  WHERE ${await readPublicationRowFilter(database, table, table.published)} GROUP BY 1, 2) t
           JOIN pg_class c ON c.oid = t.id`,
        [String(transactionId), [...new Set(attached.map(({ id }) => id))].join()],
      );
  if (found === undefined) {
    // The size of a table needs no privilege.
    found = await queryRowIfReadable(database, `SELECT ${moment}`, []);
    for (const { id } of leavesOf(table)) if (!(await isTableEmpty(database, id))) return undefined;
  }
  if (typeof found !== "object") return found;
  const [visible, lsn, all, own, copied] = found;
  return {
    all: Number(all ?? 0),
    own: Number(own ?? 0),
    hasCopies: copied === "t",
    visibility: new SnapshotVisibility(visible ?? "0:0:"),
    untilLsn: parseLsn(lsn ?? "0/0"),
  };
}
