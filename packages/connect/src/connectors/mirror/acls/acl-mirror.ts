/**
 * Copies ACLs, and deletes the copies of revoked ones. The copied ACLs of each resource are stored as a source offset, so
 * that the target's own ACLs are left alone.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceBatch, SourceContext, SourceOffset, SourcePartition } from "../../../connector/index.ts";
import type { ReplicationPolicy } from "../replication-policy.ts";
import type { ClusterMigrationOptions, replicationFlowSettings } from "../settings.ts";
import {
  type Acl,
  type AclResource,
  aclCoversConnectResources,
  aclEntryKey,
  aclResourceKey,
  literalAclResource,
  migratedAclResources,
  mirroredAclEntries,
} from "./copied-acls.ts";

/** The ACLs of one request. Apache Kafka's controller refuses more than 10,000. */
const requestAclsMax = 1000;

export interface AclMirrorOptions {
  readonly context: Pick<SourceContext<typeof replicationFlowSettings>, "config" | "kafka" | "offsetOf" | "logger">;
  readonly source: Kafka;
  readonly policy: ReplicationPolicy;
  readonly move: ClusterMigrationOptions | undefined;
}

export interface MirroredAcls {
  /** The offsets to store. */
  readonly batches: readonly SourceBatch[];
  readonly problem?: string;
}

interface Copied {
  /** The name of the resource in the source. */
  readonly name: string;
  readonly entries: readonly string[];
}

export class AclMirror {
  readonly #options: AclMirrorOptions;
  /** Offsets that may not be committed yet, by resource of the target. */
  readonly #stored = new Map<string, SourceOffset>();
  #isWithoutAuthorizer = false;

  constructor(options: AclMirrorOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async copy(topics: readonly string[]): Promise<MirroredAcls> {
    try {
      return { batches: await this.#copy(topics) };
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "SECURITY_DISABLED") {
        const advice = "Grant the permission that is missing, or set sync.topic.acls.enabled=false.";
        return { batches: [], problem: `ACLs are not copied: ${messageWithCauses(error)}\n${advice}` };
      }
      if (!this.#isWithoutAuthorizer)
        this.#options.context.logger.info(`ACLs are not copied: ${messageWithCauses(error)}`);
      this.#isWithoutAuthorizer = true;
      return { batches: [] };
    }
  }

  async #copy(topics: readonly string[]): Promise<SourceBatch[]> {
    const { source, context, move } = this.#options;
    const acls = await source.admin().acls.list();
    const present = Map.groupBy(await context.kafka.admin().acls.list(), aclResourceKey);
    const created: Acl[] = [];
    const revoked: Acl[] = [];
    const offsets = new Map<string, SourceOffset>();
    for (const [key, { target, name }] of await this.#resources(topics, acls, present)) {
      const entries = mirroredAclEntries({ ...target, resourceName: name }, acls, move !== undefined);
      const expected = new Map(entries.map((entry) => [aclEntryKey(entry), { ...target, ...entry }]));
      const existing = new Map(present.get(key)?.map((acl) => [aclEntryKey(acl), acl]));
      const before = this.#copiedTo(key)?.entries ?? [];
      for (const [entry, acl] of expected) if (!existing.has(entry)) created.push(acl);
      for (const [entry, acl] of existing) if (!expected.has(entry) && before.includes(entry)) revoked.push(acl);
      const after = [...expected.keys()].toSorted();
      // Offsets of Kafka Connect have no lists.
      if (after.join("\n") !== before.join("\n")) offsets.set(key, { name, entries: after.join("\n") });
    }
    await this.#apply(created, revoked);
    for (const [key, offset] of offsets) this.#stored.set(key, offset);
    return Array.from(offsets, ([key, offset]) => ({ records: [], partition: this.#partitionOf(key), offset }));
  }

  /** The resources of the target that are copied, or were once, with their names in the source. */
  async #resources(
    topics: readonly string[],
    acls: readonly Acl[],
    present: ReadonlyMap<string, readonly Acl[]>,
  ): Promise<Map<string, { readonly target: AclResource; readonly name: string }>> {
    const resources = new Map<string, { readonly target: AclResource; readonly name: string }>();
    const add = ({ resourceType, patternType, resourceName }: AclResource, name = resourceName): void => {
      const target = { resourceType, patternType, resourceName };
      resources.set(aclResourceKey(target), { target, name });
    };
    for (const [key, [acl]] of present) {
      const copied = this.#copiedTo(key);
      if (acl !== undefined && copied !== undefined) add(acl, copied.name);
    }
    for (const topic of topics) add(literalAclResource("TOPIC", this.#options.policy.remoteTopic(topic)), topic);
    for (const resource of await this.#moved(acls)) add(resource);
    return resources;
  }

  async #moved(acls: readonly Acl[]): Promise<readonly AclResource[]> {
    const { source, move } = this.#options;
    if (move === undefined) return [];
    const { groups, transactions } = source.admin();
    const listsIds = acls.some((acl) => acl.resourceType === "TRANSACTIONAL_ID" && aclCoversConnectResources(acl));
    return migratedAclResources(acls, {
      groups: (await groups.list()).map(({ groupId }) => groupId).filter(move.isGroupSelected),
      transactionalIds: listsIds ? (await transactions.list()).map(({ transactionalId }) => transactionalId) : [],
      isGroupSelected: move.isGroupSelected,
    });
  }

  /** In this order, the target never allows more than before or afterwards. */
  async #apply(created: readonly Acl[], revoked: readonly Acl[]): Promise<void> {
    const { acls } = this.#options.context.kafka.admin();
    const steps = [
      ["create", created, "DENY"],
      ["delete", revoked, "ALLOW"],
      ["create", created, "ALLOW"],
      ["delete", revoked, "DENY"],
    ] as const;
    for (const [action, all, type] of steps) {
      const changed = all.filter(({ permissionType }) => permissionType === type);
      for (let start = 0; start < changed.length; start += requestAclsMax)
        for (const { error } of await acls[action](changed.slice(start, start + requestAclsMax)))
          if (error !== undefined) throw error;
    }
  }

  #copiedTo(key: string): Copied | undefined {
    const { name, entries } = this.#stored.get(key) ?? this.#options.context.offsetOf(this.#partitionOf(key)) ?? {};
    if (typeof name !== "string" || typeof entries !== "string" || entries === "") return undefined;
    return { name, entries: entries.split("\n") };
  }

  #partitionOf(key: string): SourcePartition {
    return { cluster: this.#options.context.config["source.cluster.alias"], acls: key };
  }
}
