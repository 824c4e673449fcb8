/**
 * A directory for the tens of gigabytes that the brokers of one run write. It is removed when this process ends, even
 * if it is interrupted.
 *
 * Many files are best kept until then: ext4 does not reuse the inode of a removed file for one to six minutes and
 * searches past all of them, which slows down whoever creates files next (a broker with 10,000 partitions creates
 * 20,000 when it stops).
 */
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Makes it the temporary directory of this process and its child processes. */
export function useTemporaryDirectory(): void {
  const directory = mkdtempSync(join(tmpdir(), "samsa-bench-"));
  // Under root, PostgreSQL runs as another user.
  chmodSync(directory, 0o711);
  process.env.TMPDIR = directory;
  // A broker that was just killed may still create a file.
  process.on("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => process.exit(1));
}
