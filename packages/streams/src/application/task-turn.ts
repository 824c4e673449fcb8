/**
 * Decides whose records are processed next. Tasks take turns, but those that feed the same windows through repartition
 * topics share one turn, in which the oldest record comes first. Otherwise one of them would close the windows that
 * the others' backlog belongs to.
 */
import type { Clock } from "@samsa/env";
import { PriorityQueue } from "@samsa/protocol";
import type { ActiveTask } from "./tasks/active-task.ts";

/** How many records of one task are processed before the next turn. */
const recordsInTurn = 50;
/** The longest wait for a task whose records have not arrived, and the share of all time that waits in vain may take. */
const wait = { msMax: 2000, share: 0.1 };

interface Member {
  readonly task: ActiveTask;
  timeMs: number;
  count: number;
}

export class TaskTurn {
  /** They are set for each slice. */
  tasks: readonly ActiveTask[] = [];
  hasOpeningTask = false;
  readonly #clock: Clock;
  #waitLeftMs = wait.msMax;
  #countedMs: number;
  #isWaiting = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#countedMs = clock.monotonicMs();
  }

  /** When the turn continues without the missing records; infinite if it does not wait. */
  get resumeInMs(): number {
    return this.#isWaiting ? this.#waitLeftMs : Number.POSITIVE_INFINITY;
  }

  /**
   * Checks the clock after each record, because a single one may take longer than the slice. Returns false if there was
   * no record.
   */
  process(endMs: number): boolean {
    const [task] = this.tasks;
    if (this.tasks.length > 1 || this.hasOpeningTask) return this.#processByTime(endMs);
    this.#isWaiting = false;
    for (let count = 0; count < recordsInTurn; count++) {
      if (!task?.processNext()) return count > 0;
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    return true;
  }

  #processByTime(endMs: number): boolean {
    const members = new PriorityQueue<Member>((one, other) => one.timeMs < other.timeMs);
    let isIncomplete = this.hasOpeningTask;
    for (const task of this.tasks) {
      const timeMs = task.nextTimeMs;
      if (timeMs !== undefined) members.add({ task, timeMs, count: 0 });
      else isIncomplete ||= task.awaitsFetch;
    }
    this.#countWait();
    // A small buffer or a slow link needs many short waits.
    if (!isIncomplete) this.#waitLeftMs = wait.msMax;
    this.#isWaiting = isIncomplete && members.first !== undefined && this.#waitLeftMs >= 1;
    if (this.#isWaiting || members.first === undefined) return false;
    for (let next = members.takeFirst(); next !== undefined; next = members.takeFirst()) {
      next.task.processNext();
      if (++next.count === recordsInTurn || this.#clock.monotonicMs() >= endMs) break;
      const timeMs = next.task.nextTimeMs;
      if (timeMs !== undefined) {
        next.timeMs = timeMs;
        members.add(next);
      } else if (next.task.awaitsFetch) break;
    }
    return true;
  }

  #countWait(): void {
    const nowMs = this.#clock.monotonicMs();
    const changeMs = (nowMs - this.#countedMs) * (this.#isWaiting ? -1 : wait.share);
    this.#waitLeftMs = Math.max(0, Math.min(wait.msMax, this.#waitLeftMs + changeMs));
    this.#countedMs = nowMs;
  }
}
