/**
 * Copies ACLs, and deletes the copies of revoked ones. The copied ACLs of each resource are stored as a source offset, so
 * that the target's own ACLs are left alone.
 *
 * Invariant: an ACL is in a committed offset before it is created, so no failure leaves a copy that is never revoked.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceBatch, SourceContext, SourcePartition } from "../../../connector/index.ts";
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
const commitPollMs = 20;

export interface AclMirrorOptions {
  readonly context: SourceContext<typeof replicationFlowSettings>;
  readonly source: Kafka;
  readonly policy: ReplicationPolicy;
  readonly move: ClusterMigrationOptions | undefined;
  /** Has the task yield these batches, which have only offsets. */
  readonly enqueue: (batches: readonly SourceBatch[]) => void;
}

interface Copied {
  /** The name of the resource in the source. */
  readonly name: string;
  readonly entries: readonly string[];
}

export class AclMirror {
  readonly #options: AclMirrorOptions;
  #isWithoutAuthorizer = false;

  constructor(options: AclMirrorOptions) {
    this.#options = options;
  }

  /** Returns why ACLs are not copied, if that is a problem. Never rejects. */
  async copy(topics: readonly string[]): Promise<string | undefined> {
    try {
      await this.#copy(topics);
      return undefined;
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "SECURITY_DISABLED") {
        const advice = "Grant the permission that is missing, or set sync.topic.acls.enabled=false.";
        return `ACLs are not copied: ${messageWithCauses(error)}\n${advice}`;
      }
      if (!this.#isWithoutAuthorizer)
        this.#options.context.logger.info(`ACLs are not copied: ${messageWithCauses(error)}`);
      this.#isWithoutAuthorizer = true;
      return undefined;
    }
  }

  async #copy(topics: readonly string[]): Promise<void> {
    const { source, context, move } = this.#options;
    const acls = await source.admin().acls.list();
    const present = Map.groupBy(await context.kafka.admin().acls.list(), aclResourceKey);
    const created: Acl[] = [];
    const revoked: Acl[] = [];
    const during = new Map<string, Copied>();
    const after = new Map<string, Copied>();
    for (const [key, { target, name }] of await this.#resources(topics, acls, present)) {
      const entries = mirroredAclEntries({ ...target, resourceName: name }, acls, move !== undefined);
      const expected = new Map(entries.map((entry) => [aclEntryKey(entry), { ...target, ...entry }]));
      const existing = new Map(present.get(key)?.map((acl) => [aclEntryKey(acl), acl]));
      const before = this.#copiedTo(key)?.entries ?? [];
      for (const [entry, acl] of expected) if (!existing.has(entry)) created.push(acl);
      for (const [entry, acl] of existing) if (!expected.has(entry) && before.includes(entry)) revoked.push(acl);
      // An equal ACL in the target may be its own or that of an earlier mirror. In doubt, a DENY stays and an ALLOW goes.
      const isOwnDenial = (entry: string): boolean =>
        existing.get(entry)?.permissionType === "DENY" && !before.includes(entry);
      const entriesAfter = [...expected.keys()].filter((entry) => !isOwnDenial(entry));
      during.set(key, { name, entries: [...new Set([...before, ...entriesAfter])] });
      after.set(key, { name, entries: entriesAfter });
    }
    await this.#store(during);
    await this.#apply(created, revoked);
    await this.#store(after);
  }

  /** Resolves when the offsets are committed. */
  async #store(copies: ReadonlyMap<string, Copied>): Promise<void> {
    const { context, enqueue } = this.#options;
    const isStored = ({ partition = {}, offset }: SourceBatch): boolean =>
      (context.offsetOf(partition)?.entries ?? "") === offset.entries;
    const batches = Array.from(copies, ([key, { name, entries }]) => ({
      records: [],
      partition: this.#partitionOf(key),
      // Offsets of Kafka Connect have no lists.
      offset: { name, entries: entries.toSorted().join("\n") },
    })).filter((batch) => !isStored(batch));
    enqueue(batches);
    for (const batch of batches)
      while (!isStored(batch)) {
        context.signal.throwIfAborted();
        await context.sleep(commitPollMs);
      }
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
    const { name, entries } = this.#options.context.offsetOf(this.#partitionOf(key)) ?? {};
    if (typeof name !== "string" || typeof entries !== "string" || entries === "") return undefined;
    return { name, entries: entries.split("\n") };
  }

  #partitionOf(key: string): SourcePartition {
    return { cluster: this.#options.context.config["source.cluster.alias"], acls: key };
  }
}
