/** `samsa truncated-records`: prints or deletes the records that the replicas of a log directory had to truncate. */
import { isUtf8 } from "node:buffer";
import { resolve } from "node:path";
import { resolveFromCallerDirectory, StartError } from "@samsa/commands/calling";
import { createBufferPool, createRealWorld, type FileSystem, FileSystemError, silentLogger } from "@samsa/env";
import { portablePath } from "@samsa/env/platform";
import { type KeptTruncation, listTruncationFiles, readTruncation, removeTruncation } from "@samsa/log";
import { scanBatchesInFile } from "@samsa/log/inspect";
import { ProtocolError } from "@samsa/protocol";
import { type Record, readRecords, recordBatch } from "@samsa/protocol/records";
import { DumpError, decompressedBatchBytesMax, withOpenFile } from "../dump-log/dump-options.ts";
import { LineWriter } from "../dump-log/line-writer.ts";

export interface TruncatedRecordsOptions {
  readonly topic?: string;
  readonly json?: true;
  readonly delete?: true;
  readonly dryRun?: true;
}

const poolBytesMax = 16 * 1024 * 1024;

/** Records go to standard output, and all else to standard error. Returns the exit code. Throws `StartError`. */
export async function truncatedRecords(given: string, options: TruncatedRecordsOptions): Promise<number> {
  if (options.dryRun && !options.delete) throw new StartError("--dry-run needs --delete.");
  const { files } = createRealWorld({ logger: silentLogger });
  const directory = portablePath(resolve(resolveFromCallerDirectory(given)));
  if ((await files.status(`${directory}/meta.properties`).catch(() => undefined)) === undefined)
    throw new StartError(`${directory} is not a log directory: it has no readable meta.properties.`);
  const writer = new LineWriter();
  let [found, exitCode] = [0, 0];
  for (const file of await listTruncationFiles(files, directory)) {
    try {
      const truncation = await readTruncation(files, file);
      if (options.topic !== undefined && truncation?.topic !== options.topic) continue;
      found++;
      const subject = truncation === undefined ? file : describe(truncation);
      if (options.delete) {
        if (!options.dryRun) await removeTruncation(files, file);
        writer.stderr(`${options.dryRun ? "Would delete" : "Deleted"} ${subject}`);
      } else if (truncation === undefined) throw new DumpError("its description is invalid; dump-log can print it");
      else {
        writer.stderr(subject);
        await forEachKeptRecord(files, truncation, (record) => writer.line(format(truncation, record, options)));
      }
    } catch (error) {
      if (!(error instanceof FileSystemError || error instanceof DumpError || error instanceof ProtocolError))
        throw error;
      writer.stderr(`${file}: ${error.message}`);
      exitCode = 1;
    }
  }
  writer.flush();
  if (found === 0 && exitCode === 0)
    writer.stderr(`${directory} has no truncated records${options.topic === undefined ? "" : " of this topic"}.`);
  return exitCode;
}

function describe({ topic, partition, firstOffset, endOffset, keptEndOffset, truncatedMs }: KeptTruncation): string {
  const lost = keptEndOffset < endOffset ? `; those from ${keptEndOffset} on were not kept` : "";
  return `${topic}-${partition}: offsets ${firstOffset} to ${endOffset - 1}, truncated at ${new Date(truncatedMs).toISOString()}${lost}`;
}

interface KeptRecord extends Record {
  /** Its transaction may have been aborted. */
  readonly isTransactional: boolean;
}

async function forEachKeptRecord(
  files: FileSystem,
  { file: path, sizeInBytes }: KeptTruncation,
  visit: (record: KeptRecord) => void,
): Promise<void> {
  if (sizeInBytes === 0) return;
  const pool = createBufferPool({ bytesMax: poolBytesMax });
  await withOpenFile(files, path, async (file, size) => {
    const { problem } = await scanBatchesInFile(pool, file, { from: 0, to: size }, (b, at) => {
      if (recordBatch.isControl(b, at)) return undefined;
      const isTransactional = recordBatch.isTransactional(b, at);
      for (const record of readRecords(b, at, { decompressedBytesMax: decompressedBatchBytesMax }))
        visit({ ...record, isTransactional });
      return undefined;
    });
    if (problem !== undefined || size < sizeInBytes) throw new DumpError(problem ?? "its end is missing");
  });
}

function format({ topic, partition }: KeptTruncation, record: KeptRecord, { json }: TruncatedRecordsOptions): string {
  const { offset, timestamp, isTransactional } = record;
  const [key, value] = [textOrBase64(record.key), textOrBase64(record.value)];
  if (!json) return [`${topic}-${partition}`, offset, JSON.stringify(key), JSON.stringify(value)].join("\t");
  const headers = record.headers.map((header) => ({ key: header.key, value: textOrBase64(header.value) }));
  return JSON.stringify({
    topic,
    partition,
    offset,
    timestamp: Number(timestamp),
    key,
    value,
    headers,
    isTransactional,
  });
}

function textOrBase64(bytes: Buffer | null): string | { readonly base64: string } | null {
  if (bytes === null) return null;
  return isUtf8(bytes) ? bytes.toString("utf8") : { base64: bytes.toString("base64") };
}
