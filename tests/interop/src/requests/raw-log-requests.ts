/**
 * Sends batches, transaction markers and deletions by raw frames, for suites that need exact control over what is
 * written; each fails if the broker returns an error.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import {
  type ProduceResponsePartitionProduceResponse,
  produceResponse,
} from "@samsa/protocol/messages/produce-response";
import { writeTxnMarkersRequest } from "@samsa/protocol/messages/write-txn-markers-request";
import { writeTxnMarkersResponse } from "@samsa/protocol/messages/write-txn-markers-response";
import { recordBatch } from "@samsa/protocol/records";
import type { RawConnection } from "./raw-connection.ts";

/** Allows transactional records without a request to the coordinator. */
export const unverifiedTransactions = { "transaction.partition.verification.enable": "false" };
/** A new topic's leader may not know the topic yet. Without a pause between them, all attempts would fail too early. */
const attemptsMax = 200;
const attemptPauseMs = 20;

/** Returns the response, even if it has an error. */
export async function tryProduce(
  connection: RawConnection,
  topic: string,
  records: Buffer,
  partition = 0,
): Promise<ProduceResponsePartitionProduceResponse> {
  const transactionalId = recordBatch.isTransactional(records, 0) ? "by-hand" : null;
  const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
  const message = { transactionalId, acks: -1, timeoutMs: 10_000, topicData };
  for (let attempt = 1; ; attempt++) {
    const body = await connection.request(produceRequest, 9, message);
    const response = decodeMessage(produceResponse, 9, body).responses[0]?.partitionResponses[0];
    assert(response !== undefined);
    const isUnknownYet =
      response.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER ||
      response.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (!isUnknownYet || attempt === attemptsMax) return response;
    await sleep(attemptPauseMs);
  }
}

/** Returns the batch's base offset. */
export async function produce(
  connection: RawConnection,
  topic: string,
  records: Buffer,
  partition = 0,
): Promise<number> {
  const response = await tryProduce(connection, topic, records, partition);
  assert.equal(response.errorCode, 0, `${topic}: ${response.errorMessage}`);
  return Number(response.baseOffset);
}

export interface MarkedPartition {
  readonly topic: string;
  readonly partition: number;
}

/**
 * Writes a marker for a producer with epoch 0, as the coordinator would. Returns the error code. Rejects if the
 * connection closes before the response.
 */
export async function tryEndTransaction(
  connection: RawConnection,
  { topic, partition }: MarkedPartition,
  producerId: number,
  isCommit: boolean,
  coordinatorEpoch = 0,
): Promise<number> {
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const marker = { producerId, producerEpoch: 0, transactionResult: isCommit, topics, coordinatorEpoch };
  const body = await connection.request(writeTxnMarkersRequest, 1, { markers: [marker] });
  const response = decodeMessage(writeTxnMarkersResponse, 1, body).markers[0]?.topics[0]?.partitions[0];
  assert(response !== undefined, "an answer for the partition");
  return response.errorCode;
}

/** Writes the marker to partition 0. */
export async function endTransaction(
  connection: RawConnection,
  topic: string,
  producerId: number,
  isCommit: boolean,
  coordinatorEpoch = 0,
): Promise<void> {
  const error = await tryEndTransaction(connection, { topic, partition: 0 }, producerId, isCommit, coordinatorEpoch);
  assert.equal(error, 0, `WriteTxnMarkers of producer ${producerId} on ${topic}`);
}

/** Returns the new log start offset. */
export async function deleteRecordsBelow(connection: RawConnection, topic: string, offset: number): Promise<number> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
  const body = await connection.request(deleteRecordsRequest, 2, { topics, timeoutMs: 10_000 });
  const response = decodeMessage(deleteRecordsResponse, 2, body).topics[0]?.partitions[0];
  assert.equal(response?.errorCode, 0, topic);
  return Number(response?.lowWatermark);
}
