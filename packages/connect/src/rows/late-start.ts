/** Reports the tables that a sink begins to read without their first records. */
import { formatTopicPartition } from "@samsa/client/internals";
import { createProblem, findLateStarts, lateStartDetail } from "@samsa/health/problems";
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
  for (const topic of await findLateStarts(kafka.admin({ brokerTimeoutMs }), partitions))
    problems.raise(createProblem("records-missed", topic, lateStartDetail("sink", topic)));
}
