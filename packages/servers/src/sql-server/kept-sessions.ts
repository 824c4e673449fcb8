/**
 * The sessions that outlast a request, in which a prompt runs its transactions. HTTP does not tell when a client has
 * died, so a session expires unless it is used or renewed. Its transaction is then rolled back.
 *
 * Invariant: a session has one request at a time, and ends only between two. Otherwise a statement could find its
 * transaction gone, and commit by itself.
 */
import { randomUUID } from "node:crypto";
import { endSession, failTransaction, type Session, transactionStatusOf } from "@samsa/sql";
import type { SqlServerLimits } from "./limits.ts";
import { type JsonBody, sessionFromRequestBody } from "./request-body.ts";
import { RequestRefused } from "./request-refused.ts";

interface KeptSession {
  readonly session: Session;
  /** Resolves when all its requests so far have ended. */
  idle: Promise<void>;
  expiry?: NodeJS.Timeout;
}

/** The session of one request. Its transaction fails at the disposal, unless `succeed` was called. */
interface UsedSession extends Disposable {
  readonly session: Session;
  succeed(): void;
}

/** Those of one user. */
export class KeptSessions {
  readonly #limits: SqlServerLimits;
  readonly #sessions = new Map<unknown, KeptSession>();

  constructor(limits: SqlServerLimits) {
    this.#limits = limits;
  }

  /** Returns its id. From now on the session has its own properties, and ignores those of its requests. */
  open(body: JsonBody): string {
    if (this.#sessions.size >= this.#limits.keptSessionsMax)
      throw new RequestRefused(429, `The user has ${this.#sessions.size} open transactions, which is the limit.`);
    const id = randomUUID();
    const kept: KeptSession = { session: { ...sessionFromRequestBody(body), isKept: true }, idle: Promise.resolve() };
    this.#sessions.set(id, kept);
    this.#expireLater(id, kept);
    return id;
  }

  /** A request without `samsaSession` has a session of its own. */
  async use(body: JsonBody): Promise<UsedSession> {
    const own = sessionFromRequestBody(body);
    const id = body.samsaSession;
    if (id === undefined) return { session: own, succeed() {}, [Symbol.dispose]() {} };
    const used = await this.#take(id);
    if (used === undefined)
      throw new RequestRefused(
        400,
        "The transaction was rolled back, because this server no longer has its session. Enter ROLLBACK, and run it again.",
      );
    const { session } = used;
    session.variables.clear();
    for (const [name, value] of own.variables) session.variables.set(name, value);
    session.hasOnlyReadsLeft = body.hasOnlyReadsLeft === true;
    return used;
  }

  /** Renews the session while it has a transaction, and else ends it. Undefined if it has expired. */
  async check(id: unknown): Promise<{ readonly isInTransaction: boolean; readonly properties: object } | undefined> {
    using used = await this.#take(id);
    if (used === undefined) return undefined;
    used.succeed();
    const isInTransaction = transactionStatusOf(used.session) !== "I";
    if (!isInTransaction) this.#sessions.delete(id);
    return { isInTransaction, properties: Object.fromEntries(used.session.properties) };
  }

  async #take(id: unknown): Promise<UsedSession | undefined> {
    const kept = this.#sessions.get(id);
    if (kept === undefined) return undefined;
    const [earlier, ended] = [kept.idle, Promise.withResolvers<void>()];
    kept.idle = ended.promise;
    await earlier;
    clearTimeout(kept.expiry);
    if (!this.#sessions.has(id)) return void ended.resolve();
    let outcome: "failed" | "succeeded" = "failed";
    return {
      session: kept.session,
      succeed() {
        outcome = "succeeded";
      },
      [Symbol.dispose]: () => {
        if (outcome === "failed") failTransaction(kept.session);
        if (this.#sessions.has(id)) this.#expireLater(id, kept);
        ended.resolve();
      },
    };
  }

  #expireLater(id: unknown, kept: KeptSession): void {
    const expire = (): void => {
      this.#sessions.delete(id);
      void endSession(kept.session);
    };
    kept.expiry = setTimeout(expire, this.#limits.keptSessionMs).unref();
  }
}
