/** Creates topics that are recovered from remote storage. */
import { type ControllerRequests, recoveredTopicSettings } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { Recoveries, TopicToCreate } from "@samsa/tiered";
import type { Partitions } from "../partitions/partitions.ts";

type Tools = ConstructorParameters<typeof Recoveries>[0];

export interface RecoveredTopicsOptions {
  readonly controller: ControllerRequests;
  readonly partitions: Partitions;
  readonly requestTimeoutMs: number;
}

const createTopicsVersion = 7;

export function recoveredTopics({
  controller,
  partitions,
  requestTimeoutMs,
}: RecoveredTopicsOptions): Pick<Tools, "create" | "existing"> {
  return {
    async create({ topic: name, topicId, leaderEpoch, partitions: numPartitions, settings }: TopicToCreate, options) {
      const configs = Object.entries({ ...settings, ...recoveredTopicSettings({ topicId, leaderEpoch }) });
      const topic = {
        ...{ name, numPartitions, replicationFactor: -1, assignments: [] },
        configs: configs.map(([key, value]) => ({ name: key, value })),
      };
      const request = { topics: [topic], timeoutMs: requestTimeoutMs, validateOnly: options.validateOnly };
      const response = (await controller.createTopics(request, { apiVersion: createTopicsVersion })).topics[0];
      const code = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
      if (code === errorCode.NONE) return undefined;
      const reason = response?.errorMessage ?? errorByCode(code).name;
      // The only settings that all of Samsa's controllers know.
      if (!/samsa\./.test(reason)) return reason;
      return "The active controller runs Apache Kafka, which cannot create a topic with a given id. Recover it while a controller of Samsa is active";
    },
    existing({ topic, topicId }) {
      const { topics } = partitions.visible;
      if (topics.topicById(topicId) !== undefined) return "same";
      return topics.topic(topic) === undefined ? undefined : "another";
    },
  };
}
