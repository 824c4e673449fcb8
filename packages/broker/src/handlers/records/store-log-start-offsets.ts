/** Waits until the checkpoint of log start offsets survives the loss of a diskless node's directory. */
import { errorCode } from "@samsa/protocol";
import type { NodeServices } from "../node-services.ts";

/** Resolves with an error code. Does nothing on other nodes. */
export async function persistDisklessLogStartOffsets(
  { world }: Pick<NodeServices, "world">,
  timeoutMs: number,
): Promise<number> {
  const { clock, journal } = world;
  if (journal === undefined) return errorCode.NONE;
  return new Promise((resolve) => {
    const timer = clock.setTimer(Math.max(0, timeoutMs), () => resolve(errorCode.REQUEST_TIMED_OUT));
    journal.whenStored((error) => {
      timer.cancel();
      resolve(error === undefined ? errorCode.NONE : errorCode.NOT_LEADER_OR_FOLLOWER);
    });
  });
}
