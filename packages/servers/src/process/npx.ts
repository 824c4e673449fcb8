/**
 * npx runs a command through a shell. A signal ends only that shell, so the command would keep running and hold its
 * ports. Therefore a process started by npx checks whether its parent still exists.
 */
import { hasParentExited } from "@samsa/env/platform";

const lookEveryMs = 250;

/**
 * Calls back once, when npx or its shell has exited; never if the process was not started by npx. The timer does not
 * keep the process alive.
 */
export function onNpxExit(call: () => void): void {
  if (process.env.npm_lifecycle_event !== "npx") return;
  const parent = process.ppid;
  const looks = setInterval(() => {
    if (!hasParentExited(parent)) return;
    clearInterval(looks);
    call();
  }, lookEveryMs);
  looks.unref();
}
