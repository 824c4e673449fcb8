/**
 * Members by number of partitions: who gets the next one, and who gives one up.
 *
 * The lowest level rises as its members get partitions, and the highest sinks as its members give them up, until they
 * meet. Within a level, all members take turns.
 */

interface Level {
  /** The number of partitions per member in the level. */
  height: number;
  /** The level consists of the members from `start` to `end` (exclusive). */
  start: number;
  end: number;
  /** The position of the next member in turn. */
  next: number;
}

export class MembersByPartitionCount {
  readonly #loads: readonly number[];
  /** Member indexes, sorted by load, then by index. */
  readonly #members: number[];
  readonly #lowest: Level;
  readonly #highest: Level;

  /** `loads` is by member index and reflects every later change; `members` must not be empty. */
  constructor(members: readonly number[], loads: readonly number[]) {
    this.#loads = loads;
    this.#members = [...members].sort((a, b) => this.#load(a) - this.#load(b) || a - b);
    const count = members.length;
    this.#lowest = { height: this.#loadAt(0) - 1, start: 0, end: 0, next: 0 };
    this.#highest = { height: this.#loadAt(count - 1) + 1, start: count, end: count, next: count - 1 };
  }

  /** Whether the highest and the lowest load differ by at most one. */
  get isEven(): boolean {
    return this.#highest.height - this.#lowest.height <= 1;
  }

  /** Returns the next member that gets a partition. */
  nextLowest(): number {
    const level = this.#lowest;
    if (level.next >= level.end) {
      level.height++;
      while (level.end < this.#members.length && this.#loadAt(level.end) === level.height) level.end++;
      level.next = level.start;
    }
    return this.#members[level.next++] as number;
  }

  /**
   * Returns the next member that gives up a partition. Skips members for which `canGive` returns false. Returns
   * undefined if no member is left.
   */
  nextHighest(canGive: (member: number) => boolean): number | undefined {
    const level = this.#highest;
    for (;;) {
      if (level.next < level.start) this.#sink(level);
      if (level.next < 0) return undefined;
      const at = level.next--;
      const member = this.#members[at] as number;
      if (canGive(member)) return member;
      // Removes the member from the level by swapping it with the last one, which has had its turn.
      level.end--;
      this.#members[at] = this.#members[level.end] as number;
      this.#members[level.end] = member;
    }
  }

  #sink(level: Level): void {
    const isEmpty = level.end <= level.start && level.start > 0;
    level.height = isEmpty ? this.#loadAt(level.start - 1) : level.height - 1;
    while (level.start > 0 && this.#loadAt(level.start - 1) === level.height) level.start--;
    level.next = level.end - 1;
  }

  #load(member: number): number {
    return this.#loads[member] as number;
  }

  #loadAt(index: number): number {
    return this.#load(this.#members[index] as number);
  }
}
