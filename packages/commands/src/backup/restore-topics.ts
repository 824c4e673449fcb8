/**
 * Creates the topics of a restore, and opens them for clients when everything else is written.
 *
 * The topics get new ids. Their offsets above the backup will be used for other records, so a sink, a mirror or a table
 * that knows the old topic must not take the new one for it.
 */
import { KafkaError } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { type BackupClient, type ExportedClusterMetadata, requireAllSucceeded } from "./backup-client.ts";
import type { ConfigValues } from "./manifest.ts";
import { restoreMetadataApi, splitIntoChunks } from "./restore-metadata.ts";
import { type RestorePlan, splitIntoCreateTopicsRequests } from "./restore-plan.ts";

const retentionPauseMsMax = 24 * 60 * 60 * 1000;

/** Deletes the topics that an interrupted restore of this backup has left. Rejects if they are open by now. */
export async function deleteUnfinishedTopics(client: BackupClient, { topics, target }: RestorePlan): Promise<void> {
  const names = new Set(topics.map(({ creation }) => creation.name));
  const unfinished = target.topics.filter(({ name }) => names.has(name) && target.unfinishedRestores.has(name));
  for (const topicIdsToDelete of splitIntoChunks(unfinished.map(({ id }) => id)))
    await client.send("deleting the topics of the unfinished restore", "any", restoreMetadataApi, { topicIdsToDelete });
}

/** Resolves with the new ids by name. */
export async function createTopicsForRestore(
  client: BackupClient,
  { topics }: RestorePlan,
): Promise<Map<string, string>> {
  const { admin } = client;
  const creations = topics.map(({ creation }) => creation);
  const ids = new Map<string, string>();
  for (const some of splitIntoCreateTopicsRequests(creations))
    for (const { name, id } of requireAllSucceeded(
      await admin.topics.tryCreate(some, { waitForQuota: "beyond-timeout" }),
    ))
      ids.set(name, id);
  await untilAllBrokersHave(client, (metadata) => hasTopics(metadata, ids));
  return ids;
}

/**
 * One request opens all topics, because a restore cannot be repeated once some are open. Resolves with the topics whose
 * retention is paused, because it would delete restored records before consumers had the time to read them.
 */
export async function openRestoredTopicsToClients(
  client: BackupClient,
  { topics, target }: RestorePlan,
  ids: ReadonlyMap<string, string>,
  oldestTimestamps: ReadonlyMap<string, number>,
): Promise<string[]> {
  if (!hasTopics(await client.exportMetadata("any"), ids))
    throw new StartError("A topic was deleted or replaced during the restore, perhaps by a second restore.");
  const nowMs = Math.floor(client.cluster.world.clock.nowMs());
  const paused: string[] = [];
  const topicsToOpen = topics.map(({ creation: { name, configs: own } }) => {
    const { retentionMs, resumeMs } = retentionPauseOf({ ...target.topicDefaults, ...own }, nowMs);
    const isPaused = retentionMs >= 0 && (oldestTimestamps.get(name) ?? nowMs) + retentionMs < resumeMs;
    if (isPaused) paused.push(name);
    return { topicId: ids.get(name) ?? "", retentionResumeMs: isPaused ? resumeMs : 0 };
  });
  await client.send("opening the restored topics", "any", restoreMetadataApi, { topicsToOpen });
  return paused;
}

/** `retentionMs` is negative if the topic's records do not expire. */
export function retentionPauseOf(settings: ConfigValues, nowMs: number): { retentionMs: number; resumeMs: number } {
  const retentionMs = settings["cleanup.policy"]?.includes("delete") ? Number(settings["retention.ms"]) : -1;
  return { retentionMs, resumeMs: nowMs + Math.min(retentionMs, retentionPauseMsMax) };
}

/** The restore is finished and cannot be repeated, so a broker that does not respond only causes a warning. */
export async function waitForOpenTopics(
  client: BackupClient,
  { topics }: RestorePlan,
  warn: (text: string) => void,
): Promise<void> {
  try {
    await untilAllBrokersHave(client, (metadata) =>
      topics.every(({ saved }) => !metadata.unfinishedRestores.has(saved.name)),
    );
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
    warn(`The topics are open, but some brokers may not know it yet: ${error.message}`);
  }
}

function hasTopics({ topics }: ExportedClusterMetadata, ids: ReadonlyMap<string, string>): boolean {
  return topics.filter(({ name, id }) => ids.get(name) === id).length === ids.size;
}

export async function untilAllBrokersHave(
  client: BackupClient,
  has: (metadata: ExportedClusterMetadata) => boolean,
): Promise<void> {
  await client.cluster.persist("waiting for the brokers' metadata", client.deadline(), async () => {
    for (const [broker, metadata] of await client.exportMetadataOfAll())
      if (!has(metadata)) throw new KafkaError("TIMED_OUT", `broker ${broker} does not have the latest metadata yet`);
  });
}
