/**
 * AlterPartitionReassignments and ListPartitionReassignments (KIP-455, KIP-860): moves partitions to other replicas, or
 * cancels a reassignment (null). Reassignments in progress are stored in the partitions themselves.
 */
import { errorCode } from "@samsa/protocol";
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsRequestReassignablePartition,
} from "@samsa/protocol/messages/alter-partition-reassignments-request";
import type { AlterPartitionReassignmentsResponse } from "@samsa/protocol/messages/alter-partition-reassignments-response";
import type { ListPartitionReassignmentsRequest } from "@samsa/protocol/messages/list-partition-reassignments-request";
import type {
  ListPartitionReassignmentsResponse,
  ListPartitionReassignmentsResponseOngoingTopicReassignment,
} from "@samsa/protocol/messages/list-partition-reassignments-response";
import type { TopicImage } from "../image/topics-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { manualAssignmentError } from "../replicas/partition-assignment.ts";
import type { RequestedPartitionChange, TopicAndPartitionImage } from "./partition-elections.ts";
import { isReassigning, revertReassignment, startReassignment, targetReplicationFactor } from "./reassignment.ts";
import { PartitionChangeCollector } from "./requested-changes.ts";

export const alterPartitionReassignments: ControllerOperation<
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse
> = {
  handle(state, request) {
    const { allowReplicationFactorChange } = request;
    const reassignments = new Reassignments(state, allowReplicationFactorChange);
    const responses = results(request, (topicName, requested) => reassignments.alter(topicName, requested));
    const { records } = reassignments;
    if (records.length > recordsPerRequestMax) return { records: [], response: refuse(request, recordsTooLargeError) };
    // Kafka responds to an empty request before any check.
    const errorMessage = request.topics.length === 0 ? "" : null;
    const response = { throttleTimeMs: 0, allowReplicationFactorChange, errorCode: errorCode.NONE, errorMessage };
    return { records, response: { ...response, responses } };
  },
  refuse,
};

function refuse(request: AlterPartitionReassignmentsRequest, error: ApiError): AlterPartitionReassignmentsResponse {
  return {
    throttleTimeMs: 0,
    allowReplicationFactorChange: true,
    errorCode: error.code,
    errorMessage: error.message,
    responses: results(request, () => error),
  };
}

function results(
  { topics }: AlterPartitionReassignmentsRequest,
  errorOf: (
    topicName: string,
    requested: AlterPartitionReassignmentsRequestReassignablePartition,
  ) => ApiError | undefined,
): AlterPartitionReassignmentsResponse["responses"] {
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((requested) => {
      const error = errorOf(name, requested);
      const { partitionIndex } = requested;
      return { partitionIndex, errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? null };
    }),
  }));
}

/** The reassignments of one request. */
class Reassignments {
  readonly #changes: PartitionChangeCollector;
  readonly #state: ControllerState;
  readonly #mayChangeReplicationFactor: boolean;

  constructor(state: ControllerState, mayChangeReplicationFactor: boolean) {
    this.#state = state;
    this.#changes = new PartitionChangeCollector(state);
    this.#mayChangeReplicationFactor = mayChangeReplicationFactor;
  }

  get records(): readonly MetadataRecord[] {
    return this.#changes.records;
  }

  alter(
    topicName: string,
    { partitionIndex, replicas }: AlterPartitionReassignmentsRequestReassignablePartition,
  ): ApiError | undefined {
    const unknown = (message: string) => ({ code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message });
    const topic = this.#state.image.topics.topic(topicName);
    if (topic === undefined) return unknown(`Unable to find a topic named ${topicName}.`);
    const partitionOfTopic = this.#changes.partition(topic, partitionIndex);
    if (partitionOfTopic === undefined) return unknown(`Unable to find partition ${topicName}:${partitionIndex}.`);
    const requested =
      replicas === null ? this.#cancelled(partitionOfTopic) : this.#reassigned(partitionOfTopic, replicas);
    if ("code" in requested) return requested;
    this.#changes.change(partitionOfTopic, requested);
    return undefined;
  }

  #reassigned({ partition }: TopicAndPartitionImage, replicas: readonly number[]): RequestedPartitionChange | ApiError {
    const error = manualAssignmentError(this.#state.image.cluster, replicas, undefined, partition.replicas);
    if (error !== undefined) return error;
    const replicationFactor = targetReplicationFactor(partition);
    if (!this.#mayChangeReplicationFactor && replicas.length !== replicationFactor) {
      const message = `The replication factor is changed from ${replicationFactor} to ${replicas.length}`;
      return { code: errorCode.INVALID_REPLICATION_FACTOR, message };
    }
    return { target: startReassignment(partition, replicas), election: "clean" };
  }

  #cancelled({ topic, partitionIndex, partition }: TopicAndPartitionImage): RequestedPartitionChange | ApiError {
    if (!isReassigning(partition)) return { code: errorCode.NO_REASSIGNMENT_IN_PROGRESS, message: null };
    const target = revertReassignment(partition);
    if (target.isr.length === 0 && !this.#changes.elections.mayBeUnclean(topic)) {
      const what = `Unable to revert partition assignment for ${topic.name}:${partitionIndex}`;
      const message = `${what} because it would require an unclean leader election.`;
      return { code: errorCode.INVALID_REPLICA_ASSIGNMENT, message };
    }
    return { target };
  }
}

export const listPartitionReassignments: ControllerOperation<
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse
> = {
  handle({ image }, request) {
    const listed =
      request.topics === null
        ? [...image.topics.byName.values()].map((topic) => inProgress(topic, topic.partitions.keys()))
        : request.topics.map(({ name, partitionIndexes }) => inProgress(image.topics.topic(name), partitionIndexes));
    const topics = listed.filter(({ partitions }) => partitions.length > 0);
    return { records: [], response: { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: null, topics } };
  },
  refuse: (_request, error) => ({
    throttleTimeMs: 0,
    errorCode: error.code,
    errorMessage: error.message,
    topics: [],
  }),
};

function inProgress(
  topic: TopicImage | undefined,
  partitionIndexes: Iterable<number>,
): ListPartitionReassignmentsResponseOngoingTopicReassignment {
  const partitions: ListPartitionReassignmentsResponseOngoingTopicReassignment["partitions"] = [];
  for (const partitionIndex of partitionIndexes) {
    const partition = topic?.partitions.get(partitionIndex);
    if (partition === undefined || !isReassigning(partition)) continue;
    partitions.push({
      partitionIndex,
      replicas: [...partition.replicas],
      addingReplicas: [...partition.addingReplicas],
      removingReplicas: [...partition.removingReplicas],
    });
  }
  return { name: topic?.name ?? "", partitions };
}
