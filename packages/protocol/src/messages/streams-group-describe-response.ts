// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, readField, writeElements, writeField } from "../structs.ts";

export interface StreamsGroupDescribeResponse {
  throttleTimeMs: number;
  groups: StreamsGroupDescribeResponseDescribedGroup[];
}

export interface StreamsGroupDescribeResponseDescribedGroup {
  errorCode: number;
  errorMessage: string | null;
  groupId: string;
  groupState: string;
  groupEpoch: number;
  assignmentEpoch: number;
  topology: StreamsGroupDescribeResponseTopology | null;
  members: StreamsGroupDescribeResponseMember[];
  authorizedOperations: number;
  /** From version 1 on. */
  topologyDescription: StreamsGroupDescribeResponseTopologyDescription | null;
  /** From version 1 on. */
  topologyDescriptionStatus: number;
  /** From version 1 on. */
  assignorName: string | null;
}

export interface StreamsGroupDescribeResponseTopologyDescription {
  /** From version 1 on. */
  subtopologies: StreamsGroupDescribeResponseTopologyDescriptionSubtopology[];
  /** From version 1 on. */
  globalStores: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore[];
}

export interface StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  /** From version 1 on. */
  source: StreamsGroupDescribeResponseTopologyDescriptionNode;
  /** From version 1 on. */
  processor: StreamsGroupDescribeResponseTopologyDescriptionNode;
}

export interface StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  /** From version 1 on. */
  subtopologyId: string;
  /** From version 1 on. */
  nodes: StreamsGroupDescribeResponseTopologyDescriptionNode[];
}

export interface StreamsGroupDescribeResponseTopologyDescriptionNode {
  /** From version 1 on. */
  name: string;
  /** From version 1 on. */
  nodeType: number;
  /** From version 1 on. */
  sourceTopics: string[];
  /** From version 1 on. */
  sinkTopic: string | null;
  /** From version 1 on. */
  stores: string[];
  /** From version 1 on. */
  successors: string[];
}

export interface StreamsGroupDescribeResponseMember {
  memberId: string;
  memberEpoch: number;
  instanceId: string | null;
  rackId: string | null;
  clientId: string;
  clientHost: string;
  topologyEpoch: number;
  processId: string;
  userEndpoint: StreamsGroupDescribeResponseEndpoint | null;
  clientTags: StreamsGroupDescribeResponseKeyValue[];
  taskOffsets: StreamsGroupDescribeResponseTaskOffset[];
  taskEndOffsets: StreamsGroupDescribeResponseTaskOffset[];
  assignment: StreamsGroupDescribeResponseAssignment;
  targetAssignment: StreamsGroupDescribeResponseAssignment;
  isClassic: boolean;
}

export interface StreamsGroupDescribeResponseAssignment {
  activeTasks: StreamsGroupDescribeResponseTaskIds[];
  standbyTasks: StreamsGroupDescribeResponseTaskIds[];
  warmupTasks: StreamsGroupDescribeResponseTaskIds[];
}

export interface StreamsGroupDescribeResponseTaskIds {
  subtopologyId: string;
  partitions: number[];
}

export interface StreamsGroupDescribeResponseTaskOffset {
  subtopologyId: string;
  partition: number;
  offset: Int64;
}

export interface StreamsGroupDescribeResponseEndpoint {
  host: string;
  port: number;
}

export interface StreamsGroupDescribeResponseTopology {
  epoch: number;
  subtopologies: StreamsGroupDescribeResponseSubtopology[] | null;
}

export interface StreamsGroupDescribeResponseSubtopology {
  subtopologyId: string;
  sourceTopics: string[];
  repartitionSinkTopics: string[];
  stateChangelogTopics: StreamsGroupDescribeResponseTopicInfo[];
  repartitionSourceTopics: StreamsGroupDescribeResponseTopicInfo[];
}

export interface StreamsGroupDescribeResponseTopicInfo {
  name: string;
  partitions: number;
  replicationFactor: number;
  topicConfigs: StreamsGroupDescribeResponseKeyValue[];
}

export interface StreamsGroupDescribeResponseKeyValue {
  key: string;
  value: string;
}

export const streamsGroupDescribeResponse: MessageCodec<StreamsGroupDescribeResponse> = messageCodec({
  name: "StreamsGroupDescribeResponse",
  apiKey: 89,
  type: "response",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readStreamsGroupDescribeResponse,
  write: writeStreamsGroupDescribeResponse,
});

function readStreamsGroupDescribeResponse(reader: Reader, version: number): StreamsGroupDescribeResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const groupsLength = version >= 1 ? reader.compactArrayLength(23, "groups") : reader.compactArrayLength(20, "groups");
  const groups = readElements(reader, version, groupsLength, readDescribedGroup, "groups");
  reader.skipTaggedFields();
  return {
    throttleTimeMs,
    groups,
  };
}

function readDescribedGroup(reader: Reader, version: number): StreamsGroupDescribeResponseDescribedGroup {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const groupId = reader.compactString("groupId");
  const groupState = reader.compactString("groupState");
  const groupEpoch = reader.int32("groupEpoch");
  const assignmentEpoch = reader.int32("assignmentEpoch");
  const topology = (reader.int8("topology") < 0 ? null : readField(reader, version, readTopology, "topology"));
  const membersLength = reader.compactArrayLength(28, "members");
  const members = readElements(reader, version, membersLength, readMember, "members");
  const authorizedOperations = reader.int32("authorizedOperations");
  const topologyDescription =
    version >= 1 ? (reader.int8("topologyDescription") < 0 ? null : readField(reader, version, readTopologyDescription, "topologyDescription"))
    : null;
  const topologyDescriptionStatus = version >= 1 ? reader.int8("topologyDescriptionStatus") : 0;
  const assignorName = version >= 1 ? reader.compactNullableString("assignorName") : null;
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState,
    groupEpoch,
    assignmentEpoch,
    topology,
    members,
    authorizedOperations,
    topologyDescription,
    topologyDescriptionStatus,
    assignorName,
  };
}

function readTopology(reader: Reader, version: number): StreamsGroupDescribeResponseTopology {
  const epoch = reader.int32("epoch");
  const subtopologiesLength = reader.compactNullableArrayLength(6, "subtopologies");
  const subtopologies =
    subtopologiesLength < 0 ? null
    : readElements(reader, version, subtopologiesLength, readSubtopology, "subtopologies");
  reader.skipTaggedFields();
  return {
    epoch,
    subtopologies,
  };
}

function readSubtopology(reader: Reader, version: number): StreamsGroupDescribeResponseSubtopology {
  const subtopologyId = reader.compactString("subtopologyId");
  const sourceTopicsLength = reader.compactArrayLength(1, "sourceTopics");
  const sourceTopics = reader.compactStringElements(sourceTopicsLength, "sourceTopics");
  const repartitionSinkTopicsLength = reader.compactArrayLength(1, "repartitionSinkTopics");
  const repartitionSinkTopics = reader.compactStringElements(repartitionSinkTopicsLength, "repartitionSinkTopics");
  const stateChangelogTopicsLength = reader.compactArrayLength(9, "stateChangelogTopics");
  const stateChangelogTopics = readElements(reader, version, stateChangelogTopicsLength, readTopicInfo, "stateChangelogTopics");
  const repartitionSourceTopicsLength = reader.compactArrayLength(9, "repartitionSourceTopics");
  const repartitionSourceTopics = readElements(reader, version, repartitionSourceTopicsLength, readTopicInfo, "repartitionSourceTopics");
  reader.skipTaggedFields();
  return {
    subtopologyId,
    sourceTopics,
    repartitionSinkTopics,
    stateChangelogTopics,
    repartitionSourceTopics,
  };
}

function readTopicInfo(reader: Reader, version: number): StreamsGroupDescribeResponseTopicInfo {
  const name = reader.compactString("name");
  const partitions = reader.int32("partitions");
  const replicationFactor = reader.int16("replicationFactor");
  const topicConfigsLength = reader.compactArrayLength(3, "topicConfigs");
  const topicConfigs = readElements(reader, version, topicConfigsLength, readKeyValue, "topicConfigs");
  reader.skipTaggedFields();
  return {
    name,
    partitions,
    replicationFactor,
    topicConfigs,
  };
}

function readKeyValue(reader: Reader, _version: number): StreamsGroupDescribeResponseKeyValue {
  const key = reader.compactString("key");
  const value = reader.compactString("value");
  reader.skipTaggedFields();
  return {
    key,
    value,
  };
}

function readMember(reader: Reader, version: number): StreamsGroupDescribeResponseMember {
  const memberId = reader.compactString("memberId");
  const memberEpoch = reader.int32("memberEpoch");
  const instanceId = reader.compactNullableString("instanceId");
  const rackId = reader.compactNullableString("rackId");
  const clientId = reader.compactString("clientId");
  const clientHost = reader.compactString("clientHost");
  const topologyEpoch = reader.int32("topologyEpoch");
  const processId = reader.compactString("processId");
  const userEndpoint =
    (reader.int8("userEndpoint") < 0 ? null
    : readField(reader, version, readEndpoint, "userEndpoint"));
  const clientTagsLength = reader.compactArrayLength(3, "clientTags");
  const clientTags = readElements(reader, version, clientTagsLength, readKeyValue, "clientTags");
  const taskOffsetsLength = reader.compactArrayLength(14, "taskOffsets");
  const taskOffsets = readElements(reader, version, taskOffsetsLength, readTaskOffset, "taskOffsets");
  const taskEndOffsetsLength = reader.compactArrayLength(14, "taskEndOffsets");
  const taskEndOffsets = readElements(reader, version, taskEndOffsetsLength, readTaskOffset, "taskEndOffsets");
  const assignment = readField(reader, version, readAssignment, "assignment");
  const targetAssignment = readField(reader, version, readAssignment, "targetAssignment");
  const isClassic = reader.bool("isClassic");
  reader.skipTaggedFields();
  return {
    memberId,
    memberEpoch,
    instanceId,
    rackId,
    clientId,
    clientHost,
    topologyEpoch,
    processId,
    userEndpoint,
    clientTags,
    taskOffsets,
    taskEndOffsets,
    assignment,
    targetAssignment,
    isClassic,
  };
}

function readEndpoint(reader: Reader, _version: number): StreamsGroupDescribeResponseEndpoint {
  const host = reader.compactString("host");
  const port = reader.uint16("port");
  reader.skipTaggedFields();
  return {
    host,
    port,
  };
}

function readTaskOffset(reader: Reader, _version: number): StreamsGroupDescribeResponseTaskOffset {
  const subtopologyId = reader.compactString("subtopologyId");
  const partition = reader.int32("partition");
  const offset = reader.int64("offset");
  reader.skipTaggedFields();
  return {
    subtopologyId,
    partition,
    offset,
  };
}

function readAssignment(reader: Reader, version: number): StreamsGroupDescribeResponseAssignment {
  const activeTasksLength = reader.compactArrayLength(3, "activeTasks");
  const activeTasks = readElements(reader, version, activeTasksLength, readTaskIds, "activeTasks");
  const standbyTasksLength = reader.compactArrayLength(3, "standbyTasks");
  const standbyTasks = readElements(reader, version, standbyTasksLength, readTaskIds, "standbyTasks");
  const warmupTasksLength = reader.compactArrayLength(3, "warmupTasks");
  const warmupTasks = readElements(reader, version, warmupTasksLength, readTaskIds, "warmupTasks");
  reader.skipTaggedFields();
  return {
    activeTasks,
    standbyTasks,
    warmupTasks,
  };
}

function readTaskIds(reader: Reader, _version: number): StreamsGroupDescribeResponseTaskIds {
  const subtopologyId = reader.compactString("subtopologyId");
  const partitionsLength = reader.compactArrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  reader.skipTaggedFields();
  return {
    subtopologyId,
    partitions,
  };
}

function readTopologyDescription(reader: Reader, version: number): StreamsGroupDescribeResponseTopologyDescription {
  const subtopologiesLength = reader.compactArrayLength(3, "subtopologies");
  const subtopologies = readElements(reader, version, subtopologiesLength, readTopologyDescriptionSubtopology, "subtopologies");
  const globalStoresLength = reader.compactArrayLength(15, "globalStores");
  const globalStores = readElements(reader, version, globalStoresLength, readTopologyDescriptionGlobalStore, "globalStores");
  reader.skipTaggedFields();
  return {
    subtopologies,
    globalStores,
  };
}

function readTopologyDescriptionSubtopology(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  const subtopologyId = reader.compactString("subtopologyId");
  const nodesLength = reader.compactArrayLength(7, "nodes");
  const nodes = readElements(reader, version, nodesLength, readTopologyDescriptionNode, "nodes");
  reader.skipTaggedFields();
  return {
    subtopologyId,
    nodes,
  };
}

function readTopologyDescriptionNode(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseTopologyDescriptionNode {
  const name = reader.compactString("name");
  const nodeType = reader.int8("nodeType");
  const sourceTopicsLength = reader.compactArrayLength(1, "sourceTopics");
  const sourceTopics = reader.compactStringElements(sourceTopicsLength, "sourceTopics");
  const sinkTopic = reader.compactNullableString("sinkTopic");
  const storesLength = reader.compactArrayLength(1, "stores");
  const stores = reader.compactStringElements(storesLength, "stores");
  const successorsLength = reader.compactArrayLength(1, "successors");
  const successors = reader.compactStringElements(successorsLength, "successors");
  reader.skipTaggedFields();
  return {
    name,
    nodeType,
    sourceTopics,
    sinkTopic,
    stores,
    successors,
  };
}

function readTopologyDescriptionGlobalStore(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  const source = readField(reader, version, readTopologyDescriptionNode, "source");
  const processor = readField(reader, version, readTopologyDescriptionNode, "processor");
  reader.skipTaggedFields();
  return {
    source,
    processor,
  };
}

function writeStreamsGroupDescribeResponse(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponse>,
): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const groups = message.groups ?? [];
  writer.compactArrayLength(groups.length);
  writeElements(writer, version, groups, writeDescribedGroup, "groups");
  writer.uvarint(0);
}

function writeDescribedGroup(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseDescribedGroup>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const groupId = message.groupId ?? "";
  writer.compactString(groupId, "groupId");
  const groupState = message.groupState ?? "";
  writer.compactString(groupState, "groupState");
  const groupEpoch = message.groupEpoch ?? 0;
  writer.int32(groupEpoch, "groupEpoch");
  const assignmentEpoch = message.assignmentEpoch ?? 0;
  writer.int32(assignmentEpoch, "assignmentEpoch");
  const topology = message.topology ?? null;
  if (topology === null) writer.int8(-1);
  else {
    writer.int8(1);
    writeField(writer, version, topology, writeTopology, "topology");
  }
  const members = message.members ?? [];
  writer.compactArrayLength(members.length);
  writeElements(writer, version, members, writeMember, "members");
  const authorizedOperations = message.authorizedOperations ?? -2147483648;
  writer.int32(authorizedOperations, "authorizedOperations");
  const topologyDescription = message.topologyDescription ?? null;
  if (version >= 1) {
    if (topologyDescription === null) writer.int8(-1);
    else {
      writer.int8(1);
      writeField(writer, version, topologyDescription, writeTopologyDescription, "topologyDescription");
    }
  } else {
    if (topologyDescription !== null) throw fieldNotInVersionError("topologyDescription", version);
  }
  const topologyDescriptionStatus = message.topologyDescriptionStatus ?? 0;
  if (version >= 1) writer.int8(topologyDescriptionStatus, "topologyDescriptionStatus");
  else if (topologyDescriptionStatus !== 0) throw fieldNotInVersionError("topologyDescriptionStatus", version);
  const assignorName = message.assignorName ?? null;
  if (version >= 1) writer.compactNullableString(assignorName, "assignorName");
  writer.uvarint(0);
}

function writeTopology(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseTopology>,
): void {
  const epoch = message.epoch ?? 0;
  writer.int32(epoch, "epoch");
  const subtopologies = message.subtopologies ?? null;
  if (subtopologies === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(subtopologies.length);
    writeElements(writer, version, subtopologies, writeSubtopology, "subtopologies");
  }
  writer.uvarint(0);
}

function writeSubtopology(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseSubtopology>,
): void {
  const subtopologyId = message.subtopologyId ?? "";
  writer.compactString(subtopologyId, "subtopologyId");
  const sourceTopics = message.sourceTopics ?? [];
  writer.compactArrayLength(sourceTopics.length);
  writer.compactStringElements(sourceTopics, "sourceTopics");
  const repartitionSinkTopics = message.repartitionSinkTopics ?? [];
  writer.compactArrayLength(repartitionSinkTopics.length);
  writer.compactStringElements(repartitionSinkTopics, "repartitionSinkTopics");
  const stateChangelogTopics = message.stateChangelogTopics ?? [];
  writer.compactArrayLength(stateChangelogTopics.length);
  writeElements(writer, version, stateChangelogTopics, writeTopicInfo, "stateChangelogTopics");
  const repartitionSourceTopics = message.repartitionSourceTopics ?? [];
  writer.compactArrayLength(repartitionSourceTopics.length);
  writeElements(writer, version, repartitionSourceTopics, writeTopicInfo, "repartitionSourceTopics");
  writer.uvarint(0);
}

function writeTopicInfo(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseTopicInfo>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const partitions = message.partitions ?? 0;
  writer.int32(partitions, "partitions");
  const replicationFactor = message.replicationFactor ?? 0;
  writer.int16(replicationFactor, "replicationFactor");
  const topicConfigs = message.topicConfigs ?? [];
  writer.compactArrayLength(topicConfigs.length);
  writeElements(writer, version, topicConfigs, writeKeyValue, "topicConfigs");
  writer.uvarint(0);
}

function writeKeyValue(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupDescribeResponseKeyValue>,
): void {
  const key = message.key ?? "";
  writer.compactString(key, "key");
  const value = message.value ?? "";
  writer.compactString(value, "value");
  writer.uvarint(0);
}

function writeMember(writer: Writer, version: number, message: Encodable<StreamsGroupDescribeResponseMember>): void {
  const memberId = message.memberId ?? "";
  writer.compactString(memberId, "memberId");
  const memberEpoch = message.memberEpoch ?? 0;
  writer.int32(memberEpoch, "memberEpoch");
  const instanceId = message.instanceId ?? null;
  writer.compactNullableString(instanceId, "instanceId");
  const rackId = message.rackId ?? null;
  writer.compactNullableString(rackId, "rackId");
  const clientId = message.clientId ?? "";
  writer.compactString(clientId, "clientId");
  const clientHost = message.clientHost ?? "";
  writer.compactString(clientHost, "clientHost");
  const topologyEpoch = message.topologyEpoch ?? 0;
  writer.int32(topologyEpoch, "topologyEpoch");
  const processId = message.processId ?? "";
  writer.compactString(processId, "processId");
  const userEndpoint = message.userEndpoint ?? null;
  if (userEndpoint === null) writer.int8(-1);
  else {
    writer.int8(1);
    writeField(writer, version, userEndpoint, writeEndpoint, "userEndpoint");
  }
  const clientTags = message.clientTags ?? [];
  writer.compactArrayLength(clientTags.length);
  writeElements(writer, version, clientTags, writeKeyValue, "clientTags");
  const taskOffsets = message.taskOffsets ?? [];
  writer.compactArrayLength(taskOffsets.length);
  writeElements(writer, version, taskOffsets, writeTaskOffset, "taskOffsets");
  const taskEndOffsets = message.taskEndOffsets ?? [];
  writer.compactArrayLength(taskEndOffsets.length);
  writeElements(writer, version, taskEndOffsets, writeTaskOffset, "taskEndOffsets");
  const assignment = message.assignment ?? {};
  writeField(writer, version, assignment, writeAssignment, "assignment");
  const targetAssignment = message.targetAssignment ?? {};
  writeField(writer, version, targetAssignment, writeAssignment, "targetAssignment");
  const isClassic = message.isClassic ?? false;
  writer.bool(isClassic);
  writer.uvarint(0);
}

function writeEndpoint(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupDescribeResponseEndpoint>,
): void {
  const host = message.host ?? "";
  writer.compactString(host, "host");
  const port = message.port ?? 0;
  writer.uint16(port, "port");
  writer.uvarint(0);
}

function writeTaskOffset(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupDescribeResponseTaskOffset>,
): void {
  const subtopologyId = message.subtopologyId ?? "";
  writer.compactString(subtopologyId, "subtopologyId");
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const offset = message.offset ?? 0;
  writer.int64(offset, "offset");
  writer.uvarint(0);
}

function writeAssignment(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseAssignment>,
): void {
  const activeTasks = message.activeTasks ?? [];
  writer.compactArrayLength(activeTasks.length);
  writeElements(writer, version, activeTasks, writeTaskIds, "activeTasks");
  const standbyTasks = message.standbyTasks ?? [];
  writer.compactArrayLength(standbyTasks.length);
  writeElements(writer, version, standbyTasks, writeTaskIds, "standbyTasks");
  const warmupTasks = message.warmupTasks ?? [];
  writer.compactArrayLength(warmupTasks.length);
  writeElements(writer, version, warmupTasks, writeTaskIds, "warmupTasks");
  writer.uvarint(0);
}

function writeTaskIds(writer: Writer, _version: number, message: Encodable<StreamsGroupDescribeResponseTaskIds>): void {
  const subtopologyId = message.subtopologyId ?? "";
  writer.compactString(subtopologyId, "subtopologyId");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writer.int32Elements(partitions, "partitions");
  writer.uvarint(0);
}

function writeTopologyDescription(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseTopologyDescription>,
): void {
  const subtopologies = message.subtopologies ?? [];
  writer.compactArrayLength(subtopologies.length);
  writeElements(writer, version, subtopologies, writeTopologyDescriptionSubtopology, "subtopologies");
  const globalStores = message.globalStores ?? [];
  writer.compactArrayLength(globalStores.length);
  writeElements(writer, version, globalStores, writeTopologyDescriptionGlobalStore, "globalStores");
  writer.uvarint(0);
}

function writeTopologyDescriptionSubtopology(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseTopologyDescriptionSubtopology>,
): void {
  const subtopologyId = message.subtopologyId ?? "";
  writer.compactString(subtopologyId, "subtopologyId");
  const nodes = message.nodes ?? [];
  writer.compactArrayLength(nodes.length);
  writeElements(writer, version, nodes, writeTopologyDescriptionNode, "nodes");
  writer.uvarint(0);
}

function writeTopologyDescriptionNode(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupDescribeResponseTopologyDescriptionNode>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const nodeType = message.nodeType ?? 0;
  writer.int8(nodeType, "nodeType");
  const sourceTopics = message.sourceTopics ?? [];
  writer.compactArrayLength(sourceTopics.length);
  writer.compactStringElements(sourceTopics, "sourceTopics");
  const sinkTopic = message.sinkTopic ?? null;
  writer.compactNullableString(sinkTopic, "sinkTopic");
  const stores = message.stores ?? [];
  writer.compactArrayLength(stores.length);
  writer.compactStringElements(stores, "stores");
  const successors = message.successors ?? [];
  writer.compactArrayLength(successors.length);
  writer.compactStringElements(successors, "successors");
  writer.uvarint(0);
}

function writeTopologyDescriptionGlobalStore(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupDescribeResponseTopologyDescriptionGlobalStore>,
): void {
  const source = message.source ?? {};
  writeField(writer, version, source, writeTopologyDescriptionNode, "source");
  const processor = message.processor ?? {};
  writeField(writer, version, processor, writeTopologyDescriptionNode, "processor");
  writer.uvarint(0);
}
