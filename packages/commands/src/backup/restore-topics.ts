/**
 * Creates the topics of a restore, and opens them for clients when everything else is written.
 *
 * The topics get new ids. Their offsets above the backup will be used for other records, so a sink, a mirror or a table
 * that knows the old topic must not take the new one for it.
 */
import { KafkaError } from "@samsa/client";
import { retentionResumeKey, unfinishedRestoreKey } from "@samsa/metadata/configuration";
import { configResourceType, errorCode } from "@samsa/protocol";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { StartError } from "../calling/start-error.ts";
import { type BackupClient, type ExportedClusterMetadata, requireAllSucceeded } from "./backup-client.ts";
import { splitIntoChunks } from "./restore-metadata.ts";
import { type RestorePlan, splitIntoCreateTopicsRequests } from "./restore-plan.ts";

const alterApi = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse };
const deleteApi = { request: deleteTopicsRequest, response: deleteTopicsResponse };
const operation = { set: 0, delete: 1 };
const retentionPauseMsMax = 24 * 60 * 60 * 1000;

/** Replaces the topics that an interrupted restore of this backup has left. Resolves with the new ids by name. */
export async function createTopicsForRestore(
  client: BackupClient,
  { topics, target }: RestorePlan,
): Promise<Map<string, string>> {
  const { admin } = client;
  const creations = topics.map(({ creation }) => creation);
  const names = new Set(creations.map(({ name }) => name));
  const unfinished = target.topics.filter(({ name }) => names.has(name) && target.unfinishedRestores.has(name));
  for (const some of splitIntoChunks(unfinished)) await deleteTopicsById(client, some);
  const ids = new Map<string, string>();
  for (const some of splitIntoCreateTopicsRequests(creations))
    for (const { name, id } of requireAllSucceeded(await admin.topics.create(some))) ids.set(name, id);
  await untilAllBrokersHave(client, (metadata) => hasTopics(metadata, ids));
  return ids;
}

/** A broker that hangs may handle the request much later, when the names belong to the restored topics. */
async function deleteTopicsById(client: BackupClient, topics: readonly { readonly id: string }[]): Promise<void> {
  const deadline = client.deadline();
  const what = "deleting the topics of the unfinished restore";
  const message = { topics: topics.map(({ id }) => ({ name: null, topicId: id })), timeoutMs: client.timeoutMs };
  await client.cluster.persist(what, deadline, async () => {
    const { responses } = await client.cluster.send("any", deleteApi, () => message, { deadline });
    for (const { errorCode: code, errorMessage } of responses)
      if (code !== errorCode.NONE && code !== errorCode.UNKNOWN_TOPIC_ID)
        throw KafkaError.ofCode(code, what, errorMessage);
  });
}

/**
 * One request opens up to a thousand topics atomically. Resolves with the topics whose retention is paused, because it
 * would delete restored records before consumers had the time to read them.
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
  const resources = topics.map(({ creation: { name, configs: own } }) => {
    const settings = { ...target.topicDefaults, ...own };
    const retentionMs = settings["cleanup.policy"]?.includes("delete") ? Number(settings["retention.ms"]) : -1;
    const resumeMs = nowMs + Math.min(retentionMs, retentionPauseMsMax);
    const configs = [{ name: unfinishedRestoreKey, configOperation: operation.delete, value: "" }];
    if (retentionMs >= 0 && (oldestTimestamps.get(name) ?? nowMs) + retentionMs < resumeMs) {
      configs.push({ name: retentionResumeKey, configOperation: operation.set, value: String(resumeMs) });
      paused.push(name);
    }
    return { resourceType: configResourceType.topic, resourceName: name, configs };
  });
  for (const some of splitIntoChunks(resources)) {
    const deadline = client.deadline();
    const what = "opening the restored topics";
    await client.cluster.persist(what, deadline, async () => {
      const { responses } = await client.cluster.send("any", alterApi, () => ({ resources: some }), { deadline });
      const failed = responses.find((response) => response.errorCode !== errorCode.NONE);
      if (failed !== undefined) throw KafkaError.ofCode(failed.errorCode, what, failed.errorMessage);
    });
  }
  return paused;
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

async function untilAllBrokersHave(
  client: BackupClient,
  has: (metadata: ExportedClusterMetadata) => boolean,
): Promise<void> {
  await client.cluster.persist("waiting for the brokers' metadata", client.deadline(), async () => {
    for (const [broker, metadata] of await client.exportMetadataOfAll())
      if (!has(metadata)) throw new KafkaError("TIMED_OUT", `broker ${broker} does not have the latest metadata yet`);
  });
}
