/**
 * Collects the appends of all partitions of a node during one turn of the event loop. At the end of the turn, each
 * partition writes its own.
 *
 * The appends are stored here and not in the partition, because objects of rarely used partitions are in the old
 * generation and in no CPU cache. Each pointer from there to a young object costs the garbage collector a
 * remembered-set entry and a visit in the next collection.
 *
 * Invariants: a registered writer is called back once, never synchronously, with all appends added to its slot until
 * then; an exception in one writer does not affect the others; a slot taken while a turn is being written belongs to
 * the next turn.
 */
import assert from "node:assert";
import type { Clock } from "@samsa/env";
import type { TurnBudget } from "../long-work/turn-budget.ts";
import { largeAppendBytes } from "../pacing/append-threads.ts";

/** A turn has up to four rounds of deferred work. The page cache takes four times this much in one or two milliseconds. */
const largeBytesMax = 512 * 1024;

/** The most turns by which a write is postponed. */
const postponedMax = 3;

export interface CoalescedAppendWriter<Append> {
  writeTurn(appends: Append[]): void;
}

export class AppendCoalescer<Append> {
  readonly #clock: Clock;
  /**
   * Appends may still be added to the current turn while the next one has started. A slot is twice the writer's index,
   * plus one in the second turn.
   */
  readonly #turns: [Turn<Append>, Turn<Append>] = [new Turn(), new Turn()];
  /** The turn that new writers are added to. */
  #next: 0 | 1 = 0;
  #largeBytes = 0;
  readonly #budget: TurnBudget | undefined;
  /** `TurnBudget.totalBytes` at the end of the last turn, and how often the next write was postponed. */
  #seenBytes = 0;
  #postponed = 0;
  readonly #writeNextTurn = (): void => this.#clock.defer(this.#write);
  readonly #write = (): void => {
    if (this.#postpones()) {
      // A promise runs after all deferred callbacks of this turn.
      void Promise.resolve().then(this.#writeNextTurn);
      return;
    }
    const turn = this.#turns[this.#next];
    this.#next = this.#next === 0 ? 1 : 0;
    this.#largeBytes = 0;
    for (let index = 0; index < turn.writers.length; index++) this.#writeOne(turn, index);
    turn.writers = [];
    turn.appends = [];
  };

  constructor(clock: Clock, budget?: TurnBudget) {
    this.#clock = clock;
    this.#budget = budget;
  }

  /**
   * A bulk load that is alone is written after a turn without further requests. Those that have arrived during its
   * validation then share its writes, which cost more than the validation.
   */
  #postpones(): boolean {
    const budget = this.#budget;
    if (budget === undefined) return false;
    const hasGrown = budget.totalBytes > this.#seenBytes;
    this.#seenBytes = budget.totalBytes;
    const postpones = hasGrown && !budget.isShared && !budget.isSpent && this.#postponed < postponedMax;
    this.#postponed = postpones ? this.#postponed + 1 : 0;
    return postpones;
  }

  /** Returns the writer's slot, which is valid until the writer is called back. */
  enter(writer: CoalescedAppendWriter<Append>, appends: Append[]): number {
    const turn = this.#turns[this.#next];
    if (turn.writers.length === 0) this.#clock.defer(this.#write);
    turn.appends.push(appends);
    return (turn.writers.push(writer) - 1) * 2 + this.#next;
  }

  /** A small write always has time. A writer without time enters again, so that other clients come first. */
  hasTimeFor(bytes: number): boolean {
    return bytes < largeAppendBytes || this.#largeBytes < largeBytesMax;
  }

  wrote(bytes: number): void {
    if (bytes >= largeAppendBytes) this.#largeBytes += bytes;
  }

  add(slot: number, append: Append): void {
    const appends = this.#turns[(slot & 1) as 0 | 1].appends[slot >> 1];
    assert(appends !== undefined, "the write slot is used after its round");
    appends.push(append);
  }

  /** Removes and returns the appends without writing them; the caller must complete them. The slot remains valid. */
  takeBack(slot: number): Append[] {
    const { appends } = this.#turns[(slot & 1) as 0 | 1];
    const taken = appends[slot >> 1];
    assert(taken !== undefined, "the write slot is used after its round");
    appends[slot >> 1] = [];
    return taken;
  }

  #writeOne({ writers, appends }: Turn<Append>, index: number): void {
    try {
      writers[index]?.writeTurn(appends[index] as Append[]);
    } catch (error) {
      // A bug: rethrow it once the other writers have had their turn.
      this.#clock.defer(() => {
        throw error;
      });
    }
  }
}

/** Both arrays have the same length. */
class Turn<Append> {
  /** At most one for each partition of the node. */
  writers: CoalescedAppendWriter<Append>[] = [];
  /** The appends of each writer, which limits their number itself. */
  appends: Append[][] = [];
}
