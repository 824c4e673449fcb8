/**
 * Classic groups and offsets by raw frames. The rows depend on each other: JoinGroup creates a group with one member
 * for each version, which the next ones sync, heartbeat, commit for, describe and leave.
 */
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { describeGroupsResponse } from "@samsa/protocol/messages/describe-groups-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { offsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import { offsetDeleteResponse } from "@samsa/protocol/messages/offset-delete-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { type BrokerUnderTest, define } from "./raw-case.ts";

const unknownId = "QUFBQUFBQUFBQUFBQUFBQQ";
/** The encoded subscription: version 0, topic "raw", no user data. */
const subscription = Buffer.from("0000000000010003726177ffffffff", "hex");
const assignment = Buffer.from("assignment");
const sessionTimeoutMs = 300_000;

const joined = (version: number): string => `joins-${version}`;
const memberOf = (side: BrokerUnderTest, groupId: string): string => side.memberIds.get(groupId) ?? "";
const byId = <T extends { groupId: string }>(groups: T[]): void =>
  void groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1));

const joinGroup = define({
  request: joinGroupRequest,
  response: joinGroupResponse,
  messages: (version, side) => {
    const join = (extra: object = {}, groupId = joined(version)) => ({
      ...{ groupId, sessionTimeoutMs, ...(version >= 1 ? { rebalanceTimeoutMs: sessionTimeoutMs } : {}) },
      ...{ memberId: "", protocolType: "consumer", protocols: [{ name: "range", metadata: subscription }], ...extra },
    });
    const other = Buffer.from("other");
    const instance = { groupInstanceId: "i" };
    const [memberId, staticId] = [memberOf(side, joined(version)), memberOf(side, `static-${version}`)];
    return {
      emptyGroup: join({}, ""),
      shortSession: join({ sessionTimeoutMs: 5_999 }),
      longSession: join({ sessionTimeoutMs: 1_800_001 }),
      unknownMember: join({ memberId: "nobody" }),
      withoutType: join({ protocolType: "" }),
      withoutProtocols: join({ protocols: [] }),
      new: join(),
      known: join({ memberId }),
      again: join({ memberId }),
      otherType: join({ protocolType: "connect" }),
      otherProtocol: join({ protocols: [{ name: "sticky", metadata: other }] }),
      changed: join({
        memberId,
        protocols: [
          { name: "range", metadata: subscription },
          { name: "sticky", metadata: other },
        ],
      }),
      ...(version >= 5
        ? {
            static: join(instance, `static-${version}`),
            staticAgain: join({ ...instance, memberId: staticId }, `static-${version}`),
            staticReturns: join(instance, `static-${version}`),
            staticFenced: join({ ...instance, memberId: "before" }, `static-${version}`),
            unknownInstance: join({ groupInstanceId: "j", memberId }),
          }
        : {}),
    };
  },
});

/** The member joined again with other protocols, which started a second generation. */
const generationId = 2;

const syncGroup = define({
  request: syncGroupRequest,
  response: syncGroupResponse,
  messages: (version, side) => {
    const sync = (extra: object = {}, groupId = joined(version)) => {
      const memberId = memberOf(side, groupId);
      const protocol = version >= 5 ? { protocolType: "consumer", protocolName: "range" } : {};
      return { groupId, generationId, memberId, ...protocol, assignments: [{ memberId, assignment }], ...extra };
    };
    return {
      emptyGroup: sync({ groupId: "" }),
      unknownGroup: sync({ groupId: "missing" }),
      unknownMember: sync({ memberId: "nobody" }),
      behind: sync({ generationId: 1 }),
      ...(version >= 3 ? { unknownInstance: sync({ groupInstanceId: "i" }) } : {}),
      ...(version >= 5
        ? {
            withoutType: sync({ protocolType: null }),
            withoutProtocol: sync({ protocolName: null }),
            otherType: sync({ protocolType: "connect" }),
            otherProtocol: sync({ protocolName: "sticky" }),
            tooLarge: sync({ assignments: [{ memberId: "m", assignment: Buffer.alloc(1_100_000) }] }, joined(8)),
            tooLargeForOne: sync(
              { assignments: [{ memberId: memberOf(side, joined(9)), assignment: Buffer.alloc(1_100_000) }] },
              joined(9),
            ),
          }
        : {}),
      assigns: sync(),
      again: sync({ assignments: [] }),
    };
  },
});

const heartbeat = define({
  request: heartbeatRequest,
  response: heartbeatResponse,
  messages: (version, side) => {
    const beat = (extra: object = {}, groupId = joined(version)) => ({
      ...{ groupId, generationId, memberId: memberOf(side, groupId), ...extra },
    });
    return {
      stable: beat(),
      behind: beat({ generationId: 1 }),
      unknownMember: beat({ memberId: "nobody" }),
      emptyGroup: beat({ groupId: "" }),
      unknownGroup: beat({ groupId: "missing" }),
      withoutAssignment: beat({}, joined(7)),
      rebalancing: beat({}, joined(9)),
      ...(version >= 3 ? { unknownInstance: beat({ groupInstanceId: "i" }) } : {}),
    };
  },
});

const offsetCommit = define({
  request: offsetCommitRequest,
  response: offsetCommitResponse,
  messages: (version, side) => {
    const topic = (partitions: object[], name = "raw", topicId = side.topicId) => ({
      ...(version >= 10 ? { topicId } : { name }),
      partitions,
    });
    const at = (partitionIndex: number, committedMetadata: string | null = "note") => ({
      ...{ partitionIndex, committedOffset: 5, committedMetadata },
    });
    const outside = { groupId: `offsets-${version}`, generationIdOrMemberEpoch: -1, memberId: "" };
    const member = { groupId: joined(0), generationIdOrMemberEpoch: generationId, memberId: memberOf(side, joined(0)) };
    const topics = [topic([at(0)])];
    return {
      outside: { ...outside, topics: [topic([at(0), at(1, null)])] },
      unknownPartition: { ...outside, topics: [topic([at(9), at(0), at(8)])] },
      unknownTopic: { ...outside, topics: [topic([at(0)], "missing", unknownId), topic([at(0)])] },
      twice: { ...outside, topics: [topic([at(0), at(0)]), topic([at(1)])] },
      longMetadata: { ...outside, topics: [topic([at(0, "x".repeat(4_097)), at(1, "é".repeat(4_096))])] },
      nothing: { ...outside, topics: [] },
      emptyGroup: { ...outside, groupId: "", topics },
      unknownGroup: { ...outside, groupId: "missing", generationIdOrMemberEpoch: 1, memberId: "m", topics },
      member: { ...member, topics },
      behind: { ...member, generationIdOrMemberEpoch: 1, topics },
      unknownMember: { ...member, memberId: "nobody", topics },
      outsideOfMembers: { ...outside, groupId: joined(0), topics },
      rebalancing: { ...member, groupId: joined(7), memberId: memberOf(side, joined(7)), topics },
      ...(version <= 4 ? { retention: { ...outside, retentionTimeMs: 3_600_000, topics } } : {}),
      ...(version >= 6 ? { epoch: { ...outside, topics: [topic([{ ...at(0), committedLeaderEpoch: 3 }])] } } : {}),
      ...(version >= 7 ? { unknownInstance: { ...member, groupInstanceId: "i", topics } } : {}),
    };
  },
});

const offsetFetch = define({
  request: offsetFetchRequest,
  response: offsetFetchResponse,
  arrange: ({ groups }) => byId(groups),
  messages: (version, side) => {
    const topic = (partitionIndexes: number[], name = "raw", topicId = side.topicId) => ({
      ...(version >= 10 ? { topicId } : { name }),
      partitionIndexes,
    });
    const group = (groupId: string, topics: object[] | null) =>
      version >= 8 ? { groups: [{ groupId, topics }] } : { groupId, topics };
    return {
      some: group("offsets-7", [topic([1, 0, 9]), topic([0], "missing", unknownId)]),
      twice: group("offsets-7", [topic([0]), topic([0])]),
      nothing: group("offsets-7", []),
      unknownGroup: group("missing", [topic([0])]),
      emptyGroup: group("", [topic([0])]),
      ...(version >= 2 ? { all: group("offsets-6", null), allOfUnknownGroup: group("missing", null) } : {}),
      ...(version >= 7 ? { stable: { ...group("offsets-7", [topic([0, 9])]), requireStable: true } } : {}),
      ...(version >= 8
        ? { groups: { groups: [...(group("offsets-4", null).groups ?? []), ...(group("missing", null).groups ?? [])] } }
        : {}),
      ...(version >= 9
        ? { member: { groups: [{ groupId: joined(0), memberId: "nobody", memberEpoch: 5, topics: [topic([0])] }] } }
        : {}),
    };
  },
});

const offsetDelete = define({
  request: offsetDeleteRequest,
  response: offsetDeleteResponse,
  messages: () => {
    const topic = (name: string, ...partitions: number[]) => ({
      ...{ name, partitions: partitions.map((partitionIndex) => ({ partitionIndex })) },
    });
    return {
      some: { groupId: "offsets-5", topics: [topic("raw", 9, 0, 1), topic("missing", 0)] },
      again: { groupId: "offsets-5", topics: [topic("raw", 0)] },
      nothing: { groupId: "offsets-5", topics: [] },
      unknownGroup: { groupId: "missing", topics: [topic("raw", 0)] },
      unknownTopicOfUnknownGroup: { groupId: "missing", topics: [topic("missing", 0)] },
      emptyGroup: { groupId: "", topics: [topic("raw", 0)] },
      inUse: { groupId: joined(0), topics: [topic("raw", 0), topic("without-policy", 0)] },
    };
  },
});

const describeGroups = define({
  request: describeGroupsRequest,
  response: describeGroupsResponse,
  arrange: ({ groups }) => byId(groups),
  messages: (version) => ({
    stable: { groups: [joined(0)] },
    completing: { groups: [joined(7)] },
    preparing: { groups: [joined(9)] },
    offsetsOnly: { groups: ["offsets-2"] },
    several: { groups: ["missing", joined(1), ""] },
    twice: { groups: [joined(1), joined(1)] },
    none: { groups: [] },
    ...(version >= 3 ? { operations: { groups: [joined(0), "missing"], includeAuthorizedOperations: true } } : {}),
  }),
});

const listGroups = define({
  request: listGroupsRequest,
  response: listGroupsResponse,
  arrange: ({ groups }) => byId(groups),
  messages: (version) => ({
    all: {},
    ...(version >= 4 ? { states: { statesFilter: ["stable", "EMPTY"] }, noState: { statesFilter: ["none"] } } : {}),
    ...(version >= 5 ? { types: { typesFilter: ["Classic"] }, noType: { typesFilter: ["none"] } } : {}),
  }),
});

const leaveGroup = define({
  request: leaveGroupRequest,
  response: leaveGroupResponse,
  messages: (version, side) => {
    const leave = (memberId: string, groupId = joined(version)) =>
      version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId };
    const memberId = memberOf(side, joined(version));
    return {
      emptyGroup: leave(memberId, ""),
      unknownGroup: leave(memberId, "missing"),
      unknownMember: leave("nobody"),
      ...(version >= 3
        ? {
            several: {
              groupId: "static-9",
              members: [
                { memberId: "nobody" },
                { memberId: "", groupInstanceId: "j" },
                { memberId: "before", groupInstanceId: "i" },
                { memberId: "", groupInstanceId: "i" },
              ],
            },
          }
        : {}),
      known: leave(memberId),
      again: leave(memberId),
    };
  },
});

const deleteGroups = define({
  request: deleteGroupsRequest,
  response: deleteGroupsResponse,
  arrange: ({ results }) => byId(results),
  messages: (version) => ({
    some: { groupsNames: [joined(version), `offsets-${version + 2}`, "missing", ""] },
    again: { groupsNames: [joined(version)] },
    inUse: { groupsNames: [joined(7)] },
    none: { groupsNames: [] },
  }),
});

export const classicGroupCases = [
  joinGroup,
  syncGroup,
  heartbeat,
  offsetCommit,
  offsetFetch,
  offsetDelete,
  describeGroups,
  listGroups,
  leaveGroup,
  deleteGroups,
];
