/**
 * A lock for Node 20, which has no SQLite and so no file locks: a listening socket that is named after the file. It is
 * an abstract socket on Linux and a named pipe on Windows, so it ends with its process and leaves nothing behind.
 * Apache Kafka and other network namespaces do not see it.
 */
import fs from "node:fs";
import net from "node:net";
import type { FileLock } from "../file-system.ts";
import { isWindows } from "./processes.ts";
import { readSystemErrorCode } from "./system-error.ts";

export const hasSocketLocks: boolean = isWindows || process.platform === "linux";

/** Returns undefined if the lock is held. The caller keeps the file open, so that its inode number is not reused. */
export async function lockWithSocket(path: string): Promise<FileLock | undefined> {
  const { dev, ino } = fs.statSync(path, { bigint: true });
  const name = `samsa-lock-${dev}-${ino}`;
  if (isWindows) return listen(`\\\\.\\pipe\\${name}`);
  // Node 20 pads every address to 108 bytes, and Bun accepts at most 107. Each takes its own before it looks for the
  // other, so two that start together cannot both succeed.
  const [ownBytes, otherBytes] = process.versions.bun === undefined ? [108, 107] : [107, 108];
  const lock = await listen(`\0${name}`.padEnd(ownBytes, "-"));
  const sockets = await fs.promises.readFile("/proc/net/unix", "latin1").catch(() => "");
  if (!sockets.includes(`${`@${name}`.padEnd(otherBytes, "-")}\n`)) return lock;
  await lock?.release();
  return undefined;
}

function listen(address: string): Promise<FileLock | undefined> {
  const server = net.createServer((socket) => socket.destroy());
  return new Promise((resolve, reject) => {
    server.on("error", (error) => (readSystemErrorCode(error) === "EADDRINUSE" ? resolve(undefined) : reject(error)));
    server.listen({ path: address, exclusive: true }, () => {
      server.unref();
      resolve({ release: () => new Promise((closed) => server.close(() => closed())) });
    });
  });
}
