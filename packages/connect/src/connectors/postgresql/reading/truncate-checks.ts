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
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { readPublicationRowFilter } from "../replication/publication.ts";
import { SnapshotVisibility } from "../snapshot-visibility.ts";
import { changedAfterTruncateWarning } from "../table-problems.ts";
import { StreamedRows } from "./streamed-rows.ts";
import type { DiscoveredTable, TableDiscovery } from "./table-discovery.ts";

const addedRows = { insert: 1, update: 0, delete: -1 } as const;
/** The tables that are being checked share it. */
const streamedRowsBytesMax = 32 * 1024 * 1024;

interface RowCounts {
  readonly all: number;
  /** The rows that the truncating transaction has written. */
  readonly own: number;
  /** Equal counts prove nothing, because a rewrite or an attached partition may have replaced rows of the stream. */
  readonly hasCopies: boolean;
  /** A TRUNCATE of a partition may have removed as many rows as were added without changes. */
  readonly mayBeTruncated: boolean;
  readonly visibility: SnapshotVisibility;
  /** The counted transactions have committed before this position. */
  readonly untilLsn: bigint;
}

interface Check {
  readonly transactionId: number;
  /** The rows that the table has according to the stream. */
  rows: number;
  /** Undefined if PostgreSQL sends each TRUNCATE of the table. */
  readonly streamed: StreamedRows | undefined;
  /** How often the transaction has announced each relation for its changes. A new file is announced before its first change. */
  readonly announcements: Map<number, number>;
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
    const table = this.#tableOf(tableId);
    if (table === undefined) return;
    survey.awaitingCount.add(tableId);
    const streamed = table.published?.hiddenPartitions.length ? new StreamedRows() : undefined;
    this.#checks.set(tableId, { transactionId, rows: 0, streamed, announcements: new Map() });
    this.#isDue = true;
  }

  noteAnnouncement(relationId: number, transactionId: number): void {
    for (const { announcements, transactionId: own } of this.#checks.values())
      if (own === transactionId) announcements.set(relationId, (announcements.get(relationId) ?? 0) + 1);
  }

  noteChange(shape: PostgresTableMapping, change: PgoutputChange, transactionId: number): void {
    const { type, relationId } = change;
    const check = this.#checks.get(shape.tableId);
    if (check === undefined) return;
    if (typeof check.counted !== "object" || check.counted.visibility.contains(transactionId)) {
      check.rows += addedRows[type];
      check.streamed?.note(shape, change, streamedRowsBytesMax / this.#checks.size);
    }
    // The TRUNCATE itself can have announced it.
    if (check.transactionId === transactionId && !check.announcements.has(relationId))
      check.announcements.set(relationId, 1);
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
    for (const [tableId, { rows, counted, streamed }] of this.#checks) {
      if (typeof counted !== "object" || lsn < counted.untilLsn) continue;
      this.#checks.delete(tableId);
      if (rows === counted.all && !(counted.mayBeTruncated && streamed?.hasUnknown))
        this.#options.status.withdrawDifferences(`${tableId}:count`);
    }
  }

  async #count(tableId: number, check: Check): Promise<void> {
    const { database, survey, status, untilVisible } = this.#options;
    const { transactionId, rows, streamed } = check;
    const table = this.#tableOf(tableId);
    await untilVisible(transactionId);
    const counts = table && (await countRows(database, table, check));
    if (counts !== "locked") survey.awaitingCount.delete(tableId);
    const isEqual =
      check.counted === undefined &&
      typeof counts === "object" &&
      !counts.hasCopies &&
      !(counts.mayBeTruncated && streamed?.hasUnknown) &&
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
 * Whether the table `c` may have been rewritten unnoticed. TRUNCATE gives it and its first index consecutive file ids. A
 * rewrite takes two ids for types in between, but so can other sessions.
 */
const mayBeRewritten = `c.reltoastrelid = 0 AND c.relfilenode <> c.oid AND NOT EXISTS (
    SELECT FROM pg_class k WHERE k.oid = ANY(${indexesOfTable}) AND k.relfilenode::int8 - c.relfilenode::int8 IN (1, 2))`;

/**
 * Whether a rewrite may have copied the rows `t` of the table `c`. It writes the catalogue's rows of the table and of all
 * its indexes after them, so an older one of those disproves it, as does one from the truncating transaction `$1`. But a
 * transaction that alters the table looks older than its subtransaction that has rewritten it.
 */
const isCopied = `${mayBeRewritten} AND (t.command IS NOT NULL OR t.writer <> $1::text::xid) AND NOT EXISTS (
    SELECT FROM pg_class k WHERE k.oid = ANY(c.oid || ${indexesOfTable})
       AND CASE WHEN k.xmin = t.writer THEN k.cmin::text::int8 < t.command
                WHEN k.oid = c.oid AND t.writer IN (SELECT xmin FROM pg_class WHERE oid = ANY(${indexesOfTable})) THEN false
                ELSE k.xmin = $1::text::xid OR age(k.xmin) > age(t.writer) AND t.writer <> $1::text::xid END)`;

/** Whether the partition `c`, or a table above it, has an attachment `h` that meets the condition. `$2` lists those. */
const isAttachedWith = (condition: string): string => `EXISTS (
    SELECT FROM pg_inherits h WHERE h.inhrelid = ANY(string_to_array($2, ',')::oid[])
       AND h.inhrelid IN (SELECT pg_partition_ancestors(c.oid)) AND (${condition}))`;

/** Whether the rows `t` were in their partition before it was attached. */
const isBroughtAlong = isAttachedWith(
  "age(h.xmin) BETWEEN 0 AND age(t.writer) AND (h.xmin <> t.writer OR h.cmin::text::int8 > t.command)",
);

/** Later updates remove the traces in such rows, so only the catalogue can rule them out. */
const mayHaveUnsentRows = `${mayBeRewritten}
    OR ${isAttachedWith("c.relfilenode = c.oid OR age(h.xmin) BETWEEN 0 AND age($1::text::xid)")}`;

/** Whether all changes of `c` since the TRUNCATE have gone to its current file. `$3`: the announcements by the ids. */
const hasKeptFile = `c.relfilenode = c.oid OR CASE COALESCE($3::text::jsonb->>c.oid::text, '0')
    WHEN '0' THEN c.xmin = $1::text::xid
    WHEN '1' THEN c.oid IN (SELECT id FROM written WHERE writer = $1::text::xid AND command IS NOT NULL)
    ELSE false END`;

const listIds = (relations: readonly { readonly id: number }[]): string =>
  [...new Set(relations.map(({ id }) => id))].join();

/** Returns undefined if the rows cannot be read. A row's `cmin` is overwritten by an attempt to update or delete it. */
async function countRows(
  database: PostgresDatabase,
  table: DiscoveredTable,
  { transactionId, announcements }: Check,
): Promise<RowCounts | "locked" | undefined> {
  const moment = "pg_current_snapshot(), pg_current_wal_insert_lsn()";
  const current = await findRootTable(database, table.id);
  if (current === undefined) return undefined;
  const attached = table.partitions.flatMap(({ ancestors }) => ancestors).filter(({ isAttached }) => isAttached);
  let found = current.hidesRows
    ? undefined
    : await queryRowIfReadable(
        database,
        `WITH written AS (
           SELECT tableoid AS id, xmin AS writer, count(*) AS rows,
                  min(cmin::text::int8) FILTER (WHERE xmax = '0') AS command
             FROM ${current.isPartitioned ? "" : "ONLY "}${quoteTableName(current)}
            WHERE ${await readPublicationRowFilter(database, table, table.published)} GROUP BY 1, 2),
         leaves AS (SELECT unnest(string_to_array($4, ',')::oid[]) UNION SELECT id FROM written)
         SELECT ${moment}, sum(t.rows), sum(t.rows) FILTER (WHERE t.writer = $1::text::xid),
                bool_or(${isCopied} OR ${isBroughtAlong}),
                (SELECT bool_or(${mayHaveUnsentRows}) FROM pg_class c WHERE c.oid IN (TABLE leaves)),
                (SELECT bool_and(${hasKeptFile}) FROM pg_class c WHERE c.oid IN (TABLE leaves))
           FROM written t JOIN pg_class c ON c.oid = t.id`,
        [
          String(transactionId),
          listIds(attached),
          JSON.stringify(Object.fromEntries(announcements)),
          listIds(leavesOf(table)),
        ],
      );
  if (found === undefined) {
    // The size of a table needs no privilege.
    found = await queryRowIfReadable(database, `SELECT ${moment}`, []);
    for (const { id } of leavesOf(table)) if (!(await isTableEmpty(database, id))) return undefined;
  }
  if (typeof found !== "object") return found;
  const [visible, lsn, all, own, hasCopiedRows, mayHaveUnsent, hasKeptFiles] = found;
  return {
    all: Number(all ?? 0),
    own: Number(own ?? 0),
    hasCopies: hasCopiedRows === "t" || (mayHaveUnsent === "t" && hasKeptFiles === "f"),
    mayBeTruncated: hasKeptFiles !== "t" || !leavesOf(table).every((each) => each.isAnnouncedAfterTruncate),
    visibility: new SnapshotVisibility(visible ?? "0:0:"),
    untilLsn: parseLsn(lsn ?? "0/0"),
  };
}
