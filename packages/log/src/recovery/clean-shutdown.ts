/**
 * `.kafka_cleanshutdown` is written to a log directory when all its logs were flushed and closed, so that the next
 * start need not check them. It contains the broker epoch, which the next registration with the controller includes.
 *
 * Invariant: the file is removed as soon as it was read, so that a stop during loading counts as unclean.
 */
import type { FileSystem } from "@samsa/env";
import { cleanShutdownFileName } from "../files/file-names.ts";

export interface CleanShutdown {
  /** -1 if unknown. */
  readonly brokerEpoch: number;
}

/** Returns undefined if the last shutdown was not clean. */
export async function consumeCleanShutdownFile(
  files: FileSystem,
  directory: string,
): Promise<CleanShutdown | undefined> {
  const path = `${directory}/${cleanShutdownFileName}`;
  if ((await files.status(path)) === undefined) return undefined;
  const text = (await files.readWhole(path)).toString("utf8");
  await files.remove(path);
  await files.syncDirectory(directory);
  return { brokerEpoch: brokerEpochOf(text) };
}

export async function writeCleanShutdownFile(files: FileSystem, directory: string, brokerEpoch: number): Promise<void> {
  await files.replace(`${directory}/${cleanShutdownFileName}`, JSON.stringify({ version: 0, brokerEpoch }));
}

/** Older brokers write an empty file: a clean shutdown without an epoch. */
function brokerEpochOf(text: string): number {
  try {
    const content: unknown = JSON.parse(text);
    if (typeof content !== "object" || content === null || !("brokerEpoch" in content)) return -1;
    return typeof content.brokerEpoch === "number" ? content.brokerEpoch : -1;
  } catch {
    return -1;
  }
}
