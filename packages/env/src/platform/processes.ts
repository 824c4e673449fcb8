/** Parent and child processes. Windows has no signals between them. */
import type { ChildProcess } from "node:child_process";
import { readSystemErrorCode } from "./system-error.ts";

export const isWindows: boolean = process.platform === "win32";

/** On Windows every signal kills at once, so the child must also stop when its IPC channel closes. */
export function requestCleanExit(child: ChildProcess): void {
  if (!isWindows) child.kill("SIGTERM");
  else if (child.connected) child.disconnect();
}

/** `parent`: an earlier value of `process.ppid`, which never changes on Windows. */
export function hasParentExited(parent: number): boolean {
  if (process.ppid !== parent) return true;
  try {
    process.kill(parent, 0);
    return false;
  } catch (error) {
    return readSystemErrorCode(error) === "ESRCH";
  }
}
