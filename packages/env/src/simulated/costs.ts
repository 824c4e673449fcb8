/** What the work of a simulated host costs. Counting does not affect the run or its trace. */

export interface Costs {
  /**
   * The longest chain of round trips in which each started after the previous one had ended: connection setups,
   * requests on connections that the host opened, and requests to a bucket. Concurrent requests count as one.
   */
  roundTrips: number;
  connectionsOpened: number;
  bucketRequests: number;
  /** Sent and received, also to and from a bucket. */
  networkBytes: number;
  /** Synchronous and asynchronous calls of every kind. */
  fileCalls: number;
  /** Of files and directories. */
  fileSyncs: number;
  /** Includes file ranges that are sent to a connection. */
  fileBytesRead: number;
  fileBytesWritten: number;
  /** The largest buffer that was passed to, or returned by, a file, a connection or a bucket. */
  largestBufferBytes: number;
}

type ByteCost = "networkBytes" | "fileBytesRead" | "fileBytesWritten";

function zeroCosts(): Costs {
  return {
    roundTrips: 0,
    connectionsOpened: 0,
    bucketRequests: 0,
    networkBytes: 0,
    fileCalls: 0,
    fileSyncs: 0,
    fileBytesRead: 0,
    fileBytesWritten: 0,
    largestBufferBytes: 0,
  };
}

export class CostCounter {
  costs = zeroCosts();
  /** A logical clock: the highest number of a round trip that has ended. A reset keeps it. */
  #endedRoundTrip = 0;

  /** The number of a round trip that starts now. */
  get nextRoundTrip(): number {
    return this.#endedRoundTrip + 1;
  }

  endRoundTrip(roundTrip: number): void {
    if (roundTrip <= this.#endedRoundTrip) return;
    this.costs.roundTrips += roundTrip - this.#endedRoundTrip;
    this.#endedRoundTrip = roundTrip;
  }

  countBytes(cost: ByteCost, bytes: number): void {
    this.costs[cost] += bytes;
  }

  countBuffer(bytes: number): void {
    this.costs.largestBufferBytes = Math.max(this.costs.largestBufferBytes, bytes);
  }

  reset(): void {
    this.costs = zeroCosts();
  }
}

/** Adds the costs of several hosts. Round trips and the largest buffer are their maximum. */
export function totalCosts(counters: readonly CostCounter[]): Costs {
  const total = zeroCosts();
  for (const { costs } of counters) {
    for (const name of Object.keys(total) as (keyof Costs)[]) {
      const isMaximum = name === "roundTrips" || name === "largestBufferBytes";
      total[name] = isMaximum ? Math.max(total[name], costs[name]) : total[name] + costs[name];
    }
  }
  return total;
}
