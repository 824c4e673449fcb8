/**
 * The offsets of one partition's groups: committed ones, and those of open transactions.
 *
 * Invariant: of two commits for the same partition, the later one in the log wins, regardless of which transaction
 * ended last. Otherwise a compacted log would give other offsets than the original.
 */
import type { OffsetCommitKey } from "@samsa/protocol/messages/offset-commit-key";
import type { OffsetCommitValue } from "@samsa/protocol/messages/offset-commit-value";
import type { ProducerIdAndEpoch, ReplayContext } from "../runtime/coordinator-state.ts";
import { CommittedOffsetTable } from "./offset-table.ts";

export class CommittedOffsets {
  readonly stable = new CommittedOffsetTable();
  /** Producer id → the offsets of its open transaction. */
  readonly #pending = new Map<number, CommittedOffsetTable>();
  /** Group id → the producers with open transactions for it. */
  readonly #producers = new Map<string, Set<number>>();

  replay(key: OffsetCommitKey, value: OffsetCommitValue | null, { offset, producer }: ReplayContext): void {
    const { group, topic, partition } = key;
    if (value === null) {
      this.stable.delete(group, topic, partition);
      for (const pending of this.pendingOf(group)) pending.delete(group, topic, partition);
      return;
    }
    const table = producer === undefined ? this.stable : this.#begun(group, producer);
    table.set(group, topic, partition, {
      offset: value.offset,
      leaderEpoch: value.leaderEpoch,
      metadata: value.metadata,
      commitTimestampMs: Number(value.commitTimestamp),
      expireTimestampMs: Number(value.expireTimestamp),
      topicId: value.topicId,
      recordOffset: offset,
    });
  }

  endTransaction({ producerId }: ProducerIdAndEpoch, isCommitted: boolean): void {
    const pending = this.#pending.get(producerId);
    if (pending === undefined) return;
    this.#pending.delete(producerId);
    for (const [groupId, producers] of this.#producers) {
      if (producers.delete(producerId) && producers.size === 0) this.#producers.delete(groupId);
    }
    if (isCommitted) for (const groupId of pending.groupIds) this.#settle(groupId, pending);
  }

  hasOpenTransaction(groupId: string): boolean {
    return this.#producers.has(groupId);
  }

  /** Whether there is an offset, either committed or in an open transaction. */
  has(groupId: string, topic: string, partition: number): boolean {
    return this.stable.get(groupId, topic, partition) !== undefined || this.isPending(groupId, topic, partition);
  }

  isPending(groupId: string, topic: string, partition: number): boolean {
    return this.pendingOf(groupId).some((pending) => pending.get(groupId, topic, partition) !== undefined);
  }

  /** Returns the offsets of each open transaction that commits offsets of the group. */
  pendingOf(groupId: string): CommittedOffsetTable[] {
    const producers = this.#producers.get(groupId);
    return producers === undefined ? [] : Array.from(producers, (id) => this.#pending.get(id) as CommittedOffsetTable);
  }

  #settle(groupId: string, pending: CommittedOffsetTable): void {
    for (const [topic, partitions] of pending.ofGroup(groupId)) {
      for (const [partition, committed] of partitions) {
        const present = this.stable.get(groupId, topic, partition);
        if (present !== undefined && present.recordOffset > committed.recordOffset) continue;
        this.stable.set(groupId, topic, partition, committed);
      }
    }
  }

  #begun(groupId: string, { producerId }: ProducerIdAndEpoch): CommittedOffsetTable {
    this.#producers.set(groupId, (this.#producers.get(groupId) ?? new Set<number>()).add(producerId));
    const pending = this.#pending.get(producerId) ?? new CommittedOffsetTable();
    this.#pending.set(producerId, pending);
    return pending;
  }
}
