/** Requests from brokers contain the epoch of their registration; an older epoch means an earlier incarnation. */
import { errorCode, type Int64 } from "@samsa/protocol";
import type { ClusterImage } from "../image/cluster-image.ts";
import type { ApiError } from "./control-operation.ts";

/** Returns the error for a stale broker epoch, or undefined if the epoch is current. */
export function staleBrokerEpochError(cluster: ClusterImage, brokerId: number, epoch: Int64): ApiError | undefined {
  const broker = cluster.broker(brokerId);
  if (broker === undefined) {
    return {
      code: errorCode.STALE_BROKER_EPOCH,
      message: `No broker registration found for broker id ${brokerId}`,
    };
  }
  if (broker.epoch === epoch) return undefined;
  return {
    code: errorCode.STALE_BROKER_EPOCH,
    message: `Expected broker epoch ${broker.epoch}, but got broker epoch ${epoch}`,
  };
}
