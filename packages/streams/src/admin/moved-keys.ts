/**
 * Added partitions move keys, and each task would compute its own result for such a key. The group refuses to run
 * while a changelog has fewer partitions than its input, but a rebuild deletes the changelog.
 */
import type { Kafka } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import type { ApplicationGroup } from "./application-group.ts";
import type { RebuildPlan } from "./rebuild-plan.ts";

/** Returns a sentence for each input from which the plan reads records of before the change into a store. */
export async function findMovedKeys(
  kafka: Kafka,
  { applicationId, storedInputs }: ApplicationGroup,
  { inputs }: RebuildPlan,
  deadline: Deadline,
): Promise<string[]> {
  const { topics } = await kafka.cluster.allTopics(deadline);
  const grown = inputs.flatMap(({ topic, offsets }) => {
    const before = Math.min(
      ...(storedInputs.get(topic) ?? []).flatMap((name) => topics.get(name)?.partitions.length ?? []),
    );
    return before < offsets.length ? { topic, offsets, before } : [];
  });
  if (grown.length === 0) return [];
  const committed = await kafka.admin().groups.offsets(applicationId, deadline.remaining);
  const processed = new Map(committed.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  return grown
    .filter(({ offsets }) =>
      offsets.some(({ topic, partition, offset }) => offset < (processed.get(`${topic}-${partition}`) ?? 0)),
    )
    .map(
      ({ topic, offsets, before }) =>
        `${topic} has grown from ${before} to ${offsets.length} partitions, so a key can be in two of them and get two results. Call repartition() on its stream before the first step with a store, then rebuild with --accept-moved-keys (acceptMovedKeys).`,
    );
}
