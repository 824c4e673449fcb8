/**
 * DescribeProducers with a tagged field that selects producers, of which a partition can have millions. Apache Kafka
 * ignores the field and returns all.
 */
import type { MessageCodec, Reader } from "@samsa/protocol";
import {
  type DescribeProducersRequest,
  describeProducersRequest,
} from "@samsa/protocol/messages/describe-producers-request";
import { readTaggedField } from "./sasl/forwarded-field.ts";

export interface SelectProducersRequest extends DescribeProducersRequest {
  readonly onlyOpenTransactions?: boolean | undefined;
  readonly producerIds?: readonly number[] | undefined;
}

/** Kafka numbers its own tags from 0. */
const tag = 9094;
const topicBytesMin = 3;
const partitionBytes = 4;
const producerIdBytes = 8;

export const selectProducersRequest: MessageCodec<SelectProducersRequest> = {
  ...describeProducersRequest,
  encode(writer, version, message) {
    const { topics = [], onlyOpenTransactions = false, producerIds } = message;
    if (!onlyOpenTransactions && producerIds === undefined)
      return describeProducersRequest.encode(writer, version, message);
    writer.compactArrayLength(topics.length);
    for (const { name = "", partitionIndexes = [] } of topics) {
      writer.compactString(name, "name");
      writer.compactArrayLength(partitionIndexes.length);
      writer.int32Elements(partitionIndexes, "partitionIndexes");
      writer.uvarint(0);
    }
    writer.uvarint(1);
    const begin = writer.beginTaggedField(tag);
    writer.bool(onlyOpenTransactions);
    writer.bool(producerIds !== undefined);
    writer.compactArrayLength(producerIds?.length ?? 0);
    for (const producerId of producerIds ?? []) writer.int64(producerId, "producerIds");
    writer.endTaggedField(begin);
  },
  decode(reader) {
    const topics = Array.from({ length: reader.compactArrayLength(topicBytesMin, "topics") }, () => readTopic(reader));
    return { topics, ...readTaggedField(reader, tag, () => readSelection(reader)) };
  },
};

function readTopic(reader: Reader): DescribeProducersRequest["topics"][number] {
  const name = reader.compactString("name");
  const partitionIndexes = reader.int32Elements(reader.compactArrayLength(partitionBytes, "partitionIndexes"));
  reader.skipTaggedFields();
  return { name, partitionIndexes };
}

function readSelection(reader: Reader): Omit<SelectProducersRequest, "topics"> {
  const onlyOpenTransactions = reader.bool("onlyOpenTransactions");
  const hasIds = reader.bool("hasProducerIds");
  const length = reader.compactArrayLength(producerIdBytes, "producerIds");
  const producerIds = Array.from({ length }, () => Number(reader.int64("producerIds")));
  return { onlyOpenTransactions, producerIds: hasIds ? producerIds : undefined };
}
