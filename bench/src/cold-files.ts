/** Removes files from the page cache, so that a broker reads them from the disk. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { run } from "@samsa/interop-tests/processes";

export function evictDirectory(directory: string): Promise<void> {
  return drop(filesBelow(directory));
}

function filesBelow(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** Dirty pages cannot be dropped, so everything is written first. */
async function drop(files: readonly string[]): Promise<void> {
  await run("sync", []);
  for (const path of files) {
    if (statSync(path).size > 0) await run("dd", [`if=${path}`, "iflag=nocache", "count=0", "status=none"]);
  }
}
