/** `samsa restore --list`: the backups of a location, and which of them have a topic that was deleted since. */
import { type OutputOptions, printResult } from "../terminal/output.ts";
import { formatTimestamp, readableSize } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { BackupLocation } from "./backup-location.ts";
import { type BackupManifest, backupSizeInBytes, type TopicBackup } from "./manifest.ts";
import { formatTruncatedList } from "./restore-plan.ts";

interface BackupSummary {
  readonly backup: number;
  readonly timestamp: number;
  readonly clusterId: string;
  readonly topics: readonly string[];
  readonly sizeInBytes: number;
}

interface ListedTopic {
  readonly name: string;
  readonly id: string;
  readonly partitions: number;
  /** The number of offsets, which also counts transaction markers and compacted records. */
  readonly offsets: number;
  readonly sizeInBytes: number;
}

interface ListedBackup extends BackupSummary {
  /** The topics of `--topics`. */
  readonly selectedTopics: readonly ListedTopic[];
  /** The topics that the next backup does not have, or only with another id. */
  lastWith: readonly string[];
}

export function summaryOf(manifest: BackupManifest, topics: readonly TopicBackup[]): BackupSummary {
  const { number: backup, timestamp, clusterId } = manifest;
  return {
    backup,
    timestamp,
    clusterId,
    topics: topics.map(({ name }) => name),
    sizeInBytes: backupSizeInBytes(topics),
  };
}

/** The names of the earlier topics that were deleted, recreated or left out. */
export function missingTopicNames(earlier: readonly TopicBackup[], later: readonly TopicBackup[]): string[] {
  const ids = new Set(later.map(({ id }) => id));
  return earlier.filter(({ id }) => !ids.has(id)).map(({ name }) => name);
}

export function describeLastBackupWith(backup: number, names: readonly string[]): string {
  return `Backup ${backup} is the last with the old records of these deleted, recreated or excluded topics: ${formatTruncatedList(names)}.`;
}

export async function listBackups(
  terminal: Terminal,
  location: BackupLocation,
  options: OutputOptions & { readonly topics?: readonly string[] },
): Promise<void> {
  const { topics: names } = options;
  const backups: ListedBackup[] = [];
  let earlier: { readonly listed: ListedBackup; readonly topics: readonly TopicBackup[] } | undefined;
  for (const number of await location.numbers()) {
    const manifest = await location.readManifest(number);
    if (manifest === undefined) {
      terminal.writeError(`${location.manifestUrl(number)} is damaged.`);
      continue;
    }
    const topics = manifest.topics.filter(({ name }) => names?.includes(name) ?? true);
    if (earlier !== undefined) earlier.listed.lastWith = missingTopicNames(earlier.topics, topics);
    const selectedTopics = names === undefined ? [] : topics.map(listedTopicOf);
    earlier = { topics, listed: { ...summaryOf(manifest, manifest.topics), selectedTopics, lastWith: [] } };
    if ((names ?? []).every((name) => topics.some((topic) => topic.name === name))) backups.push(earlier.listed);
  }
  const none = `No backups${names === undefined ? "" : ` with ${names.join(" and ")}`} found in ${location.url}.\n`;
  printResult(terminal, options, backups, () => formatBackups(backups, names !== undefined) || none);
  for (const { backup, lastWith } of options.json ? [] : backups)
    if (lastWith.length > 0) terminal.writeMessage(describeLastBackupWith(backup, lastWith));
}

function listedTopicOf(topic: TopicBackup): ListedTopic {
  const { name, id, partitions } = topic;
  const offsets = partitions.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
  return { name, id, partitions: partitions.length, offsets, sizeInBytes: backupSizeInBytes([topic]) };
}

function formatBackups(backups: readonly ListedBackup[], withTopics: boolean): string {
  const each = (cell: (topic: ListedTopic) => string | number) => (backup: ListedBackup) =>
    backup.selectedTopics.map(cell).join(", ");
  return formatTable(backups, {
    BACKUP: ({ backup }) => backup,
    TIME: ({ timestamp }) => formatTimestamp(timestamp),
    CLUSTER: ({ clusterId }) => clusterId,
    TOPICS: ({ topics }) => topics.length,
    SIZE: ({ sizeInBytes }) => readableSize(sizeInBytes),
    ...(withTopics && {
      TOPIC: each(({ name }) => name),
      "TOPIC-ID": each(({ id }) => id),
      OFFSETS: each(({ offsets }) => offsets),
      "TOPIC-SIZE": each(({ sizeInBytes }) => readableSize(sizeInBytes)),
    }),
  });
}
