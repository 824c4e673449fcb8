/**
 * The files with records that a replica had to truncate: one with the batches, and one that describes them. They are
 * plain files in the log directory, because Apache Kafka ignores those, but refuses to start with an unknown folder.
 */
import { type FileSystem, FileSystemError } from "@samsa/env";

export interface KeptTruncation {
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  /** The end of the log before the truncation. */
  readonly endOffset: number;
  /** The file has the records below it. It is lower than `endOffset` after the limit or a disk error. */
  readonly keptEndOffset: number;
  /** The records below it were certainly committed. After a power failure it is outdated. */
  readonly highWatermark: number;
  readonly sizeInBytes: number;
  readonly truncatedMs: number;
  /** The path of the batches, in the format of a segment. */
  readonly file: string;
}

/** `samsa.log.truncated.max.bytes` */
export const defaultTruncatedBytesMax = 256 * 1024 * 1024;

const batchesSuffix = ".truncated.log";
const descriptionSuffix = ".truncated.json";
const numberFields = [
  "partition",
  "firstOffset",
  "endOffset",
  "keptEndOffset",
  "highWatermark",
  "sizeInBytes",
  "truncatedMs",
];

/** The name begins with the offset, as `dump-log` requires. `id` must tell it from other truncations. */
export function truncationFilePath(directory: string, firstOffset: number, id: string): string {
  return `${directory}/${String(firstOffset).padStart(20, "0")}.${id}${batchesSuffix}`;
}

function descriptionPathOf(file: string): string {
  return `${file.slice(0, -batchesSuffix.length)}${descriptionSuffix}`;
}

/** Returns the `file` of each truncation in a log directory. Rejects with `FileSystemError`. */
export async function listTruncationFiles(files: FileSystem, directory: string): Promise<string[]> {
  const names = (await files.list(directory)).filter((name) => name.endsWith(descriptionSuffix));
  return names.map((name) => `${directory}/${name.slice(0, -descriptionSuffix.length)}${batchesSuffix}`);
}

/** Returns undefined if the description is invalid. Rejects with `FileSystemError`. */
export async function readTruncation(files: FileSystem, file: string): Promise<KeptTruncation | undefined> {
  const text = (await files.readWhole(descriptionPathOf(file))).toString("utf8");
  try {
    const found = JSON.parse(text);
    const isValid = typeof found.topic === "string" && numberFields.every((field) => Number.isFinite(found[field]));
    return isValid ? { ...found, file } : undefined;
  } catch {
    return undefined;
  }
}

/** Also makes the name of the batches' file durable. Rejects with `FileSystemError`. */
export function writeTruncation(files: FileSystem, { file, ...description }: KeptTruncation): Promise<void> {
  return files.replace(descriptionPathOf(file), `${JSON.stringify(description)}\n`);
}

/** Rejects with `FileSystemError`. */
export async function removeTruncation(files: FileSystem, file: string): Promise<void> {
  for (const path of [file, descriptionPathOf(file)])
    await files.remove(path).catch((error: unknown) => {
      if (!(error instanceof FileSystemError) || error.code !== "ENOENT") throw error;
    });
}
