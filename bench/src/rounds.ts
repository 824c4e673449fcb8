/**
 * Decides how often a group of workloads is measured, and which rounds count. Void rounds are repeated, up to twice the
 * requested number in total: otherwise the results could depend on a single round.
 */

/** The maximum number of rounds for each requested one. */
const takesPerRound = 2;

export interface Rounds<T> {
  readonly taken: number;
  /** All rounds were noisy. */
  readonly isVoid: boolean;
  /** The quiet rounds in order, or all if there is none. */
  readonly counting: readonly T[];
}

export interface RoundOptions<T> {
  readonly count: number;
  /** `round` counts from 1; `quiet` is the number of quiet rounds before it. */
  readonly take: (round: number, quiet: number) => Promise<T>;
  readonly isNoisy: (round: T) => boolean;
}

export async function runRounds<T>({ count, take, isNoisy }: RoundOptions<T>): Promise<Rounds<T>> {
  const all: T[] = [];
  const quiet: T[] = [];
  while (quiet.length < count && all.length < takesPerRound * count) {
    const round = await take(all.length + 1, quiet.length);
    all.push(round);
    if (!isNoisy(round)) quiet.push(round);
  }
  const isVoid = quiet.length === 0;
  return { taken: all.length, isVoid, counting: isVoid ? all : quiet };
}
