/**
 * Turns off the brokers' retention in internal topics. A cluster's `log.retention.bytes` would delete unread records of
 * repartition topics, and any retention can delete the state of open windows, because only later records close them.
 * `RepartitionTopicPurger` and `ChangelogPurger` delete what the application no longer needs.
 *
 * The topology cannot declare these settings, because it must equal that of earlier releases and of members in Java.
 */
import type { Kafka } from "@samsa/client";
import { permittedTopics, raiseInheritedLimits } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { expiringChangelogsOf, listInternalTopics } from "../graph/internal-topics.ts";
import type { Topology } from "../graph/topology.ts";

/** The group has created the topics. */
export async function disableRetention(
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
    await disableTimeRetention(kafka, topology, applicationId);
    for (const [topic, { code }] of await raiseInheritedLimits(kafka, names, { "retention.bytes": -1 }))
      logger.warn(
        `The cluster's retention by size can delete records that the application needs (${code}). Run: samsa configs alter topic ${topic} retention.bytes=-1`,
      );
  } catch (error) {
    logger.debug("The retention of the internal topics was not checked", { error });
  }
}

/** A retention that differs from the declared one is an operator's, and stays. */
async function disableTimeRetention(kafka: Kafka, topology: Topology, applicationId: string): Promise<void> {
  const changelogs = expiringChangelogsOf(topology, applicationId);
  if (changelogs.length === 0) return;
  const names = changelogs.map(({ topic }) => topic);
  // Brokers log each denial. Without DELETE the changelog would grow for ever.
  const permitted = await Promise.all(
    (["ALTER_CONFIGS", "DELETE"] as const).map((operation) => permittedTopics(kafka, names, operation)),
  );
  const own = changelogs.filter(({ topic }) => permitted.every((topics) => topics.has(topic)));
  if (own.length === 0) return;
  const { configs } = kafka.admin();
  const resources = own.map(({ topic }) => ({ type: "topic", name: topic }) as const);
  const changes = (await configs.describe(resources, { keys: ["retention.ms"] }))
    .filter(({ name, configs }) => own.some((each) => each.topic === name && each.retention === configs?.[0]?.value))
    .map(({ name }) => ({ type: "topic", name, set: { "retention.ms": "-1" } }) as const);
  if (changes.length > 0) await configs.alter(changes);
}
