/** Administers topics and their partitions, and describes the cluster. */
import { errorCode } from "@samsa/protocol";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import type { ITopicConfig, TopicAdministration } from "../api/admin.ts";
import { KafkaJSAggregateError, KafkaJSCreateTopicError, KafkaJSTimeout } from "../api/errors.ts";
import { checkArgument, checkListArgument, checkNameArgument, checkTopicEntries } from "../common/arguments.ts";
import { runWithRetries } from "../common/retries.ts";
import { protocolErrorFromResponse, throwFirstResponseError } from "../common/translated-errors.ts";
import { readPartitionMetadata, requestMetadata } from "../connection/metadata.ts";
import type { ClientSession } from "../connection/session.ts";
import { createReassignmentAdministration } from "./reassignments.ts";

const controllerTimeoutMs = 5000;
const leadersMsMax = 10_000;
const leadersIntervalMs = 100;

export function createTopicAdministration(session: ClientSession): TopicAdministration {
  return {
    ...createReassignmentAdministration(session, controllerTimeoutMs),
    listTopics: async () => (await requestMetadata(session, [])).topics.map(({ name }) => name ?? ""),

    async createTopics({ topics, validateOnly, timeout, waitForLeaders = true }) {
      checkTopicEntries(topics, "topics");
      const message = {
        topics: topics.map(creatableTopic),
        validateOnly: Boolean(validateOnly),
        timeoutMs: timeout ?? controllerTimeoutMs,
      };
      const api = { request: createTopicsRequest, response: createTopicsResponse };
      const { topics: results } = await session.request({
        target: "controller",
        api,
        message: () => message,
        statuses: (response) => response.topics,
      });
      const failed = results
        .filter((each) => each.errorCode !== errorCode.NONE)
        .sort((a, b) => a.name.localeCompare(b.name));
      if (failed.some((each) => each.errorCode !== errorCode.TOPIC_ALREADY_EXISTS)) {
        const errors = failed.map(
          (each) =>
            new KafkaJSCreateTopicError(protocolErrorFromResponse(each, `creating topic ${each.name}`), each.name),
        );
        throw new KafkaJSAggregateError(errors.map((error) => error.message).join("; "), errors);
      }
      const created = results.filter((each) => each.errorCode === errorCode.NONE).map(({ name }) => name);
      if (waitForLeaders && !validateOnly && created.length > 0)
        await awaitLeaders(session, created, timeout || leadersMsMax);
      return failed.length === 0;
    },

    async createPartitions({ topicPartitions, validateOnly, timeout = controllerTimeoutMs }) {
      checkListArgument(topicPartitions, "topicPartitions", { mayBeEmpty: false });
      checkTopicEntries(topicPartitions, "topicPartitions");
      const topics = topicPartitions.map(({ topic, count, assignments }) => ({
        name: topic,
        count: Number(count),
        assignments: assignments?.length ? assignments.map((brokerIds) => ({ brokerIds })) : null,
      }));
      const api = { request: createPartitionsRequest, response: createPartitionsResponse };
      const message = () => ({ topics, validateOnly: Boolean(validateOnly), timeoutMs: timeout });
      const { results } = await session.request({
        target: "controller",
        api,
        message,
        statuses: (response) => response.results,
      });
      throwFirstResponseError(results, "creating partitions");
      // kafkajs declares a boolean and returns nothing.
      return undefined as never;
    },

    async deleteTopics({ topics, timeout = controllerTimeoutMs }) {
      checkListArgument(topics, "topics");
      checkArgument(
        topics.every((topic) => typeof topic === "string"),
        "each of topics must be a string",
      );
      // The next version has another list, for topic ids.
      const api = { request: deleteTopicsRequest, response: deleteTopicsResponse, highestVersion: 5 };
      let left = topics;
      await runWithRetries(session.retry, async () => {
        const message = () => ({ topicNames: left, timeoutMs: timeout });
        const { responses } = await session.request({
          target: "controller",
          api,
          message,
          statuses: (response) => response.responses,
        });
        left = responses.filter((each) => each.errorCode !== errorCode.NONE).map(({ name }) => name ?? "");
        throwFirstResponseError(responses, `deleting ${left.join(", ")}`);
      }).finally(() => {
        for (const topic of topics) session.client?.cluster.removed(topic);
      });
    },

    async fetchTopicMetadata({ topics = [] } = { topics: [] }) {
      for (const topic of topics) checkNameArgument(topic, "each of topics");
      const response = await requestMetadata(session, topics);
      return {
        topics: response.topics.map((topic) => ({ name: topic.name ?? "", partitions: readPartitionMetadata(topic) })),
      };
    },

    describeCluster: () =>
      session.call(async (cluster, deadline) => {
        const { brokers, controllerId, clusterId } = await cluster.uncachedMetadata([], deadline);
        return {
          brokers: Array.from(brokers.values(), ({ id, host, port }) => ({ nodeId: id, host, port })),
          controller: controllerId < 0 ? null : controllerId,
          clusterId: clusterId as string,
        };
      }),
  };
}

function creatableTopic({ topic, numPartitions, replicationFactor, replicaAssignment, configEntries }: ITopicConfig) {
  const configs = configEntries ?? [];
  checkListArgument(configs, `configEntries of ${topic}`);
  const isValid = configs.every((entry) => typeof entry?.name === "string" && typeof entry.value === "string");
  checkArgument(isValid, `each of the configEntries of ${topic} must have a name and a value that are strings`);
  return {
    name: topic,
    numPartitions: Number(numPartitions ?? -1),
    replicationFactor: Number(replicationFactor ?? -1),
    assignments: (replicaAssignment ?? []).map(({ partition, replicas }) => ({
      partitionIndex: partition,
      brokerIds: replicas,
    })),
    configs,
  };
}

/** Brokers learn of a new topic a moment after the controller has responded. */
function awaitLeaders(session: ClientSession, names: readonly string[], timeoutMs: number): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  return session.call(async (cluster, deadline) => {
    for (;;) {
      const { topics, errors } = await cluster.uncachedMetadata(names, deadline);
      const isReady = (name: string) =>
        topics.get(name)?.partitions.every(({ leader }) => leader >= 0) ??
        errors.get(name) === errorCode.TOPIC_AUTHORIZATION_FAILED;
      if (names.every(isReady)) return;
      if (performance.now() > endMs)
        throw new KafkaJSTimeout(`the new topics still have no leaders after ${timeoutMs} ms`);
      await deadline.sleep(leadersIntervalMs);
    }
  });
}
