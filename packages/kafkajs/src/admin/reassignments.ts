/** Moves partitions to other brokers, and lists the moves in progress. */
import { errorCode } from "@samsa/protocol";
import { alterPartitionReassignmentsRequest } from "@samsa/protocol/messages/alter-partition-reassignments-request";
import { alterPartitionReassignmentsResponse } from "@samsa/protocol/messages/alter-partition-reassignments-response";
import { listPartitionReassignmentsRequest } from "@samsa/protocol/messages/list-partition-reassignments-request";
import { listPartitionReassignmentsResponse } from "@samsa/protocol/messages/list-partition-reassignments-response";
import type { TopicAdministration } from "../api/admin.ts";
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from "../api/errors.ts";
import { checkArgument, checkTopicEntries } from "../common/arguments.ts";
import { protocolErrorFromResponse, throwFirstResponseError } from "../common/translated-errors.ts";
import type { ClientSession } from "../connection/session.ts";

function checkNumbers(numbers: unknown, name: string): void {
  const isValid = Array.isArray(numbers) && numbers.every((each) => typeof each === "number" && each >= 0);
  checkArgument(isValid, `${name} must be numbers of at least 0`);
}

export function createReassignmentAdministration(
  session: ClientSession,
  defaultTimeoutMs: number,
): Pick<TopicAdministration, "alterPartitionReassignments" | "listPartitionReassignments"> {
  return {
    async alterPartitionReassignments({ topics, timeout = defaultTimeoutMs }) {
      checkTopicEntries(topics, "topics");
      const moves = topics.map(({ topic, partitionAssignment }) => {
        checkNumbers(
          partitionAssignment?.map?.(({ partition }) => partition),
          `the partitions of ${topic}`,
        );
        for (const { replicas } of partitionAssignment) checkNumbers(replicas, `the replicas of ${topic}`);
        return {
          name: topic,
          partitions: partitionAssignment.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
        };
      });
      const api = {
        request: alterPartitionReassignmentsRequest,
        response: alterPartitionReassignmentsResponse,
        highestVersion: 0,
      };
      const message = () => ({ topics: moves, timeoutMs: timeout });
      const response = await session.request({ target: "controller", api, message, statuses: (whole) => [whole] });
      const what = "reassigning partitions";
      if (response.errorCode !== errorCode.NONE)
        throw new KafkaJSAlterPartitionReassignmentsError(protocolErrorFromResponse(response, what));
      const errors = response.responses.flatMap(({ name, partitions }) =>
        partitions
          .filter((each) => each.errorCode !== errorCode.NONE)
          .map(
            (each) =>
              new KafkaJSAlterPartitionReassignmentsError(
                protocolErrorFromResponse(each, what),
                name,
                each.partitionIndex,
              ),
          ),
      );
      if (errors.length > 0) throw new KafkaJSAggregateError(errors.map((error) => error.message).join("; "), errors);
    },

    async listPartitionReassignments({ topics, timeout = defaultTimeoutMs } = {}) {
      if (topics) checkTopicEntries(topics, "topics");
      for (const { topic, partitions } of topics ?? []) checkNumbers(partitions, `the partitions of ${topic}`);
      const selected = topics?.map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions })) ?? null;
      const api = { request: listPartitionReassignmentsRequest, response: listPartitionReassignmentsResponse };
      const message = () => ({ topics: selected, timeoutMs: timeout });
      const response = await session.request({ target: "controller", api, message, statuses: (whole) => [whole] });
      throwFirstResponseError([response], "listing reassignments");
      // kafkajs declares `topic` and `partitionIndex`, but returns `name` and `partition`.
      return {
        topics: response.topics.map(({ name, partitions }) => ({
          name,
          topic: name,
          partitions: partitions.map((each) => ({ ...each, partition: each.partitionIndex })),
        })),
      };
    },
  };
}
