/**
 * Share groups by raw frames: their offsets and members, and invalid requests.
 *
 * The offsets of the group `queue` are set before it has members. So its first member gets all partitions at once, and
 * no response depends on when the states of partitions are initialized.
 */
import type { Encodable } from "@samsa/protocol";
import { alterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import { alterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import { deleteShareGroupOffsetsRequest } from "@samsa/protocol/messages/delete-share-group-offsets-request";
import { deleteShareGroupOffsetsResponse } from "@samsa/protocol/messages/delete-share-group-offsets-response";
import { describeShareGroupOffsetsRequest } from "@samsa/protocol/messages/describe-share-group-offsets-request";
import { describeShareGroupOffsetsResponse } from "@samsa/protocol/messages/describe-share-group-offsets-response";
import { shareGroupDescribeRequest } from "@samsa/protocol/messages/share-group-describe-request";
import { shareGroupDescribeResponse } from "@samsa/protocol/messages/share-group-describe-response";
import {
  type ShareGroupHeartbeatRequest,
  shareGroupHeartbeatRequest,
} from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import { define } from "./raw-case.ts";

const groupId = "queue";
const at = (topicName: string, ...offsets: number[]) => ({
  topicName,
  partitions: offsets.map((startOffset, partitionIndex) => ({ partitionIndex, startOffset })),
});
const byName = (a: { readonly topicName: string }, b: { readonly topicName: string }) =>
  a.topicName < b.topicName ? -1 : 1;

const alter = define({
  request: alterShareGroupOffsetsRequest,
  response: alterShareGroupOffsetsResponse,
  arrange: ({ responses }) => void responses.sort(byName),
  messages: () => ({
    unnamed: { groupId: "", topics: [at("raw", 0)] },
    ofConsumers: { groupId: "beats-0", topics: [at("raw", 0)] },
    missing: { groupId: "no-queue", topics: [at("missing", 0)] },
    nothing: { groupId: "no-queue", topics: [] },
    all: { groupId, topics: [at("raw", 3, 4, 5)] },
    again: { groupId, topics: [at("raw", 7), at("missing", 1)] },
    unknownPartition: { groupId, topics: [at("raw", 7, 4, 5, 6, 7, 8, 9)] },
  }),
});

const describeOffsets = define({
  request: describeShareGroupOffsetsRequest,
  response: describeShareGroupOffsetsResponse,
  arrange: ({ groups }) => {
    for (const { topics } of groups) {
      topics.sort(byName);
      for (const { partitions } of topics) partitions.sort((a, b) => a.partitionIndex - b.partitionIndex);
    }
  },
  messages: () => ({
    all: { groups: [{ groupId, topics: null }] },
    missing: { groups: [{ groupId: "no-queue", topics: null }] },
    ofConsumers: { groups: [{ groupId: "beats-0", topics: null }] },
    unnamed: { groups: [{ groupId: "", topics: null }] },
    named: {
      groups: [
        {
          groupId,
          topics: [
            { topicName: "raw", partitions: [0, 1] },
            { topicName: "missing", partitions: [0] },
          ],
        },
      ],
    },
    unbegun: { groups: [{ groupId: "no-queue", topics: [{ topicName: "raw", partitions: [0] }] }] },
    none: { groups: [] },
  }),
});

type Message = Encodable<ShareGroupHeartbeatRequest>;

const beat = (memberId: string, memberEpoch: number, extra: Message = {}): Message => ({
  ...{ groupId, memberId, memberEpoch, ...extra },
});
const join = (memberId: string, extra: Message = {}): Message =>
  beat(memberId, 0, { subscribedTopicNames: ["raw"], ...extra });

const heartbeat = define({
  request: shareGroupHeartbeatRequest,
  response: shareGroupHeartbeatResponse,
  messages: () => ({
    noGroup: beat("one", 1, { groupId: "no-queue" }),
    leavesNoGroup: beat("one", -1, { groupId: "no-queue" }),
    ofConsumers: join("one", { groupId: "beats-0" }),
    leavesConsumers: beat("one", -1, { groupId: "beats-0" }),
    emptyGroup: join("one", { groupId: "" }),
    emptyMember: join(""),
    emptyRack: join("one", { rackId: "" }),
    withoutTopics: join("one", { subscribedTopicNames: null }),
    noTopics: join("one", { subscribedTopicNames: [] }),
    badEpoch: beat("one", -2),
    first: join("one", { rackId: "r" }),
    again: beat("one", 2),
    sendsAll: beat("one", 2, { subscribedTopicNames: ["raw"] }),
    rejoins: join("one"),
    behind: beat("one", 1),
    missedIt: beat("one", 0, { subscribedTopicNames: ["raw"] }),
    ahead: beat("one", 9),
    unknownMember: beat("two", 2),
    unknownLeaves: beat("two", -1),
  }),
});

const describe = define({
  request: shareGroupDescribeRequest,
  response: shareGroupDescribeResponse,
  arrange: ({ groups }) => void groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1)),
  messages: () => ({
    known: { groupIds: [groupId] },
    operations: { groupIds: [groupId, "missing", "beats-0"], includeAuthorizedOperations: true },
    unnamed: { groupIds: [""] },
    none: { groupIds: [] },
  }),
});

const whileReading = define({
  request: alterShareGroupOffsetsRequest,
  response: alterShareGroupOffsetsResponse,
  messages: () => ({ whileReading: { groupId, topics: [at("raw", 0)] } }),
});

const leaving = define({
  request: shareGroupHeartbeatRequest,
  response: shareGroupHeartbeatResponse,
  messages: () => ({ leaves: beat("one", -1), leavesAgain: beat("one", -1) }),
});

const deletion = define({
  request: deleteShareGroupOffsetsRequest,
  response: deleteShareGroupOffsetsResponse,
  arrange: ({ responses }) => void responses.sort(byName),
  messages: () => ({
    unnamed: { groupId: "", topics: [{ topicName: "raw" }] },
    missing: { groupId: "no-queue", topics: [{ topicName: "raw" }] },
    ofConsumers: { groupId: "beats-0", topics: [{ topicName: "raw" }] },
    some: { groupId, topics: [{ topicName: "raw" }, { topicName: "missing" }] },
    again: { groupId, topics: [{ topicName: "raw" }] },
    nothing: { groupId, topics: [] },
  }),
});

export const shareGroupCases = [
  ...[alter, describeOffsets, heartbeat, describe, whileReading, leaving, deletion, describeOffsets],
];
