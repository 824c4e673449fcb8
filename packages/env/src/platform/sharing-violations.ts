/**
 * Windows cannot rename, replace or remove a file while another program has it open, as virus scanners and indexers do
 * for a moment. Such calls are retried there.
 */
import { isWindows } from "./processes.ts";
import { readSystemErrorCode } from "./system-error.ts";

// Copied now, so that the fake timers of a test do not replace it.
const { setTimeout } = process.getBuiltinModule("node:timers");
const retryMs = 20;
const waitMsMax = 10_000;
/** A synchronous call blocks the event loop while it waits. */
const blockMsMax = 2000;

function isInUse(error: unknown): boolean {
  return isWindows && ["EPERM", "EACCES", "EBUSY"].includes(readSystemErrorCode(error) ?? "");
}

export async function retryWhileInUse<T>(call: () => Promise<T>): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += retryMs) {
    try {
      return await call();
    } catch (error) {
      if (!isInUse(error) || waitedMs >= waitMsMax) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

export function retryWhileInUseNow<T>(call: () => T): T {
  for (let waitedMs = 0; ; waitedMs += retryMs) {
    try {
      return call();
    } catch (error) {
      if (!isInUse(error) || waitedMs >= blockMsMax) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
  }
}
