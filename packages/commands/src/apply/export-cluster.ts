/** Writes the topics, ACLs and quotas of a cluster as a file for `samsa apply`. */
import { type Admin, KafkaError } from "@samsa/client";
import type { Acl } from "@samsa/client/internals";
import {
  hasDefaultReplicasKey,
  retentionResumeKey,
  standbySourceKey,
  standbyStateKey,
  unfinishedRestoreKey,
} from "@samsa/metadata/configuration";
import { Document, Scalar, visit } from "yaml";
import {
  absentKeyword,
  aclResourceKeys,
  defaultEntityKeyword,
  formatAcl,
  formatQuotaEntity,
  quotaEntityKeys,
} from "./cluster-file.ts";

/** Brokers and servers create them by themselves. */
const serversOwnTopics = /^(?:__|_samsa-|_schemas$|connect-(?:configs|offsets|status)$)/;
/** The balancer adds no replicas beyond these. */
const addedReplicasMax = 3;
const temporaryKeys: ReadonlySet<string> = new Set([
  ...[retentionResumeKey, unfinishedRestoreKey, standbySourceKey, standbyStateKey],
  ...["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"],
]);

/** Leaves out the ACLs or quotas of a cluster without an API for them, and calls `notify`. */
export async function exportCluster(admin: Admin, notify: (message: string) => void): Promise<string> {
  const leaveOut = (what: string) => (error: unknown) => {
    if (!KafkaError.is(error) || error.code !== "UNSUPPORTED_VERSION") throw error;
    notify(`The cluster has no API for ${what}, so they are not exported.`);
    return [];
  };
  const content = {
    topics: await exportTopics(admin),
    acls: await exportAcls(admin).catch(leaveOut("ACLs")),
    quotas: await exportQuotas(admin).catch(leaveOut("quotas")),
  };
  const document = new Document(content, { schema: "failsafe", aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (String(key) === "operations") Object.assign(value as object, { flow: true });
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** Quotes what would otherwise be read as a keyword or as a missing value. */
function literal(text: string): string | Scalar {
  if (![absentKeyword, defaultEntityKeyword, ""].includes(text)) return text;
  return Object.assign(new Scalar(text), { type: Scalar.QUOTE_DOUBLE });
}

async function exportTopics(admin: Admin): Promise<Map<string, object>> {
  const topics = (await admin.topics.list()).filter(({ name }) => !serversOwnTopics.test(name));
  const resources = topics.map(({ name }) => ({ type: "topic", name }) as const);
  const described = await admin.configs.describe(resources);
  const marks = await admin.configs.describe(resources, { keys: [hasDefaultReplicasKey] });
  return new Map(
    topics.map(({ name, partitions }, index) => {
      const outcome = described[index];
      if (outcome?.error !== undefined) throw outcome.error;
      const own = (outcome?.configs ?? [])
        .filter((entry) => entry.source === "DYNAMIC_TOPIC_CONFIG" && !temporaryKeys.has(entry.name))
        .map((entry) => [entry.name, literal(entry.value ?? "")]);
      const replicationFactor = partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity);
      const tookDefault = marks[index]?.configs?.some((entry) => entry.name === hasDefaultReplicasKey) === true;
      // Such a number only shows the size of this cluster. It would be wrong in a larger one, and when this one has grown.
      const mayGrow = tookDefault && replicationFactor < addedReplicasMax;
      const counts = {
        partitions: String(partitions.length),
        ...(!mayGrow && { "replication-factor": String(replicationFactor) }),
      };
      return [name, own.length === 0 ? counts : { ...counts, configs: Object.fromEntries(own) }];
    }),
  );
}

async function exportAcls(admin: Admin): Promise<object[]> {
  const acls = await admin.acls.list().catch((error: unknown) => {
    if (KafkaError.is(error) && error.code === "SECURITY_DISABLED") return [];
    throw error;
  });
  const sorted = acls.toSorted((a, b) => (formatAcl(a) < formatAcl(b) ? -1 : 1));
  return Array.from(Map.groupBy(sorted, (acl) => formatAcl({ ...acl, operation: "ALL" })).values(), (same) => {
    const { principal, resourceType, resourceName, patternType, permissionType, host } = same[0] as Acl;
    return {
      principal,
      [aclResourceKeys[resourceType]]: resourceType === "CLUSTER" ? "true" : resourceName,
      ...(patternType === "PREFIXED" && { prefixed: "true" }),
      operations: same.map(({ operation }) => operation),
      ...(permissionType === "DENY" && { permission: "DENY" }),
      ...(host !== "*" && { host }),
    };
  });
}

async function exportQuotas(admin: Admin): Promise<object[]> {
  const quotas = (await admin.quotas.describe()).toSorted((a, b) =>
    formatQuotaEntity(a.entity) < formatQuotaEntity(b.entity) ? -1 : 1,
  );
  return quotas.map(({ entity, values }) => {
    const names = Object.entries(quotaEntityKeys).flatMap(([field, key]) => {
      const name = entity[field as keyof typeof entity];
      return name === undefined ? [] : [[key, name === null ? defaultEntityKeyword : literal(name)]];
    });
    return Object.fromEntries([...names, ...Object.entries(values).map(([key, value]) => [key, String(value)])]);
  });
}
