/** The offsets of 0.4 and of Kafka's FileStreamSource have no file ids. */
import type { ListedFile } from "../connectors/files/file-glob.ts";
import type { FileReader } from "../connectors/files/file-reader.ts";

/** Recognizes a renamed file by its content. Only those with its name or size are compared. */
export async function findFileByContent(
  reading: FileReader,
  files: readonly ListedFile[],
): Promise<ListedFile | undefined> {
  const stem = reading.filename.replace(/^.*[/\\]|\.[^./\\]*$/g, "");
  for (const file of reading.hasContent ? files : []) {
    if (file.size < reading.position || (file.size > reading.position && !file.filename.includes(stem))) continue;
    if ((await reading.positionIn(file).catch(() => undefined)) !== undefined) return file;
  }
  return undefined;
}
