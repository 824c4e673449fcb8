/**
 * Makes coordinators write every type of record with few requests: groups of all protocols, transactions, and the state
 * of share groups.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Encodable } from "@samsa/protocol";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { offsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import { offsetDeleteResponse } from "@samsa/protocol/messages/offset-delete-response";
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import {
  type StreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { findCoordinator, sendRequest } from "../requests/raw-coordinators.ts";
import {
  ConsumerMember,
  commitOffsets,
  emptyMember,
  joinClassicGroup,
  waitForStableGroup,
} from "../requests/raw-groups.ts";
import { TransactionalProducer } from "../requests/raw-transactions.ts";
import { writeShareStates } from "./share-state-history.ts";

/** One partition each, so that a suite only has to read one log. */
export const oneCoordinatorPartition = {
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
  "share.coordinator.state.topic.num.partitions": "1",
};

const metadata = { request: metadataRequest, response: metadataResponse, version: 12 };
const leaveGroup = { request: leaveGroupRequest, response: leaveGroupResponse, version: 5 };
const offsetDelete = { request: offsetDeleteRequest, response: offsetDeleteResponse, version: 0 };
const deleteGroups = { request: deleteGroupsRequest, response: deleteGroupsResponse, version: 2 };
const shareHeartbeat = { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse, version: 1 };
const streamsHeartbeat = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse, version: 0 };

async function idOf(connection: RawConnection, topic: string): Promise<string> {
  const { topics } = await sendRequest(connection, metadata, { topics: [{ name: topic }] });
  return topics[0]?.topicId ?? "";
}

/**
 * Classic groups, consumer groups, offsets with and without a member, and transactions; some of each are deleted or
 * aborted. `topic` has two partitions.
 */
export async function writeGroupsAndTransactions(bootstrap: string, topic: string): Promise<void> {
  const connection = await openRawConnection(bootstrap);
  const classic = await joinClassicGroup(connection, "classic", { topic, partitions: [0, 1] });
  await commitOffsets(connection, classic, [{ topic, partition: 0, offset: 3, metadata: 'größer "als"' }]);
  await commitOffsets(connection, { groupId: "simple", ...emptyMember }, [{ topic, partition: 1, offset: 1 }]);
  const consumer = (memberId: string, subscription: ConstructorParameters<typeof ConsumerMember>[2]) =>
    new ConsumerMember(connection, { groupId: "consumer", memberId }, subscription);
  const first = consumer("first", { subscribedTopicNames: [topic], rackId: "r1" });
  const second = consumer("second", { subscribedTopicRegex: `${topic}.*`, instanceId: "static" });
  await waitForStableGroup([first], 2);
  await waitForStableGroup([first, second], 2);
  await commitOffsets(connection, first, [{ topic, partition: 0, offset: 2 }]);
  await first.leave();
  await takeBack(connection, topic);
  const producer = new TransactionalProducer(connection, "transfer");
  await producer.begin();
  for (const isCommit of [true, false]) {
    await producer.send(topic, 0, ["a", "b"]);
    await producer.send(topic, 1, ["c"]);
    await producer.commitOffsets(classic, [{ topic, partition: 1, offset: isCommit ? 1 : 2 }]);
    await producer.end(isCommit);
  }
  connection.close();
}

/** A classic group whose member leaves, whose offsets are deleted, and that is deleted itself. */
async function takeBack(connection: RawConnection, topic: string): Promise<void> {
  const groupId = "short";
  const member = await joinClassicGroup(connection, groupId, { topic, partitions: [0] });
  const offsets = [0, 1].map((partition) => ({ topic, partition, offset: 1 }));
  await commitOffsets(connection, member, offsets);
  await sendRequest(connection, leaveGroup, { groupId, members: [{ memberId: member.memberId }] });
  await sendRequest(connection, offsetDelete, {
    groupId,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0 }] }],
  });
  await sendRequest(connection, deleteGroups, { groupsNames: [groupId] });
}

/** A share group and the state of its partitions. */
export async function writeShareGroup(bootstrap: string, topic: string): Promise<void> {
  const connection = await openRawConnection(bootstrap);
  await shareGroup(connection, topic);
  await writeShareStates(connection, topic);
  connection.close();
}

/** A streams group with one member that joins and leaves. */
export async function writeStreamsGroup(bootstrap: string, topic: string): Promise<void> {
  const connection = await openRawConnection(bootstrap);
  await streamsGroup(connection, topic);
  connection.close();
}

async function shareGroup(connection: RawConnection, topic: string): Promise<void> {
  const topicId = await idOf(connection, topic);
  await findCoordinator(connection, "share", `share:${topicId}:0`);
  const member = { groupId: "share", memberId: "AAAAAAAAAAAAAAAAAAAAAQ" };
  const join = { ...member, subscribedTopicNames: [topic] };
  let joined = await sendRequest(connection, shareHeartbeat, { ...join, memberEpoch: 0 });
  // Partitions are only assigned after their state has been initialized.
  while ((joined.assignment?.topicPartitions.length ?? 0) === 0) {
    await sleep(20);
    joined = await sendRequest(connection, shareHeartbeat, { ...join, memberEpoch: joined.memberEpoch });
  }
  await sendRequest(connection, shareHeartbeat, { ...member, memberEpoch: -1 });
}

async function streamsGroup(connection: RawConnection, topic: string): Promise<void> {
  const member = { groupId: "streams", memberId: "worker" };
  const subtopologies = [{ subtopologyId: "0", sourceTopics: [topic] }];
  const join: Encodable<StreamsGroupHeartbeatRequest> = {
    ...member,
    rebalanceTimeoutMs: 60_000,
    topology: { epoch: 0, subtopologies },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: "process",
    userEndpoint: { host: "localhost", port: 9 },
    clientTags: [{ key: "zone", value: "a" }],
  };
  let joined = await sendRequest(connection, streamsHeartbeat, { ...join, memberEpoch: 0 });
  while ((joined.activeTasks?.length ?? 0) === 0) {
    await sleep(20);
    joined = await sendRequest(connection, streamsHeartbeat, { ...member, memberEpoch: joined.memberEpoch });
  }
  await sendRequest(connection, streamsHeartbeat, { ...member, memberEpoch: -1 });
}
