/** Describes the requests that change partitions or the offsets of groups: one change for each topic and result. */

import type { Encodable } from "@samsa/protocol";
import type { AlterPartitionReassignmentsRequest } from "@samsa/protocol/messages/alter-partition-reassignments-request";
import type { AlterPartitionReassignmentsResponse } from "@samsa/protocol/messages/alter-partition-reassignments-response";
import type { AlterReplicaLogDirsRequest } from "@samsa/protocol/messages/alter-replica-log-dirs-request";
import type { AlterReplicaLogDirsResponse } from "@samsa/protocol/messages/alter-replica-log-dirs-response";
import type { AlterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import type { AlterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import type { DeleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import type { DeleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import type { DeleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import type { DeleteShareGroupOffsetsRequest } from "@samsa/protocol/messages/delete-share-group-offsets-request";
import type { DeleteShareGroupOffsetsResponse } from "@samsa/protocol/messages/delete-share-group-offsets-response";
import type { ElectLeadersRequest } from "@samsa/protocol/messages/elect-leaders-request";
import type { ElectLeadersResponse } from "@samsa/protocol/messages/elect-leaders-response";
import type { OffsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import type { OffsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import type { OffsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import type { OffsetDeleteResponse } from "@samsa/protocol/messages/offset-delete-response";
import { printable } from "../authorization/printable.ts";
import type { RequestedChange } from "./audit-trail.ts";
import type { ChangeContext, ChangeDescribers, ItemResult } from "./describe-changes.ts";

/** A topic in a request or a response. APIs differ in the field that identifies it. */
interface Topic<Partition> {
  readonly name?: string | undefined;
  readonly topicName?: string | undefined;
  readonly topicId?: string | undefined;
  readonly partitions?: readonly (Partition & { readonly partitionIndex?: number | undefined })[] | undefined;
}

interface PartitionChange extends RequestedChange {
  readonly topic: string;
  readonly values: readonly (readonly [partition: number, value: unknown])[];
}

const repartitionTopics = /-(repartition|subscription-(registration|response)-topic)$/;

export const partitionChanges: ChangeDescribers = {
  DELETE_RECORDS: (request: DeleteRecordsRequest, response: Encodable<DeleteRecordsResponse>, context) =>
    describePartitions(request, response.topics, ({ offset }) => offset, context).filter(
      ({ topic }) => !isPurgedByItsReader(topic, context),
    ),
  OFFSET_COMMIT(request: OffsetCommitRequest, response: Encodable<OffsetCommitResponse>, context) {
    if (request.generationIdOrMemberEpoch >= 0) return [];
    return describePartitions(request, response.topics, ({ committedOffset }) => committedOffset, context).filter(
      (change) => !mergeIfRepeated("OffsetCommit", change, context),
    );
  },
  OFFSET_DELETE: (request: OffsetDeleteRequest, response: Encodable<OffsetDeleteResponse>, context) =>
    describePartitions(request, response.errorCode || response.topics, () => "none", context),
  ALTER_SHARE_GROUP_OFFSETS: (
    request: AlterShareGroupOffsetsRequest,
    response: Encodable<AlterShareGroupOffsetsResponse>,
    context,
  ) =>
    describePartitions(
      request,
      response.errorCode || response.responses,
      ({ startOffset }) => startOffset,
      context,
    ).filter((change) => !mergeIfRepeated("AlterShareGroupOffsets", change, context)),
  DELETE_SHARE_GROUP_OFFSETS(
    request: DeleteShareGroupOffsetsRequest,
    response: Encodable<DeleteShareGroupOffsetsResponse>,
  ) {
    const subject = `group:${request.groupId}`;
    if (response.errorCode) return [{ subject, code: response.errorCode }];
    return (response.responses ?? []).map(({ topicName = "", errorCode: code }) => ({
      subject,
      code,
      details: topicName,
    }));
  },
  DELETE_GROUPS: (_, { results = [] }: Encodable<DeleteGroupsResponse>) =>
    results.map(({ groupId, errorCode: code }) => ({ subject: `group:${groupId}`, code })),
  ALTER_PARTITION_REASSIGNMENTS: (
    request: AlterPartitionReassignmentsRequest,
    response: Encodable<AlterPartitionReassignmentsResponse>,
    context,
  ) =>
    describePartitions(
      request,
      response.errorCode || response.responses,
      ({ replicas }) => replicas ?? "cancel",
      context,
    ),
  ALTER_REPLICA_LOG_DIRS(
    request: AlterReplicaLogDirsRequest,
    response: Encodable<AlterReplicaLogDirsResponse>,
    context,
  ) {
    const topics = request.dirs.flatMap(({ path, topics: moved }) =>
      moved.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, path })),
      })),
    );
    return describePartitions({ topics }, response.results, ({ path }) => path, context);
  },
  ELECT_LEADERS(request: ElectLeadersRequest, response: Encodable<ElectLeadersResponse>, context) {
    if (response.errorCode) return [{ subject: "cluster", code: response.errorCode }];
    const topics = (response.replicaElectionResults ?? []).map(({ topic: name, partitionResult = [] }) => ({
      name,
      partitions: partitionResult.map(({ partitionId: partitionIndex, errorCode }) => ({ partitionIndex, errorCode })),
    }));
    return describePartitions(
      { topics },
      topics,
      () => (request.electionType === 0 ? "preferred" : "unclean"),
      context,
    );
  },
};

/** `results`: the topics of the response, or its error code for all. */
function describePartitions<Partition>(
  { groupId, topics }: { readonly groupId?: string; readonly topics: readonly Topic<Partition>[] },
  results: readonly Topic<ItemResult>[] | number | undefined,
  requestedValue: (partition: Partition) => unknown,
  { image }: ChangeContext,
): PartitionChange[] {
  const nameOf = ({ name, topicName, topicId = "" }: Topic<unknown>): string =>
    printable(name || topicName || image.topics.topicById(topicId)?.name || topicId);
  const codes = new Map<string, number | undefined>();
  for (const topic of typeof results === "object" ? results : [])
    for (const { partitionIndex, errorCode } of topic.partitions ?? [])
      codes.set(`${nameOf(topic)}-${partitionIndex}`, errorCode);
  return topics.flatMap((requested) => {
    const topic = nameOf(requested);
    const all = (requested.partitions ?? []).map((each) => [each.partitionIndex ?? 0, requestedValue(each)] as const);
    const byCode = Map.groupBy(all, ([index]) =>
      typeof results === "number" ? results : codes.get(`${topic}-${index}`),
    );
    const subject = groupId === undefined ? `topic:${topic}` : `group:${groupId}`;
    return Array.from(byCode, ([code, values]) => {
      return { subject, code, details: formatValues(topic, values), topic, values };
    });
  });
}

function formatValues(topic: string, values: PartitionChange["values"]): string {
  return values.map(([index, value]) => `${topic}-${index}=${value}`).join(", ");
}

/** Streams applications and queues delete what they have read from these topics all the time. */
function isPurgedByItsReader(topic: string, { image: { topics } }: ChangeContext): boolean {
  const [, queue] = /^(.+)\.(?:delayed|scheduler|scheduler\.ready)$/.exec(topic) ?? [];
  return queue === undefined ? repartitionTopics.test(topic) : topics.topic(`${queue}.dead`) !== undefined;
}

function mergeIfRepeated(
  operation: string,
  { subject: group, topic, code, values }: PartitionChange,
  { connection: { listenerName, id, principal, remoteAddress }, services: { audit } }: ChangeContext,
): boolean {
  const subject = printable(group);
  const offsets = new Map(values.map(([partition, offset]) => [partition, Number(offset)]));
  return audit.repeatedCommits.merge(
    `${listenerName} ${id} ${operation} ${code} ${topic} ${subject}`,
    offsets,
    (last, count) =>
      audit.recordRequest({ principal, remoteAddress }, operation, [
        { subject, code, details: `${formatValues(topic, [...last])}, repeated=${count}` },
      ]),
  );
}
