/** ASSERT [NOT EXISTS] TOPIC: waits until the topic matches, or until the timeout. */
import type { Kafka } from "@samsa/client";
import { sleep, type World } from "@samsa/env";
import { StatementError } from "../../../common/statement-error.ts";
import { durationToMs } from "../../../common/values/durations.ts";
import { readSourceProperties, type SourceProperties } from "../../../language/sources/source-properties.ts";
import type { AssertTopic } from "../../../language/statements/assert-existence.ts";
import type { AssertionResult } from "../entities.ts";

/** ksqlDB's `ksql.assert.topic.default.timeout.ms`. */
const defaultTimeoutMs = 1000;
const pollIntervalMs = 100;
/** The properties that can be compared with those of a topic. */
const comparable: ReadonlySet<string> = new Set(["PARTITIONS", "REPLICAS"]);

/** Rejects with an Error that describes the mismatch. */
export async function assertTopic(
  statement: AssertTopic,
  { kafka, world }: { readonly kafka: Kafka; readonly world: Pick<World, "clock"> },
): Promise<AssertionResult> {
  const { isNegated, topic, timeout } = statement;
  const expected = isNegated ? {} : expectedProperties(statement);
  const { clock } = world;
  const endMs = clock.monotonicMs() + (timeout === undefined ? defaultTimeoutMs : durationToMs(timeout));
  for (;;) {
    const mismatch = await mismatchOf(topic.value, isNegated, expected, kafka);
    if (mismatch === undefined) return { "@type": "assert_topic", topicName: topic.value, exists: !isNegated };
    if (clock.monotonicMs() >= endMs) throw new Error(mismatch);
    await sleep(clock, pollIntervalMs);
  }
}

function expectedProperties({ properties }: AssertTopic): SourceProperties {
  for (const property of properties)
    if (!comparable.has(property.name.name.toUpperCase()))
      throw new StatementError(property, "ASSERT TOPIC only supports PARTITIONS and REPLICAS.");
  return readSourceProperties(properties);
}

/** Returns the mismatch as a sentence; undefined if the topic matches. */
async function mismatchOf(
  name: string,
  isNegated: boolean,
  { partitions, replicas }: SourceProperties,
  kafka: Kafka,
): Promise<string | undefined> {
  const [found] = await kafka.admin().topics.describe([name]);
  if (found === undefined || found.error !== undefined) {
    if (found?.error !== undefined && found.error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw found.error;
    return isNegated ? undefined : `Topic ${name} does not exist.`;
  }
  if (isNegated) return `Topic ${name} exists.`;
  const count = found.partitions.length;
  if (partitions !== undefined && partitions !== count)
    return `The topic ${name} has ${count} partitions, not ${partitions}.`;
  const replicaCount = found.partitions[0]?.replicas.length ?? 0;
  if (replicas !== undefined && replicas !== replicaCount)
    return `The topic ${name} has ${replicaCount} replicas of each partition, not ${replicas}.`;
  return undefined;
}
