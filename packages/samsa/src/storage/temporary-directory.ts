/**
 * A directory that is removed when its process exits, however that happens: a test that forgets to stop its node is
 * usually killed by its runner, and a killed process cannot clean up. So a small shell waits for the end of a pipe that
 * only this process holds open, and then removes the directory. On Windows there is no such shell, and the directory is
 * left.
 */
import { spawn } from "node:child_process";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { retryWhileInUse } from "@samsa/env/platform";

export interface TemporaryDirectory {
  readonly path: string;
  /** A second directory, which is removed with the first if somebody has created it. */
  readonly siblingPath: string;
  remove(): Promise<void>;
}

export async function makeTemporaryDirectory(): Promise<TemporaryDirectory> {
  const parent = await mkdtemp(join(tmpdir(), "samsa-"));
  const endWatch = watchProcess(parent);
  const path = join(parent, "data");
  await mkdir(path);
  return {
    path,
    siblingPath: join(parent, "servers"),
    async remove() {
      await retryWhileInUse(() => rm(parent, { recursive: true, force: true }));
      endWatch();
    },
  };
}

/** The shell keeps neither this process nor its output streams open, and Ctrl-C does not reach it. */
function watchProcess(path: string): () => void {
  const shell = spawn("/bin/sh", ["-c", 'read -r _; rm -rf -- "$0"', path], {
    cwd: "/",
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  // Without a shell, only `remove` deletes the directory.
  shell.on("error", () => {});
  shell.stdin.on("error", () => {});
  shell.unref();
  if ("unref" in shell.stdin && typeof shell.stdin.unref === "function") shell.stdin.unref();
  return () => void shell.kill("SIGKILL");
}
