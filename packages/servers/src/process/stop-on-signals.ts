/** Stops `samsa start` cleanly: after a signal, when the terminal closes, or when the parent process exits. */
import type { Logger } from "@samsa/env";
import { isWindows } from "@samsa/env/platform";
import { onNpxExit } from "./npx.ts";
import { restoreDefaultSignalHandling } from "./pid1-signals.ts";

/** A node sends this message to its parent process over the IPC channel, once it is ready. */
export const nodeReadyIpcMessage = "samsa: ready";

/** Errors are ignored, because the parent may have exited: then the closed channel stops this process. */
export function sendReadyToParent(): void {
  process.send?.(nodeReadyIpcMessage, undefined, undefined, () => {});
}

/** One Ctrl-C may arrive twice: from the terminal, and forwarded by npm. */
const sameSignalMs = 1000;

/**
 * The first signal stops the node cleanly, the second one at once. It also stops cleanly when a parent process with an
 * IPC channel exits (tools/run.mjs, `fork`).
 */
export function stopOnSignals(
  stop: () => Promise<void>,
  logger: Pick<Logger, "info" | "error">,
  beforeExit: () => void = () => {},
): void {
  let firstMs: number | undefined;
  const stopCleanly = (reason: string) => {
    firstMs = performance.now();
    logger.info(reason);
    stop().catch((error: unknown) => {
      logger.error("The clean shutdown failed", { error });
      process.exit(1);
    });
  };
  const onSignal = (signal: NodeJS.Signals, number: number) => {
    if (firstMs !== undefined) {
      if (performance.now() - firstMs < sameSignalMs) return;
      beforeExit();
      process.exit(128 + number);
    }
    stopCleanly(`${signal}: shutting down cleanly; a second signal exits at once`);
  };
  const onParentGone = () => {
    const event = isWindows ? "is stopping or has exited" : "has exited";
    if (firstMs === undefined) stopCleanly(`The parent process ${event}: shutting down cleanly`);
  };
  // A killed parent forwards no signal, but its IPC channel closes.
  process.on("disconnect", onParentGone);
  // In Bun `connected` is also false without a channel.
  if (process.send !== undefined && process.connected === false) onParentGone();
  restoreDefaultSignalHandling();
  process.on("SIGTERM", onSignal);
  process.on("SIGINT", onSignal);
  // Sent when the terminal is closed.
  process.on("SIGHUP", onSignal);
  onNpxExit(onParentGone);
}
