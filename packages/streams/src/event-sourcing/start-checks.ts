/**
 * Refuses to start an application that would execute a decider's commands again, or decide on incomplete states.
 *
 * Invariant: the checks change nothing, so the previous version can start after a refusal.
 */
import { type Kafka, KafkaError, type TopicPartition } from "@samsa/client";
import {
  type Deadline,
  fetchCommittedOffsets,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type TopicInfo,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { findDownstreamStores } from "../graph/downstream-stores.ts";
import { changelogTopicName } from "../graph/internal-topics.ts";
import type { DeciderDescription, Topology } from "../graph/topology.ts";
import { describeStreamsGroup } from "../group/describe-group.ts";
import { deletedEventsError } from "./event-replay.ts";
import { deciderStepNames, deciderTopicNames, keepAllEventsConfigs } from "./topics.ts";

export interface StartingApplication {
  readonly kafka: Kafka;
  readonly topology: Topology;
  readonly applicationId: string;
  /** All topics of the cluster. */
  readonly topics: ReadonlyMap<string, TopicInfo>;
  readonly logger: Logger;
  readonly deadline: Deadline;
}

interface Context extends StartingApplication {
  /** Whether the store had a changelog at the application's last start. */
  readonly hadChangelog: (store: string) => boolean;
}

export async function checkDeciders(options: StartingApplication): Promise<void> {
  const { kafka, topology, applicationId, topics, deadline } = options;
  if (topology.deciders.length === 0) return;
  const group = await describeStreamsGroup(kafka, applicationId, deadline);
  const previous = group?.topology?.subtopologies?.flatMap((each) => each.stateChangelogTopics.map(({ name }) => name));
  const changelogs = new Set(previous ?? topics.keys());
  const hadChangelog = (store: string): boolean => changelogs.has(changelogTopicName(applicationId, store));
  const context: Context = { ...options, hadChangelog };
  for (const decider of topology.deciders) {
    const { name, version } = decider;
    const isRunning = (group?.members.length ?? 0) > 0 && hadChangelog(deciderStepNames(name).responseStore);
    if (!isRunning) await checkCommandsAreNew(name, context);
    if (version === undefined) await checkChangelogIsCurrent(name, context);
    else await checkEventsAreComplete(name, context);
    await checkNewProjections(decider, context);
  }
}

async function checkCommandsAreNew(name: string, context: Context): Promise<void> {
  const { applicationId } = context;
  const { commands, events } = deciderTopicNames(name);
  const hasOffsets = async (): Promise<boolean> => (await committedOffsets(commands, context)).length > 0;
  if (await hasOffsets()) return;
  const advice = `Other applications can read builder.stream("${events}")`;
  const owner = await findRunningOwner(name, context);
  if (owner !== undefined)
    throw refusal(
      `the application ${owner} runs the decider ${name}, so ${applicationId} would store each event twice. Use the same applicationId. ${advice}`,
    );
  // Another instance may have made the first start in the meantime.
  if ((await hasExecutedCommands(name, context)) && !(await hasOffsets()))
    throw refusal(
      `${applicationId} has no offsets for ${commands}, so it would execute its commands again and store their events twice. Use the applicationId that has executed them. ${advice}. If the offsets have expired, skip the commands: samsa groups reset-offsets ${applicationId} --topic ${commands} --to-latest --execute`,
    );
}

/** The changelogs of the responses name the candidates, so no permission to list groups is needed. */
async function findRunningOwner(name: string, context: Context): Promise<string | undefined> {
  const { kafka, topics, applicationId, deadline } = context;
  const suffix = changelogTopicName("", deciderStepNames(name).responseStore);
  const ids = [...topics.keys()].flatMap((topic) => (topic.endsWith(suffix) ? topic.slice(0, -suffix.length) : []));
  for (const id of ids.filter((each) => each !== applicationId)) {
    const group = await describeStreamsGroup(kafka, id, deadline).catch((error: unknown) => {
      if (KafkaError.is(error) && error.code === "GROUP_AUTHORIZATION_FAILED") return undefined;
      throw error;
    });
    const sources = group?.topology?.subtopologies?.flatMap(({ sourceTopics }) => sourceTopics) ?? [];
    if (group?.members.length !== 0 && sources.includes(deciderTopicNames(name).commands)) return id;
  }
  return undefined;
}

/** An event has the timestamp of its command, so all events of expired commands are older than the first command. */
async function hasExecutedCommands(name: string, context: Context): Promise<boolean> {
  const { commands, events } = deciderTopicNames(name);
  const firstTimestamps = async (topic: string, fromMs: number): Promise<number[]> => {
    const call = context.deadline.remaining;
    const outcomes = await context.kafka.admin().records.offsets(partitionsOf(topic, context), fromMs, call);
    return outcomes.flatMap((found) => {
      if (found.error !== undefined) throw found.error;
      return found.offset < 0 ? [] : found.timestamp;
    });
  };
  if (!(await hasHadRecords(events, context))) return false;
  const timestamps = await firstTimestamps(commands, 0);
  return timestamps.length > 0 && (await firstTimestamps(events, Math.min(...timestamps))).length > 0;
}

async function checkChangelogIsCurrent(name: string, context: Context): Promise<void> {
  const { kafka, applicationId, hadChangelog, deadline } = context;
  const { commands, events } = deciderTopicNames(name);
  const { stateStore, responseStore } = deciderStepNames(name);
  if (hadChangelog(stateStore)) return;
  if (!(await hasHadRecords(events, context)) || !(await hasHadRecords(commands, context))) return;
  if (hadChangelog(responseStore))
    throw refusal(
      `the decider ${name} has run with a version, so only its events have the current states. Give this code a { version } of its own`,
    );
  if (!(await kafka.cluster.allTopics(deadline)).topics.has(changelogTopicName(applicationId, stateStore)))
    throw refusal(
      `the decider ${name} has events, but ${applicationId} has no states for them. Use the applicationId that has written them, or give the decider a { version }, which computes the states from the events`,
    );
}

async function checkEventsAreComplete(name: string, context: Context): Promise<void> {
  const { kafka, topology, hadChangelog, deadline } = context;
  const { commands, events } = deciderTopicNames(name);
  const { stateStore, responseStore } = deciderStepNames(name);
  const needs = `the decider ${name} has a version, so`;
  const counts = [commands, events].map((topic) => partitionsOf(topic, context).length);
  if (counts[0] !== counts[1])
    throw refusal(`${needs} ${commands} and ${events} need the same number of partitions, not ${counts.join(" and ")}`);
  if (topology.steps.filter((step) => step.kind === "sink" && step.topic === events).length > 1)
    throw refusal(`${needs} no other step may write to ${events}`);
  // Once the decider has run with a version, its tasks check the events, because a snapshot may be enough for them.
  if (hadChangelog(responseStore) && !hadChangelog(stateStore)) return;
  for (const { partition, offset } of await offsetsAt("earliest", events, context))
    if (offset > 0) throw deletedEventsError(events, partition, offset);
  const call = { keys: Object.keys(keepAllEventsConfigs), ...deadline.remaining };
  // The application may lack the permission to read the settings.
  const [described] = await kafka.admin().configs.describe([{ type: "topic", name: events }], call);
  const changes = (described?.configs ?? []).flatMap(({ name: key, value }) =>
    value === keepAllEventsConfigs[key] ? [] : `${key}=${keepAllEventsConfigs[key]}`,
  );
  if (changes.length > 0)
    throw refusal(`${needs} ${events} must keep all events: samsa configs alter topic ${events} ${changes.join(" ")}`);
}

async function checkNewProjections(
  { name, version, partialStores }: DeciderDescription,
  context: Context,
): Promise<void> {
  const { topology, hadChangelog, logger } = context;
  const { commands, events } = deciderTopicNames(name);
  const isNew = (store: string): boolean =>
    Boolean(topology.stores.get(store)?.changelog) && !hadChangelog(store) && !partialStores.includes(store);
  const lateStores = async (step: string, topic: string): Promise<string[]> => {
    const added = findDownstreamStores(topology, step).filter(isNew);
    return added.length > 0 && (await committedOffsets(topic, context)).some((offset) => offset > 0) ? added : [];
  };
  const source = topology.sharedSources.get(events) ?? events;
  const late = new Set([
    ...(await lateStores(source, events)),
    ...(await lateStores(deciderStepNames(name).states, commands)),
  ]);
  if (late.size === 0) return;
  const problem = `the earlier events of ${name} are missing in new stores: ${[...late].join(", ")}. To get all events, use kafka.table("${events}", { initial, evolve }), or builder.stream("${events}") in an application without the decider. If later events are enough, give the decider { partialStores: ${JSON.stringify([...partialStores, ...late])} }`;
  if (version !== undefined) throw refusal(problem);
  logger.warn(`A projection is incomplete, because ${problem}`);
}

async function committedOffsets(topic: string, context: Context): Promise<number[]> {
  const { kafka, applicationId, deadline } = context;
  const group = { groupId: applicationId, memberId: null, generation: -1 } as const;
  const committed = await fetchCommittedOffsets(kafka.cluster, group, partitionsOf(topic, context), deadline);
  return committed.map(({ offset }) => offset);
}

async function hasHadRecords(topic: string, context: Context): Promise<boolean> {
  return (await offsetsAt("latest", topic, context)).some(({ offset }) => offset > 0);
}

function offsetsAt(
  at: "earliest" | "latest",
  topic: string,
  context: Context,
): ReturnType<typeof listOffsetsForTimestamp> {
  const how = { isReadCommitted: false, deadline: context.deadline };
  return listOffsetsForTimestamp(context.kafka.cluster, partitionsOf(topic, context), listOffsetsTimestamps[at], how);
}

function partitionsOf(topic: string, { topics }: Context): TopicPartition[] {
  return Array.from(topics.get(topic)?.partitions ?? [], (_, partition) => ({ topic, partition }));
}

function refusal(message: string): KafkaError {
  return new KafkaError("BAD_OPTION", message);
}
