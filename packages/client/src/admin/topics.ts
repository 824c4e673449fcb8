/** `admin.topics`: lists, creates, enlarges and deletes topics. */
import { errorCode } from "@samsa/protocol";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { checkConfigValuesAreStrings } from "./configs.ts";
import { refuseOtherSettings } from "./existing-topics.ts";
import { type MutationQuotaOptions, sendWithinQuota } from "./requests/mutation-quota.ts";
import {
  type AdminRequestSender,
  errorCodeToOutcome,
  type Outcome,
  remainingTimeoutMs,
  sortInRequestOrder,
  throwOnErrorCode,
} from "./requests/requests.ts";
import { fetchTopicsByName } from "./requests/topics-by-name.ts";

/** A new topic. Only `name` is required. */
export interface TopicToCreate {
  readonly name: string;
  /** The number of partitions. The default is the broker's `num.partitions`. */
  readonly partitions?: number;
  /** The number of replicas. The default is the broker's `default.replication.factor`. */
  readonly replicationFactor?: number;
  /** The brokers of each partition's replicas, the preferred leader first. It replaces both numbers above. */
  readonly assignments?: readonly (readonly number[])[];
  /** Topic settings, such as `retention.ms`. */
  readonly configs?: Readonly<Record<string, string>>;
}

/** The id and the size of a new topic. */
export interface CreatedTopic {
  /** The id of the topic. It is all zeros when the broker is too old to have topic ids. */
  readonly id: string;
  /** The number of partitions; -1 when the broker does not report it. */
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** The number of partitions that a topic grows to. */
export interface NewPartitionCount {
  readonly name: string;
  /** The new total number of partitions. */
  readonly partitions: number;
  /** The brokers for the replicas of each new partition. */
  readonly assignments?: readonly (readonly number[])[];
}

/** The options of calls that can validate a change without making it. */
export interface ChangeOptions extends CallOptions {
  /** With true, the request is only validated, and nothing changes. False by default. */
  readonly validateOnly?: boolean;
}

interface Named {
  readonly name: string;
}

const createApi = { request: createTopicsRequest, response: createTopicsResponse };
const deleteApi = { request: deleteTopicsRequest, response: deleteTopicsResponse };
const partitionsApi = { request: createPartitionsRequest, response: createPartitionsResponse };
const deleteByIdVersion = 6;

/** `admin.topics`: lists, describes, creates and deletes topics, and adds partitions. */
export class TopicsAdmin {
  readonly #requests: AdminRequestSender;

  /** @internal */
  constructor(requests: AdminRequestSender) {
    this.#requests = requests;
  }

  /** Lists all topics by name, including the internal ones. */
  async list(options: CallOptions = {}): Promise<TopicInfo[]> {
    const { topics } = await this.#requests.cluster.allTopics(this.#requests.deadline(options));
    return [...topics.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Returns the partitions of each topic, with their leaders and replicas. */
  async describe(names: readonly string[], options: CallOptions = {}): Promise<Outcome<Named, TopicInfo>[]> {
    const found = await fetchTopicsByName(this.#requests, names, this.#requests.deadline(options));
    return names.map((name) => {
      const topic = found.get(name);
      return KafkaError.is(topic) ? { name, error: topic } : { ...(topic as TopicInfo) };
    });
  }

  /**
   * Creates topics, with a result or an error for each. A topic that exists as requested has the error
   * TOPIC_ALREADY_EXISTS. If one exists with other settings, with fewer partitions or replicas, or with several
   * partitions instead of one, the call rejects with that code, because the program would rely on what the topic does
   * not have. The other topics are still created.
   * @example
   * for (const { name, error } of await kafka.admin().topics.create([{ name: "orders", partitions: 6 }]))
   *   if (error !== undefined) console.error(name, error.code);
   */
  async create(
    topics: readonly TopicToCreate[],
    options: ChangeOptions & MutationQuotaOptions = {},
  ): Promise<Outcome<Named, CreatedTopic>[]> {
    const deadline = this.#requests.deadline(options);
    const outcomes = await this.tryCreate(topics, options);
    const names = new Set(outcomes.filter(({ error }) => error?.code === "TOPIC_ALREADY_EXISTS").map(byName));
    const existing = topics.filter(({ name }) => names.has(name));
    if (existing.length > 0) await refuseOtherSettings(this.#requests, existing, deadline);
    return outcomes;
  }

  /**
   * Like `create`, for callers that handle an existing topic themselves.
   * @internal
   */
  async tryCreate(
    topics: readonly TopicToCreate[],
    { validateOnly = false, ...options }: ChangeOptions & MutationQuotaOptions = {},
  ): Promise<Outcome<Named, CreatedTopic>[]> {
    const results = await sendWithinQuota(this.#requests, topics, options, async (pending, deadline) => {
      const response = await this.#requests.send({
        what: "creating topics",
        target: "controller",
        api: createApi,
        deadline,
        message: () => ({ topics: pending.map(messageOf), timeoutMs: remainingTimeoutMs(deadline), validateOnly }),
        check: ({ topics: returned }) => checkController(returned),
      });
      return { throttleTimeMs: response.throttleTimeMs, results: response.topics };
    });
    return sortInRequestOrder(topics, results, byName).map((topic) =>
      errorCodeToOutcome(
        { name: topic.name },
        topic,
        `creating topic ${topic.name}`,
        () => ({
          id: topic.topicId,
          partitions: topic.numPartitions,
          replicationFactor: topic.replicationFactor,
        }),
        "CREATE",
      ),
    );
  }

  /** Deletes topics with their records. */
  async delete(names: readonly string[], options: CallOptions & MutationQuotaOptions = {}): Promise<Outcome<Named>[]> {
    const requested = names.map((name) => ({ name }));
    const results = await sendWithinQuota(this.#requests, requested, options, async (pending, deadline) => {
      const response = await this.#requests.send({
        what: "deleting topics",
        target: "controller",
        api: deleteApi,
        deadline,
        message: (version) => ({
          ...(version >= deleteByIdVersion ? { topics: pending } : { topicNames: pending.map(byName) }),
          timeoutMs: remainingTimeoutMs(deadline),
        }),
        check: ({ responses }) => checkController(responses),
      });
      return { throttleTimeMs: response.throttleTimeMs, results: response.responses };
    });
    return sortInRequestOrder(requested, results, byName).map((topic) => {
      const name = topic.name ?? "";
      if (topic.errorCode === errorCode.NONE) this.#requests.cluster.removed(name);
      return errorCodeToOutcome({ name }, topic, `deleting topic ${name}`, () => ({}), "DELETE");
    });
  }

  /** Adds partitions to topics, so that keys can get another partition. */
  async addPartitions(
    topics: readonly NewPartitionCount[],
    { validateOnly = false, ...options }: ChangeOptions & MutationQuotaOptions = {},
  ): Promise<Outcome<Named>[]> {
    const results = await sendWithinQuota(this.#requests, topics, options, (pending, deadline) =>
      this.#requests.send({
        what: "adding partitions",
        target: "controller",
        api: partitionsApi,
        deadline,
        message: () => ({
          topics: pending.map(({ name, partitions, assignments }) => ({
            name,
            count: partitions,
            assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null,
          })),
          timeoutMs: remainingTimeoutMs(deadline),
          validateOnly,
        }),
        check: (response) => checkController(response.results),
      }),
    );
    return sortInRequestOrder(topics, results, byName).map((topic) =>
      errorCodeToOutcome({ name: topic.name }, topic, `adding partitions to topic ${topic.name}`, () => ({}), "ALTER"),
    );
  }
}

const byName = ({ name }: { readonly name: string | null }) => name ?? "";

function messageOf({ name, partitions, replicationFactor, assignments, configs = {} }: TopicToCreate) {
  checkConfigValuesAreStrings(configs);
  return {
    name,
    numPartitions: assignments === undefined ? (partitions ?? -1) : -1,
    replicationFactor: assignments === undefined ? (replicationFactor ?? -1) : -1,
    assignments: (assignments ?? []).map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  };
}

/** Before KRaft another broker can become the controller. The old one then rejects each topic with NOT_CONTROLLER. */
function checkController(returned: readonly { readonly errorCode: number }[]): void {
  if (returned.some((topic) => topic.errorCode === errorCode.NOT_CONTROLLER))
    throwOnErrorCode(errorCode.NOT_CONTROLLER, "changing the topics");
}
