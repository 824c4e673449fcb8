/**
 * Writes the batches for the partitions that one broker leads into a Produce request, and reads the response for each of
 * them.
 */
import { type ProduceRequest, produceRequest } from "@samsa/protocol/messages/produce-request";
import { type ProduceResponse, produceResponse } from "@samsa/protocol/messages/produce-response";
import type { RequestBuilder } from "../../connections/api.ts";
import type { PartitionQueue } from "./partition-queue.ts";
import type { ProducerBatch } from "./producer-batch.ts";

export interface SentBatch {
  readonly queue: PartitionQueue;
  readonly batch: ProducerBatch;
  readonly records: Buffer;
}

export interface BatchResponse {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly baseOffset: number;
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  /** The records that caused the rejection; empty if the broker does not report them. */
  readonly recordErrors: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string | null }[];
}

/** The next version identifies topics by id instead of name. */
export const produceApi = { request: produceRequest, response: produceResponse, highestVersion: 12 };
/** From version 12 on, the broker itself adds partitions to the transaction. Brokers before 4.0 do not. */
export const produceApiForTransactionV1 = { ...produceApi, highestVersion: 11 };

export interface ProduceOptions {
  readonly acks: number;
  readonly timeoutMs: number;
  readonly transactionalId: string | undefined;
}

export function buildProduceRequest(
  sent: readonly SentBatch[],
  { acks, timeoutMs, transactionalId }: ProduceOptions,
): RequestBuilder<ProduceRequest> {
  const topicData = [...Map.groupBy(sent, ({ queue }) => queue.topic)].map(([name, ofTopic]) => ({
    name,
    partitionData: ofTopic.map(({ queue, records }) => ({ index: queue.partition, records })),
  }));
  return () => ({ transactionalId: transactionalId ?? null, acks, timeoutMs, topicData });
}

export function responseForBatch({ queue }: SentBatch, { responses }: ProduceResponse): BatchResponse | undefined {
  const topic = responses.find(({ name }) => name === queue.topic);
  const response = topic?.partitionResponses.find(({ index }) => index === queue.partition);
  if (response === undefined) return undefined;
  return {
    errorCode: response.errorCode,
    errorMessage: response.errorMessage,
    baseOffset: Number(response.baseOffset),
    logAppendTimeMs: Number(response.logAppendTimeMs),
    logStartOffset: Number(response.logStartOffset),
    recordErrors: response.recordErrors,
  };
}
