/**
 * Keeps two servers from overwriting each other's writes. Before a writing statement reads a table, its server takes
 * the table's *fence*: a new producer epoch of a transactional id that belongs to the table.
 *
 * An exclusive fence makes the server the only writer. The rows, keys and serial numbers that it has read stay valid,
 * and the brokers refuse its records once another server has taken the fence. Servers that keep taking a table from
 * each other share one fence instead, and check each commit for conflicts (`shared-writes.ts`).
 */

import type { Kafka } from "@samsa/client";
import { Deadline, describeFence, isSameEpoch, SharedFence, TopicFence } from "@samsa/client/internals";
import type { Timer } from "@samsa/env";
import { hasIrreproducibleKeyBytes } from "../../engine/records/source-keys.ts";
import { isGuarded } from "../../language/sources/constraints.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { isUncommitted } from "../../language/sources/uncommitted-tables.ts";
import { explainFenceRefusal, isPermanentRefusal } from "./fence-refusals.ts";
import { TransactionSupport } from "./transaction-support.ts";

export type TableFence = TopicFence | SharedFence;

type FenceMode = "exclusive" | "any";

interface TableEntry {
  fence?: TableFence | undefined;
  /** The definition for which the fence was last compared with the topic. */
  source?: DataSource;
  updating?: Promise<void> | undefined;
  usedMs: number;
  acquiredMs: number;
  /** When another server last took the table. */
  takenMs: number;
  /** How many times in a row another server has taken the table before anything was written. */
  unusedFences: number;
  abandonedCheck?: Timer | undefined;
}

const fenceTimeoutMs = 60_000;
/** A server waits this long before it takes a table back, so that the other one gets its writes done. */
const backoffMs = { min: 50, max: 250 };
/** The wait doubles with each unused fence, or two servers of a slow cluster would interrupt each other for ever. */
const doublingsMax = 4;
const contentionMsMax = 10_000;
/**
 * A table that is taken twice within this time gets a shared fence. After as long again, a server tries to be
 * exclusive.
 */
const sharedMs = 120_000;
/** The delay before a check for a killed server's open commit. In a shared table, no takeover would abort it. */
const abandonedCheckMs = 3000;
/** Idle fences are forgotten beyond this number, which is reached if many tables were dropped. */
const entriesMax = 1000;
const idleMsMax = 3_600_000;

/** Whether writes need locks and a fence. A stream has no keys, serial columns or locks. */
export const needsLease = (source: DataSource): boolean => source.kind === "TABLE" && !isUncommitted(source);

/**
 * Conflicts are found by the bytes of keys. So no constraint may compare other values, and a serial number must be the
 * whole key, or two rows could get it.
 */
function canBeShared(source: DataSource): boolean {
  const keys = columnsWithRole(source, "key");
  const isChecked = source.columns.every(
    (each) => each.default !== "identity" || (keys.length === 1 && each === keys[0]),
  );
  return isChecked && !isGuarded(source) && !hasIrreproducibleKeyBytes(source);
}

/** The service's log of statements. */
export interface FollowedStatements {
  readonly lastStatement: () => number;
  /** Resolves when all statements from before the call are replayed. */
  readonly catchUp: (deadline: Deadline) => Promise<void>;
}

export class TableFences {
  readonly #kafka: Kafka;
  readonly #idPrefix: string;
  readonly #abortAbandoned: (topic: string) => void;
  readonly #transactions: TransactionSupport;
  readonly #statements: FollowedStatements;
  readonly #entries = new Map<string, TableEntry>();
  /** For each fence, the sum of `#acquiredCount` and the last statement when it was last known to be held. */
  readonly #confirmed = new WeakMap<TopicFence, number>();
  #acquiredCount = 0;

  constructor(kafka: Kafka, idPrefix: string, statements: FollowedStatements, abortAbandoned: (topic: string) => void) {
    this.#statements = statements;
    this.#kafka = kafka;
    this.#idPrefix = idPrefix;
    this.#abortAbandoned = abortAbandoned;
    this.#transactions = new TransactionSupport(kafka, `${idPrefix}table-`);
  }

  /** Takes the table's fence from its holder, unless this server believes that it still has the fence. */
  async acquire(source: DataSource, deadline: Deadline, wanted: FenceMode = "any"): Promise<TableFence> {
    await this.#transactions.require(deadline);
    const mode = canBeShared(source) ? wanted : "exclusive";
    const entry = this.#entryOf(source.topic);
    if (entry.fence instanceof TopicFence) await entry.fence.renew(deadline);
    while (entry.fence === undefined || !this.#isUsable(entry, mode) || entry.source !== source) {
      entry.updating ??= this.#update(entry, source, mode).finally(() => {
        entry.updating = undefined;
      });
      await deadline.within(entry.updating, `The server did not become the writer of the topic ${source.topic}`);
    }
    if (entry.fence instanceof SharedFence) this.#scheduleAbandonedCheck(entry, source.topic);
    return entry.fence;
  }

  /**
   * Whether the fence was still held at some time after this server took its other fences, and after the last change of
   * the catalogue that it knows. A holder that only reads the table would not notice the fence's loss otherwise.
   */
  async confirm(topic: string, fence: TopicFence, deadline: Deadline): Promise<boolean> {
    const progress = this.#acquiredCount + this.#statements.lastStatement();
    if (fence.isLost || this.#confirmed.get(fence) === progress) return !fence.isLost;
    // A new holder fences all partitions, so checking the first partition is enough.
    const isHeld = await fence
      .verify([0], deadline)
      .catch((error: unknown) => Promise.reject(explainFenceRefusal(error, topic, this.#idPrefix)));
    if (isHeld) this.#confirmed.set(fence, progress);
    return isHeld;
  }

  #isUsable({ fence, acquiredMs }: TableEntry, mode: FenceMode): boolean {
    if (fence === undefined || fence.isLost) return false;
    return !(fence instanceof SharedFence) || (mode === "any" && this.#nowMs - acquiredMs < sharedMs);
  }

  #entryOf(topic: string): TableEntry {
    const nowMs = this.#nowMs;
    const never = Number.NEGATIVE_INFINITY;
    const entry = this.#entries.get(topic) ?? { usedMs: nowMs, acquiredMs: never, takenMs: never, unusedFences: 0 };
    if (nowMs - entry.usedMs > contentionMsMax) entry.unusedFences = 0;
    entry.usedMs = nowMs;
    if (!this.#entries.has(topic) && this.#entries.size >= entriesMax)
      for (const [name, { usedMs }] of this.#entries) if (nowMs - usedMs > idleMsMax) this.#entries.delete(name);
    this.#entries.set(topic, entry);
    return entry;
  }

  async #update(entry: TableEntry, source: DataSource, mode: FenceMode): Promise<void> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, fenceTimeoutMs);
    const { topic } = source;
    try {
      if (entry.fence instanceof TopicFence && !entry.fence.isLost) await entry.fence.checkTopic(deadline);
      if (!this.#isUsable(entry, mode)) {
        const fence = await this.#acquireNew(entry, topic, mode, deadline);
        // The former holder can have added a constraint.
        if (fence !== undefined) await this.#statements.catchUp(deadline);
        this.#acquiredCount++;
        entry.fence = fence;
        entry.acquiredMs = this.#nowMs;
        if (entry.fence === undefined) await this.#backOff(entry, deadline);
        else if (entry.fence instanceof TopicFence) this.#abortAbandoned(topic);
      }
    } catch (error) {
      throw explainFenceRefusal(error, topic, this.#idPrefix);
    }
    entry.source = source;
  }

  /** Returns undefined if another server has come in between. */
  async #acquireNew(
    entry: TableEntry,
    topic: string,
    mode: FenceMode,
    deadline: Deadline,
  ): Promise<TableFence | undefined> {
    const kafka = this.#kafka;
    const fence = { topic, transactionalId: `${this.#idPrefix}table-${topic}` };
    const former = entry.fence;
    const isSharingOver = former instanceof SharedFence && !former.isLost;
    // Brokers before Kafka 3.0 cannot describe a fence, so their tables are never shared.
    const describe = async (): ReturnType<typeof describeFence> =>
      mode === "exclusive" || isSharingOver
        ? undefined
        : describeFence(kafka, fence.transactionalId, deadline).catch((error: unknown) =>
            isPermanentRefusal(error) ? undefined : Promise.reject(error),
          );
    let current = await describe();
    if (former?.isLost && !current?.isShared) {
      await this.#backOff(entry, deadline);
      current = await describe();
    }
    if (current?.isShared) return new SharedFence(kafka, current);
    const isTaken = former !== undefined && current !== undefined && !isSameEpoch(former.epoch, current);
    const isContended = isTaken && (former instanceof SharedFence || this.#nowMs - entry.takenMs < sharedMs);
    if (isTaken || isSharingOver) entry.takenMs = this.#nowMs;
    return isContended ? TopicFence.acquireShared(kafka, fence, deadline) : TopicFence.acquire(kafka, fence, deadline);
  }

  #backOff(entry: TableEntry, deadline: Deadline): Promise<void> {
    const { fence } = entry;
    const wasUsed = fence instanceof SharedFence || (fence instanceof TopicFence && fence.hasWritten);
    entry.unusedFences = wasUsed ? 0 : Math.min(doublingsMax, entry.unusedFences + 1);
    const waitMs = backoffMs.min + this.#kafka.cluster.world.random.integer(backoffMs.max - backoffMs.min);
    return deadline.sleep(waitMs * 2 ** entry.unusedFences);
  }

  #scheduleAbandonedCheck(entry: TableEntry, topic: string): void {
    const check = (): void => {
      entry.abandonedCheck = undefined;
      this.#abortAbandoned(topic);
    };
    entry.abandonedCheck ??= this.#kafka.cluster.world.clock.setTimer(abandonedCheckMs, check, { background: true });
  }

  get #nowMs(): number {
    return this.#kafka.cluster.world.clock.monotonicMs();
  }
}
