/**
 * Compares the file with the cluster, and lets the cluster validate each change.
 *
 * Invariant: only what the file marks as absent is deleted.
 */
import { isDeepStrictEqual } from "node:util";
import { type Admin, KafkaError, type Outcome } from "@samsa/client";
import { type ConfigEntry, findTopicsWithFixedKeys, type TopicInfo } from "@samsa/client/internals";
import { configKeysOfScope } from "@samsa/metadata/configuration";
import { resultOrKafkaError } from "../terminal/output.ts";
import { type ChangeRequest, canBeValidated, sendBatch, splitIntoBatches } from "./change-requests.ts";
import { type ClusterSpecFile, type DeclaredTopic, formatAcl, formatQuotaEntity } from "./cluster-file.ts";
import type { YamlLineError } from "./yaml-reader.ts";

export interface PlannedChange {
  readonly action: "create" | "change" | "delete";
  readonly type: "topic" | "acl" | "quota";
  readonly name: string;
  readonly line: number;
  readonly details: readonly string[];
  /** What is lost or changes for clients. */
  readonly warnings: readonly string[];
  readonly request: ChangeRequest;
}

type Fail = (line: number, message: string) => [];

/** Deletions of topics come after their other changes. ACLs come last, because they may lock out the caller. */
export async function planClusterChanges(
  admin: Admin,
  file: ClusterSpecFile,
  { moveKeys = false }: { readonly moveKeys?: boolean } = {},
): Promise<{ readonly changes: readonly PlannedChange[]; readonly errors: readonly YamlLineError[] }> {
  const errors = [...file.errors];
  const fail: Fail = (line, message) => {
    errors.push({ line, message });
    return [];
  };
  const changes = [
    ...(await topicChanges(admin, file.topics, fail)),
    ...(await quotaChanges(admin, file.quotas, fail)),
    ...(await aclChanges(admin, file.acls, fail)),
  ];
  const growing = moveKeys ? [] : changes.filter(({ request }) => request.kind === "addPartitions");
  const reasons = await findTopicsWithFixedKeys(
    admin,
    growing.map(({ name }) => name),
  );
  for (const { name, line } of growing)
    if (reasons.has(name)) fail(line, `${reasons.get(name)} --move-keys accepts that.`);
  for (const batch of splitIntoBatches(changes.filter(canBeValidated)))
    for (const { change, error } of await sendBatch(admin, batch, { validateOnly: true }))
      fail(change.line, error.message);
  return { changes, errors };
}

async function topicChanges(admin: Admin, topics: ClusterSpecFile["topics"], fail: Fail): Promise<PlannedChange[]> {
  const found = topics.length === 0 ? [] : await admin.topics.describe(topics.map(({ name }) => name));
  const existing = topics.filter((_, index) => found[index]?.error === undefined);
  const configured = existing.filter(({ isAbsent, configs }) => !isAbsent && configs.size > 0);
  const [configs, deletable] = await Promise.all([
    admin.configs.describe(configured.map(({ name }) => ({ type: "topic", name }))),
    deletableTopics(
      admin,
      existing.flatMap(({ name, isAbsent }) => (isAbsent ? [name] : [])),
    ),
  ]);
  const configsOf = new Map(configs.map((described) => [described.name, described]));
  const changes = topics.flatMap((topic, index): PlannedChange[] => {
    const { name, line, isAbsent } = topic;
    const current = found[index];
    if (current === undefined || current.error?.code === "UNKNOWN_TOPIC_OR_PARTITION")
      return isAbsent ? [] : [creationOf(topic)];
    if (current.error !== undefined) return fail(line, current.error.message);
    if (!isAbsent) return alterationsOf(topic, current, configsOf.get(name), fail);
    if (current.isInternal) return fail(line, `${name} is internal, and cannot be deleted`);
    const request = { kind: "deleteTopic", item: name, endsBatch: !deletable.has(name) } as const;
    return [{ action: "delete", type: "topic", name, line, details: [], warnings: ["LOSS: all its records"], request }];
  });
  return changes.toSorted((a, b) => Number(a.action === "delete") - Number(b.action === "delete"));
}

/** Brokers before Kafka 2.3 do not report them. */
async function deletableTopics(admin: Admin, names: readonly string[]): Promise<ReadonlySet<string>> {
  const found = await resultOrKafkaError(admin.acls.authorizedOperations(names));
  return new Set(
    KafkaError.is(found) ? [] : found.flatMap(({ name, operations }) => (operations?.has("DELETE") ? [name] : [])),
  );
}

function creationOf({ name, line, partitions, replicationFactor, configs }: DeclaredTopic): PlannedChange {
  const counts = { ...(partitions && { partitions }), ...(replicationFactor && { replicationFactor }) };
  const set = [...configs].flatMap(([key, value]) => (value === null ? [] : [[key, value] as const]));
  const details = [["partitions", partitions], ["replication-factor", replicationFactor], ...set]
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${value}`);
  const request = { kind: "createTopic", item: { name, ...counts, configs: Object.fromEntries(set) } } as const;
  return { action: "create", type: "topic", name, line, details, warnings: [], request };
}

function alterationsOf(
  topic: DeclaredTopic,
  current: TopicInfo,
  described: Outcome<object, { readonly configs: readonly ConfigEntry[] }> | undefined,
  fail: Fail,
): PlannedChange[] {
  const { name, line, partitions = current.partitions.length, replicationFactor } = topic;
  const common = { action: "change", type: "topic", name, line } as const;
  const changes: PlannedChange[] = [];
  const replicas = current.partitions.map((partition) => partition.replicas.length);
  // Partitions have more replicas while they are reassigned.
  if (replicationFactor !== undefined && !replicas.includes(replicationFactor))
    fail(
      line,
      `${name} has replication factor ${replicas[0]}, not ${replicationFactor}; change the file, or run samsa reassign`,
    );
  if (partitions < replicas.length)
    fail(line, `${name} has ${replicas.length} partitions, and cannot be reduced to ${partitions}`);
  if (partitions > replicas.length)
    changes.push({
      ...common,
      details: [`partitions: ${replicas.length} -> ${partitions}`],
      warnings: ["keys move to other partitions, so their order is not kept"],
      request: { kind: "addPartitions", item: { name, partitions } },
    });
  if (topic.configs.size === 0) return changes;
  if (described?.error !== undefined) return fail(line, described.error.message);
  const settings = [...topic.configs]
    .map(([key, value]) => ({ key, value, entry: described?.configs.find((each) => each.name === key) }))
    .filter(({ key, value, entry }) => {
      const own = entry?.source === "DYNAMIC_TOPIC_CONFIG" ? entry.value : null;
      return own === null || value === null ? own !== value : !isDeepStrictEqual(parsed(key, own), parsed(key, value));
    });
  if (settings.length === 0) return changes;
  const set = Object.fromEntries(settings.flatMap(({ key, value }) => (value === null ? [] : [[key, value]])));
  const remove = settings.filter(({ value }) => value === null).map(({ key }) => key);
  changes.push({
    ...common,
    details: settings.map(({ key, value, entry }) => `${key}: ${entry?.value ?? "absent"} -> ${value ?? "absent"}`),
    warnings: settings.flatMap(({ key, value, entry }) =>
      lossOf(key, entry?.value ?? "", value ?? inheritedValue(key, entry)),
    ),
    request: { kind: "alterConfig", item: { type: "topic", name, set, remove } },
  });
  return changes;
}

function parsed(key: string, text: string): unknown {
  return configKeysOfScope("topic").get(key)?.parse(text).value;
}

const msPerUnit: Readonly<Record<string, number>> = {
  "log.retention.hours": 3_600_000,
  "log.retention.minutes": 60_000,
};

/** The value that applies without the topic's own. */
function inheritedValue(key: string, entry: ConfigEntry | undefined): string {
  const { name = "", value } =
    entry?.synonyms.find((each) => each.source !== "DYNAMIC_TOPIC_CONFIG" && each.value !== null) ?? {};
  const unit = msPerUnit[name];
  if (unit !== undefined) return String(Number(value) * unit);
  return value ?? configKeysOfScope("topic").get(key)?.defaultText ?? "";
}

function lossOf(key: string, before: string, after: string): string[] {
  const limit = (text: string) => (Number(text) < 0 ? Number.POSITIVE_INFINITY : Number(text));
  const gains = (policy: string) => after.includes(policy) && !before.includes(policy);
  if ((key === "retention.ms" || key === "retention.bytes") && limit(after) < limit(before))
    return [`LOSS: records beyond ${key}=${after} are deleted`];
  if (key === "cleanup.policy" && gains("delete")) return ["LOSS: retention deletes old records"];
  if (key === "cleanup.policy" && gains("compact")) return ["LOSS: only the latest record of each key is kept"];
  if (key === "remote.storage.enable" && parsed(key, before) === true && parsed(key, after) !== true)
    return ["LOSS: the records in remote storage are deleted"];
  return [];
}

async function quotaChanges(admin: Admin, quotas: ClusterSpecFile["quotas"], fail: Fail): Promise<PlannedChange[]> {
  const all = quotas.length === 0 ? [] : await resultOrKafkaError(admin.quotas.describe());
  if (KafkaError.is(all)) return fail(quotas[0]?.line ?? 1, all.message);
  const existing = new Map(all.map(({ entity, values }) => [formatQuotaEntity(entity), values]));
  return quotas.flatMap(({ entity, line, isAbsent, values }): PlannedChange[] => {
    const name = formatQuotaEntity(entity);
    const current = existing.get(name) ?? {};
    const declared = isAbsent ? Object.keys(current).map((key) => [key, null] as const) : [...values];
    const changed = declared.filter(([key, value]) => (current[key] ?? null) !== value);
    if (changed.length === 0) return [];
    const set = Object.fromEntries(changed.flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
    const remove = changed.filter(([, value]) => value === null).map(([key]) => key);
    const details = changed.map(([key, value]) => `${key}: ${current[key] ?? "absent"} -> ${value ?? "absent"}`);
    const action = isAbsent ? "delete" : existing.has(name) ? "change" : "create";
    const request = { kind: "alterQuota", item: { entity, set, remove } } as const;
    return [{ action, type: "quota", name, line, details, warnings: [], request }];
  });
}

async function aclChanges(admin: Admin, acls: ClusterSpecFile["acls"], fail: Fail): Promise<PlannedChange[]> {
  const all = acls.length === 0 ? [] : await resultOrKafkaError(admin.acls.list());
  if (KafkaError.is(all)) return fail(acls[0]?.line ?? 1, all.message);
  const existing = new Set(all.map(formatAcl));
  return acls
    .filter(({ acl, isAbsent }) => existing.has(formatAcl(acl)) === isAbsent)
    .toSorted((a, b) => Number(a.isAbsent) - Number(b.isAbsent))
    .map(({ acl, line, isAbsent }) => ({
      name: formatAcl(acl),
      line,
      details: [],
      warnings: [],
      type: "acl",
      action: isAbsent ? "delete" : "create",
      request: isAbsent ? { kind: "deleteAcl", item: acl } : { kind: "createAcl", item: acl },
    }));
}
