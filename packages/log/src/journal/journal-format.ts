/**
 * The bytes of a journal file: frames from its beginning, one for each sync. All numbers are big-endian.
 *
 *   frame: CRC-32C of the rest (4), size of the frame (4), version (1), generation (4), salt (8), entries
 *   entry: kind (1), base offset (a double), position (4), size of the batches (4), size of the name (2), name, batches
 *
 * A file is overwritten without being erased, so its valid frames are followed by frames of earlier generations or by
 * parts of their records. The generation tells those frames apart, and no producer can know the random salt.
 */
import type { File } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import { LogDirectoryError } from "../files/meta-properties.ts";

const version = 1;
const [sizeAt, versionAt, generationAt] = [4, 8, 9];
export const saltBytes = 8;
export const frameHeaderBytes: number = generationAt + 4 + saltBytes;
const entryHeaderBytes = 19;

/**
 * `batches` belong at `position` in the segment with `baseOffset`. A `release` cancels the log's earlier entries for
 * all segments below `baseOffset`, because those files are about to be changed or replaced.
 */
const kinds = ["batches", "release"] as const;

export interface JournalEntry {
  readonly kind: (typeof kinds)[number];
  /** The partition's directory. */
  readonly name: string;
  readonly baseOffset: number;
  readonly position: number;
  /** Of the batches. */
  readonly sizeInBytes: number;
}

/** One filling of a file. Of two files, the one with the lower number was filled first. */
export interface Generation {
  readonly number: number;
  readonly salt: Buffer;
}

export function entryBytes({ name, sizeInBytes }: JournalEntry): number {
  return entryHeaderBytes + name.length + sizeInBytes;
}

/** Returns the place for the entry's batches. The names of topics are ASCII. */
export function writeEntryHeader(frame: Buffer, at: number, entry: JournalEntry): number {
  frame.writeUInt8(kinds.indexOf(entry.kind), at);
  frame.writeDoubleBE(entry.baseOffset, at + 1);
  frame.writeUInt32BE(entry.position, at + 9);
  frame.writeUInt32BE(entry.sizeInBytes, at + 13);
  frame.writeUInt16BE(entry.name.length, at + 17);
  return at + entryHeaderBytes + frame.write(entry.name, at + entryHeaderBytes);
}

/** Writes the header of a frame whose entries are complete. */
export function sealFrame(frame: Buffer, { number, salt }: Generation): void {
  frame.writeUInt32BE(frame.length, sizeAt);
  frame.writeUInt8(version, versionAt);
  frame.writeUInt32BE(number, generationAt);
  salt.copy(frame, generationAt + 4);
  frame.writeUInt32BE(crc32c(frame.subarray(sizeAt)), 0);
}

export function generationNumberOf(frame: Buffer): number {
  return frame.readUInt32BE(generationAt);
}

/**
 * Ends at the first frame that is torn or belongs to another generation. Throws `FileSystemError`, or
 * `LogDirectoryError` for the journal of a later release.
 */
export function* readFrames(file: File): Generator<Buffer> {
  const fileBytes = file.sizeNow();
  const header = Buffer.alloc(frameHeaderBytes);
  let generation: Buffer | undefined;
  for (let position = 0; file.readNow(header, position) === frameHeaderBytes;) {
    generation ??= Buffer.from(header.subarray(generationAt));
    const size = header.readUInt32BE(sizeAt);
    if (!generation.equals(header.subarray(generationAt))) return;
    if (size < frameHeaderBytes || position + size > fileBytes) return;
    const frame = Buffer.allocUnsafe(size);
    file.readNow(frame, position);
    if (frame.readUInt32BE(0) !== crc32c(frame.subarray(sizeAt))) return;
    if (frame[versionAt] !== version)
      throw new LogDirectoryError(`${file.path} is from a later release: start that release once, and stop it cleanly`);
    yield frame;
    position += size;
  }
}

export function* readEntries(frame: Buffer): Generator<JournalEntry & { readonly batches: Buffer }> {
  for (let at = frameHeaderBytes; at < frame.length;) {
    const sizeInBytes = frame.readUInt32BE(at + 13);
    const batchesAt = at + entryHeaderBytes + frame.readUInt16BE(at + 17);
    yield {
      kind: kinds[frame.readUInt8(at)] as JournalEntry["kind"],
      name: frame.toString("utf8", at + entryHeaderBytes, batchesAt),
      baseOffset: frame.readDoubleBE(at + 1),
      position: frame.readUInt32BE(at + 9),
      sizeInBytes,
      batches: frame.subarray(batchesAt, batchesAt + sizeInBytes),
    };
    at = batchesAt + sizeInBytes;
  }
}
