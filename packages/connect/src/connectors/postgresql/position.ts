/**
 * Where reading continues, as an offset in Kafka.
 *
 * A row's position in the write-ahead log identifies nothing: several rows can share one, and a transaction can begin
 * where the last one ended. PostgreSQL sends unfinished transactions again as a whole. So the end of the last whole
 * transaction counts, and the number of changes that are already written of the next one. Debezium's fields stand beside
 * them, so either can continue where the other stopped.
 */

export interface SnapshotProgress {
  /** Tables of which not all rows are written, as "schema.table". */
  readonly unfinished: readonly string[];
  /** For some of `unfinished`: the primary key up to which their rows are written. */
  readonly lastKeys?: Readonly<Record<string, readonly string[]>>;
  /** For those of `unfinished` whose topics have all rows: the columns that are outdated in some. */
  readonly outdatedColumns?: Readonly<Record<string, readonly string[]>>;
}

export interface PostgresSourcePosition extends SnapshotProgress {
  /** The end of the last transaction that is written as a whole. */
  readonly lsn: bigint;
  /** Undefined if none is written in part. */
  readonly partial: PartialTransaction | undefined;
  /** Defined if the position has stayed at a change of a locked table, while other tables have continued. */
  readonly ahead?: AheadPosition;
}

/** Tables other than `heldTableId` are written up to so many changes of the transaction at `commitLsn`. */
export interface AheadPosition {
  readonly heldTableId: number;
  readonly commitLsn: bigint;
  readonly changes: number;
}

/** The changes of the next transaction that are written already. */
export type PartialTransaction =
  | { readonly commitLsn: bigint; readonly changes: number }
  /** Debezium wrote all changes before `lsn`, and so many of those at it. */
  | { readonly lsn: bigint; readonly changesAtLsn: number };

/** Flat, since Kafka Connect allows no objects in the offsets of Java's connectors. */
export type PostgresOffset = {
  readonly lsn?: number;
  readonly lsn_proc?: number;
  readonly lsn_commit?: number;
  readonly lsn_events_processed?: number;
  readonly snapshot?: string;
  readonly snapshot_completed?: boolean;
  readonly last_snapshot_record?: boolean;
  readonly txId?: number;
  readonly ts_usec?: number;
  readonly samsa_next_commit?: number;
  readonly samsa_next_changes?: number;
  /** JSON of `unfinished`. Only offsets of this connector have it. */
  readonly samsa_unfinished?: string;
  /** JSON of `lastKeys`. */
  readonly samsa_last_keys?: string;
  /** JSON of `outdatedColumns`. Earlier versions ignore it. */
  readonly samsa_outdated_columns?: string;
  /** The fields of `ahead`. Earlier versions ignore them, and write those changes again. */
  readonly samsa_held_table?: number;
  readonly samsa_ahead_commit?: number;
  readonly samsa_ahead_changes?: number;
  /** The slot that the position belongs to. Earlier versions did not store it. */
  readonly samsa_slot?: string;
  /** The system identifier and the database's id. Missing in earlier versions, and if the user may not read them. */
  readonly samsa_database?: string;
  /** The server's timeline when the position was read, and where that begins. Missing in earlier versions. */
  readonly samsa_timeline?: number;
  readonly samsa_timeline_start?: number;
  /** Records depend on the log up to here. The position also passes log without any. Missing in earlier versions. */
  readonly samsa_written_lsn?: number;
  /** See `RewrittenFiles.endedBeforeXid`. Missing in earlier versions. */
  readonly samsa_ended_before_xid?: number;
};

export const isOffsetWrittenBySamsa = ({ samsa_unfinished }: PostgresOffset): boolean => samsa_unfinished !== undefined;

/** Returns undefined if nothing is read yet, or if Debezium has not read all rows. */
export function sourceOffsetToWalPosition(offset: PostgresOffset | undefined): PostgresSourcePosition | undefined {
  if (offset?.lsn === undefined) return undefined;
  if (isOffsetWrittenBySamsa(offset)) {
    const { samsa_next_commit: commitLsn, samsa_next_changes: changes, samsa_held_table: heldTableId } = offset;
    const { samsa_ahead_commit: aheadLsn = 0, samsa_ahead_changes: aheadChanges = 0 } = offset;
    return {
      lsn: BigInt(offset.lsn),
      partial: commitLsn === undefined ? undefined : { commitLsn: BigInt(commitLsn), changes: changes ?? 0 },
      unfinished: JSON.parse(offset.samsa_unfinished ?? "[]") as string[],
      ...(offset.samsa_last_keys !== undefined && { lastKeys: JSON.parse(offset.samsa_last_keys) }),
      ...(offset.samsa_outdated_columns !== undefined && {
        outdatedColumns: JSON.parse(offset.samsa_outdated_columns),
      }),
      ...(heldTableId !== undefined && { ahead: { heldTableId, commitLsn: BigInt(aheadLsn), changes: aheadChanges } }),
    };
  }
  if (offset.snapshot !== undefined && offset.snapshot_completed !== true) return undefined;
  const { lsn, lsn_commit: commit, lsn_proc: processed, lsn_events_processed: changesAtLsn = 1 } = offset;
  return {
    lsn: BigInt(commit ?? lsn),
    partial: processed === undefined ? undefined : { lsn: BigInt(processed), changesAtLsn },
    unfinished: [],
  };
}

/** The end of the log that the position depends on. */
export function furthestLsnOf({ lsn, partial, ahead }: PostgresSourcePosition): bigint {
  return [endOfPartial(partial), endOfAhead(ahead)].reduce((a, b) => (a > b ? a : b), lsn);
}

/** It depends on its commit even without `changes`, since those do not count a TRUNCATE. */
function endOfPartial(partial: PartialTransaction | undefined): bigint {
  if (partial === undefined) return 0n;
  return "commitLsn" in partial ? partial.commitLsn + 1n : partial.lsn;
}

function endOfAhead(ahead: AheadPosition | undefined): bigint {
  if (ahead === undefined) return 0n;
  return ahead.changes > 0 ? ahead.commitLsn + 1n : ahead.commitLsn;
}

/** Returns a position that skips nothing from `endLsn` on. */
export function rewindPosition(position: PostgresSourcePosition, endLsn: bigint): PostgresSourcePosition {
  const { lsn, partial, ahead } = position;
  return {
    ...position,
    lsn: lsn < endLsn ? lsn : endLsn,
    partial: endOfPartial(partial) > endLsn ? undefined : partial,
    ...(ahead && endOfAhead(ahead) > endLsn && { ahead: { ...ahead, commitLsn: endLsn, changes: 0 } }),
  };
}

export function walPositionToSourceOffset({
  lsn,
  partial,
  unfinished,
  lastKeys = {},
  outdatedColumns = {},
  ahead,
}: PostgresSourcePosition): PostgresOffset {
  const end = Number(lsn);
  return {
    lsn: end,
    lsn_proc: end,
    lsn_commit: end,
    ...(partial !== undefined && "commitLsn" in partial
      ? { samsa_next_commit: Number(partial.commitLsn), samsa_next_changes: partial.changes }
      : {}),
    // Debezium would read all rows again.
    ...(unfinished.length > 0 ? { snapshot: "INITIAL", snapshot_completed: false } : {}),
    samsa_unfinished: JSON.stringify(unfinished),
    ...(Object.keys(lastKeys).length > 0 && { samsa_last_keys: JSON.stringify(lastKeys) }),
    ...(Object.keys(outdatedColumns).length > 0 && { samsa_outdated_columns: JSON.stringify(outdatedColumns) }),
    ...(ahead && {
      samsa_held_table: ahead.heldTableId,
      samsa_ahead_commit: Number(ahead.commitLsn),
      samsa_ahead_changes: ahead.changes,
    }),
  };
}
