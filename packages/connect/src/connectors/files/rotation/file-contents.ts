/** Identifies the content of a rotated file, also of a compressed one, so that it can be compared with what was read. */
import { createGunzip } from "node:zlib";
import type { FileSystem } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import type { ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import { type FilePosition, fileChunkBytes, fileStartPosition, TailedFile } from "../followed-file.ts";
import { possibleOriginalNames, rotatedNameMatcher, stripCompressionSuffix } from "./rotated-names.ts";

const emptyBytesBySuffix: Readonly<Record<string, number>> = { ".bz2": 14, ".xz": 32, ".zst": 13 };

/**
 * Returns the position after the whole content. Returns undefined if the file is unreadable, half compressed, or
 * compressed in another format than gzip. `expectedBytes` saves decompressing a file with another length.
 */
export async function contentEndOf(
  files: FileSystem,
  listed: ListedFile,
  expectedBytes?: number,
): Promise<FilePosition | undefined> {
  const { filename, size } = listed;
  const suffix = filename.slice(stripCompressionSuffix(filename).length);
  if (suffix !== "" && suffix !== ".gz") return size === emptyBytesBySuffix[suffix] ? fileStartPosition : undefined;
  let file: TailedFile | undefined;
  try {
    file = await TailedFile.open(files, listed);
    if (suffix === "") return await file.verified({ position: size }, true);
    const statedBytes = (await file.read(Math.max(0, size - 4), 4)).readUInt32LE();
    return expectedBytes === undefined || statedBytes === expectedBytes % 2 ** 32
      ? await gunzippedEndOf(file, size)
      : undefined;
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}

/** Whether a compressed rotation has exactly the bytes that were read of a file that is gone. */
export async function isCompressedAsRead(
  files: FileSystem,
  reading: FileReader,
  listed: ReadonlyMap<string, ListedFile>,
): Promise<boolean> {
  // A truncated file may have had more lines than its copy.
  if (reading.isBehind || listed.get(reading.filename)?.id === reading.id) return false;
  // The prefix is compared first, because thousands of files can be compressed at once.
  const isRelated = rotatedNameMatcher([reading.origin]);
  for (const [name, file] of listed) {
    if (!isRelated(name) || !name.endsWith(".gz") || !possibleOriginalNames(name).includes(reading.origin)) continue;
    // Only the time identifies a file without records.
    if (file.modifiedMs < (reading.unreadSinceMs ?? 0)) continue;
    const end = await contentEndOf(files, file, reading.position);
    if (end?.position === reading.position && (await reading.hasBytesUpTo(end))) return true;
  }
  return false;
}

async function gunzippedEndOf(file: TailedFile, size: number): Promise<FilePosition | undefined> {
  const end = { position: 0, checksum: 0 };
  const gunzip = createGunzip({ chunkSize: fileChunkBytes }).on("data", (bytes: Buffer) => {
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
