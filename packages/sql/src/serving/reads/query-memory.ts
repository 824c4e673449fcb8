/** One limit in bytes for everything that the pull and push queries of a server keep in memory. */
// biome-ignore lint/style/noRestrictedImports: the size of the heap is no part of the World.
import { getHeapStatistics } from "node:v8";
import { KafkaError } from "@samsa/client";
import { withCondition } from "../../common/parser/sql-state.ts";

/** The rest is for persistent queries, for garbage, and for the errors of the estimates. */
const heapShare = 1 / 3;
/** A query that needs no more than this runs even while others have used up the limit. */
const smallQueryBytesMax = 1024 * 1024;

/** The memory of one query. */
export interface MemoryAccount {
  /** Frees memory if `bytes` is negative. Throws if the query must end. */
  add(bytes: number): void;
  /** Frees everything. */
  close(): void;
}

/** For work that needs memory only until it returns. Throws if the query must end. */
export function requireRoom(memory: MemoryAccount, bytes: number): void {
  try {
    memory.add(bytes);
  } finally {
    memory.add(-bytes);
  }
}

export const defaultQueryBytesMax = (): number => heapShare * getHeapStatistics().heap_size_limit;

export class QueryMemory {
  readonly bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number = defaultQueryBytesMax()) {
    this.bytesMax = bytesMax;
  }

  /** What one pass over a share of many keys may hold. The rest is left to other queries. */
  get passBytesMax(): number {
    return this.bytesMax / 2;
  }

  /** A cache must check this, because small accounts are never refused, and many would crowd out other queries. */
  get hasRoomForCaches(): boolean {
    return this.#bytes < this.bytesMax / 4;
  }

  openAccount(): MemoryAccount & Disposable {
    let own = 0;
    const close = (): void => {
      this.#bytes -= own;
      own = 0;
    };
    return {
      add: (bytes) => {
        own += bytes;
        this.#bytes += bytes;
        if (bytes > 0 && this.#bytes > this.bytesMax && own > smallQueryBytesMax)
          throw withCondition("out_of_memory", this.#refusal(own));
      },
      close,
      [Symbol.dispose]: close,
    };
  }

  #refusal(own: number): KafkaError {
    const limit = `the server's limit of ${Math.round(this.bytesMax / 2 ** 20)} MiB`;
    // The query's share of the limit decides, because a query that is too large rarely runs quite alone.
    if (own < 0.9 * this.bytesMax) {
      const message = `The running queries need more memory than ${limit}. Try again later.`;
      return new KafkaError("THROTTLING_QUOTA_EXCEEDED", message, { retriable: true });
    }
    const advice = "Restrict the key in WHERE, or keep the rows on disk in a stored table or a materialized view.";
    return new KafkaError("BAD_OPTION", `The query needs more memory than ${limit}. ${advice}`);
  }
}
