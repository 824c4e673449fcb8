/**
 * Dumps `.log` files and the quorum's `.checkpoint` files: one line for each batch and, with deep iteration, for each
 * record. The file is read in chunks, so its size does not matter.
 */
import { bootstrapCheckpointFileName, logSuffix, scanBatchesInFile } from "@samsa/log/inspect";
import { ProtocolError } from "@samsa/protocol";
import { forEachRecordLine, formatBatchLine } from "./batch-text.ts";
import { baseOffsetFromFileName, type DumpContext, DumpError, fileNameOf, withOpenFile } from "./dump-options.ts";

export const checkpointSuffix = ".checkpoint";

/** Offsets that are not consecutive, first → second, reported at the end of the dump. */
export type OffsetGaps = Map<number, number>;

/** Rejects with `DumpError`, `FileSystemError`. */
export async function dumpBatches(path: string, tools: DumpContext): Promise<OffsetGaps> {
  const { files, pool, options, print } = tools;
  print(titleOf(path));
  const gaps: OffsetGaps = new Map();
  let lastOffset = -1;
  await withOpenFile(files, path, async (file, size) => {
    const to = Math.min(size, options.bytesMax);
    const scanned = await scanBatchesInFile(pool, file, { from: 0, to }, (b, at, position) => {
      print(formatBatchLine(b, at, position));
      if (!options.isDeep) return undefined;
      forEachRecordLine(b, at, options, (offset, line) => {
        // As in Kafka's tool, the first offset is compared with -1, so a segment that is not the first of its log is
        // reported here.
        if (offset !== lastOffset + 1) gaps.set(lastOffset, offset);
        lastOffset = offset;
        print(line);
      });
      return undefined;
    });
    if (scanned.problem !== undefined && !scanned.isCutOff)
      throw new DumpError(`${path}: at position ${scanned.position}: ${scanned.problem}`);
    // If the user requested only the beginning of the file, a truncated end is not reported.
    if (scanned.isCutOff && options.bytesMax === Number.POSITIVE_INFINITY)
      print(`Found ${size - scanned.position} invalid bytes at the end of ${fileNameOf(path)}`);
  }).catch((error: unknown) => {
    throw error instanceof ProtocolError ? new DumpError(`${path}: ${error.message}`) : error;
  });
  return gaps;
}

function titleOf(path: string): string {
  const name = fileNameOf(path);
  if (name.endsWith(logSuffix)) return `Log starting offset: ${baseOffsetFromFileName(path)}`;
  if (name === bootstrapCheckpointFileName) return "KRaft bootstrap snapshot";
  const match = /^(\d{20})-(\d{10})/.exec(name);
  if (match === null)
    throw new DumpError(`${path}: not the name of a snapshot; expected a 20-digit offset, "-" and a 10-digit epoch`);
  return `Snapshot end offset: ${Number(match[1])}, epoch: ${Number(match[2])}`;
}
