/** Consumer groups as transcripts (`testdata/*.txt`; runtime/test-bed.ts describes the format). */
import assert from "node:assert";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { MessageCodec } from "@samsa/protocol";
import {
  type ConsumerGroupDescribeRequest,
  consumerGroupDescribeRequest,
} from "@samsa/protocol/messages/consumer-group-describe-request";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { classicGroupHeartbeat as classicHeartbeat } from "../classic-protocol/heartbeat.ts";
import { joinGroup } from "../classic-protocol/join-group.ts";
import { leaveGroup } from "../classic-protocol/leave-group.ts";
import { syncGroup } from "../classic-protocol/sync-group.ts";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { CoordinatorTestBed, type TranscriptOperation } from "../runtime/test-bed.ts";
import { consumerGroupDescribe } from "./consumer-group-describe.ts";
import { consumerGroupHeartbeat } from "./consumer-group-heartbeat.ts";

type Operation<Request> = CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, unknown>;

function transcript<Request>(request: MessageCodec<Request>, operation: Operation<Request>) {
  return { operation, request } as unknown as TranscriptOperation<GroupCoordinatorState, GroupRecord>;
}

const describeFirst: Operation<ConsumerGroupDescribeRequest> = {
  handle: (state, { groupIds: [groupId = ""] }, context) => consumerGroupDescribe.handle(state, groupId, context),
  refuse: ({ groupIds: [groupId = ""] }, error, context) => consumerGroupDescribe.refuse(groupId, error, context),
};

const operations = {
  JoinGroup: transcript(joinGroupRequest, joinGroup),
  SyncGroup: transcript(syncGroupRequest, syncGroup),
  Heartbeat: transcript(heartbeatRequest, classicHeartbeat),
  LeaveGroup: transcript(leaveGroupRequest, leaveGroup),
  heartbeat: transcript(consumerGroupHeartbeatRequest, consumerGroupHeartbeat),
  describe: transcript(consumerGroupDescribeRequest, describeFirst),
};

const defaults: GroupSettings = {
  initialRebalanceDelayMs: 0,
  classicMembersMax: 100,
  offsetMetadataBytesMax: 4096,
  offsetsRetentionMs: 604_800_000,
  offsetsRetentionCheckIntervalMs: 600_000,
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
  consumerGroup: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
};

function bed(): CoordinatorTestBed<GroupCoordinatorState, GroupRecord> {
  let settings = defaults;
  return new CoordinatorTestBed<GroupCoordinatorState, GroupRecord>({
    serde: groupRecordSerde,
    createState: (services) => new GroupCoordinatorState(services, () => settings),
    operations,
    commands: {
      settings: (changed: Partial<GroupSettings>) => {
        settings = { ...settings, ...changed };
      },
    },
  });
}

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`consumer groups match the transcript: ${name.replace(".txt", "").replaceAll("-", " ")}`, async () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const played = await bed().play(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, played);
    else assert.equal(played, recorded);
  });
}
