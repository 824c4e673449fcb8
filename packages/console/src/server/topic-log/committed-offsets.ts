/**
 * Fetches the committed offsets of many groups from a broker. Brokers before Kafka 3.0 only support one group in a
 * request, so each group gets its own.
 */
import { KafkaError } from "@samsa/client";
import type { Cluster, Deadline } from "@samsa/client/internals";
import { describeShareGroupOffsetsRequest } from "@samsa/protocol/messages/describe-share-group-offsets-request";
import { describeShareGroupOffsetsResponse } from "@samsa/protocol/messages/describe-share-group-offsets-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";

/** The next version identifies topics by id. */
const api = { request: offsetFetchRequest, response: offsetFetchResponse, lowestVersion: 2, highestVersion: 9 };
const shareApi = { request: describeShareGroupOffsetsRequest, response: describeShareGroupOffsetsResponse };
const severalGroupsVersion = 8;
/** Groups that are requested from an old broker in one step, each in a request of its own. */
const singleRequestsMax = 20;

export interface OffsetSelection {
  readonly topic: string;
  readonly partitions: readonly number[];
}

export interface GroupOffset {
  readonly offset: number;
  /** Only for share groups, whose finished records are not all before the offset. */
  readonly lag?: number;
}

/** The committed offsets by partition, for each topic. */
export type GroupOffsets = ReadonlyMap<string, ReadonlyMap<number, GroupOffset>>;

interface TopicResponse {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly committedOffset: bigint | number }[];
}

/** Omits groups that the broker no longer coordinates. Without `requested`, it returns all offsets. */
export async function fetchCommittedOffsets(
  cluster: Cluster,
  broker: number,
  groupIds: readonly string[],
  deadline: Deadline,
  requested?: OffsetSelection,
): Promise<ReadonlyMap<string, GroupOffsets>> {
  const topics =
    requested === undefined ? null : [{ name: requested.topic, partitionIndexes: [...requested.partitions] }];
  try {
    const groups = groupIds.map((groupId) => ({ groupId, topics }));
    const several = { ...api, lowestVersion: severalGroupsVersion };
    const response = await cluster.send({ broker }, several, () => ({ groups }), { deadline });
    const succeeded = response.groups.filter(({ errorCode }) => errorCode === 0);
    return new Map(succeeded.map((group) => [group.groupId, offsetsOf(group.topics)]));
  } catch (error) {
    if (!KafkaError.is(error) || error.code !== "UNSUPPORTED_VERSION") throw error;
  }
  const found = new Map<string, GroupOffsets>();
  await Promise.all(
    groupIds.slice(0, singleRequestsMax).map(async (groupId) => {
      const response = await cluster.send({ broker }, api, () => ({ groupId, topics }), { deadline });
      if (response.errorCode === 0) found.set(groupId, offsetsOf(response.topics));
    }),
  );
  return found;
}

/** The same for share groups: the offset before which all records are finished, and the lag. */
export async function fetchShareGroupOffsets(
  cluster: Cluster,
  broker: number,
  groupIds: readonly string[],
  deadline: Deadline,
): Promise<ReadonlyMap<string, GroupOffsets>> {
  const groups = groupIds.map((groupId) => ({ groupId, topics: null }));
  const response = await cluster.send({ broker }, shareApi, () => ({ groups }), { deadline });
  return new Map(
    response.groups
      .filter(({ errorCode }) => errorCode === 0)
      .map(({ groupId, topics }) => [
        groupId,
        new Map(
          topics.map(({ topicName, partitions }) => [
            topicName,
            new Map(
              partitions
                .filter(({ startOffset }) => startOffset >= 0)
                .map(({ partitionIndex, startOffset, lag }) => [
                  partitionIndex,
                  { offset: Number(startOffset), ...(lag >= 0 && { lag: Number(lag) }) },
                ]),
            ),
          ]),
        ),
      ]),
  );
}

function offsetsOf(topics: readonly TopicResponse[]): GroupOffsets {
  const found = new Map<string, ReadonlyMap<number, GroupOffset>>();
  for (const { name, partitions } of topics) {
    const committed = partitions.filter(({ committedOffset }) => committedOffset >= 0);
    if (committed.length > 0)
      found.set(
        name,
        new Map(committed.map((each) => [each.partitionIndex, { offset: Number(each.committedOffset) }])),
      );
  }
  return found;
}
