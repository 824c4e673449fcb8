/** Writes the log of one old partition, and puts it into the partitions of a stopped broker. */
import assert from "node:assert/strict";
import {
  closeSync,
  copyFileSync,
  linkSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createBufferPool, createRealWorld, silentLogger } from "@samsa/env";
import { recordBatch } from "@samsa/protocol/records";
import { formatPartitionOffsets, parsePartitionOffsets } from "../../../packages/log/src/files/checkpoint-file.ts";
import {
  highWatermarkCheckpointFileName,
  logSuffix,
  offsetFileName,
  partitionDirectoryName,
  partitionMetadataFileName,
  recoveryPointCheckpointFileName,
} from "../../../packages/log/src/files/file-names.ts";
import { defaultLogConfig, openPartitionLog } from "../../../packages/log/src/index.ts";

const segmentName = offsetFileName(0, logSuffix);
const writeBytes = 8 * 1024 * 1024;

/** One active segment, with the files that a clean shutdown leaves beside it. */
export interface AgedLog {
  readonly directory: string;
  readonly endOffset: number;
  /** The size of each file, by its name. */
  readonly sizes: ReadonlyMap<string, number>;
}

/** The batches may share a buffer. Samsa's recovery writes the indexes and the producer snapshot. */
export async function writeAgedLog(batches: Iterable<Buffer>): Promise<AgedLog> {
  const directory = mkdtempSync(join(tmpdir(), "aged-log-"));
  const endOffset = writeSegment(join(directory, segmentName), batches);
  const log = await openPartitionLog(createRealWorld({ logger: silentLogger }), {
    directory,
    topic: "aged",
    partition: 0,
    config: defaultLogConfig,
    pool: createBufferPool({ bytesMax: writeBytes }),
    highWatermark: endOffset,
  });
  assert.equal(log.logEndOffset, endOffset, "recovery has truncated the log");
  await log.close();
  return { directory, endOffset, sizes: sizesIn(directory) };
}

/** Returns the end offset. */
function writeSegment(path: string, batches: Iterable<Buffer>): number {
  const file = openSync(path, "w");
  const buffer = Buffer.alloc(writeBytes);
  let offset = 0;
  let filled = 0;
  for (const batch of batches) {
    if (filled + batch.length > writeBytes) filled -= writeSync(file, buffer, 0, filled);
    recordBatch.setBaseOffset(batch, 0, offset);
    recordBatch.setPartitionLeaderEpoch(batch, 0, 0);
    offset = recordBatch.lastOffset(batch, 0) + 1;
    buffer.set(batch, filled);
    filled += batch.length;
  }
  writeSync(file, buffer, 0, filled);
  closeSync(file);
  return offset;
}

function sizesIn(directory: string): Map<string, number> {
  return new Map(readdirSync(directory).map((name) => [name, statSync(join(directory, name)).size]));
}

/** An append to a linked file, or its truncation, would have changed all partitions. */
export function assertUnchanged({ directory, sizes }: AgedLog): void {
  assert.deepEqual(sizesIn(directory), sizes, "a broker has changed a linked file");
}

export function readFirstSegment(logDirectory: string, topic: string, partition: number): Buffer {
  return readFileSync(join(logDirectory, partitionDirectoryName(topic, partition), segmentName));
}

export interface AgedPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly log: AgedLog;
}

/** Replaces the partitions' files. Those with one of the suffixes become hard links, and the others copies. */
export function installAgedLog(
  logDirectory: string,
  { topic, partitions, log }: AgedPartitions,
  linkedSuffixes: readonly string[],
): void {
  for (const partition of partitions) {
    const directory = join(logDirectory, partitionDirectoryName(topic, partition));
    for (const name of readdirSync(directory)) if (name !== partitionMetadataFileName) rmSync(join(directory, name));
    for (const name of log.sizes.keys()) {
      const install = linkedSuffixes.some((suffix) => name.endsWith(suffix)) ? linkSync : copyFileSync;
      install(join(log.directory, name), join(directory, name));
    }
  }
  for (const name of [recoveryPointCheckpointFileName, highWatermarkCheckpointFileName]) {
    const path = join(logDirectory, name);
    const others = parsePartitionOffsets(readFileSync(path, "utf8")).filter(
      (entry) => entry.topic !== topic || !partitions.includes(entry.partition),
    );
    const aged = partitions.map((partition) => ({ topic, partition, offset: log.endOffset }));
    writeFileSync(path, formatPartitionOffsets([...others, ...aged]));
  }
}
