/**
 * WriteTxnMarkers (key 27): a transaction coordinator ends transactions in the partitions that they wrote to. Versions
 * 1 and 2.
 *
 * 2: the transaction version (KIP-1228).
 */
import { listPartitions, type TopicPartition, toPartitionSet } from "@samsa/coordinator";
import { errorCode, type Int64 } from "@samsa/protocol";
import {
  type WriteTxnMarkersRequest,
  writeTxnMarkersRequest,
} from "@samsa/protocol/messages/write-txn-markers-request";
import { writeTxnMarkersResponse } from "@samsa/protocol/messages/write-txn-markers-response";
import { clusterResource, type RequiredPermission } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type Marker = WriteTxnMarkersRequest["markers"][number];
/** The error codes by topic and partition index. */
type Outcomes = Map<string, Map<number, number>>;

export const writeTxnMarkersHandler = defineHandler({
  name: "WRITE_TXN_MARKERS",
  request: writeTxnMarkersRequest,
  response: writeTxnMarkersResponse,
  versions: { lowest: 1, highest: 2 },
  authorize: () => [alterOrClusterAction],
  refuse: ({ request }, { errorCode: error }) => ({
    markers: request.markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: error })),
      })),
    })),
  }),
  async handle(exchange, services) {
    /** Markers of one producer share one result. */
    const byProducer = new Map<Int64, Outcomes>();
    await Promise.all(
      exchange.request.markers.map((marker) => {
        const outcomes: Outcomes = byProducer.get(marker.producerId) ?? new Map();
        byProducer.set(marker.producerId, outcomes);
        return writeMarker(services, marker, outcomes);
      }),
    );
    exchange.respond({
      markers: [...byProducer].map(([producerId, outcomes]) => ({
        producerId,
        topics: [...outcomes].map(([name, partitions]) => ({
          name,
          partitions: [...partitions].map(([partitionIndex, error]) => ({ partitionIndex, errorCode: error })),
        })),
      })),
    });
  },
});

const alterOrClusterAction: RequiredPermission = {
  operation: "ALTER",
  resource: clusterResource,
  or: { operation: "CLUSTER_ACTION", resource: clusterResource },
};

/** A duplicate partition gets the marker once. */
async function writeMarker({ transactions }: NodeServices, marker: Marker, outcomes: Outcomes): Promise<void> {
  const named = toPartitionSet(
    marker.topics.map(({ name, partitionIndexes }) => ({ name, partitions: partitionIndexes })),
  );
  const write = (at: TopicPartition): Promise<number> | number => {
    const { producerId, producerEpoch, transactionResult: isCommit, coordinatorEpoch, transactionVersion } = marker;
    if (typeof producerId !== "number") return errorCode.INVALID_REQUEST;
    return transactions.markers.append(
      { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion },
      at,
    );
  };
  await Promise.all(
    listPartitions(named).map(async (at) => {
      const partitions = outcomes.get(at.topic) ?? new Map<number, number>();
      outcomes.set(at.topic, partitions);
      // Set before the write, to keep the order of the request.
      partitions.set(at.partition, errorCode.NONE);
      partitions.set(at.partition, await write(at));
    }),
  );
}
