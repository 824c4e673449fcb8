/**
 * Pairs the source's topics with their copies. It creates missing topics and partitions, and copies settings.
 *
 * Invariant: no topic is deleted, and only standby topics of this source are changed.
 */

import type { KafkaError } from "@samsa/client";
import {
  deadTopicOf,
  findQueueNames,
  findQueueTopics,
  schedulerTopicOf,
  type TopicInfo,
} from "@samsa/client/internals";
import {
  configKeysOfScope,
  keyIndexKey,
  type StandbyTopic,
  standbySourceKey,
  standbyStateKey,
} from "@samsa/metadata/configuration";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";
import { zeroUuid } from "@samsa/protocol";
import { brokersOwnTopics, type ExportedClusterMetadata, notPortableKeys } from "../../backup/backup-client.ts";
import type { ConfigValues, TopicMetadata } from "../../backup/manifest.ts";
import {
  creationOf,
  formatTruncatedList,
  remoteStorageKey,
  splitIntoCreateTopicsRequests,
  type TopicRestorePlan,
} from "../../backup/restore-plan.ts";
import { isRefusal, type Link, problemOf } from "../link.ts";
import { selectTopics } from "../selection.ts";
import { withCurrentNames } from "../source-settings.ts";

export interface FollowedTopic {
  readonly name: string;
  readonly source: TopicInfo;
  readonly copy: TopicMetadata;
  readonly state: StandbyTopic;
  /** `delete.retention.ms`; infinite unless the topic is compacted. */
  readonly tombstoneMs: number;
  /** Whether workers or a streams application delete each record once they have written its successor. */
  readonly isPurged: boolean;
  /** Only for the log of a queue's scheduler: the topic with the jobs that the log calls dead. */
  readonly deadTopic: string | undefined;
}

export interface PromotedTopic {
  readonly source: TopicInfo;
  /** The source's end offsets add up to more only if it has got records since the promotion. */
  readonly endOffsetSum: number;
}

export interface TopicStop {
  readonly stopped: string;
  readonly isStoppedForGood: boolean;
}

export interface PairedTopics {
  readonly target: ExportedClusterMetadata;
  readonly followed: FollowedTopic[];
  readonly stopped: Map<string, TopicStop>;
  /** The source's topics without a copy. */
  readonly missing: TopicInfo[];
  /** The names that other topics have in the standby. */
  readonly taken: string[];
  /** The followed topics that the source does not describe now, but may not have deleted. */
  readonly unavailable: string[];
  /** The promoted topics that the source still has. */
  readonly promoted: PromotedTopic[];
  readonly hasPromoted: boolean;
  /** The source then hides some groups without an error. */
  readonly isCoordinatorOffline: boolean;
}

/** A broker that has just started may not know all topics yet. */
const absentMsMin = 10_000;

export async function pairTopics(link: Link): Promise<PairedTopics> {
  // The standby comes first, or a topic that another follower has just created would count as deleted.
  const target = await link.standby.exportMetadata("any");
  const { clusterId, brokers, topics, errors } = await link.source.cluster.uncachedMetadata(
    null,
    link.source.deadline(),
  );
  const copies = new Map(target.topics.map((topic) => [topic.name, topic]));
  const isOfSource = (name: string) => target.standbyTopics.get(name)?.source?.startsWith(`${clusterId}/`) === true;
  const names = [...new Set([...topics.keys(), ...[...copies.keys()].filter(isOfSource)])].filter(
    (name) => !brokersOwnTopics.test(name) && topics.get(name)?.isInternal !== true,
  );
  const paired = {
    followed: [] as FollowedTopic[],
    missing: [] as TopicInfo[],
    taken: [] as string[],
    unavailable: [] as string[],
  };
  const nowMs = link.clock.monotonicMs();
  // A broker with ZooKeeper lists neither brokers nor topics until its controller has found it.
  const absent = brokers.size === 0 ? [] : names.filter((name) => !topics.has(name) && !errors.has(name));
  link.absentSinceMs = new Map(absent.map((name) => [name, link.absentSinceMs.get(name) ?? nowMs]));
  const isDeleted = (name: string): boolean =>
    target.standbyTopics.get(name)?.stopped !== undefined ||
    nowMs - (link.absentSinceMs.get(name) ?? nowMs) >= absentMsMin;
  const stopped = new Map<string, TopicStop>();
  const stop = (name: string, text: string, isStoppedForGood = false) =>
    stopped.set(name, { stopped: text, isStoppedForGood });
  const partitionCounts = new Map(Array.from(topics, ([name, { partitions }]) => [name, partitions.length]));
  const ofQueues = findQueueTopics(partitionCounts);
  const deadTopics = new Map(
    findQueueNames(partitionCounts).map((name) => [schedulerTopicOf(name), deadTopicOf(name)]),
  );
  const selected = selectTopics(link, names, target);
  for (const name of selected) {
    const [source, copy, state] = [topics.get(name), copies.get(name), target.standbyTopics.get(name)];
    if (state !== undefined && state.source === undefined) continue;
    if (source === undefined && !isDeleted(name)) paired.unavailable.push(name);
    else if (source === undefined) stop(name, `${name} was deleted in the source, or is hidden from the follower.`);
    else if (copy === undefined) paired.missing.push(source);
    else if (state === undefined || !isOfSource(name)) paired.taken.push(name);
    else if (isRecreated(state.source, source)) stop(name, `${name} was deleted and created again in the source.`);
    else if (state.isStoppedForGood) stop(name, state.stopped ?? "", true);
    else {
      const retentionMs = Number(copy.configs["delete.retention.ms"] ?? target.topicDefaults["delete.retention.ms"]);
      const tombstoneMs = copy.isCompacted ? retentionMs : Infinity;
      const isPurged = ofQueues.has(name) || name.endsWith("-repartition");
      paired.followed.push({
        name,
        source,
        copy,
        state,
        tombstoneMs,
        isPurged,
        deadTopic: deadTopics.get(name),
      });
    }
  }
  const isCoordinatorOffline = topics.get("__consumer_offsets")?.partitions.some(({ leader }) => leader < 0) === true;
  const promoted = selected.flatMap((name): PromotedTopic[] => {
    const source = topics.get(name);
    const { promotedFrom, sourceEndOffsetSum } = target.standbyTopics.get(name) ?? {};
    if (source === undefined || sourceEndOffsetSum === undefined || !promotedFrom?.startsWith(`${clusterId}/`))
      return [];
    // A forgotten producer creates a deleted topic again.
    return [{ source, endOffsetSum: isRecreated(promotedFrom, source) ? 0 : sourceEndOffsetSum }];
  });
  const hasPromoted = [...target.standbyTopics.values()].some(({ source }) => source === undefined);
  return { ...paired, target, stopped, promoted, hasPromoted, isCoordinatorOffline };
}

/** `origin` is the value of `samsa.standby.source`. Old clusters get topic ids with an upgrade. */
function isRecreated(origin: string | undefined, { id }: TopicInfo): boolean {
  const copiedId = origin?.split("/").at(-1);
  return copiedId !== id && copiedId !== zeroUuid && id !== zeroUuid;
}

/** Resolves with the reasons why topics or partitions could not be created. */
export async function createCopies(link: Link, { missing, followed, target }: PairedTopics): Promise<string[]> {
  const { admin } = link.standby;
  const grown = followed.filter(({ source, copy }) => source.partitions.length > copy.partitionCount);
  const counts = grown.map(({ name, source }) => ({ name, partitions: source.partitions.length }));
  const outcomes: { readonly error?: KafkaError | undefined }[] = [];
  if (counts.length > 0)
    outcomes.push(...(await admin.topics.addPartitions(counts, { waitForQuota: "within-timeout" })));
  if (missing.length > 0) {
    const { clusterId } = await link.source.cluster.uncachedMetadata([], link.source.deadline());
    const creations = await creationsOf(link, missing, target, ({ id }) => ({
      [standbySourceKey]: `${clusterId}/${id}`,
      [standbyStateKey]: JSON.stringify({ createdMs: link.nowMs() }),
    }));
    for (const some of splitIntoCreateTopicsRequests(creations))
      outcomes.push(...(await admin.topics.tryCreate(some, { waitForQuota: "within-timeout" })));
  }
  // Another follower was faster.
  const failed = outcomes.filter(
    ({ error }) => error && !/^(?:TOPIC_ALREADY_EXISTS|INVALID_PARTITIONS)$/.test(error.code),
  );
  return failed.map(({ error }) => problemOf(error));
}

export async function copyTopicSettings(link: Link, { followed, target }: PairedTopics): Promise<void> {
  const sources = followed.map(({ source }) => source);
  const creations = await creationsOf(link, sources, target);
  // A topic may have been promoted meanwhile.
  const { topics, standbyTopics } = await link.standby.exportMetadata("any");
  const present = new Map(topics.map(({ name, configs }) => [name, configs]));
  const changes = creations.flatMap(({ name, configs }) => {
    const own = present.get(name) ?? {};
    // A copy cannot become strict, and that refusal would hold back its other settings.
    const cannotBeStrict = configs[keyIndexKey] === "strict" && own[keyIndexKey] !== "strict";
    const wanted = cannotBeStrict ? { ...configs, [keyIndexKey]: "on" } : configs;
    const set = Object.entries(wanted).filter(([key, value]) => own[key] !== value);
    // The standby may use remote storage where the source does not.
    const remove = Object.keys(own).filter((key) => !Object.hasOwn(configs, key) && !remoteStorageKey.test(key));
    if (set.length + remove.length === 0 || standbyTopics.get(name)?.source === undefined) return [];
    return [{ type: "topic", name, set: Object.fromEntries(set), remove } as const];
  });
  for (const { error } of await link.standby.admin.configs.alter(changes))
    if (error !== undefined) link.warnOnce(problemOf(error));
}

/** `closing` is for new topics. Only they are returned even if the source does not show their settings. */
async function creationsOf(
  link: Link,
  topics: readonly TopicInfo[],
  target: ExportedClusterMetadata,
  closing?: (topic: TopicInfo) => ConfigValues,
): Promise<TopicRestorePlan["creation"][]> {
  const brokerCount = new Set((await link.standby.brokers()).map(nodeOfBroker)).size;
  const described = await link.source.admin.configs.describe(topics.map(({ name }) => ({ type: "topic", name })));
  const unknown = new Set<string>();
  const hidden: string[] = [];
  const creations = topics.flatMap((topic, index) => {
    const { name, partitions } = topic;
    const { error, configs: entries = [] } = described[index] ?? {};
    const own: Record<string, string> = {};
    const defaults: Record<string, string> = {};
    if (error !== undefined) {
      if (closing === undefined || !isRefusal(error)) return [];
      hidden.push(name);
      own["retention.ms"] = "-1";
    }
    for (const { name: key, value, source } of withCurrentNames(entries)) {
      if (value === null || notPortableKeys.has(key)) continue;
      const parsed = configKeysOfScope("topic").get(key)?.parse(value);
      const isOwn = source === "DYNAMIC_TOPIC_CONFIG";
      if (parsed !== undefined && parsed.error === undefined) (isOwn ? own : defaults)[key] = value;
      else if (isOwn) unknown.add(`${key}=${value}`);
    }
    // Partitions have more replicas while they are reassigned.
    const replicationFactor = Math.max(
      1,
      partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity),
    );
    if (closing !== undefined && replicationFactor > brokerCount)
      link.warnOnce(`The standby has too few brokers, so copies get replication factor ${brokerCount}.`);
    const saved = { name, partitionCount: partitions.length, replicationFactor, configs: own };
    return [creationOf(saved, defaults, target, brokerCount, closing?.(topic) ?? {})];
  });
  for (const setting of unknown)
    link.warnOnce(`The topic setting ${setting} is skipped, because Samsa does not accept it.`);
  if (hidden.length > 0)
    link.warnOnce(
      `The source does not show the settings of these topics, so their copies get retention.ms=-1: ${formatTruncatedList(hidden)}.`,
    );
  return creations;
}
