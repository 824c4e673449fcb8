/**
 * Refuses a start with stores that lack the offsets of their input, which would add that input to totals that already
 * have it. A task commits all its offsets before its first record, so a task with state has had them.
 */
import { KafkaError, type TopicPartition } from "@samsa/client";
import { readRanges } from "@samsa/client/internals";
import type { StartingApplication } from "../../event-sourcing/start-checks.ts";
import { deciderStepNames } from "../../event-sourcing/topics.ts";
import { findDownstreamSteps, storesOf } from "../../graph/downstream-stores.ts";
import { changelogTopicName, listInternalTopics, resolveTopicName } from "../../graph/internal-topics.ts";
import { describeStreamsGroup } from "../../group/describe-group.ts";

/** A topic that the application reads, with the existing changelogs of the stores that depend on it. */
interface Input {
  readonly topic: string;
  /** The changelogs of the tasks that read the topic. They have the same partitions as the topic. */
  readonly ownChangelogs: readonly string[];
  /** Also the changelogs behind a repartition. */
  readonly allChangelogs: readonly string[];
}

/** It must run before the group forgets the previous topology, which tells an added input from one without offsets. */
export async function checkOffsetsOfState(application: StartingApplication): Promise<void> {
  const { kafka, applicationId, topics, deadline } = application;
  const inputs = listInputs(application);
  if (inputs.length === 0) return;
  const group = await describeStreamsGroup(kafka, applicationId, deadline);
  // The offsets of a running application can neither expire nor be deleted, but its first tasks may be opening.
  if (group !== undefined && group.members.length > 0) return;
  const previous = group?.topology?.subtopologies?.flatMap(({ sourceTopics, repartitionSourceTopics }) => [
    ...sourceTopics,
    ...repartitionSourceTopics.map(({ name }) => name),
  ]);
  const readBefore = new Set(previous ?? topics.keys());
  const oldInputs = inputs.filter(({ topic }) => readBefore.has(topic));
  if ((await findLostOffsets(application, oldInputs)).length === 0) return;
  // Another instance may have begun between the requests for the offsets and for the changelogs.
  const lost = await findLostOffsets(application, oldInputs);
  if (lost.length === 0) return;
  throw refusal(applicationId, lost, previous ? `samsa streams rebuild ${applicationId}` : deletionOf(application));
}

function listInputs({ topology, applicationId, topics }: StartingApplication): Input[] {
  // A decider's own check knows from its events whether it has executed the remaining commands.
  const deciderStores = topology.deciders
    .map(({ name }) => deciderStepNames(name))
    .flatMap(({ stateStore, responseStore }) => [stateStore, responseStore]);
  const changelogsAfter = (source: string, repartitionTopics: ReadonlySet<string>): string[] =>
    findDownstreamSteps({ steps: topology.steps, repartitionTopics }, source)
      .flatMap(storesOf)
      .filter((store) => !deciderStores.includes(store))
      .map((store) => changelogTopicName(applicationId, store))
      .filter((changelog) => topics.has(changelog));
  return topology.steps
    .flatMap((step) => (step.kind === "source" ? step.topics.map((topic) => ({ source: step.name, topic })) : []))
    .map(({ source, topic }) => ({
      topic: resolveTopicName(topology, applicationId, topic),
      ownChangelogs: changelogsAfter(source, new Set()),
      allChangelogs: changelogsAfter(source, topology.repartitionTopics),
    }))
    .filter(({ topic, allChangelogs }) => topics.has(topic) && allChangelogs.length > 0);
}

async function findLostOffsets(
  { kafka, applicationId, topics, deadline }: StartingApplication,
  inputs: readonly Input[],
): Promise<TopicPartition[]> {
  const admin = kafka.admin();
  const offsets = await admin.groups.offsets(applicationId, deadline.remaining);
  const rangesOf = (topic: string): ReturnType<typeof readRanges> => readRanges(admin, topic, deadline.remaining);
  const partitionsWithState = async (changelogs: readonly string[]): Promise<Set<number>> => {
    const ranges = (await Promise.all(changelogs.map(rangesOf))).flat();
    return new Set(ranges.filter(({ start, end }) => start < end).map(({ partition }) => partition));
  };
  const lost = inputs.map(async ({ topic, ownChangelogs, allChangelogs }): Promise<TopicPartition[]> => {
    const committed = new Set(offsets.filter((each) => each.topic === topic).map(({ partition }) => partition));
    if (committed.size === topics.get(topic)?.partitions.length) return [];
    const missing = (await rangesOf(topic))
      .filter(({ partition, end }) => end > 0 && !committed.has(partition))
      .map(({ partition }) => ({ topic, partition }));
    if (committed.size === 0) return (await partitionsWithState(allChangelogs)).size > 0 ? missing : [];
    // A partition that was added before a repartition has no offset either, but its task has no state.
    const withState = await partitionsWithState(ownChangelogs);
    return missing.filter(({ partition }) => withState.has(partition));
  });
  return (await Promise.all(lost)).flat();
}

/** A rebuild needs the topology of the group. Without it, these commands leave neither state nor offsets. */
function deletionOf({ topology, applicationId, topics }: StartingApplication): string {
  const { changelogs, repartition } = listInternalTopics(topology, applicationId, topology.steps);
  const internal = [...changelogs, ...repartition].map(({ name }) => name).filter((name) => topics.has(name));
  return `samsa topics delete ${internal.join(" ")}, and if the group exists: samsa groups delete ${applicationId}`;
}

function refusal(applicationId: string, lost: readonly TopicPartition[], rebuild: string): KafkaError {
  const names = [...new Set(lost.map(({ topic }) => topic))];
  const selection = names.map((name) => {
    const partitions = lost.filter(({ topic }) => topic === name).map(({ partition }) => partition);
    return `--topic ${name}:${partitions.join(",")}`;
  });
  return new KafkaError(
    "BAD_OPTION",
    `the application ${applicationId} has stores, but its offsets for ${names.join(", ")} have expired or were deleted, so it would count records twice. To compute everything again, run: ${rebuild}. To keep the stores, run this with the time at which it stopped: samsa groups reset-offsets ${applicationId} ${selection.join(" ")} --to-datetime TIME --execute`,
  );
}
