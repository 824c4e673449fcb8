/**
 * Keeps the file sink from repeating lines after a crash.
 *
 * Before an append, the sink commits the offset of its first record, with the place and the hash of the bytes. If the file
 * has those bytes at the next start, the sink continues behind these records.
 */
import { hash } from "node:crypto";
import { completed, type File } from "@samsa/env";
import type { PartitionOffset, SettingDefinitions, SinkContext, SinkRecord } from "../../connector/index.ts";
import type { ReadAheadContext } from "../../connector/read-ahead.ts";

const metadataPrefix = "append=";

export type AppendingContext = Pick<SinkContext<SettingDefinitions>, "files" | "commitOffsets"> &
  Partial<Pick<ReadAheadContext, "committedOffsets" | "isOnlyTask">>;

interface AnnouncedAppend {
  readonly position: number;
  readonly length: number;
  readonly sha256: string;
  readonly nextOffset: number;
}

/** `records`: those of one partition, which the bytes stand for. */
export async function announceAppend(
  context: AppendingContext,
  file: File,
  records: readonly SinkRecord[],
  bytes: Buffer,
): Promise<void> {
  const [first, last] = [records[0], records.at(-1)];
  if (first === undefined || last === undefined) return;
  const { originalTopic: topic, topicId, partition, offset } = first;
  const position = file.sizeNow();
  const append: AnnouncedAppend = {
    position,
    length: bytes.length,
    sha256: hash("sha256", bytes),
    nextOffset: last.offset + 1,
  };
  const announced = { topic, topicId, partition, offset, metadata: metadataPrefix + JSON.stringify(append) };
  await context.commitOffsets([announced]);
  // The bytes lack the header of a new CSV file.
  if (file.sizeNow() < position) throw new Error(`${file.path} was truncated during a write.`);
}

/** Returns where the newly assigned partitions continue whose last announced append is in the file. */
export async function offsetsAfterAppends(context: AppendingContext, path: string): Promise<PartitionOffset[]> {
  const committed = (await context.committedOffsets?.()) ?? [];
  const announced = committed.filter(({ metadata }) => metadata.startsWith(metadataPrefix));
  if (announced.length === 0) return [];
  const file = context.files.openNow(path, "write", { isForOtherPrograms: true });
  try {
    const offsets = announced.map(({ topic, partition, offset, metadata }): PartitionOffset => {
      const { position, length, sha256, nextOffset } = JSON.parse(
        metadata.slice(metadataPrefix.length),
      ) as AnnouncedAppend;
      const bytes = Buffer.alloc(length);
      const isAppended = file.readNow(bytes, position) === length && hash("sha256", bytes) === sha256;
      // After a failed sync the bytes are only in the page cache, where no later sync writes them.
      if (isAppended) file.writeNow([bytes], position);
      return { topic, partition, offset: isAppended ? nextOffset : offset };
    });
    await completed((done) => file.sync(done));
    // Otherwise equal lines of another partition could later count as an append that has not happened.
    await context.commitOffsets(offsets);
    return offsets;
  } finally {
    file.closeNow();
  }
}
