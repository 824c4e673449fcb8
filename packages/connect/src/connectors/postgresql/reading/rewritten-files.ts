/**
 * Finds out whether a table or partition with a new file still has its rows. VACUUM FULL, CLUSTER and SET TABLESPACE only
 * move the rows. TRUNCATE removes them, which PostgreSQL does not send for a partition, and ALTER TABLE can change their
 * values. The catalog does not tell these statements apart, so a new file is harmless only with one of two proofs:
 *
 * - It has an *old row*, whose transaction had ended when a survey last saw the former file. TRUNCATE leaves no such row,
 *   and ALTER TABLE gives each row its own transaction.
 * - The partition was empty and still is, and the stream has passed the new file without a change of that partition.
 *
 * Invariant: `endedBeforeXid` advances only with a survey that has judged all new files.
 */
import {
  type CatalogRelation,
  type PostgresTableInfo,
  quoteTableName,
  type TablePartition,
} from "../catalog/table-catalog.ts";
import type { PostgresSession } from "../connections/session.ts";
import { isLockTimeout, type Queries } from "../connections/statements.ts";
import { parseLsn } from "../lsn.ts";
import { partitionsWithNewFiles, type TableFingerprint } from "./table-fingerprints.ts";

/** The stream waits meanwhile, and the next survey tries again. */
const timeouts = { lock_timeout: "100ms", statement_timeout: "5s" };
/** Nearly all rows are old, so the first pages of a file suffice. */
const searchedPagesMax = 64;
/** No privilege for system columns, a timeout, or a table or column that has just been dropped or renamed. */
const unprovenCodes: ReadonlySet<unknown> = new Set(["42501", "57014", "42P01", "3F000", "42703"]);

type OldRow = "found" | "none" | "locked";

export interface SurveyedFiles {
  /** A new file has an old row, so ALTER TABLE has not rewritten the table. */
  readonly hasMovedRows: boolean;
  /** The partitions that may have been truncated. */
  readonly unexplained: readonly TablePartition[];
  /** The ids of the partitions that a later survey must judge. The fingerprint keeps their former files. */
  readonly undecided: readonly number[];
  /** A lock hides whether the topic still has the table's rows. */
  readonly isLocked: boolean;
  /** The ids of the partitions that are empty, and of which the stream has had no change in this run. */
  readonly empty: readonly number[];
}

export class RewrittenFiles {
  /** All transactions with lower ids had ended when the files of the stored fingerprints were current. */
  endedBeforeXid: number | undefined;
  readonly #database: PostgresSession;
  /** The ids of the relations that the stream has announced, as it does before their first change. */
  readonly #announced = new Set<number>();
  /** By empty partition: its new file, and the position that the stream must pass. */
  readonly #awaited = new Map<number, { readonly fileId: number; readonly lsn: bigint }>();
  /** What the running survey can prove at its end. Undefined if it leaves a file undecided. */
  #nextXid: number | undefined;
  #streamLsn = 0n;

  constructor(database: PostgresSession) {
    this.#database = database;
  }

  noteAnnouncement(relationId: number): void {
    this.#announced.add(relationId);
  }

  /**
   * Whether a partition that may have had rows was dropped or detached. A change of an empty one can still be in the
   * stream. `TableMappings` then finds that its partition is gone, and reports the rows.
   */
  hasLostPartition({ partitions, emptyPartitions }: TableFingerprint, table: PostgresTableInfo): boolean {
    const remaining = new Set(table.partitions.map(({ id }) => id));
    return partitions.some(([id]) => !remaining.has(id) && (!emptyPartitions?.includes(id) || this.#announced.has(id)));
  }

  /** Call it before the catalog is read. The stream is processed up to `streamLsn`. */
  async beginSurvey(streamLsn: bigint): Promise<void> {
    const [row] = await this.#database.query<{ xid: string }>(
      "SELECT pg_snapshot_xmin(pg_current_snapshot())::xid::text AS xid",
    );
    this.#nextXid = row && Number(row.xid);
    this.#streamLsn = streamLsn;
  }

  /** Call it when the fingerprints are yielded. */
  endSurvey(): void {
    this.endedBeforeXid = this.#nextXid ?? this.endedBeforeXid;
  }

  /** `hidden`: the partitions whose TRUNCATE PostgreSQL does not send. `earlier`: that of the same table. */
  async survey(
    table: PostgresTableInfo,
    hidden: readonly TablePartition[],
    earlier: TableFingerprint | undefined,
  ): Promise<SurveyedFiles> {
    const quiet = hidden.filter(({ id }) => !this.#announced.has(id));
    const wasEmpty = quiet.map(({ id }) => id).filter((id) => earlier?.emptyPartitions?.includes(id));
    const emptyNow = await this.#findEmpty(quiet);
    const empty = emptyNow === "locked" ? wasEmpty : emptyNow;
    const [unexplained, undecided]: [TablePartition[], number[]] = [[], []];
    let hasMovedRows =
      (earlier?.fileId ?? table.fileId) !== table.fileId && (await this.#findOldRow(table)) === "found";
    let isLocked = false;
    for (const partition of earlier === undefined ? [] : partitionsWithNewFiles(earlier, hidden)) {
      if (wasEmpty.includes(partition.id) && empty.includes(partition.id)) {
        if (emptyNow === "locked" || !(await this.#hasStreamPassed(partition))) undecided.push(partition.id);
        continue;
      }
      this.#awaited.delete(partition.id);
      const isKnown = earlier?.partitions.some(([id]) => id === partition.id);
      const oldRow: OldRow = !isKnown ? "none" : isLocked ? "locked" : await this.#findOldRow(table, partition);
      if (oldRow === "found") hasMovedRows = true;
      else if (oldRow === "none") unexplained.push(partition);
      else undecided.push(partition.id);
      isLocked ||= oldRow === "locked";
    }
    if (undecided.length > 0) this.#nextXid = undefined;
    return { hasMovedRows, unexplained, undecided, isLocked, empty };
  }

  async #hasStreamPassed({ id, fileId }: TablePartition): Promise<boolean> {
    const awaited = this.#awaited.get(id);
    if (awaited?.fileId === fileId) return this.#streamLsn >= awaited.lsn && this.#awaited.delete(id);
    // A commit that replaces a file is always flushed.
    const [now] = await this.#database.query<{ lsn: string }>("SELECT pg_current_wal_flush_lsn()::text AS lsn");
    if (now !== undefined) this.#awaited.set(id, { fileId, lsn: parseLsn(now.lsn) });
    return false;
  }

  /** Leaves out a partition that has got yet another file since the catalog was read. */
  async #findEmpty(partitions: readonly TablePartition[]): Promise<number[] | "locked"> {
    if (partitions.length === 0) return [];
    const rows = await this.#attempt((database) =>
      // Only the partitions that look empty are locked.
      database.query<{ id: string; fileId: string | null }>(
        `SELECT oid::text AS id, CASE WHEN pg_relation_size(oid) = 0 THEN pg_relation_filenode(oid)::text END AS "fileId"
           FROM pg_class WHERE oid = ANY(string_to_array($1, ',')::oid[]) AND relpages = 0`,
        [partitions.map(({ id }) => id).join()],
      ),
    );
    if (rows === "locked") return rows;
    const files = new Map(rows.map(({ id, fileId }) => [Number(id), Number(fileId)]));
    return partitions.filter(({ id, fileId }) => files.get(id) === fileId).map(({ id }) => id);
  }

  /** It reads a partition through its table, for which the user has the grant. */
  async #findOldRow(table: PostgresTableInfo, relation: CatalogRelation = table): Promise<OldRow> {
    if (this.endedBeforeXid === undefined) return "none";
    const age = `age('${this.endedBeforeXid}'::xid)`;
    const rows = await this.#attempt(async (database) => {
      // With the partition's bounds, PostgreSQL locks no other partition of a range or a list.
      const [bounds] = await database.query<{ condition: string | null }>(
        "SELECT pg_get_partition_constraintdef($1::text::oid) AS condition",
        [relation.id],
      );
      // A frozen row keeps its id, which can be so old that it looks like one of the future.
      return database.query(
        `SELECT FROM ${table.isPartitioned ? "" : "ONLY "}${quoteTableName(table)}
          WHERE (${bounds?.condition ?? "true"}) AND tableoid = ${relation.id} AND ctid < '(${searchedPagesMax},0)'
            AND ${age} >= 0 AND age(xmin) NOT BETWEEN 0 AND ${age} LIMIT 1`,
      );
    });
    return rows === "locked" ? rows : rows.length > 0 ? "found" : "none";
  }

  async #attempt<Row>(read: (database: Queries) => Promise<Row[]>): Promise<Row[] | "locked"> {
    try {
      return await this.#database.onOneConnection((queriesWith) => read(queriesWith(timeouts)));
    } catch (error) {
      if (isLockTimeout(error)) return "locked";
      if (unprovenCodes.has((error as { readonly code?: unknown }).code)) return [];
      throw error;
    }
  }
}

/** Returns what the fingerprint stores about the files of the partitions. */
export function partitionMarksOf(
  { partitions }: TableFingerprint,
  earlier: TableFingerprint | undefined,
  { undecided, empty }: SurveyedFiles,
): Pick<TableFingerprint, "partitions" | "emptyPartitions"> {
  const formerFiles = new Map(earlier?.partitions.map(([id, fileId]) => [id, fileId]));
  return {
    partitions: partitions.map(([id, fileId, ...entry]) => [
      id,
      (undecided.includes(id) && formerFiles.get(id)) || fileId,
      ...entry,
    ]),
    ...(empty.length > 0 && { emptyPartitions: empty }),
  };
}
