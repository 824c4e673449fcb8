/**
 * The epochs at which a live result holds. Most results do not change in a step, so they share a frontier, and one
 * message moves them all.
 *
 *     epoch      7    8    9   10
 *     frontier   ●────●─────────●
 *     query a    A    A         A      one result
 *     query b    B    C         C      two results
 *
 * Nothing is known about epoch 9: a row can have changed there, and changed back.
 */

/** Both ends are included. */
export type EpochRange = readonly [from: number, to: number];

export interface ResultEpochs {
  /** The rows are the SELECT's result at each of these. It is unset if the server does not know them. */
  readonly epochs?: EpochRange | undefined;
  /** The rows also hold wherever this moves, until their query has another update. */
  readonly frontier?: Frontier | undefined;
}

export class Frontier {
  epochs: EpochRange | undefined;
  readonly listeners: Set<() => void> = new Set();

  /** Each query whose rows may differ at these epochs must have had its update before. */
  advance(epochs: EpochRange | undefined): void {
    if (epochs === undefined || epochs[1] <= (this.epochs?.[1] ?? -1)) return;
    this.epochs = epochs;
    for (const listener of [...this.listeners]) listener();
  }
}

/** Returns the newest epochs of a query's last update. */
export function epochsOf({ epochs, frontier }: ResultEpochs): EpochRange | undefined {
  return (frontier?.epochs?.[1] ?? -1) > (epochs?.[1] ?? Number.POSITIVE_INFINITY) ? frontier?.epochs : epochs;
}

/** Returns the update for a query that keeps its rows for now, although they may be outdated at the next epoch. */
export function withoutFrontier<Result extends ResultEpochs>(result: Result): Result {
  return { ...result, epochs: epochsOf(result), frontier: undefined };
}
