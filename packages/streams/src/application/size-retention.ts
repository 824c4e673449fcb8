/**
 * A cluster's `log.retention.bytes` would delete unread records of repartition topics, and the state of open windows.
 * The topology cannot declare the setting, because it must equal that of earlier releases and of members in Java.
 */
import type { Kafka } from "@samsa/client";
import { raiseInheritedLimits } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { listInternalTopics } from "../graph/internal-topics.ts";
import type { Topology } from "../graph/topology.ts";

/** The group has created the topics. */
export async function disableSizeRetention(
  kafka: Kafka,
  topology: Topology,
  applicationId: string,
  logger: Logger,
): Promise<void> {
  const { repartition, changelogs } = listInternalTopics(topology, applicationId, topology.steps);
  const names = [...repartition, ...changelogs]
    .filter(({ settings }) => settings["cleanup.policy"]?.includes("delete"))
    .map(({ name }) => name);
  if (names.length === 0) return;
  try {
    for (const [topic, { code }] of await raiseInheritedLimits(kafka, names, { "retention.bytes": -1 }))
      logger.warn(
        `The cluster's retention by size can delete records that the application needs (${code}). Run: samsa configs alter topic ${topic} retention.bytes=-1`,
      );
  } catch (error) {
    logger.debug("The retention of the internal topics was not checked", { error });
  }
}
