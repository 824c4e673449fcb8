/**
 * A server's entry to writes. It opens each transaction's *lease* (its locks, serial numbers and commit) at the *lock
 * server*. That is the one server that keeps all locks, whichever servers have the tables' copies.
 *
 * The status topic names the lock server. That is only advice: a server that cannot reach the lock server names itself.
 * What keeps two servers from writing a table at once is the table's *fence*, which the brokers enforce
 * (`table-fences.ts`).
 */

import { Deadline } from "@samsa/client/internals";
import { type Logger, messageOf } from "@samsa/env";
import { sqlStatusNames } from "@samsa/health/problems";
import type { StatusTopic } from "../../engine/status/status-topic.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { Commits, type CommitsOptions, type WriteCredentials } from "./commits.ts";
import { LockServerRegistry } from "./lock-server-registry.ts";
import { type LockServer, RemoteLease } from "./remote-lease.ts";
import { RetiredNumbers } from "./retired-numbers.ts";
import { RowLocks } from "./row-locks.ts";
import { ServedLeases } from "./served-leases.ts";
import { TableCache } from "./table-cache.ts";
import { type FollowedStatements, TableFences } from "./table-fences.ts";
import { LocalLease, type LockServerState, type WriteLease } from "./write-lease.ts";

interface TableWriterOptions extends CommitsOptions, FollowedStatements {
  readonly logger: Logger;
  /** The prefix of the service's topics and transactional ids. */
  readonly prefix: string;
  readonly statusTopic: StatusTopic;
  readonly endpoint: string | undefined;
  readonly caughtUp: (number: number) => Promise<void>;
}

interface LeaseCredentials extends WriteCredentials {
  readonly forwardQuery: QueryForwarder | undefined;
}

/** How long the first write waits for the status topic, before it goes on without. */
const statusWaitMs = 2000;
/** How long an unreachable lock server is avoided. Each attempt delays writes by the timeout of a request. */
const retryLockServerAfterMs = 30_000;

export class TableWriter {
  readonly tables: TableCache = new TableCache();
  readonly served: ServedLeases;
  readonly #options: TableWriterOptions;
  readonly #id: string;
  readonly #state: LockServerState;
  readonly #registry: LockServerRegistry;
  #loading: Promise<void> | undefined;
  #unreachable: { readonly id: string; readonly untilMs: number } | undefined;

  constructor(options: TableWriterOptions) {
    const { kafka, prefix } = options;
    const { random } = kafka.cluster.world;
    const idPrefix = `${prefix}writes-`;
    this.#options = options;
    this.#id = random.bytes(8).toString("hex");
    const commits = new Commits(options, idPrefix, this.#id, this.tables);
    // If that fails, the coordinator aborts the abandoned transactions after their timeout.
    const abortAbandoned = (topic: string): void => void commits.abortAbandoned(topic).catch(() => {});
    const fences = new TableFences(kafka, idPrefix, options, abortAbandoned);
    const retired = new RetiredNumbers(kafka, options.statusTopic);
    this.#state = { locks: new RowLocks(), fences, commits, retired, tables: this.tables, slots: new WeakMap() };
    this.#registry = new LockServerRegistry(kafka, idPrefix);
    this.served = new ServedLeases(this.#id, this.#state, kafka);
  }

  get hasEndpoint(): boolean {
    return this.#options.endpoint !== undefined;
  }

  get lockServerId(): string | undefined {
    return this.#lockServer?.id;
  }

  /** For records that need no lock server. */
  localLease(credentials: WriteCredentials): LocalLease {
    return new LocalLease(this.#state, credentials);
  }

  /** `failed` is the transaction's previous lease, which is closed or used again. */
  async openLease(credentials: LeaseCredentials, failed?: WriteLease): Promise<WriteLease> {
    const { forwardQuery, user } = credentials;
    const { kafka, endpoint, statusTopic, lastStatement, caughtUp } = this.#options;
    const { world } = kafka.cluster;
    if (endpoint !== undefined || forwardQuery !== undefined) {
      this.#loading ??= new Deadline(world.clock, statusWaitMs).wait(statusTopic.load().catch(() => {}));
      await this.#loading;
    }
    const lockServer = this.#lockServer;
    if (lockServer === undefined || lockServer.endpoint === endpoint) {
      // After a lost fence, another server may regard itself as the lock server too.
      if (lockServer?.id !== this.#id || failed instanceof LocalLease) this.#announce();
    } else if (forwardQuery !== undefined && !this.#isUnreachable(lockServer)) {
      const onUnreachable = (error: unknown): void => this.#takeOver(lockServer, error);
      const unverified = user && (await this.#registry.verify(lockServer.endpoint));
      if (unverified === undefined) {
        failed?.close();
        return new RemoteLease({ lockServer, world, forwardQuery, lastStatement, caughtUp, onUnreachable });
      }
      onUnreachable(unverified);
    }
    if (user !== undefined && endpoint !== undefined) this.#registry.register(endpoint);
    if (failed instanceof LocalLease) {
      failed.forgetFences();
      return failed;
    }
    failed?.close();
    return this.localLease(credentials);
  }

  get #lockServer(): LockServer | undefined {
    const { id, endpoint }: Partial<LockServer> =
      this.#options.statusTopic.entriesOf("").get(sqlStatusNames.writer) ?? {};
    return typeof id === "string" && typeof endpoint === "string" ? { id, endpoint } : undefined;
  }

  #isUnreachable({ id }: LockServer): boolean {
    return this.#unreachable?.id === id && this.#nowMs < this.#unreachable.untilMs;
  }

  #takeOver(lockServer: LockServer, error: unknown): void {
    if (this.#lockServer?.id !== lockServer.id || this.#isUnreachable(lockServer)) return;
    this.#options.logger.warn(`This server takes over the writes from ${lockServer.endpoint}: ${messageOf(error)}`);
    this.#unreachable = { id: lockServer.id, untilMs: this.#nowMs + retryLockServerAfterMs };
    this.#announce();
  }

  #announce(): void {
    const { endpoint, statusTopic } = this.#options;
    if (endpoint !== undefined && statusTopic.isLoaded)
      statusTopic.set("", sqlStatusNames.writer, { id: this.#id, endpoint } satisfies LockServer);
  }

  get #nowMs(): number {
    return this.#options.kafka.cluster.world.clock.monotonicMs();
  }
}
