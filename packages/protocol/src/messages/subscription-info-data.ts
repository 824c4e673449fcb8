// Generated from facts/streams.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

const emptyBuffer = Buffer.alloc(0);

export interface SubscriptionInfoData {
  version: number;
  /** From version 3 on. */
  latestSupportedVersion: number;
  processId: string;
  /** Up to version 6. */
  prevTasks: SubscriptionInfoDataTaskId[];
  /** Up to version 6. */
  standbyTasks: SubscriptionInfoDataTaskId[];
  /** From version 2 on. */
  userEndPoint: Buffer;
  /** From version 7 on. */
  taskOffsetSums: SubscriptionInfoDataTaskOffsetSum[];
  /** From version 8 on. */
  uniqueField: number;
  /** From version 9 on. */
  errorCode: number;
  /** From version 11 on. */
  clientTags: SubscriptionInfoDataClientTag[];
}

export interface SubscriptionInfoDataClientTag {
  /** From version 11 on. */
  key: Buffer;
  /** From version 11 on. */
  value: Buffer;
}

export interface SubscriptionInfoDataTaskOffsetSum {
  /** From version 7 on. */
  topicGroupId: number;
  /** From version 10 on. */
  partition: number;
  /** From version 10 on. */
  offsetSum: Int64;
  /** From version 10 on. */
  namedTopology: string | null;
  /** Versions 7 to 9. */
  partitionToOffsetSum: SubscriptionInfoDataPartitionToOffsetSum[];
}

export interface SubscriptionInfoDataPartitionToOffsetSum {
  /** Versions 7 to 9. */
  partition: number;
  /** Versions 7 to 9. */
  offsetSum: Int64;
}

export interface SubscriptionInfoDataTaskId {
  /** Up to version 6. */
  topicGroupId: number;
  /** Up to version 6. */
  partition: number;
}

export const subscriptionInfoData: MessageCodec<SubscriptionInfoData> = messageCodec({
  name: "SubscriptionInfoData",
  apiKey: -1,
  type: "data",
  lowestVersion: 1,
  highestVersion: 11,
  flexibleFrom: Number.POSITIVE_INFINITY,
  read: readSubscriptionInfoData,
  write: writeSubscriptionInfoData,
});

function readSubscriptionInfoData(reader: Reader, version: number): SubscriptionInfoData {
  const versionField = reader.int32("version");
  const latestSupportedVersion = version >= 3 ? reader.int32("latestSupportedVersion") : -1;
  const processId = reader.uuid("processId");
  const prevTasksLength = version >= 7 ? 0 : reader.arrayLength(8, "prevTasks");
  const prevTasks = readElements(reader, version, prevTasksLength, readTaskId, "prevTasks");
  const standbyTasksLength = version >= 7 ? 0 : reader.arrayLength(8, "standbyTasks");
  const standbyTasks = readElements(reader, version, standbyTasksLength, readTaskId, "standbyTasks");
  const userEndPoint = version >= 2 ? reader.bytes("userEndPoint") : emptyBuffer;
  const taskOffsetSumsLength =
    version >= 10 ? reader.arrayLength(18, "taskOffsetSums")
    : version >= 7 ? reader.arrayLength(8, "taskOffsetSums")
    : 0;
  const taskOffsetSums = readElements(reader, version, taskOffsetSumsLength, readTaskOffsetSum, "taskOffsetSums");
  const uniqueField = version >= 8 ? reader.int8("uniqueField") : 0;
  const errorCode = version >= 9 ? reader.int32("errorCode") : 0;
  const clientTagsLength = version >= 11 ? reader.arrayLength(8, "clientTags") : 0;
  const clientTags = readElements(reader, version, clientTagsLength, readClientTag, "clientTags");
  return {
    version: versionField,
    latestSupportedVersion,
    processId,
    prevTasks,
    standbyTasks,
    userEndPoint,
    taskOffsetSums,
    uniqueField,
    errorCode,
    clientTags,
  };
}

function readTaskId(reader: Reader, _version: number): SubscriptionInfoDataTaskId {
  const topicGroupId = reader.int32("topicGroupId");
  const partition = reader.int32("partition");
  return {
    topicGroupId,
    partition,
  };
}

function readTaskOffsetSum(reader: Reader, version: number): SubscriptionInfoDataTaskOffsetSum {
  const topicGroupId = reader.int32("topicGroupId");
  const partition = version >= 10 ? reader.int32("partition") : 0;
  const offsetSum = version >= 10 ? reader.int64("offsetSum") : 0;
  const namedTopology = version >= 10 ? reader.nullableString("namedTopology") : "";
  const partitionToOffsetSumLength = version >= 10 ? 0 : reader.arrayLength(12, "partitionToOffsetSum");
  const partitionToOffsetSum = readElements(reader, version, partitionToOffsetSumLength, readPartitionToOffsetSum, "partitionToOffsetSum");
  return {
    topicGroupId,
    partition,
    offsetSum,
    namedTopology,
    partitionToOffsetSum,
  };
}

function readPartitionToOffsetSum(reader: Reader, _version: number): SubscriptionInfoDataPartitionToOffsetSum {
  const partition = reader.int32("partition");
  const offsetSum = reader.int64("offsetSum");
  return {
    partition,
    offsetSum,
  };
}

function readClientTag(reader: Reader, _version: number): SubscriptionInfoDataClientTag {
  const key = reader.bytes("key");
  const value = reader.bytes("value");
  return {
    key,
    value,
  };
}

function writeSubscriptionInfoData(writer: Writer, version: number, message: Encodable<SubscriptionInfoData>): void {
  const versionField = message.version ?? 0;
  writer.int32(versionField, "version");
  const latestSupportedVersion = message.latestSupportedVersion ?? -1;
  if (version >= 3) writer.int32(latestSupportedVersion, "latestSupportedVersion");
  else if (latestSupportedVersion !== -1) throw fieldNotInVersionError("latestSupportedVersion", version);
  const processId = message.processId ?? zeroUuid;
  writer.uuid(processId, "processId");
  const prevTasks = message.prevTasks ?? [];
  if (version >= 7) {
    if (prevTasks.length !== 0) throw fieldNotInVersionError("prevTasks", version);
  } else {
    writer.arrayLength(prevTasks.length);
    writeElements(writer, version, prevTasks, writeTaskId, "prevTasks");
  }
  const standbyTasks = message.standbyTasks ?? [];
  if (version >= 7) {
    if (standbyTasks.length !== 0) throw fieldNotInVersionError("standbyTasks", version);
  } else {
    writer.arrayLength(standbyTasks.length);
    writeElements(writer, version, standbyTasks, writeTaskId, "standbyTasks");
  }
  const userEndPoint = message.userEndPoint ?? emptyBuffer;
  if (version >= 2) writer.bytes(userEndPoint, "userEndPoint");
  else if (userEndPoint.length !== 0) throw fieldNotInVersionError("userEndPoint", version);
  const taskOffsetSums = message.taskOffsetSums ?? [];
  if (version >= 7) {
    writer.arrayLength(taskOffsetSums.length);
    writeElements(writer, version, taskOffsetSums, writeTaskOffsetSum, "taskOffsetSums");
  } else {
    if (taskOffsetSums.length !== 0) throw fieldNotInVersionError("taskOffsetSums", version);
  }
  const uniqueField = message.uniqueField ?? 0;
  if (version >= 8) writer.int8(uniqueField, "uniqueField");
  else if (uniqueField !== 0) throw fieldNotInVersionError("uniqueField", version);
  const errorCode = message.errorCode ?? 0;
  if (version >= 9) writer.int32(errorCode, "errorCode");
  else if (errorCode !== 0) throw fieldNotInVersionError("errorCode", version);
  const clientTags = message.clientTags ?? [];
  if (version >= 11) {
    writer.arrayLength(clientTags.length);
    writeElements(writer, version, clientTags, writeClientTag, "clientTags");
  } else {
    if (clientTags.length !== 0) throw fieldNotInVersionError("clientTags", version);
  }
}

function writeTaskId(writer: Writer, _version: number, message: Encodable<SubscriptionInfoDataTaskId>): void {
  const topicGroupId = message.topicGroupId ?? 0;
  writer.int32(topicGroupId, "topicGroupId");
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
}

function writeTaskOffsetSum(
  writer: Writer,
  version: number,
  message: Encodable<SubscriptionInfoDataTaskOffsetSum>,
): void {
  const topicGroupId = message.topicGroupId ?? 0;
  writer.int32(topicGroupId, "topicGroupId");
  const partition = message.partition ?? 0;
  if (version >= 10) writer.int32(partition, "partition");
  else if (partition !== 0) throw fieldNotInVersionError("partition", version);
  const offsetSum = message.offsetSum ?? 0;
  if (version >= 10) writer.int64(offsetSum, "offsetSum");
  else if (offsetSum != 0) throw fieldNotInVersionError("offsetSum", version);
  const namedTopology = message.namedTopology === undefined ? "" : message.namedTopology;
  if (version >= 10) writer.nullableString(namedTopology, "namedTopology");
  else if (namedTopology !== "") throw fieldNotInVersionError("namedTopology", version);
  const partitionToOffsetSum = message.partitionToOffsetSum ?? [];
  if (version >= 10) {
    if (partitionToOffsetSum.length !== 0) throw fieldNotInVersionError("partitionToOffsetSum", version);
  } else {
    writer.arrayLength(partitionToOffsetSum.length);
    writeElements(writer, version, partitionToOffsetSum, writePartitionToOffsetSum, "partitionToOffsetSum");
  }
}

function writePartitionToOffsetSum(
  writer: Writer,
  _version: number,
  message: Encodable<SubscriptionInfoDataPartitionToOffsetSum>,
): void {
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const offsetSum = message.offsetSum ?? 0;
  writer.int64(offsetSum, "offsetSum");
}

function writeClientTag(writer: Writer, _version: number, message: Encodable<SubscriptionInfoDataClientTag>): void {
  const key = message.key ?? emptyBuffer;
  writer.bytes(key, "key");
  const value = message.value ?? emptyBuffer;
  writer.bytes(value, "value");
}
