/** Waits until the logs of all live replicas start at an offset, so that a new leader does not bring records back. */
import type { Clock } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { HostedPartition } from "../../partitions/partition.ts";

/** Resolves with an error code if the replicas do not reach the offset in time. */
export async function waitForLowWatermark(
  clock: Clock,
  { partition, offset, timeoutMs }: { partition: HostedPartition; offset: number; timeoutMs: number },
): Promise<number> {
  if (partition.lowWatermark >= offset) return errorCode.NONE;
  return new Promise((resolve) => {
    const timer = clock.setTimer(Math.max(0, timeoutMs), () => {
      partition.forgetWait(wait);
      resolve(errorCode.REQUEST_TIMED_OUT);
    });
    const wait = partition.whenAllBeginAt(offset, (error) => {
      timer.cancel();
      resolve(error);
    });
  });
}
