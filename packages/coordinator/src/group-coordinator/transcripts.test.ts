/**
 * Groups and their offsets as transcripts: `testdata/*.txt` here and in two other folders; runtime/test-bed.ts
 * describes the format.
 */
import assert from "node:assert";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { zeroUuid } from "@samsa/protocol";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import { type OffsetFetchRequest, offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { txnOffsetCommitRequest } from "@samsa/protocol/messages/txn-offset-commit-request";
import { classicGroupHeartbeat } from "../classic-protocol/heartbeat.ts";
import { joinGroup } from "../classic-protocol/join-group.ts";
import { leaveGroup } from "../classic-protocol/leave-group.ts";
import { syncGroup } from "../classic-protocol/sync-group.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { offsetCommit } from "../offsets/offset-commit.ts";
import { offsetDelete } from "../offsets/offset-delete.ts";
import { offsetFetch } from "../offsets/offset-fetch.ts";
import { txnOffsetCommit } from "../offsets/txn-offset-commit.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { CoordinatorTestBed, type TranscriptOperation } from "../runtime/test-bed.ts";
import { deleteGroup } from "./delete-group.ts";
import { describeGroup } from "./describe-group.ts";
import { GroupCoordinatorState } from "./group-state.ts";
import { listGroups } from "./list-groups.ts";

const operations: { readonly [name: string]: TranscriptOperation<GroupCoordinatorState, GroupRecord> } = {
  JoinGroup: { operation: joinGroup, request: joinGroupRequest },
  SyncGroup: { operation: syncGroup, request: syncGroupRequest },
  Heartbeat: { operation: classicGroupHeartbeat, request: heartbeatRequest },
  LeaveGroup: { operation: leaveGroup, request: leaveGroupRequest },
  ListGroups: { operation: listGroups, request: listGroupsRequest },
  OffsetDelete: { operation: of(offsetDelete, withTopicIds), request: offsetDeleteRequest },
  OffsetCommit: { operation: offsetCommit, request: offsetCommitRequest, version: 9 },
  TxnOffsetCommit: { operation: of(txnOffsetCommit, withTopicIds), request: txnOffsetCommitRequest, version: 5 },
  OffsetFetch: { operation: of(offsetFetch, ofOneGroup), request: offsetFetchRequest, version: 7 },
  DescribeGroups: { operation: of(describeGroup, ({ groups }) => groups[0]), request: describeGroupsRequest },
  DeleteGroups: { operation: of(deleteGroup, ({ groupsNames }) => groupsNames[0]), request: deleteGroupsRequest },
};

const settings: GroupSettings = {
  initialRebalanceDelayMs: 3_000,
  classicMembersMax: 3,
  offsetMetadataBytesMax: 10,
  offsetsRetentionMs: 100_000,
  offsetsRetentionCheckIntervalMs: 10_000,
  consumerMembersMax: 3,
  consumerAssignors: ["uniform", "range"],
  migrationPolicy: "bidirectional",
  regexRefreshIntervalMs: 600_000,
  streamsMembersMax: 3,
  shareMembersMax: 3,
  shareInitializeRetryMs: 30_000,
  shareGroup: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
  streamsGroup: () => ({
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5000,
    assignmentIntervalMs: 1000,
    initialRebalanceDelayMs: 0,
    standbyReplicas: 0,
    taskOffsetIntervalMs: 60_000,
    acceptableRecoveryLag: 10_000,
  }),
  consumerGroup: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5_000, assignmentIntervalMs: 1_000 }),
};

for (const path of globSync(
  join(import.meta.dirname, "../{group-coordinator,offsets,classic-protocol}/testdata/*.txt"),
).sort()) {
  test(`the group coordinator matches the transcript: ${basename(path, ".txt").replaceAll("-", " ")}`, async () => {
    const recorded = readFileSync(path, "utf8");
    const createState = (services: GroupCoordinatorState["services"]) =>
      new GroupCoordinatorState(services, () => settings);
    const played = await new CoordinatorTestBed({ serde: groupRecordSerde, createState, operations }).play(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, played);
    else assert.equal(played, recorded);
  });
}

/** Adapts an operation whose request has fewer or more fields than the API's request. */
function of<Request, Response>(
  operation: CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, Response>,
  part: (request: never) => Request | undefined,
): CoordinatorOperation<GroupCoordinatorState, GroupRecord, never, Response> {
  return {
    handle: (state, request, context) => operation.handle(state, part(request) as Request, context),
    refuse: (request, error, context) => operation.refuse(part(request) as Request, error, context),
  };
}

function withTopicIds<Request extends { readonly topics: readonly object[] }>(request: Request) {
  return { ...request, topics: request.topics.map((topic) => ({ topicId: zeroUuid, ...topic })) };
}

function ofOneGroup({ groupId, topics, requireStable }: OffsetFetchRequest) {
  const named = topics?.map((topic) => ({ topicId: zeroUuid, ...topic })) ?? null;
  return { groupId, topics: named, requireStable, memberId: null, memberEpoch: -1 };
}
