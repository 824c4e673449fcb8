/**
 * Commits the mirror's positions in the topics of queues to the source, as a group without members. Workers delete a job
 * within seconds after its end, unless a group has yet to read it.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import type { SourceContext } from "../../connector/index.ts";
import type { MirroredPartition } from "./mirrored-partitions.ts";

const intervalMs = 2000;
/** Unchanged offsets are committed again, because they expire. Refused ones are tried again after the same time. */
const renewalMs = 600_000;

type Context = Pick<SourceContext<Record<never, never>>, "name" | "kafka" | "logger" | "offsetOf" | "signal" | "sleep">;

/** Runs until the task stops, and never rejects. */
export async function commitQueueOffsets(
  { name, kafka: target, logger, offsetOf, signal, sleep }: Context,
  source: Kafka,
  partitionsOfQueues: () => readonly MirroredPartition[],
): Promise<void> {
  const { clock } = source.cluster.world;
  let groupId: string | undefined;
  let last = { text: "", atMs: 0 };
  while (!signal.aborted) {
    const offsets = partitionsOfQueues().map(({ state: { topic, partition }, sourcePartition }) => ({
      topic,
      partition,
      offset: Number(offsetOf(sourcePartition)?.offset ?? -1) + 1,
    }));
    const text = JSON.stringify(offsets);
    let pauseMs = intervalMs;
    if (offsets.length > 0 && (text !== last.text || clock.monotonicMs() - last.atMs > renewalMs))
      try {
        // Mirrors leave out the groups that begin with `connect-` by default.
        groupId ??= `connect-mirror-${(await target.admin().cluster.describe({ signal })).clusterId}-${name}`;
        for (const { error } of await source.admin().groups.alterOffsets(groupId, offsets, { signal }))
          if (error !== undefined) throw error;
        last = { text, atMs: clock.monotonicMs() };
      } catch (error) {
        const isRefused = KafkaError.is(error) && error.code === "GROUP_AUTHORIZATION_FAILED";
        if (isRefused) pauseMs = renewalMs;
        logger[isRefused ? "warn" : "debug"](
          `Workers in the source may delete finished jobs before they are copied. To prevent that, the mirror needs READ on the group ${groupId} there`,
          { error },
        );
      }
    await sleep(pauseMs);
  }
}
