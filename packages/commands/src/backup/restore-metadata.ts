/** Restores what is not a topic: settings, groups, users, quotas and ACLs. What the cluster already has is kept. */
import { isDeepStrictEqual } from "node:util";
import { KafkaError, type TopicPartition } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { zeroUuid } from "@samsa/protocol";
import { restoreMetadataRequest } from "@samsa/protocol/messages/restore-metadata-request";
import { restoreMetadataResponse } from "@samsa/protocol/messages/restore-metadata-response";
import { StartError } from "../calling/start-error.ts";
import { type BackupClient, type ExportedClusterMetadata, requireAllSucceeded } from "./backup-client.ts";
import type { BackupManifest, GroupBackup } from "./manifest.ts";
import { restoreRecordsApi } from "./restore-partition.ts";
import { formatTruncatedList } from "./restore-plan.ts";

export const restoreMetadataApi = { request: restoreMetadataRequest, response: restoreMetadataResponse };
/** Far below the 10,000 records that controllers write for one request. */
const itemsPerRequest = 1000;
const minInSyncKey = "min.insync.replicas";

type Warn = (text: string) => void;

/** Keeps the cluster from giving out producer ids below `next`. Resolves with the number that it has given out. */
export async function reserveProducerIds(client: BackupClient, next: number): Promise<number> {
  const response = await client.send("reserving producer ids", "any", restoreMetadataApi, { nextProducerIdMin: next });
  return Number(response.previousNextProducerId);
}

/** A setting that is refused does not stop the restore: it may name files or listeners of the old machines. */
export async function restoreSettings(
  client: BackupClient,
  settings: BackupManifest["settings"],
  target: ExportedClusterMetadata,
  warn: Warn,
): Promise<void> {
  const { admin } = client;
  const changes: (Pick<BackupManifest["settings"][number], "type" | "name"> & { set: Record<string, string> })[] = [];
  for (const { type, name, configs } of settings) {
    const title = type === "broker" && name === "" ? "all brokers" : `${type} ${name}`;
    const keys = Object.keys(configs);
    if (keys.length === 0) continue;
    if (type === "broker" && name !== "") {
      warn(`Per-broker settings are not restored. Broker ${name} had: ${formatTruncatedList(keys)}.`);
      continue;
    }
    const hasOwnTopics = target.topics.some(
      ({ name: topic }) => topic !== "_schemas" && !target.unfinishedRestores.has(topic),
    );
    const present = { ...target.settings.find((each) => each.type === type && each.name === name)?.configs };
    // The controller of a new cluster sets this value itself.
    const isInitial = type === "broker" && !hasOwnTopics && present[minInSyncKey] === "1";
    // Writing 1 again would turn the automatic minimum off.
    const minimum = Number(configs[minInSyncKey]);
    if (isInitial && minimum > 1 && minimum <= (await client.brokers()).length) delete present[minInSyncKey];
    const differing = keys.filter((key) => Object.hasOwn(present, key) && present[key] !== configs[key]);
    if (differing.length > 0)
      warn(`For ${title}, the cluster keeps its own values of ${formatTruncatedList(differing)}.`);
    const harmful = keys.filter((key) => hasOwnTopics && /^log\.(?:retention|cleanup)\./.test(key));
    if (harmful.length > 0)
      warn(
        `These settings could delete records of the cluster's other topics, and are not restored: ${formatTruncatedList(harmful)}.`,
      );
    const missing = Object.entries(configs).filter(([key]) => !Object.hasOwn(present, key) && !harmful.includes(key));
    if (missing.length > 0) changes.push({ type, name, set: Object.fromEntries(missing) });
  }
  const outcomes = await admin.configs.alter(changes);
  for (const { type, name, set } of changes.filter((_, index) => outcomes[index]?.error !== undefined)) {
    for (const [key, value] of Object.entries(set)) {
      const [one] = await admin.configs.alter([{ type, name, set: { [key]: value } }]);
      if (one?.error?.retriable) throw one.error;
      if (one?.error !== undefined) warn(`${key} is not restored: ${one.error.message}`);
    }
  }
}

export async function restoreGroup(
  client: BackupClient,
  { groupId, isShareGroup, offsets }: GroupBackup,
): Promise<void> {
  const { admin, cluster } = client;
  const startOffsets = offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  await cluster.persist(`restoring group ${groupId}`, client.deadline(), async () => {
    if (isShareGroup) requireAllSucceeded(await admin.shareGroups.alterOffsets(groupId, startOffsets));
    else requireAllSucceeded(await admin.groups.alterOffsets(groupId, offsets));
  });
}

/** Resolves with the epochs of the brokers. A broker that may have lost unflushed records gets a new one. */
export async function flushOffsetsAndSchemas(client: BackupClient): Promise<Map<number, number>> {
  const responses = await client.sendToAll("flushing offsets and schemas", restoreRecordsApi, { topicId: zeroUuid });
  return new Map([...responses].map(([broker, { brokerEpoch }]) => [broker, Number(brokerEpoch)]));
}

/** A group that has got members since `restoreGroup` refuses the offsets, so it must still have them. */
export async function restoreGroupAgain(client: BackupClient, group: GroupBackup): Promise<void> {
  try {
    await restoreGroup(client, group);
  } catch (error) {
    if (!KafkaError.is(error) || (error.code !== "UNKNOWN_MEMBER_ID" && error.code !== "NON_EMPTY_GROUP")) throw error;
    const { groupId, isShareGroup, offsets } = group;
    // The admin client also reads the lag, and would wait for the topics that are being restored.
    const admin = client.kafka.admin({ brokerTimeoutMs: 1000 });
    const present: readonly TopicPartition[] = isShareGroup
      ? requireAllSucceeded(await admin.shareGroups.offsets(groupId)).filter(({ startOffset }) => startOffset !== null)
      : await admin.groups.offsets(groupId);
    const names = new Set(present.map(formatTopicPartition));
    if (offsets.every((offset) => names.has(formatTopicPartition(offset)))) return;
    throw new StartError(`Group ${groupId} has lost restored offsets, and has members now. Stop them.`);
  }
}

export async function restoreSecurityMetadata(
  client: BackupClient,
  { credentials, quotas, acls }: Pick<BackupManifest, "credentials" | "quotas" | "acls">,
  target: ExportedClusterMetadata,
  warn: Warn,
): Promise<void> {
  const { admin } = client;
  // A user who has a password here must not get the old one for another mechanism.
  const present = Map.groupBy(target.credentials, ({ name }) => name);
  const kept = credentials.filter(
    (saved) => present.get(saved.name)?.some((each) => each.salt === saved.salt) === false,
  );
  const keptNames = [...new Set(kept.map(({ name }) => name))];
  if (kept.length > 0) warn(`These users exist, and keep their current passwords: ${formatTruncatedList(keptNames)}.`);
  await addCredentials(
    client,
    credentials.filter(({ name }) => !present.has(name)),
  );
  const presentQuotas = await admin.quotas.describe();
  const changes = quotas.map(({ entity, values }) => {
    const own = presentQuotas.find((each) => isDeepStrictEqual(each.entity, entity))?.values;
    const set = { ...values, ...own };
    if (!isDeepStrictEqual(set, { ...own, ...values }))
      warn(`The cluster keeps its own quotas of ${JSON.stringify(entity)}.`);
    return { entity, set };
  });
  for (const some of splitIntoChunks(changes)) requireAllSucceeded(await admin.quotas.alter(some));
  for (const some of splitIntoChunks(acls)) requireAllSucceeded(await admin.acls.create(some));
}

export async function addCredentials(client: BackupClient, credentials: BackupManifest["credentials"]): Promise<void> {
  for (const some of splitIntoChunks(credentials))
    await client.send("restoring users", "any", restoreMetadataApi, {
      credentials: some.map(({ salt, storedKey, serverKey, ...credential }) => ({
        ...credential,
        salt: Buffer.from(salt, "base64"),
        storedKey: Buffer.from(storedKey, "base64"),
        serverKey: Buffer.from(serverKey, "base64"),
      })),
    });
}

export function splitIntoChunks<Item>(items: readonly Item[]): Item[][] {
  const length = Math.ceil(items.length / itemsPerRequest);
  return Array.from({ length }, (_, index) => items.slice(index * itemsPerRequest, (index + 1) * itemsPerRequest));
}
