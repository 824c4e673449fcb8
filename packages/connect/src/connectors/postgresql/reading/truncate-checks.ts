/**
 * Compares a table with the changes that followed its TRUNCATE.
 *
 * Surveys find changes that PostgreSQL does not send by the table's new files. A TRUNCATE explains the new files of its
 * transaction, which can also truncate a partition or change the table while it is unlogged. Only the rows show that.
 * A partition that is truncated by the transaction that has created it gets no new file at all.
 */
import type { SourceProblemReporter } from "../../source-status.ts";
import { findRootTable, isTableEmpty, quoteTableName } from "../catalog/table-catalog.ts";
import type { PostgresDatabase } from "../connections/database.ts";
import { parseLsn } from "../lsn.ts";
import type { PgoutputChange } from "../pgoutput.ts";
import { readPublicationRowFilter } from "../replication/publication.ts";
import { SnapshotVisibility } from "../snapshot-visibility.ts";
import { changedAfterTruncateWarning, truncatedNewPartitionWarning } from "../table-problems.ts";
import type { DiscoveredTable, TableDiscovery } from "./table-discovery.ts";

/** The stream waits meanwhile. */
const lockTimeoutMs = 10_000;
/** PostgreSQL's errors for a lock timeout, a missing privilege, and a table or schema that does not exist. */
const unreadableCodes: ReadonlySet<unknown> = new Set(["55P03", "42501", "42P01", "3F000"]);
/** Subtransactions have later ids than their transaction. Ids wrap around, so very old ones look later, too. */
const subtransactionDistanceMax = 1_000_000;
const addedRows = { insert: 1, update: 0, delete: -1 } as const;

interface RowCounts {
  readonly all: number;
  /** The rows that the truncating transaction has written. */
  readonly own: number;
  /** Those of them that may be older than their file, so that a rewrite has copied them. */
  readonly copied: number;
  readonly visibility: SnapshotVisibility;
  /** The counted transactions have committed before this position. */
  readonly untilLsn: bigint;
}

interface Check {
  /** The rows that the table has according to the stream. */
  rows: number;
  /** Undefined until the truncating transaction ends. */
  readonly counted?: RowCounts;
}

export interface TruncateChecksOptions {
  readonly database: PostgresDatabase;
  readonly survey: Pick<TableDiscovery, "readable" | "surveyed">;
  readonly status: SourceProblemReporter;
  untilVisible(transactionId: number): Promise<void>;
}

export class TruncateChecks {
  readonly #options: TruncateChecksOptions;
  /** By the table's id. */
  readonly #checks = new Map<number, Check>();
  /** The partitions that the current transaction may have created, and how often it has announced each. */
  readonly #newPartitions = new Map<number, number>();

  constructor(options: TruncateChecksOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#checks.size + this.#newPartitions.size === 0;
  }

  /** The truncate record also corrects what an earlier check has found. */
  begin(tableId: number): void {
    this.#options.status.withdrawDifferences(String(tableId));
    this.#checks.set(tableId, { rows: 0 });
  }

  noteAnnouncement(relationId: number, transactionId: number): void {
    const attachment = this.#options.survey.surveyed(relationId)?.relation.attachment ?? null;
    if (attachment !== null && (Number(attachment) - transactionId) >>> 0 < subtransactionDistanceMax)
      this.#newPartitions.set(relationId, (this.#newPartitions.get(relationId) ?? 0) + 1);
  }

  noteChange(tableId: number, { type }: PgoutputChange, transactionId: number): void {
    const check = this.#checks.get(tableId);
    if (check !== undefined && (check.counted?.visibility.contains(transactionId) ?? true))
      check.rows += addedRows[type];
  }

  /** A difference is reported at once, so that a restart does not forget it. Later changes can still explain it. */
  async noteCommit(transactionId: number): Promise<void> {
    const { database, survey, status, untilVisible } = this.#options;
    await this.#checkNewPartitions();
    for (const [tableId, { rows, counted }] of [...this.#checks]) {
      if (counted !== undefined) continue;
      this.#checks.delete(tableId);
      const table = survey.readable.find(({ id }) => id === tableId);
      if (table === undefined || !canHideChanges(table)) continue;
      await untilVisible(transactionId);
      const counts = await countRows(database, table, transactionId);
      const isEqual = counts ? counts.own === rows && counts.copied === 0 : rows === 0 && (await this.#isEmpty(table));
      if (isEqual) continue;
      status.addDifference(changedAfterTruncateWarning(table), String(tableId));
      if (counts?.copied === 0) this.#checks.set(tableId, { rows, counted: counts });
    }
  }

  /** All transactions before `lsn` are read. */
  notePosition(lsn: bigint): void {
    for (const [tableId, { rows, counted }] of this.#checks) {
      if (counted === undefined || lsn < counted.untilLsn) continue;
      this.#checks.delete(tableId);
      if (rows === counted.all) this.#options.status.withdrawDifferences(String(tableId));
    }
  }

  /** A partition is announced before its first row, so a TRUNCATE leaves it empty or is followed by more rows. */
  async #checkNewPartitions(): Promise<void> {
    const { database, survey, status } = this.#options;
    for (const [id, announcements] of this.#newPartitions) {
      const rootId = survey.surveyed(id)?.root.id;
      const table = survey.readable.find((each) => each.id === rootId);
      const partition = table?.published?.hiddenPartitions.find((each) => each.id === id);
      if (table === undefined || partition === undefined) continue;
      if (announcements > 1 || !partition.isAnnouncedAfterTruncate || (await isTableEmpty(database, id)))
        status.addDifference(truncatedNewPartitionWarning(table, partition), String(table.id));
    }
    this.#newPartitions.clear();
  }

  async #isEmpty(table: DiscoveredTable): Promise<boolean> {
    for (const { id } of [table, ...table.partitions])
      if (!(await isTableEmpty(this.#options.database, id))) return false;
    return true;
  }
}

/** A rewrite by ALTER TABLE replaces the TOAST table, which surveys notice. */
const canHideChanges = ({ published }: DiscoveredTable): boolean =>
  published !== undefined &&
  (published.hiddenPartitions.length > 0 ||
    published.unlisted.some(({ fileId, toastId }) => fileId !== 0 && toastId === 0));

/** Returns undefined if the rows cannot be read. A row's `cmin` is overwritten by an attempt to update or delete it. */
async function countRows(
  database: PostgresDatabase,
  table: DiscoveredTable,
  transactionId: number,
): Promise<RowCounts | undefined> {
  const current = await findRootTable(database, table.id);
  if (current === undefined || current.hidesRows) return undefined;
  try {
    const [[all, own, copied, visible, lsn] = []] = await database.textRows(
      `SELECT count(*), count(*) FILTER (WHERE t.writer = $1::text::xid),
              count(*) FILTER (WHERE t.writer = $1::text::xid AND t.deleter = '0' AND c.reltoastrelid = 0
                                 AND (c.xmin <> t.writer OR t.command::text::int8 <= c.cmin::text::int8)),
              pg_current_snapshot(), pg_current_wal_insert_lsn()
         FROM (SELECT tableoid AS id, xmin AS writer, xmax AS deleter, cmin AS command
                 FROM ${current.isPartitioned ? "" : "ONLY "}${quoteTableName(current)}
                WHERE ${await readPublicationRowFilter(database, table, table.published)}) t
         JOIN pg_class c ON c.oid = t.id`,
      [String(transactionId)],
      lockTimeoutMs,
    );
    const visibility = new SnapshotVisibility(visible ?? "0:0:");
    return { all: Number(all), own: Number(own), copied: Number(copied), visibility, untilLsn: parseLsn(lsn ?? "0/0") };
  } catch (error) {
    if (unreadableCodes.has((error as { readonly code?: unknown }).code)) return undefined;
    throw error;
  }
}
