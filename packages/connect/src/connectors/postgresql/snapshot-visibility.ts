/**
 * Determines which transactions a snapshot of tables contains, so that their changes are not written a second time.
 *
 * The write-ahead log has a commit shortly before other transactions see it. So positions cannot decide; PostgreSQL's
 * list of transactions can (postgresql.org/docs/current/functions-info.html, pg_current_snapshot).
 */
import type { PostgresDatabase } from "./connections/database.ts";

/** Ids in the log have 32 bits and wrap around; those of a snapshot have 64. */
const idBits = 32;

/** Made from `pg_current_snapshot()`: the oldest running transaction, the next id, the running ones. */
export class SnapshotVisibility {
  readonly #oldestRunning: bigint;
  readonly #next: bigint;
  readonly #running: ReadonlySet<bigint>;

  constructor(snapshot: string) {
    const [oldest = "", next = "", running = ""] = snapshot.split(":");
    this.#oldestRunning = BigInt(oldest);
    this.#next = BigInt(next);
    this.#running = new Set(running === "" ? [] : running.split(",").map(BigInt));
  }

  contains(transactionId: number): boolean {
    // The id is less than half of all ids away from the snapshot.
    const distance = BigInt.asIntN(idBits, BigInt(transactionId) - BigInt.asUintN(idBits, this.#next));
    const id = this.#next + distance;
    return id < this.#oldestRunning || (id < this.#next && !this.#running.has(id));
  }
}

const pollMs = 10;
/** A commit that waits for this connector as its synchronous standby would never become visible. */
const pollsMax = 500;

/** Resolves when queries see these transactions of the stream. */
export async function waitUntilTransactionsVisible(
  database: PostgresDatabase,
  transactionIds: readonly number[],
  sleep: (delayMs: number) => Promise<void>,
): Promise<void> {
  for (let polls = 0; polls < pollsMax; polls++) {
    const [now] = await database.query<{ visible: string }>("SELECT pg_current_snapshot()::text AS visible");
    const visibility = new SnapshotVisibility(now?.visible ?? "0:0:");
    if (transactionIds.every((id) => visibility.contains(id))) return;
    await sleep(pollMs);
  }
}
