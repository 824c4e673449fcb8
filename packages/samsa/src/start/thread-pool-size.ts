/**
 * Chooses the size of libuv's pool. It is fixed at the pool's first use, which is before the settings are loaded. So
 * the log directories are only counted roughly; with a wrong count, their shares are smaller or some threads stay idle.
 */
import { readFileSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { threadsNeeded } from "@samsa/env/thread-shares";

const settingsFileBytesMax = 1024 * 1024;
/** A line of a properties file continues after a backslash. */
const logDirectoriesSetting = /^[^#!\n]*?log[._]dirs\s*[=:\s]((?:\\\r?\n|.)*)/gim;

export function threadPoolSize(args: readonly string[], environment: NodeJS.ProcessEnv): number {
  if (args[0] !== "start") return Math.min(Math.max(8, 2 * availableParallelism()), 16);
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const text = [...args, ...args.map(contentOfSmallFile), ...variables].join("\n");
  const counts = Array.from(text.matchAll(logDirectoriesSetting), ([, list = ""]) => list.split(",").length);
  return threadsNeeded(Math.max(1, ...counts));
}

/** A pipe can be read only once, so it counts as empty. */
function contentOfSmallFile(path: string): string {
  try {
    const status = statSync(path, { throwIfNoEntry: false });
    return status?.isFile() && status.size <= settingsFileBytesMax ? readFileSync(path, "utf8") : "";
  } catch {
    // The start reports a file that cannot be read.
    return "";
  }
}
