/** What one transaction holds at the owner of the writes: claims on tables, and locks on rows. */

import { Deadline } from "@samsa/client/internals";
import type { DataSource } from "../sources/source.ts";
import type { Commits, LargeCommit, WriteCredentials } from "./commits.ts";
import type { TableRecord } from "./pending-writes.ts";
import { LockOwner, type RowLocks } from "./row-locks.ts";
import type { TableCache } from "./table-cache.ts";
import { isLost, OwnerChanged, type TableClaim, type TableClaims } from "./table-claims.ts";

export interface LeaseWait {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface SerialRequest {
  readonly column: string;
  readonly count: number;
  readonly above: bigint;
  /** `above` counts all rows, which the statement has read from their copy under this lease. */
  readonly isAboveRows?: boolean | undefined;
}

/** The asynchronous methods reject with OwnerChanged if the lease is no longer valid. */
export interface WriteLease {
  readonly lockCount: number;
  /** Precedes the reads of a statement that writes the source. */
  begin(source: DataSource, wait: LeaseWait): Promise<void>;
  /** Returns the first of the numbers. */
  reserve(source: DataSource, request: SerialRequest, wait: LeaseWait): Promise<bigint>;
  /** Takes sorted rows. Returns false if another transaction has released one of them since `begin`. */
  lock(rows: readonly string[], wait: LeaseWait): Promise<boolean>;
  commit(records: readonly TableRecord[]): Promise<void>;
  /** Releases all but the first `kept` locks. */
  release(kept: number): void;
  close(): void;
}

export interface OwnerState {
  readonly locks: RowLocks;
  readonly claims: TableClaims;
  readonly tables: TableCache;
  readonly commits: Commits;
}

export class LocalLease implements WriteLease {
  readonly #state: OwnerState;
  readonly #credentials: WriteCredentials;
  readonly #owner = new LockOwner();
  /** By topic. */
  readonly #claims = new Map<string, TableClaim>();

  constructor(state: OwnerState, credentials: WriteCredentials) {
    this.#state = state;
    this.#credentials = credentials;
  }

  get lockCount(): number {
    return this.#owner.rows.length;
  }

  async begin(source: DataSource, wait: LeaseWait): Promise<void> {
    const held = this.#claims.get(source.topic);
    if (held !== undefined && isLost(held)) throw new OwnerChanged();
    if (held === undefined)
      this.#claims.set(source.topic, await this.#state.claims.claim(source, this.#deadline(wait)));
    this.#state.locks.watch(this.#owner);
  }

  async reserve(source: DataSource, request: SerialRequest, wait: LeaseWait): Promise<bigint> {
    const options = { kafka: this.#credentials.kafka, signal: wait.signal, deadline: this.#deadline(wait) };
    return this.#state.tables.reserve(source, request, options);
  }

  /** `hasMore` if further rows of the statement follow. */
  async lock(rows: readonly string[], wait: LeaseWait, hasMore = false): Promise<boolean> {
    const isCurrent = await this.#state.locks.lock(
      rows,
      this.#owner,
      this.#deadline(wait),
      this.#credentials.kafka.cluster.world.clock,
    );
    if (!hasMore) this.#state.locks.unwatch(this.#owner);
    return isCurrent;
  }

  commit(records: readonly TableRecord[]): Promise<void> {
    return this.#state.commits.write(records, this.#claims, this.#credentials);
  }

  /** Like `begin`, but first asks whether the claim is still held, because a load would only learn that at its end. */
  async beginLoad(source: DataSource, wait: LeaseWait): Promise<void> {
    const deadline = this.#deadline(wait);
    const claim = await this.#state.claims.claim(source, deadline);
    // The commit reports a refusal.
    if (claim !== "unfenced") await claim.verify([0], deadline).catch(() => {});
    this.#claims.set(source.topic, await this.#state.claims.claim(source, deadline));
  }

  load(commit: LargeCommit): Promise<void> {
    return this.#state.commits.load(commit, this.#claims);
  }

  release(kept: number): void {
    this.#state.locks.release(this.#owner, kept);
  }

  /** The locks stay, so that other transactions of this server do not overtake this one. */
  forgetClaims(): void {
    this.#claims.clear();
  }

  close(): void {
    this.release(0);
  }

  #deadline({ timeoutMs, signal }: LeaseWait): Deadline {
    return new Deadline(this.#credentials.kafka.cluster.world.clock, timeoutMs, signal);
  }
}
