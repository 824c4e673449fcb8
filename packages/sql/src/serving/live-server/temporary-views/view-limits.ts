/** The limits and the shared memory of a server's temporary views, which compute costly live queries in memory. */

import type { MemoryAccount, QueryMemory } from "../../reads/query-memory.ts";

export const temporaryViewLimits = {
  countMax: 64,
  /** The server's own time for a load, or for the changes of one update. */
  workMsMax: 120_000,
  /** The shares of the query memory for all views together. A load gets less, so it cannot end a loaded view. */
  memoryShares: { loading: 1 / 4, following: 1 / 3 },
};

/** Its message continues the sentence "A temporary view cannot replace its runs, because". */
export class ViewLimitExceeded extends Error {}

export class ViewMemory {
  readonly #queryMemory: QueryMemory;
  #bytes = 0;

  constructor(queryMemory: QueryMemory) {
    this.#queryMemory = queryMemory;
  }

  openAccount(stageOf: () => "loading" | "following"): MemoryAccount & { readonly bytes: number } {
    const whole = this.#queryMemory.openAccount();
    const account = {
      bytes: 0,
      add: (bytes: number): void => {
        const bytesMax = temporaryViewLimits.memoryShares[stageOf()] * this.#queryMemory.bytesMax;
        if (bytes > 0 && this.#bytes + bytes > bytesMax)
          throw new ViewLimitExceeded(`the server's temporary views would need more than ${inMib(bytesMax)} MiB`);
        account.bytes += bytes;
        this.#bytes += bytes;
        whole.add(bytes);
      },
      close: (): void => account.add(-account.bytes),
    };
    return account;
  }
}

const inMib = (bytes: number): number => Number((bytes / 2 ** 20).toPrecision(3));
