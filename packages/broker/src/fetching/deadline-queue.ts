/**
 * Notifies each member when its deadline passes, unless it was removed before, as most are: a heap of all members, and
 * one timer for the earliest.
 *
 * The timer stays when its member is removed, and is set again when it fires. So members that come and go within
 * milliseconds, and may wait for half a second, set one timer in half a second, not one each.
 *
 * Invariants: a member is notified once, after it was removed, and never inside `add`; while there are members, the
 * timer fires no later than the earliest deadline.
 */
import type { Clock, Timer } from "@samsa/env";

export interface DeadlineQueueEntry<T> {
  readonly member: T;
  /** `Clock.monotonicMs`. */
  readonly dueMs: number;
  /** The index in the heap; -1 if removed. */
  at: number;
}

export class DeadlineQueue<T> {
  readonly #clock: Clock;
  readonly #notify: (member: T) => void;
  /** No entry is due before its parent, at index (at - 1) >> 1. */
  readonly #heap: DeadlineQueueEntry<T>[] = [];
  #timer: Timer | undefined;
  #timerDueMs = Number.POSITIVE_INFINITY;

  /** `notify` is called when the member's deadline has passed. */
  constructor(clock: Clock, notify: (member: T) => void) {
    this.#clock = clock;
    this.#notify = notify;
  }

  get size(): number {
    return this.#heap.length;
  }

  add(member: T, dueMs: number): DeadlineQueueEntry<T> {
    const deadline = { member, dueMs, at: this.#heap.length };
    this.#heap.push(deadline);
    this.#moveUp(deadline);
    if (dueMs < this.#timerDueMs) this.#setTimer(dueMs);
    return deadline;
  }

  /** Idempotent. */
  remove(deadline: DeadlineQueueEntry<T>): void {
    const { at } = deadline;
    if (at < 0) return;
    deadline.at = -1;
    const last = this.#heap.pop();
    if (last === undefined || last === deadline) return;
    this.#put(last, at);
    this.#moveUp(last);
    this.#moveDown(last);
  }

  /** Removes all members, and notifies each as if its deadline had passed. */
  notifyAll(): void {
    this.#notifyUntil(Number.POSITIVE_INFINITY);
  }

  #setTimer(dueMs: number): void {
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    this.#timer = this.#clock.setTimer(Math.max(0, dueMs - this.#clock.monotonicMs()), () =>
      this.#notifyUntil(this.#clock.monotonicMs()),
    );
  }

  /**
   * Notifies the members that are due at `ms` or before. The remaining ones have a timer afterwards, even if `notify`
   * throws.
   */
  #notifyUntil(ms: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    // Prevents `add` from setting a timer meanwhile.
    this.#timerDueMs = Number.NEGATIVE_INFINITY;
    try {
      for (let due = this.#heap[0]; due !== undefined && due.dueMs <= ms; due = this.#heap[0]) {
        this.remove(due);
        this.#notify(due.member);
      }
    } finally {
      this.#timerDueMs = Number.POSITIVE_INFINITY;
      const earliest = this.#heap[0];
      if (earliest !== undefined) this.#setTimer(earliest.dueMs);
    }
  }

  #put(deadline: DeadlineQueueEntry<T>, at: number): void {
    this.#heap[at] = deadline;
    deadline.at = at;
  }

  #moveUp(deadline: DeadlineQueueEntry<T>): void {
    while (deadline.at > 0) {
      const { at } = deadline;
      const above = (at - 1) >> 1;
      const parent = this.#heap[above] as DeadlineQueueEntry<T>;
      if (parent.dueMs <= deadline.dueMs) return;
      this.#put(parent, at);
      this.#put(deadline, above);
    }
  }

  #moveDown(deadline: DeadlineQueueEntry<T>): void {
    for (;;) {
      const { at } = deadline;
      const left = this.#heap[2 * at + 1];
      const right = this.#heap[2 * at + 2];
      const child = right !== undefined && left !== undefined && right.dueMs < left.dueMs ? right : left;
      if (child === undefined || child.dueMs >= deadline.dueMs) return;
      const below = child.at;
      this.#put(child, at);
      this.#put(deadline, below);
    }
  }
}
