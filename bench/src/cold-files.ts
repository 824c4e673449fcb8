/**
 * Removes files from the page cache, so that a start reads them from disk. Files mapped by a running process remain, so
 * Samsa's cold start uses a copy of Node.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";

const root = join(import.meta.dirname, "..", "..");
/** If less was read from disk, the start was not cold. */
const readBytesMin = 10_000_000;

/** Removes the broker's program from the page cache; returns the Node for Samsa, which is copied to `directory`. */
export async function evictProgramFromPageCache(kind: BrokerKind, directory: string): Promise<string> {
  const node = join(directory, "node");
  if (kind === "samsa") {
    copyFileSync(process.execPath, node);
    const natives = filesBelow(join(root, "node_modules")).filter((path) => path.endsWith(".node"));
    await drop([node, ...filesBelow(join(root, "dist")), ...natives]);
  } else {
    const java = execFileSync("sh", ["-c", "command -v java"]).toString().trim();
    const home = dirname(dirname(realpathSync(java)));
    await drop([...filesBelow(home), ...filesBelow(paths.kafkaLibs)]);
  }
  return node;
}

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

export function assertStartedCold(pid: number): void {
  const readBytes = Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
  assert(readBytes >= readBytesMin, `the start read ${readBytes} bytes from the disk: it was not cold`);
}
