/** The options and services shared by the dumps of all file types, and the error that ends a dump. */
import type { BufferPool, File, FileSystem } from "@samsa/env";
import type { RecordFormatter } from "./record-contents.ts";

export interface DumpOptions {
  readonly printsRecords: boolean;
  readonly isDeep: boolean;
  readonly skipsRecordMetadata: boolean;
  readonly decodeContents: RecordFormatter;
  readonly indexSanityOnly: boolean;
  readonly verifyIndexOnly: boolean;
  /** The maximum number of bytes read to find the batch that an index entry points to. */
  readonly messageBytesMax: number;
  /** The number of bytes read from the beginning of a log; Infinity reads all of it. */
  readonly bytesMax: number;
}

export interface DumpContext {
  readonly files: FileSystem;
  readonly pool: BufferPool;
  readonly options: DumpOptions;
  /** Prints one line of the dump. */
  readonly print: (line: string) => void;
}

/** A file cannot be dumped. The command ends with this message, as Kafka's tool ends with an exception. */
export class DumpError extends Error {
  override readonly name = "DumpError";
}

/**
 * The maximum decompressed size of a batch. Kafka's tool has no limit; this one keeps a crafted batch from exhausting
 * the memory.
 */
export const decompressedBatchBytesMax = 1024 * 1024 * 1024;

export async function withOpenFile<T>(files: FileSystem, path: string, use: (file: File, size: number) => Promise<T>) {
  const file = await files.open(path, "read");
  try {
    return await use(file, await file.size());
  } finally {
    await file.close();
  }
}

/** Parses the digits at the beginning of the file name. Throws `DumpError`. */
export function baseOffsetFromFileName(path: string): number {
  const [digits = ""] = fileNameOf(path).split(".");
  if (!/^-?\d+$/.test(digits))
    throw new DumpError(`${path}: the file name must begin with the base offset, as in 00000000000000000000.log`);
  return Number(digits);
}

export function fileNameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** The path of the same segment's file with another suffix. */
export function siblingSegmentFile(path: string, suffix: string): string {
  const name = fileNameOf(path);
  return path.slice(0, path.length - name.length) + (name.split(".")[0] ?? "") + suffix;
}
