/**
 * Finds a position that follows all commits so far, and that the replication stream will reach.
 *
 * The stream has only the flushed log, and an asynchronous commit is visible up to three times `wal_writer_delay` before
 * its flush. The insert position itself is no goal, because nothing may ever flush up to it.
 */
import type { PostgresSession } from "../connections/session.ts";
import { parseLsn } from "../lsn.ts";

/** In a busy database, another commit flushes the log within this time. */
const firstPauseMs = 5;

export interface WalEndOptions {
  /** Whether it may commit a logical message, which flushes the log, instead of waiting. */
  readonly isUrgent: boolean;
  readonly sleep: (delayMs: number) => Promise<void>;
}

export async function readCommittedWalEnd(
  database: PostgresSession,
  { isUrgent, sleep }: WalEndOptions,
): Promise<bigint> {
  const { inserted, flushed, delayMs } = await readPositions(database);
  let end = flushed;
  for (let waitedMs = 0; end < inserted && waitedMs < 3 * delayMs;) {
    const pauseMs = Math.min(delayMs, Math.max(firstPauseMs, 3 * waitedMs));
    if (isUrgent && waitedMs === Math.min(delayMs, firstPauseMs) && (await flush(database))) return inserted;
    await sleep(pauseMs);
    waitedMs += pauseMs;
    end = (await readPositions(database)).flushed;
  }
  return end < inserted ? end : inserted;
}

async function readPositions(database: PostgresSession) {
  const lsn = (primary: string): string =>
    `(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE ${primary} END)::text`;
  const [row] = await database.query<{ inserted: string; flushed: string; delay: string }>(
    `SELECT ${lsn("pg_current_wal_insert_lsn()")} AS inserted, ${lsn("pg_current_wal_flush_lsn()")} AS flushed,
            extract(epoch FROM current_setting('wal_writer_delay')::interval)::text AS delay`,
  );
  if (row === undefined) throw new Error("PostgreSQL returned no position of its log");
  return { inserted: parseLsn(row.inserted), flushed: parseLsn(row.flushed), delayMs: 1000 * Number(row.delay) };
}

/** Returns false if the user may not do it. */
function flush(database: PostgresSession): Promise<boolean> {
  return database
    .query(
      "SELECT set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'samsa', 'flush')::text",
    )
    .then(
      () => true,
      () => false,
    );
}
