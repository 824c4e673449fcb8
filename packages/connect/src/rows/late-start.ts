/** A copy that begins after its topic's first records were deleted lacks the rows that have not changed since. */
import { formatTopicPartition } from "@samsa/client/internals";
import { createProblem } from "@samsa/health/problems";
import type { SinkPartition } from "../connector/connector.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import type { TaskContext } from "../tasks/task-context.ts";

const brokerTimeoutMs = 5000;

/** Call it before the sink commits where it begins. `isOfDatabase`: whether a source has written change events to a topic. */
export async function reportLateStart(
  { kafka, configuration, problems }: TaskContext,
  { group, isOfDatabase }: { readonly group: string; isOfDatabase(topic: string): boolean },
  assigned: readonly SinkPartition[],
): Promise<void> {
  if (configuration.framework["consumer.override.auto.offset.reset"].toLowerCase() !== "earliest") return;
  const ofTables = assigned.filter(({ topic }) => isOfDatabase(topic));
  const begun = new Set((await fetchGroupOffsets(kafka, group, ofTables)).map(formatTopicPartition));
  const partitions = ofTables.filter((each) => !begun.has(formatTopicPartition(each)));
  if (partitions.length === 0) return;
  for (const start of await kafka.admin({ brokerTimeoutMs }).records.offsets(partitions, "earliest")) {
    if (start.error !== undefined || start.offset === 0) continue;
    const detail = `The first records of ${start.topic} were deleted before the sink began, so its target lacks the rows that have not changed since. Give the source profile=copy, which keeps them, and run samsa connect snapshot.`;
    problems.raise(createProblem("records-missed", start.topic, detail));
  }
}
