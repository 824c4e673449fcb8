/**
 * Refuses a start with stores but without offsets, which would add the input to totals that already have it. A task
 * commits its offsets before its first record, so an application with state has had some.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { type Deadline, readRanges, type TopicInfo } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { deciderStepNames } from "../../event-sourcing/topics.ts";
import { listInternalTopics } from "../../graph/internal-topics.ts";
import type { Topology } from "../../graph/topology.ts";

export interface StartingApplication {
  readonly kafka: Kafka;
  readonly topology: Topology;
  readonly applicationId: string;
  /** All existing topics. */
  readonly topics: ReadonlyMap<string, TopicInfo>;
  readonly logger: Logger;
  readonly deadline: Deadline;
}

export async function checkOffsetsOfState(application: StartingApplication): Promise<void> {
  const { kafka, topology, applicationId, topics, deadline } = application;
  // A decider's own check knows from its events whether it has executed the remaining commands.
  const deciderStores = topology.deciders
    .map(({ name }) => deciderStepNames(name))
    .flatMap(({ stateStore, responseStore }) => [stateStore, responseStore]);
  if ([...topology.stores.keys()].every((store) => deciderStores.includes(store))) return;
  const internal = listInternalTopics(topology, applicationId, topology.steps);
  const existing = (list: typeof internal.changelogs): string[] =>
    list.map(({ name }) => name).filter((name) => topics.has(name));
  const changelogs = existing(internal.changelogs);
  const admin = kafka.admin();
  const hasOffsets = async (): Promise<boolean> =>
    (await admin.groups.offsets(applicationId, deadline.remaining)).length > 0;
  if (changelogs.length === 0 || (await hasOffsets())) return;
  const ranges = await Promise.all(changelogs.map((topic) => readRanges(admin, topic, deadline.remaining)));
  // Another instance may have begun meanwhile.
  if (ranges.flat().every(({ start, end }) => start === end) || (await hasOffsets())) return;
  const inputs = topology.steps
    .flatMap((step) => (step.kind === "source" ? step.topics : []))
    .flatMap((topic) => (topology.repartitionTopics.has(topic) ? [] : `--topic ${topic}`));
  const between = existing(internal.repartition);
  const read = [...inputs, ...between.map((topic) => `--topic ${topic}`)];
  throw new KafkaError(
    "BAD_OPTION",
    `the application ${applicationId} has stores, but its offsets have expired or were deleted, so it would count records twice. To compute everything again, run: samsa topics delete ${[...changelogs, ...between].join(" ")}. To keep the stores, run this with the time at which it stopped: samsa groups reset-offsets ${applicationId} ${read.join(" ")} --to-datetime TIME --execute`,
  );
}
