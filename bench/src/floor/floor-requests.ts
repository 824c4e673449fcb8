/** The requests that the floor serves: Produce, and what the sweep needs to prepare and check a turn. */
import {
  apiKey,
  decodeMessage,
  decodeRequestHeader,
  type Encodable,
  encodeResponseFrame,
  type MessageCodec,
} from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { type ProduceRequest, produceRequest } from "@samsa/protocol/messages/produce-request";
import { type ProduceResponse, produceResponse } from "@samsa/protocol/messages/produce-response";
import type { FloorLog } from "./floor-log.ts";

/** Returns the response, which must wait for the log's `write`. Throws for any request that the sweep does not send. */
export function handleRequest(log: FloorLog, frame: Buffer): Buffer[] {
  const header = decodeRequestHeader(frame);
  const decode = <T>(codec: MessageCodec<T>): T =>
    decodeMessage(codec, header.apiVersion, frame.subarray(header.bodyStart));
  const encode = <T>(codec: MessageCodec<T>, message: Encodable<T>): Buffer[] =>
    encodeResponseFrame(codec, header.apiVersion, header.correlationId, message);
  switch (header.apiKey) {
    case apiKey.PRODUCE:
      return encode(produceResponse, produce(log, decode(produceRequest)));
    case apiKey.LIST_OFFSETS: {
      const topics = decode(listOffsetsRequest).topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          offset: log.partitionsOf(name)[partitionIndex]!.endOffset,
        })),
      }));
      return encode(listOffsetsResponse, { topics });
    }
    case apiKey.CREATE_TOPICS: {
      const { topics } = decode(createTopicsRequest);
      for (const { name, numPartitions } of topics) log.create(name, numPartitions);
      return encode(createTopicsResponse, { topics: topics.map(({ name }) => ({ name })) });
    }
    case apiKey.DELETE_TOPICS: {
      const { topics } = decode(deleteTopicsRequest);
      for (const { name } of topics) log.delete(name!);
      return encode(deleteTopicsResponse, { responses: topics.map(({ name }) => ({ name })) });
    }
    default:
      throw new Error(`the floor does not serve the API with key ${header.apiKey}`);
  }
}

function produce(log: FloorLog, { topicData }: ProduceRequest): Encodable<ProduceResponse> {
  const nowMs = Date.now();
  const responses = topicData.map(({ name, partitionData }) => {
    const partitions = log.partitionsOf(name);
    const partitionResponses = partitionData.map(({ index, records }) => {
      const partition = partitions[index]!;
      return { index, baseOffset: partition.endOffset, errorCode: log.append(partition, records!, nowMs) };
    });
    return { name, partitionResponses };
  });
  return { responses };
}
