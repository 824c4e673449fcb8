// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface AddPartitionsToTxnRequest {
  /** From version 4 on. */
  transactions: AddPartitionsToTxnRequestAddPartitionsToTxnTransaction[];
  /** Up to version 3. */
  v3AndBelowTransactionalId: string;
  /** Up to version 3. */
  v3AndBelowProducerId: Int64;
  /** Up to version 3. */
  v3AndBelowProducerEpoch: number;
  /** Up to version 3. */
  v3AndBelowTopics: AddPartitionsToTxnRequestAddPartitionsToTxnTopic[];
}

export interface AddPartitionsToTxnRequestAddPartitionsToTxnTransaction {
  /** From version 4 on. */
  transactionalId: string;
  /** From version 4 on. */
  producerId: Int64;
  /** From version 4 on. */
  producerEpoch: number;
  /** From version 4 on. */
  verifyOnly: boolean;
  /** From version 4 on. */
  topics: AddPartitionsToTxnRequestAddPartitionsToTxnTopic[];
}

export interface AddPartitionsToTxnRequestAddPartitionsToTxnTopic {
  name: string;
  partitions: number[];
}

export const addPartitionsToTxnRequest: MessageCodec<AddPartitionsToTxnRequest> = messageCodec({
  name: "AddPartitionsToTxnRequest",
  apiKey: 24,
  type: "request",
  lowestVersion: 0,
  highestVersion: 5,
  flexibleFrom: 3,
  read: readAddPartitionsToTxnRequest,
  write: writeAddPartitionsToTxnRequest,
});

function readAddPartitionsToTxnRequest(reader: Reader, version: number): AddPartitionsToTxnRequest {
  const transactionsLength = version >= 4 ? reader.compactArrayLength(14, "transactions") : 0;
  const transactions = readElements(reader, version, transactionsLength, readAddPartitionsToTxnTransaction, "transactions");
  const v3AndBelowTransactionalId =
    version >= 4 ? ""
    : version >= 3 ? reader.compactString("v3AndBelowTransactionalId")
    : reader.string("v3AndBelowTransactionalId");
  const v3AndBelowProducerId = version >= 4 ? 0 : reader.int64("v3AndBelowProducerId");
  const v3AndBelowProducerEpoch = version >= 4 ? 0 : reader.int16("v3AndBelowProducerEpoch");
  const v3AndBelowTopicsLength =
    version >= 4 ? 0
    : version >= 3 ? reader.compactArrayLength(3, "v3AndBelowTopics")
    : reader.arrayLength(6, "v3AndBelowTopics");
  const v3AndBelowTopics = readElements(reader, version, v3AndBelowTopicsLength, readAddPartitionsToTxnTopic, "v3AndBelowTopics");
  if (version >= 3) reader.skipTaggedFields();
  return {
    transactions,
    v3AndBelowTransactionalId,
    v3AndBelowProducerId,
    v3AndBelowProducerEpoch,
    v3AndBelowTopics,
  };
}

function readAddPartitionsToTxnTransaction(
  reader: Reader,
  version: number,
): AddPartitionsToTxnRequestAddPartitionsToTxnTransaction {
  const transactionalId = reader.compactString("transactionalId");
  const producerId = reader.int64("producerId");
  const producerEpoch = reader.int16("producerEpoch");
  const verifyOnly = reader.bool("verifyOnly");
  const topicsLength = reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readAddPartitionsToTxnTopic, "topics");
  reader.skipTaggedFields();
  return {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly,
    topics,
  };
}

function readAddPartitionsToTxnTopic(
  reader: Reader,
  version: number,
): AddPartitionsToTxnRequestAddPartitionsToTxnTopic {
  const name = version >= 3 ? reader.compactString("name") : reader.string("name");
  const partitionsLength =
    version >= 3 ? reader.compactArrayLength(4, "partitions")
    : reader.arrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  if (version >= 3) reader.skipTaggedFields();
  return {
    name,
    partitions,
  };
}

function writeAddPartitionsToTxnRequest(
  writer: Writer,
  version: number,
  message: Encodable<AddPartitionsToTxnRequest>,
): void {
  const transactions = message.transactions ?? [];
  if (version >= 4) {
    writer.compactArrayLength(transactions.length);
    writeElements(writer, version, transactions, writeAddPartitionsToTxnTransaction, "transactions");
  } else {
    if (transactions.length !== 0) throw fieldNotInVersionError("transactions", version);
  }
  const v3AndBelowTransactionalId = message.v3AndBelowTransactionalId ?? "";
  if (version >= 4) {
    if (v3AndBelowTransactionalId !== "") throw fieldNotInVersionError("v3AndBelowTransactionalId", version);
  } else if ((version >= 3 && version <= 3)) {
    writer.compactString(v3AndBelowTransactionalId, "v3AndBelowTransactionalId");
  } else {
    writer.string(v3AndBelowTransactionalId, "v3AndBelowTransactionalId");
  }
  const v3AndBelowProducerId = message.v3AndBelowProducerId ?? 0;
  if (version >= 4) {
    if (v3AndBelowProducerId != 0) throw fieldNotInVersionError("v3AndBelowProducerId", version);
  } else {
    writer.int64(v3AndBelowProducerId, "v3AndBelowProducerId");
  }
  const v3AndBelowProducerEpoch = message.v3AndBelowProducerEpoch ?? 0;
  if (version >= 4) {
    if (v3AndBelowProducerEpoch !== 0) throw fieldNotInVersionError("v3AndBelowProducerEpoch", version);
  } else {
    writer.int16(v3AndBelowProducerEpoch, "v3AndBelowProducerEpoch");
  }
  const v3AndBelowTopics = message.v3AndBelowTopics ?? [];
  if (version >= 4) {
    if (v3AndBelowTopics.length !== 0) throw fieldNotInVersionError("v3AndBelowTopics", version);
  } else if ((version >= 3 && version <= 3)) {
    writer.compactArrayLength(v3AndBelowTopics.length);
    writeElements(writer, version, v3AndBelowTopics, writeAddPartitionsToTxnTopic, "v3AndBelowTopics");
  } else {
    writer.arrayLength(v3AndBelowTopics.length);
    writeElements(writer, version, v3AndBelowTopics, writeAddPartitionsToTxnTopic, "v3AndBelowTopics");
  }
  if (version >= 3) writer.uvarint(0);
}

function writeAddPartitionsToTxnTransaction(
  writer: Writer,
  version: number,
  message: Encodable<AddPartitionsToTxnRequestAddPartitionsToTxnTransaction>,
): void {
  const transactionalId = message.transactionalId ?? "";
  writer.compactString(transactionalId, "transactionalId");
  const producerId = message.producerId ?? 0;
  writer.int64(producerId, "producerId");
  const producerEpoch = message.producerEpoch ?? 0;
  writer.int16(producerEpoch, "producerEpoch");
  const verifyOnly = message.verifyOnly ?? false;
  writer.bool(verifyOnly);
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeAddPartitionsToTxnTopic, "topics");
  writer.uvarint(0);
}

function writeAddPartitionsToTxnTopic(
  writer: Writer,
  version: number,
  message: Encodable<AddPartitionsToTxnRequestAddPartitionsToTxnTopic>,
): void {
  const name = message.name ?? "";
  if (version >= 3) writer.compactString(name, "name");
  else writer.string(name, "name");
  const partitions = message.partitions ?? [];
  if (version >= 3) {
    writer.compactArrayLength(partitions.length);
    writer.int32Elements(partitions, "partitions");
  } else {
    writer.arrayLength(partitions.length);
    writer.int32Elements(partitions, "partitions");
  }
  if (version >= 3) writer.uvarint(0);
}
