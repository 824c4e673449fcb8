/**
 * A server's entry to writes. It opens each transaction's *lease* (its locks, serial numbers and commit) at the *owner*
 * of the writes. That is the one server that keeps all locks, whichever servers have the tables' copies.
 *
 * The status topic names the owner. That is only advice: a server that cannot reach the owner names itself. What keeps
 * two servers from writing a table at once is the table's *fence*, which the brokers enforce (`table-fences.ts`).
 */

import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { type Logger, messageOf } from "@samsa/env";
import { sqlStatusNames } from "@samsa/health/problems";
import type { StatusTopic } from "../../engine/status/status-topic.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { type CommitListeners, Commits, type WriteCredentials } from "./commits.ts";
import { OwnerRegistry } from "./owner-registry.ts";
import { RemoteLease, type WriteOwner } from "./remote-lease.ts";
import { RetiredNumbers } from "./retired-numbers.ts";
import { RowLocks } from "./row-locks.ts";
import { ServedLeases } from "./served-leases.ts";
import { TableCache } from "./table-cache.ts";
import { type FollowedStatements, TableFences } from "./table-fences.ts";
import { LocalLease, type OwnerState, type WriteLease } from "./write-lease.ts";

interface TableWriterOptions extends CommitListeners, FollowedStatements {
  readonly kafka: Kafka;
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
/** How long an unreachable owner is avoided. Each attempt to reach it delays writes by the timeout of a request. */
const retryOwnerAfterMs = 30_000;

export class TableWriter {
  readonly tables: TableCache = new TableCache();
  readonly served: ServedLeases;
  readonly #options: TableWriterOptions;
  readonly #id: string;
  readonly #state: OwnerState;
  readonly #registry: OwnerRegistry;
  #loading: Promise<void> | undefined;
  #unreachable: { readonly id: string; readonly untilMs: number } | undefined;

  constructor(options: TableWriterOptions) {
    const { kafka, prefix } = options;
    const { random } = kafka.cluster.world;
    const idPrefix = `${prefix}writes-`;
    this.#options = options;
    this.#id = random.bytes(8).toString("hex");
    const commits = new Commits(kafka, idPrefix, this.#id, options, this.tables);
    // If that fails, the coordinator aborts the abandoned transactions after their timeout.
    const abortAbandoned = (topic: string): void => void commits.abortAbandoned(topic).catch(() => {});
    const fences = new TableFences(kafka, idPrefix, options, abortAbandoned);
    const retired = new RetiredNumbers(kafka, options.statusTopic);
    this.#state = { locks: new RowLocks(), fences, commits, retired, tables: this.tables, slots: new WeakMap() };
    this.#registry = new OwnerRegistry(kafka, idPrefix);
    this.served = new ServedLeases(this.#id, this.#state, kafka);
  }

  get hasEndpoint(): boolean {
    return this.#options.endpoint !== undefined;
  }

  get ownerId(): string | undefined {
    return this.#owner?.id;
  }

  /** For records that need no owner. */
  localLease(credentials: WriteCredentials): LocalLease {
    return new LocalLease(this.#state, credentials);
  }

  /** Returns a lease at the owner. `failed` is the transaction's previous lease, which is closed or used again. */
  async openLease(credentials: LeaseCredentials, failed?: WriteLease): Promise<WriteLease> {
    const { forwardQuery, user } = credentials;
    const { kafka, endpoint, statusTopic, lastStatement, caughtUp } = this.#options;
    const { world } = kafka.cluster;
    if (endpoint !== undefined || forwardQuery !== undefined) {
      this.#loading ??= new Deadline(world.clock, statusWaitMs).wait(statusTopic.load().catch(() => {}));
      await this.#loading;
    }
    const owner = this.#owner;
    if (owner === undefined || owner.endpoint === endpoint) {
      // After a lost fence, another server may regard itself as the owner too.
      if (owner?.id !== this.#id || failed instanceof LocalLease) this.#announce();
    } else if (forwardQuery !== undefined && !this.#isUnreachable(owner)) {
      const onUnreachable = (error: unknown): void => this.#takeOver(owner, error);
      const unverified = user && (await this.#registry.verify(owner.endpoint));
      if (unverified === undefined) {
        failed?.close();
        return new RemoteLease({ owner, world, forwardQuery, lastStatement, caughtUp, onUnreachable });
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

  get #owner(): WriteOwner | undefined {
    const { id, endpoint }: Partial<WriteOwner> =
      this.#options.statusTopic.entriesOf("").get(sqlStatusNames.writer) ?? {};
    return typeof id === "string" && typeof endpoint === "string" ? { id, endpoint } : undefined;
  }

  #isUnreachable({ id }: WriteOwner): boolean {
    return this.#unreachable?.id === id && this.#nowMs < this.#unreachable.untilMs;
  }

  #takeOver(owner: WriteOwner, error: unknown): void {
    if (this.#owner?.id !== owner.id || this.#isUnreachable(owner)) return;
    this.#options.logger.warn(`This server takes over the writes from ${owner.endpoint}: ${messageOf(error)}`);
    this.#unreachable = { id: owner.id, untilMs: this.#nowMs + retryOwnerAfterMs };
    this.#announce();
  }

  #announce(): void {
    const { endpoint, statusTopic } = this.#options;
    if (endpoint !== undefined && statusTopic.isLoaded)
      statusTopic.set("", sqlStatusNames.writer, { id: this.#id, endpoint } satisfies WriteOwner);
  }

  get #nowMs(): number {
    return this.#options.kafka.cluster.world.clock.monotonicMs();
  }
}
