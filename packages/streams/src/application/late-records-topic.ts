/** Prepares the topic for late records. Its default name begins with the application's id, so the usual ACLs cover it. */
import type { Kafka } from "@samsa/client";
import { type Deadline, missingTopicOperations, noRetention } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { Topology } from "../graph/topology.ts";

/** A copy has more headers than its record, and may have no key. No size that an input has accepted may be refused. */
const configs = { ...noRetention, "cleanup.policy": "delete", "max.message.bytes": `${128 * 1024 * 1024}` };

export interface LateRecordsTopicContext {
  readonly kafka: Kafka;
  readonly applicationId: string;
  readonly logger: Logger;
  readonly deadline: Deadline;
}

/** Returns the topology with the topic that it can use. */
export async function withLateRecordsTopic(topology: Topology, context: LateRecordsTopicContext): Promise<Topology> {
  const { kafka, applicationId, logger, deadline } = context;
  const { lateRecordsTopic, mayHaveLateRecords, steps } = topology;
  // A refusal is ignored, because the user of an existing topic needs no permission to create it.
  if (lateRecordsTopic) await kafka.admin().topics.tryCreate([{ name: lateRecordsTopic }], deadline.remaining);
  if (lateRecordsTopic !== undefined || !mayHaveLateRecords) return topology;
  const name = `${applicationId}-late-records`;
  const isUsed = steps.some((step) =>
    step.kind === "source" ? step.topics.includes(name) : "topic" in step && step.topic === name,
  );
  const obstacle = isUsed ? "the application uses that topic itself" : await create(name, context);
  if (obstacle === undefined) return { ...topology, lateRecordsTopic: name };
  // To refuse the start would save none of the late records, and would stop all others.
  logger.warn(`Late records are only counted and logged, and not kept in ${name}: ${obstacle}`);
  return topology;
}

/** Returns why the topic cannot be written. */
async function create(name: string, { kafka, deadline }: LateRecordsTopicContext): Promise<string | undefined> {
  const { topics } = kafka.admin();
  const [found] = await topics.describe([name], deadline.remaining);
  if (found?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
    const [created] = await topics.tryCreate([{ name, partitions: 1, configs }], deadline.remaining);
    if (created?.error !== undefined && created.error.code !== "TOPIC_ALREADY_EXISTS") return created.error.message;
  }
  const missing = (await missingTopicOperations(kafka, [name], ["WRITE"])).get(name);
  return missing?.includes("WRITE") ? `the user needs ${missing.join(" and ")} on it` : undefined;
}
