/**
 * Makes raised log start offsets survive the loss of a diskless node's directory. Otherwise they reach a file only once
 * a minute, and no replica knows them.
 */
import { FileSystemError } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { NodeServices } from "../node-services.ts";

/** Resolves with an error code. Does nothing on other nodes. */
export async function persistDisklessLogStartOffsets(
  { world, partitions }: Pick<NodeServices, "world" | "partitions">,
  timeoutMs: number,
): Promise<number> {
  const { clock, journal } = world;
  if (journal === undefined) return errorCode.NONE;
  try {
    for (const { context } of partitions.store.directories) await context.checkpointLogStartOffsets();
  } catch (error) {
    if (error instanceof FileSystemError) return errorCode.KAFKA_STORAGE_ERROR;
    throw error;
  }
  return new Promise((resolve) => {
    const timer = clock.setTimer(Math.max(0, timeoutMs), () => resolve(errorCode.REQUEST_TIMED_OUT));
    journal.whenStored((error) => {
      timer.cancel();
      resolve(error === undefined ? errorCode.NONE : errorCode.NOT_LEADER_OR_FOLLOWER);
    });
  });
}
