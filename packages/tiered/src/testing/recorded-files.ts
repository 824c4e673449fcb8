/**
 * What Apache Kafka 4.3.1 with Aiven's plug-in 1.0.0 has left behind after a clean stop: `data/`, the directory of the
 * only broker, and `bucket/`, its object store. Readers of committed records get 790 from `orders`, 1,200 from `packed`
 * and 450 from `sealed`; most of them are in the bucket alone.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { FileSystem } from "@samsa/env";

const testdata = join(import.meta.dirname, "testdata");
const blockBytes = 512;

/** The files by path. */
export function readTieredFixtureFiles(): Map<string, Buffer> {
  const archive = gunzipSync(readFileSync(join(testdata, "apache-kafka.tar.gz")));
  const files = new Map<string, Buffer>();
  for (let at = 0; at + blockBytes <= archive.length;) {
    const text = (from: number, length: number): string =>
      archive.toString("utf8", at + from, at + from + length).replace(/\0.*$/s, "");
    const name = text(0, 100);
    const size = Number.parseInt(text(124, 12), 8) || 0;
    const content = archive.subarray(at + blockBytes, at + blockBytes + size);
    if (name !== "" && !name.endsWith("/")) files.set(name.replace(/^\.\//, ""), content);
    at += blockBytes + Math.ceil(size / blockBytes) * blockBytes;
  }
  return files;
}

/** Writes the recorded files whose paths begin with `prefix` to `folder`. */
export async function writeTieredFixtureFiles(files: FileSystem, prefix: string, folder: string): Promise<void> {
  for (const [name, content] of readTieredFixtureFiles()) {
    if (!name.startsWith(prefix)) continue;
    const path = `${folder}/${name.slice(prefix.length)}`;
    await files.makeDirectory(path.slice(0, path.lastIndexOf("/")));
    await files.replace(path, content);
  }
}

export interface FixtureMetadataRecord {
  /** `plug-in` is the run whose bucket this is. */
  readonly run: string;
  /** The partition of the 50 of `__remote_log_metadata`. */
  readonly partition: number;
  readonly offset: number;
  readonly hex: string;
}

/** The records of `__remote_log_metadata` from two runs. */
export function readFixtureMetadataRecords(): FixtureMetadataRecord[] {
  const lines = readFileSync(join(testdata, "remote-log-metadata.jsonl"), "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as FixtureMetadataRecord);
}
