/** Streams groups as transcripts (`testdata/*.txt`; runtime/test-bed.ts describes the format). */
import assert from "node:assert";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { MessageCodec } from "@samsa/protocol";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import {
  type StreamsGroupDescribeRequest,
  streamsGroupDescribeRequest,
} from "@samsa/protocol/messages/streams-group-describe-request";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { joinGroup } from "../classic-protocol/join-group.ts";
import { leaveGroup } from "../classic-protocol/leave-group.ts";
import { consumerGroupHeartbeat } from "../consumer-groups/consumer-group-heartbeat.ts";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings, StreamsGroupSettings } from "../groups/group-settings.ts";
import { offsetCommit } from "../offsets/offset-commit.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { CoordinatorTestBed, type TranscriptOperation } from "../runtime/test-bed.ts";
import { streamsGroupDescribe } from "./streams-group-describe.ts";
import { streamsGroupHeartbeat } from "./streams-group-heartbeat.ts";

type Operation<Request> = CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, unknown>;

function transcript<Request>(request: MessageCodec<Request>, operation: Operation<Request>) {
  return { operation, request } as unknown as TranscriptOperation<GroupCoordinatorState, GroupRecord>;
}

const describeFirst: Operation<StreamsGroupDescribeRequest> = {
  handle: (state, { groupIds: [groupId = ""] }, context) => streamsGroupDescribe.handle(state, groupId, context),
  refuse: ({ groupIds: [groupId = ""] }, error, context) => streamsGroupDescribe.refuse(groupId, error, context),
};

const operations = {
  JoinGroup: transcript(joinGroupRequest, joinGroup),
  LeaveGroup: transcript(leaveGroupRequest, leaveGroup),
  ConsumerGroupHeartbeat: transcript(consumerGroupHeartbeatRequest, consumerGroupHeartbeat),
  OffsetCommit: transcript(offsetCommitRequest, offsetCommit as unknown as Operation<unknown>),
  heartbeat: transcript(streamsGroupHeartbeatRequest, streamsGroupHeartbeat),
  describe: transcript(streamsGroupDescribeRequest, describeFirst),
};

const defaults: StreamsGroupSettings = {
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 1000,
  initialRebalanceDelayMs: 0,
  standbyReplicas: 0,
  taskOffsetIntervalMs: 60_000,
  acceptableRecoveryLag: 10_000,
};

function bed(): CoordinatorTestBed<GroupCoordinatorState, GroupRecord> {
  let group = defaults;
  const settings = {
    initialRebalanceDelayMs: 0,
    classicMembersMax: 100,
    offsetMetadataBytesMax: 4096,
    offsetsRetentionMs: 604_800_000,
    offsetsRetentionCheckIntervalMs: 600_000,
    consumerAssignors: ["uniform"],
    streamsMembersMax: 3,
    streamsGroup: () => group,
  } as unknown as GroupSettings;
  return new CoordinatorTestBed<GroupCoordinatorState, GroupRecord>({
    serde: groupRecordSerde,
    createState: (services) => new GroupCoordinatorState(services, () => settings),
    operations,
    commands: {
      settings: (changed: Partial<StreamsGroupSettings>) => {
        group = { ...group, ...changed };
      },
    },
  });
}

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`streams groups match the transcript: ${name.replace(".txt", "").replaceAll("-", " ")}`, async () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const played = await bed().play(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, played);
    else assert.equal(played, recorded);
  });
}
