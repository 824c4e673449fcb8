/** Names the transactions that a source waits for: those that precede its snapshot, and those whose locks block it. */
import type { Clock } from "@samsa/env";
import { type Problem, problemDetailsMax, problemIfAny } from "@samsa/health/problems";
import type { PostgresSession } from "../connections/session.ts";
import type { Queries } from "../connections/statements.ts";

/** Shorter waits are normal. */
const blockersIntervalMs = 3000;
const pollMs = 200;

/** Without `pg_read_all_stats`, the state and age of another role's session are null. */
interface BlockingTransaction {
  /** Null if it is prepared. */
  readonly pid: number | null;
  /** The name of a prepared one, as a literal. */
  readonly gid: string | null;
  readonly user: string | null;
  readonly database: string | null;
  readonly application: string | null;
  readonly state: string | null;
  readonly ageSeconds: number | null;
  /** The table whose lock the source waits for. */
  readonly table: string | null;
}

/**
 * `$1` is the id that the awaited transactions precede, or empty. Each transaction holds a lock on its own id, and all
 * roles see `pg_locks`. A prepared one has no pid there, and `pg_blocking_pids` has a zero for it.
 */
const blockersQuery = `WITH locks AS MATERIALIZED (SELECT * FROM pg_locks),
  awaited AS (SELECT l.*, pg_blocking_pids(pid) AS pids FROM locks l JOIN pg_stat_activity a USING (pid)
    WHERE NOT granted AND application_name = current_setting('application_name') AND datname = current_database()),
  holders AS (
    SELECT pid, virtualtransaction, NULL::oid AS relation FROM locks
     WHERE locktype = 'transactionid' AND granted AND mode = 'ExclusiveLock' AND age(transactionid) > age(nullif($1, '')::xid8::xid)
    UNION SELECT h.pid, h.virtualtransaction, w.relation FROM awaited w JOIN locks h ON coalesce(h.pid, 0) = ANY(pids)
      AND (h.locktype, h.relation, h.transactionid::text, h.objid) IS NOT DISTINCT FROM (w.locktype, w.relation, w.transactionid::text, w.objid))
  SELECT h.pid, quote_literal(gid) AS gid, coalesce(usename, owner)::text AS user, coalesce(datname, p.database)::text AS database,
         nullif(application_name, '') AS application, state, relation::regclass::text AS table,
         extract(epoch FROM now() - coalesce(xact_start, prepared))::float8 AS "ageSeconds"
    FROM holders h LEFT JOIN pg_stat_activity a ON a.pid = h.pid
    LEFT JOIN pg_prepared_xacts p ON h.pid IS NULL
     AND EXISTS (SELECT FROM locks WHERE virtualtransaction = h.virtualtransaction AND transactionid = transaction)
   WHERE a.pid IS NOT NULL OR gid IS NOT NULL ORDER BY coalesce(xact_start, prepared), h.pid LIMIT ${problemDetailsMax}`;

/** It is coarse, because each new text is logged and published. */
function formatAge(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  if (minutes < 2) return minutes === 1 ? "a minute" : "less than a minute";
  return minutes < 120 ? `${minutes} minutes` : `${Math.floor(minutes / 60)} hours`;
}

function describeBlocker(blocker: BlockingTransaction): string {
  const { pid, gid, user, database, application, state, ageSeconds, table } = blocker;
  const facts = [
    pid === null ? gid : `pid ${pid}`,
    user && `user ${user}`,
    database && `database ${database}`,
    application && `application ${application}`,
    state,
    ageSeconds === null ? "whose age only members of pg_read_all_stats see" : `open for ${formatAge(ageSeconds)}`,
  ];
  const kind = pid === null ? "a prepared transaction" : "an open transaction";
  const remedy =
    pid === null
      ? `Its coordinator must finish it, or else run COMMIT PREPARED ${gid} or ROLLBACK PREPARED ${gid} in that database.`
      : `Let it end, or roll it back with SELECT pg_terminate_backend(${pid}) as its user or a member of pg_signal_backend.`;
  return `The source waits for ${table === null ? kind : `a lock on ${table} behind ${kind}`}: ${facts.filter(Boolean).join(", ")}. ${remedy}`;
}

interface WatchOptions {
  readonly clock: Clock;
  /** The source's own connections can all be blocked. */
  readonly openSession: () => Promise<PostgresSession>;
  readonly report: (problems: readonly Problem[]) => void;
}

export class BlockingTransactionWatch {
  readonly #options: WatchOptions;
  /** The sentences of each wait that is in progress. */
  readonly #found = new Map<object, readonly string[]>();

  constructor(options: WatchOptions) {
    this.#options = options;
  }

  /**
   * Resolves when all transactions have ended that are running now. Their changes to a table that was published meanwhile
   * are missing in the stream, so the table's snapshot must contain them.
   */
  async waitForRunningTransactions(database: Queries, sleep: (delayMs: number) => Promise<void>): Promise<void> {
    // A snapshot's xmax would miss running transactions that are newer than the last one that has ended.
    const [now] = await database.query<{ next: string }>("SELECT pg_current_xact_id()::text AS next");
    const nextId = now?.next ?? "0";
    const isOver = "SELECT WHERE pg_snapshot_xmin(pg_current_snapshot()) >= $1::text::xid8";
    const wait = async (): Promise<void> => {
      while ((await database.query(isOver, [nextId])).length === 0) await sleep(pollMs);
    };
    await this.during(wait(), nextId);
  }

  /** Reports the transactions whose locks block the source, and those before `nextId`, until the work has ended. */
  async during<Result>(work: Promise<Result>, nextId = ""): Promise<Result> {
    const { clock, openSession } = this.#options;
    let session: Promise<PostgresSession | undefined> | undefined;
    const findBlockers = async (): Promise<void> => {
      // The work reports a failure of the database. A refused connection only leaves the wait without its reason.
      session ??= openSession().catch(() => undefined);
      const opened = await session;
      if (opened === undefined) session = undefined;
      const blockers = await opened?.query<BlockingTransaction>(blockersQuery, [nextId]).catch(() => undefined);
      if (!this.#found.has(work)) return;
      this.#found.set(work, blockers?.map(describeBlocker) ?? []);
      this.#report();
      timer = clock.setTimer(blockersIntervalMs, () => void findBlockers());
    };
    let timer = clock.setTimer(blockersIntervalMs, () => void findBlockers());
    this.#found.set(work, []);
    try {
      return await work;
    } finally {
      timer.cancel();
      const wasReported = this.#found.get(work)?.length !== 0;
      this.#found.delete(work);
      if (wasReported) this.#report();
      void session?.then((opened) => opened?.[Symbol.asyncDispose]()).catch(() => {});
    }
  }

  /** Only the wait for an item counts, not the time that the reader needs for it. */
  duringEach<Item>(items: AsyncGenerator<Item>): AsyncIterable<Item> {
    return {
      [Symbol.asyncIterator]: () => ({ next: () => this.during(items.next()), return: () => items.return(undefined) }),
    };
  }

  #report(): void {
    this.#options.report(problemIfAny("source-blocked", "", [...this.#found.values()].flat()));
  }
}
