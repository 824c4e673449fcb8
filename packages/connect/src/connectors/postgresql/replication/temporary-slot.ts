/**
 * `slot.temporary`: a slot that PostgreSQL drops with its replication connection, and a publication that ends with the run.
 *
 * PostgreSQL refuses DROP DATABASE at once while a slot is active, also with FORCE. But the statement first locks the
 * database. So a transaction holds a weak lock on it, and the run ends when somebody waits for that lock.
 *
 * Invariant: the transaction has no id and no snapshot while it is idle, so it delays neither VACUUM nor other slots.
 */
import { type Clock, sleep } from "@samsa/env";
import { ConfigurationRefused } from "../../../connector/index.ts";
import type { PostgresAddress } from "../connections/address.ts";
import { openReplicationConnection, type ReplicationConnection } from "../connections/replication-connection.ts";
import {
  configureDirectSession,
  PostgresSession,
  type SessionSettings,
  withoutTimeouts,
} from "../connections/session.ts";
import type { PostgresTransaction } from "../connections/transaction.ts";
import { parseLsn } from "../lsn.ts";
import { dropTemporaryPublications } from "./publication.ts";
import { ReplicationSlot } from "./slot.ts";

const pollMs = 500;
/** CREATE INDEX CONCURRENTLY waits for the end of a transaction that it has seen with a snapshot. */
const pollsPerTransaction = 20;
/** A worker waits five seconds for a source to stop. */
const cleanUpMsMax = 3000;

/** With these, PostgreSQL ends the sessions of a machine that sleeps, whatever its own settings are. */
const absenceTimeouts: SessionSettings = {
  wal_sender_timeout: "60s",
  idle_session_timeout: "10min",
  idle_in_transaction_session_timeout: "60s",
  tcp_keepalives_idle: "60",
  tcp_keepalives_interval: "10",
};

interface Context {
  readonly name: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly config: { readonly "slot.name": string };
}

export class TemporarySlot implements AsyncDisposable {
  /** Only this connection can read the slot. */
  readonly replication: ReplicationConnection;
  readonly #ending = Promise.withResolvers<unknown>();
  /** Resolves with the reason when the run must end. */
  readonly ended: Promise<unknown> = this.#ending.promise;
  readonly #holding: Promise<void>;
  readonly #context: Context;
  readonly #session: PostgresSession;
  readonly #slot: ReplicationSlot;
  readonly #closing = new AbortController();

  private constructor(context: Context, session: PostgresSession, replication: ReplicationConnection) {
    this.#context = context;
    this.#session = session;
    this.#slot = new ReplicationSlot(session, context.config["slot.name"]);
    this.replication = replication;
    this.#holding = this.#holdLock()
      .catch(this.#ending.resolve)
      .finally(() => replication.sql.end({ timeout: 0 }));
  }

  /** Removes what earlier runs have left. Rejects with ConfigurationRefused if a permanent slot has the name. */
  static async open(context: Context, address: PostgresAddress): Promise<TemporarySlot> {
    const { name, clock, config } = context;
    await using stack = new AsyncDisposableStack();
    const options = { clock, connectionsMax: 2, settings: { ...withoutTimeouts, ...absenceTimeouts } };
    const session = stack.use(await PostgresSession.open(address, name, options));
    const slot = new ReplicationSlot(session, config["slot.name"]);
    if ((await slot.state())?.isTemporary === false)
      throw new ConfigurationRefused(
        `the replication slot ${slot.name} exists, and is not temporary: set another slot.name, or SELECT pg_drop_replication_slot('${slot.name}')`,
      );
    // PostgreSQL may not have noticed yet that the last run has lost its connection.
    await slot.drop(name, (delayMs) => sleep(clock, delayMs));
    await dropTemporaryPublications(session, name);
    const replication = await openReplicationConnection(address, name);
    stack.move();
    return new TemporarySlot(context, session, replication);
  }

  /** Returns where the slot begins. PostgreSQL waits for the transactions that are running. */
  async create(): Promise<bigint> {
    const { connection } = this.replication;
    await configureDirectSession(connection, absenceTimeouts);
    const [row] = await connection.unsafe(
      `CREATE_REPLICATION_SLOT ${this.#slot.name} TEMPORARY LOGICAL pgoutput NOEXPORT_SNAPSHOT`,
    );
    return parseLsn(String(row?.consistent_point));
  }

  async #holdLock(): Promise<void> {
    const { name, clock } = this.#context;
    const signal = AbortSignal.any([this.#context.signal, this.#closing.signal]);
    using transaction = await this.#session.begin({ mode: "ISOLATION LEVEL READ COMMITTED" });
    for (let poll = 0; !signal.aborted; poll++) {
      if (await this.#isLockAwaited()) {
        this.#ending.resolve(new Error("the database is being dropped or renamed"));
        await this.#slot.drop(name, (delayMs) => sleep(clock, delayMs));
        // A new connection would wait for the statement, so nothing is cleaned up.
        return await this.#session[Symbol.asyncDispose]();
      }
      if (poll % pollsPerTransaction === 0) await lockDatabase(this.#session, transaction);
      await sleep(clock, pollMs, { signal });
    }
    await transaction.commit();
  }

  async #isLockAwaited(): Promise<boolean> {
    const waiting = await this.#session.query(
      `SELECT FROM pg_locks WHERE NOT granted AND mode = 'AccessExclusiveLock' AND classid = 'pg_database'::regclass
          AND objid = (SELECT oid FROM pg_database WHERE datname = current_database())`,
    );
    return waiting.length > 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { name, clock } = this.#context;
    this.#closing.abort();
    const timer = clock.setTimer(cleanUpMsMax, () => void this.#session[Symbol.asyncDispose]());
    // The lock must outlast the slot if DROP DATABASE waits for it.
    await this.#holding;
    // If the database cannot be reached, the next run of any such connector drops it.
    await dropTemporaryPublications(this.#session, name).catch(() => {});
    await Promise.all([this.#session[Symbol.asyncDispose](), this.replication.sql.end({ timeout: 0 })]);
    timer.cancel();
  }
}

/** Begins a new transaction with the lock. The function takes it as a side effect, and needs no privilege. */
async function lockDatabase(session: PostgresSession, transaction: PostgresTransaction): Promise<void> {
  const timeout = `SET LOCAL idle_in_transaction_session_timeout = '${absenceTimeouts.idle_in_transaction_session_timeout}'`;
  session.chain(transaction);
  transaction.send("SELECT pg_get_object_address('database', ARRAY[current_database()::text], '{}')::text");
  // The portal of the last statement keeps its snapshot, and SET has none.
  await transaction.query(timeout);
}
