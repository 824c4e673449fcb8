/** Identifies the content of a rotated file, also of a compressed one, so that it can be compared with what was read. */
import { createGunzip } from "node:zlib";
import type { FileSystem } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import type { ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import { type FilePosition, fileChunkBytes, TailedFile } from "../followed-file.ts";
import {
  isCompressedFileName,
  rotatedNameMatcher,
  stripCompressionSuffix,
  stripRotationSuffix,
} from "./rotated-names.ts";

/** A file that begins with so many bytes of another one is its copy. */
const comparedBytes = 4096;

export async function beginsLike(files: FileSystem, file: ListedFile, original: ListedFile): Promise<boolean> {
  const headOf = async (listed: ListedFile): Promise<Buffer> => {
    const opened = await TailedFile.open(files, listed);
    return opened.read(0, Math.min(file.size, comparedBytes)).finally(() => opened.close());
  };
  return (await headOf(file)).equals(await headOf(original));
}

/**
 * Returns the position after the content, or after `bytesMax` of it. Returns undefined if the file is unreadable, half compressed, or
 * compressed in another format than gzip.
 */
async function contentEndOf(
  files: FileSystem,
  listed: ListedFile,
  bytesMax = Infinity,
): Promise<FilePosition | undefined> {
  const { filename, size } = listed;
  const suffix = filename.slice(stripCompressionSuffix(filename).length);
  if (suffix !== "" && suffix !== ".gz") return undefined;
  let file: TailedFile | undefined;
  try {
    file = await TailedFile.open(files, listed);
    if (suffix === "") return await file.verified({ position: Math.min(size, bytesMax) }, true);
    return await gunzippedEndOf(file, size, bytesMax);
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}

/** Whether the file is empty, or one of the readings has it or its bytes. */
export async function isContentKnown(
  files: FileSystem,
  file: ListedFile,
  readings: readonly FileReader[],
): Promise<boolean> {
  const end = await contentEndOf(files, file);
  if (end === undefined || end.position === 0) return true;
  for (const reading of readings) if (reading.id === file.id || (await reading.hasBytesUpTo(end))) return true;
  return false;
}

/**
 * Returns the name of a file with unread lines: the gzip file that a gone file has become, or a later rotation.
 * `isRead`: whether the source reads an uncompressed file anyway.
 */
export async function findUnreadRotation(
  files: FileSystem,
  reading: FileReader,
  listed: ReadonlyMap<string, ListedFile>,
  isRead: (filename: string) => boolean,
): Promise<string | undefined> {
  const { origin, position, isOpen, isRotated, modifiedMs = 0 } = reading;
  if (isOpen && isRotated) return undefined;
  // The prefix is compared first, because thousands of files can be compressed at once.
  const isRelated = rotatedNameMatcher([origin]);
  const rotations = [...listed.values()]
    .filter((file) => isRelated(file.filename) && file.modifiedMs >= modifiedMs)
    .sort((a, b) => a.modifiedMs - b.modifiedMs);
  let hasPassedOwn = false;
  let newest: string | undefined;
  for (const file of rotations) {
    const { filename } = file;
    const isSkipped = hasPassedOwn && stripRotationSuffix(filename) === origin && !isRead(filename);
    if (!isSkipped && !isCompressedFileName(filename, origin)) continue;
    const end = await contentEndOf(files, file);
    if (end === undefined) continue;
    if (await reading.hasBytesUpTo(end)) hasPassedOwn = true;
    else if (hasPassedOwn && end.position > 0) return isRotated ? undefined : filename;
    // The rest of an open file is still read.
    if (isOpen || end.position <= position) continue;
    if (file.modifiedMs > modifiedMs) newest = filename;
    // The file may be an earlier rotation that was compressed late.
    const start = position > 0 ? await contentEndOf(files, file, position) : undefined;
    if (start !== undefined && (await reading.hasBytesUpTo(start))) return filename;
  }
  // Only the time identifies a file that was empty.
  return position === 0 && !hasPassedOwn && !isRotated ? newest : undefined;
}

async function gunzippedEndOf(file: TailedFile, size: number, bytesMax: number): Promise<FilePosition | undefined> {
  const end = { position: 0, checksum: 0 };
  const gunzip = createGunzip({ chunkSize: fileChunkBytes }).on("data", (chunk: Buffer) => {
    const bytes = chunk.subarray(0, bytesMax - end.position);
    end.position += bytes.length;
    end.checksum = crc32c(bytes, end.checksum);
  });
  const isComplete = new Promise<boolean>((resolve) =>
    gunzip.on("end", () => resolve(true)).on("error", () => resolve(false)),
  );
  try {
    for (let position = 0; position < size && gunzip.readable; position += fileChunkBytes) {
      const bytes = await file.read(position, fileChunkBytes);
      await Promise.race([isComplete, new Promise((resolve) => gunzip.write(bytes, resolve))]);
    }
    gunzip.end();
    return (await isComplete) ? end : undefined;
  } finally {
    gunzip.destroy();
  }
}
