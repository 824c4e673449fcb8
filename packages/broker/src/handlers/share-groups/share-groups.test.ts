/** Share groups on a node: what members and administrators get, and where the state is stored. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { type Encodable, errorCode } from "@samsa/protocol";
import { alterShareGroupOffsetsRequest } from "@samsa/protocol/messages/alter-share-group-offsets-request";
import { alterShareGroupOffsetsResponse } from "@samsa/protocol/messages/alter-share-group-offsets-response";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { deleteShareGroupOffsetsRequest } from "@samsa/protocol/messages/delete-share-group-offsets-request";
import { deleteShareGroupOffsetsResponse } from "@samsa/protocol/messages/delete-share-group-offsets-response";
import {
  type DescribeShareGroupOffsetsRequestTopic,
  describeShareGroupOffsetsRequest,
} from "@samsa/protocol/messages/describe-share-group-offsets-request";
import { describeShareGroupOffsetsResponse } from "@samsa/protocol/messages/describe-share-group-offsets-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { shareGroupDescribeRequest } from "@samsa/protocol/messages/share-group-describe-request";
import { shareGroupDescribeResponse } from "@samsa/protocol/messages/share-group-describe-response";
import {
  type ShareGroupHeartbeatRequest,
  shareGroupHeartbeatRequest,
} from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import { buildTestBatch, type TestNode, withTestNode } from "../../node/test-node.ts";

const groupId = "q";
const memberId = "m";

/** A group member that has all partitions of `t`, and a function that sends further heartbeats. */
async function joinedMember({ connect, simulation }: TestNode) {
  const client = await connect();
  const { clock } = simulation.world("member");
  const beat = (message: Encodable<ShareGroupHeartbeatRequest>) =>
    client.call(shareGroupHeartbeatRequest, shareGroupHeartbeatResponse, 1, { groupId, memberId, ...message });
  await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, { keyType: 0, coordinatorKeys: [groupId] });
  let response = await beat({ memberEpoch: 0, subscribedTopicNames: ["t"] });
  while (
    response.errorCode === errorCode.COORDINATOR_LOAD_IN_PROGRESS ||
    !response.assignment?.topicPartitions.length
  ) {
    await sleep(clock, response.heartbeatIntervalMs || 100);
    response = await beat({ memberEpoch: response.memberEpoch, subscribedTopicNames: ["t"] });
  }
  return { client, beat, respond: response };
}

test("a share group member can join, be described and leave, and the empty group can be deleted", async () => {
  await withTestNode(async (node) => {
    await node.createTopic("t", { partitions: 3 });
    const { client, beat, respond: response } = await joinedMember(node);
    assert.deepEqual(response.assignment?.topicPartitions[0]?.partitions, [0, 1, 2]);
    const describe = async () => {
      const message = { groupIds: [groupId] };
      const { groups } = await client.call(shareGroupDescribeRequest, shareGroupDescribeResponse, 1, message);
      return groups[0];
    };
    const group = await describe();
    assert.equal(group?.groupState, "Stable");
    const [read] = group.members[0]?.assignment.topicPartitions ?? [];
    assert.deepEqual([read?.topicName, read?.partitions], ["t", [0, 1, 2]]);

    const deletion = async () => {
      const message = { groupsNames: [groupId] };
      return (await client.call(deleteGroupsRequest, deleteGroupsResponse, 2, message)).results[0]?.errorCode;
    };
    assert.equal(await deletion(), errorCode.NON_EMPTY_GROUP);
    assert.equal((await beat({ memberEpoch: -1 })).errorCode, errorCode.NONE);
    assert.equal((await describe())?.groupState, "Empty");
    assert.equal(await deletion(), errorCode.NONE);
    assert.equal((await describe())?.errorCode, errorCode.GROUP_ID_NOT_FOUND);
    client.frames.close();
  });
});

test("an empty share group's offsets can be altered, described with their lag, and deleted", async () => {
  await withTestNode(async (node) => {
    await node.createTopic("t", { partitions: 2 });
    const { client, beat } = await joinedMember(node);
    const topicData = [{ name: "t", partitionData: [{ index: 0, records: buildTestBatch("a", "b", "c") }] }];
    await client.call(produceRequest, produceResponse, 12, { transactionalId: null, acks: 1, topicData });
    const alter = async (topicName: string) => {
      const partitions = [{ partitionIndex: 0, startOffset: 1 }];
      const message = { groupId, topics: [{ topicName, partitions }] };
      return client.call(alterShareGroupOffsetsRequest, alterShareGroupOffsetsResponse, 0, message);
    };
    const describe = async (topics: DescribeShareGroupOffsetsRequestTopic[] | null) => {
      const message = { groups: [{ groupId, topics }] };
      const { groups } = await client.call(
        describeShareGroupOffsetsRequest,
        describeShareGroupOffsetsResponse,
        1,
        message,
      );
      return groups[0]?.topics.flatMap(({ topicName, partitions }) =>
        partitions.map(({ partitionIndex, startOffset, lag }) => [topicName, partitionIndex, startOffset, lag]),
      );
    };
    assert.equal((await alter("t")).errorCode, errorCode.NON_EMPTY_GROUP);
    const begun = [
      ["t", 0, -1, -1],
      ["t", 1, -1, -1],
    ];
    assert.deepEqual(await describe(null), begun);
    await beat({ memberEpoch: -1 });
    assert.equal((await alter("t")).responses[0]?.partitions[0]?.errorCode, errorCode.NONE);
    const unknown = (await alter("missing")).responses[0]?.partitions[0]?.errorCode;
    assert.equal(unknown, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.deepEqual(await describe(null), [["t", 0, 1, 2], begun[1]]);
    const named = [
      { topicName: "missing", partitions: [3] },
      { topicName: "t", partitions: [0, 9] },
    ];
    const { clock } = node.simulation.world("member");
    const requestedMs = clock.monotonicMs();
    assert.deepEqual(await describe(named), [
      ["t", 0, 1, 2],
      ["t", 9, -1, -1],
      ["missing", 3, -1, -1],
    ]);
    assert(clock.monotonicMs() - requestedMs < 1000, "nobody is asked again for what is not there");
    const deletion = { groupId, topics: [{ topicName: "t" }, { topicName: "missing" }] };
    const deleted = await client.call(deleteShareGroupOffsetsRequest, deleteShareGroupOffsetsResponse, 0, deletion);
    assert.deepEqual(
      deleted.responses.map((topic) => [topic.topicName, topic.errorCode]),
      [
        ["t", errorCode.NONE],
        ["missing", errorCode.UNKNOWN_TOPIC_OR_PARTITION],
      ],
    );
    assert.deepEqual(await describe(null), []);
    client.frames.close();
  });
});
