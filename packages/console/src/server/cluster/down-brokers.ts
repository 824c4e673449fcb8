/**
 * Which brokers are down, as `samsa health` finds it. Without a quorum nobody fences a broker or elects a leader, so
 * the metadata alone would show a dead broker as a healthy leader.
 */
import { type Admin, KafkaError } from "@samsa/client";
import { probeBrokers } from "@samsa/health";
import { mayDescribeCluster } from "../access/may-describe-cluster.ts";
import type { ConsoleContext } from "../context.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";

type Topic = Awaited<ReturnType<Admin["topics"]["list"]>>[number];

/** As in `samsa health`. */
export const nodeTimeoutMs = 5000;
/** The time of a probe is spent waiting, so it is no reason to keep the result longer. */
const briefly = { reuseMsMax: 1500 };

export const readBrokers = cacheRecentResult(
  async ({ kafka }) => (await probeBrokers(kafka, nodeTimeoutMs)).brokers,
  briefly,
);

export const readDownBrokerIds = async (context: ConsoleContext): Promise<number[]> =>
  (await readBrokers(context)).filter(({ status }) => status !== "up").map(({ id }) => id);

/** It is false if the user may not ask, or if the cluster has no API for it. */
export const lacksController = cacheRecentResult(async ({ admin, kafka }): Promise<boolean> => {
  if (!(await mayDescribeCluster(kafka))) return false;
  return admin.cluster.quorum({ timeoutMs: nodeTimeoutMs }).then(
    () => false,
    (error: unknown) => (KafkaError.is(error) ? error.retriable : Promise.reject(error)),
  );
}, briefly);

/** Lists the topics as they are: a broker that is down neither leads nor is in sync. */
export async function listLiveTopics(context: ConsoleContext): Promise<Topic[]> {
  return withoutDownBrokers(context, context.admin.topics.list());
}

/** The same for some topics. It leaves out those that cannot be described. */
export async function describeLiveTopics(context: ConsoleContext, names: readonly string[]): Promise<Topic[]> {
  const described = context.admin.topics.describe(names);
  return withoutDownBrokers(
    context,
    described.then((all) => all.flatMap((topic) => (topic.error === undefined ? topic : []))),
  );
}

async function withoutDownBrokers(context: ConsoleContext, request: Promise<readonly Topic[]>): Promise<Topic[]> {
  const [topics, down] = await Promise.all([request, readDownBrokerIds(context)]);
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({
      ...partition,
      leader: down.includes(partition.leader) ? -1 : partition.leader,
      inSyncReplicas: partition.inSyncReplicas.filter((id) => !down.includes(id)),
    })),
  }));
}
