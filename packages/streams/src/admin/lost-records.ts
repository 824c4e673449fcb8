/** A store is the only copy of what an application has computed from records that its inputs have deleted since. */
import type { Kafka } from "@samsa/client";
import { type Deadline, readRanges } from "@samsa/client/internals";
import type { ApplicationGroup } from "./application-group.ts";
import type { RebuildPlan } from "./rebuild-plan.ts";

/** Returns a sentence if the plan deletes stores, and reads an input from a start that is gone. */
export async function findLostRecords(
  kafka: Kafka,
  { changelogs, inputs: topics }: ApplicationGroup,
  { inputs }: RebuildPlan,
  deadline: Deadline,
): Promise<string[]> {
  const { topics: existing } = await kafka.cluster.allTopics(deadline);
  if (!changelogs.some((name) => existing.has(name))) return [];
  const incomplete = topics.filter((topic) => !existing.has(topic));
  for (const { topic } of inputs.filter(({ from }) => from === "start"))
    if ((await readRanges(kafka.admin(), topic, deadline.remaining)).some(({ start }) => start > 0))
      incomplete.push(topic);
  if (incomplete.length === 0) return [];
  return [
    `Only the stores still have what the deleted records of ${incomplete.join(", ")} have added. To lose that, rebuild with --accept-lost-records (acceptLostRecords).`,
  ];
}
