/** Lets the requests for keys wait for a partition. */
import type { Clock } from "@samsa/env";
import type { HostedPartition } from "../../partitions/partition.ts";

/** Resolves when the partition has more to read or another leader, and at the latest at `deadlineMs`. */
export async function nextPartitionChange(partition: HostedPartition, clock: Clock, deadlineMs: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = clock.setTimer(Math.max(0, deadlineMs - clock.monotonicMs()), resolve);
  const waiter = partition.addWaiter({ partitionChanged: () => resolve() });
  await promise;
  timer.cancel();
  partition.removeWaiter(waiter);
}
