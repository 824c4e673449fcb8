/**
 * DescribeShareGroupOffsets (key 90): the start offsets of share groups, and their lag (KIP-932). Versions 0 and 1.
 *
 * 1: the lag (KIP-1226). Departure from Kafka: if a partition's leader does not return its end offset, the lag is
 * unknown, and the start offset is returned all the same; Kafka returns an error.
 */
import type { SharePartitionKey, ShareStateSummary } from "@samsa/coordinator";
import { errorCode, zeroUuid } from "@samsa/protocol";
import {
  type DescribeShareGroupOffsetsRequest,
  describeShareGroupOffsetsRequest,
} from "@samsa/protocol/messages/describe-share-group-offsets-request";
import {
  type DescribeShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsResponseGroup,
  type DescribeShareGroupOffsetsResponseTopic,
  describeShareGroupOffsetsResponse,
} from "@samsa/protocol/messages/describe-share-group-offsets-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { groupProtocolDisabledError, isGroupProtocolEnabled } from "../../coordinators/group-protocols.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { HighWatermarkLookup, type PartitionHighWatermark } from "../../metrics/high-watermark-lookup.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type RequestedGroup = DescribeShareGroupOffsetsRequest["groups"][number];
type RequestedTopic = NonNullable<RequestedGroup["topics"]>[number];
type DescribedTopic = DescribeShareGroupOffsetsResponseTopic;
type DescribeExchange = RequestResponseExchange<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>;

export const describeShareGroupOffsetsHandler = defineHandler({
  name: "DESCRIBE_SHARE_GROUP_OFFSETS",
  request: describeShareGroupOffsetsRequest,
  response: describeShareGroupOffsetsResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "each item",
  async handle(exchange, services) {
    const groups = exchange.request.groups.map(async (group) => ({
      groupId: group.groupId,
      ...(await describe(exchange, group, services)),
    }));
    exchange.respond({ groups: await Promise.all(groups) });
  },
});

async function describe(
  exchange: DescribeExchange,
  { groupId, topics }: RequestedGroup,
  services: NodeServices,
): Promise<Partial<DescribeShareGroupOffsetsResponseGroup>> {
  const { connection } = exchange;
  if (!isGroupProtocolEnabled(services, "share")) return groupProtocolDisabledError;
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) return authorizationErrors.GROUP;
  const images = services.partitions.visible.topics;
  const { permitted, refused } = splitByPermission(topics ?? [], ({ topicName: name }) =>
    connection.allows("DESCRIBE", { type: "TOPIC", name }),
  );
  const { permitted: known, refused: unknown } = splitByPermission(
    permitted,
    ({ topicName }) => images.topic(topicName) !== undefined,
  );
  const keys = known.flatMap(({ topicName, partitions }) => {
    const topicId = images.topic(topicName)?.id ?? zeroUuid;
    return Array.from(new Set(partitions), (partition): SharePartitionKey => ({ groupId, topicId, partition }));
  });
  const context = coordinatorRequestContext(exchange);
  const described = await services.shareGroupRequests.describeOffsets(groupId, topics === null ? null : keys, context);
  if (described.errorCode !== errorCode.NONE) return { errorCode: described.errorCode };
  const found = await withLags(described.partitions, services);
  return {
    topics: [
      ...found.filter(
        ({ topicName: name }) => topics !== null || connection.allows("DESCRIBE", { type: "TOPIC", name }, "choice"),
      ),
      // An unknown topic has no offsets; that is no error.
      ...unknown.map((topic) => withoutOffsets(topic, errorCode.NONE)),
      ...refused.map((topic) => withoutOffsets(topic, authorizationErrors.TOPIC.errorCode)),
    ],
  };
}

const unbegun = { startOffset: -1, leaderEpoch: 0, lag: -1, errorCode: errorCode.NONE, errorMessage: null };

function withoutOffsets({ topicName, partitions }: RequestedTopic, error: number): DescribedTopic {
  const result = partitions.map((partitionIndex) => ({ ...unbegun, partitionIndex, errorCode: error }));
  return { topicName, topicId: zeroUuid, partitions: result };
}

interface Summarized {
  readonly key: SharePartitionKey;
  readonly summary: ShareStateSummary;
}

export async function withLags(
  summaries: readonly Summarized[],
  { world, partitions, replication }: NodeServices,
): Promise<DescribedTopic[]> {
  const { topics } = partitions.visible;
  const found = summaries.flatMap(({ key, summary }): (Summarized & PartitionHighWatermark)[] => {
    const topic = topics.topicById(key.topicId)?.name;
    return topic === undefined ? [] : [{ topic, partition: key.partition, key, summary, end: undefined }];
  });
  await new HighWatermarkLookup({ clock: world.clock, partitions, replication }).find(found.filter(hasLag));
  return Array.from(
    Map.groupBy(found, ({ topic }) => topic),
    ([topicName, ofTopic]) => ({
      topicName,
      topicId: ofTopic[0]?.key.topicId ?? zeroUuid,
      partitions: ofTopic.map(({ partition: partitionIndex, summary, end }) => {
        const { startOffset, leaderEpoch, finishedCount } = summary;
        if (summary.errorCode !== errorCode.NONE) return { ...unbegun, partitionIndex };
        const lag = end === undefined ? -1 : end - startOffset - finishedCount;
        return { ...unbegun, partitionIndex, startOffset, leaderEpoch, lag };
      }),
    }),
  );
}

/** The lag is known from the group's first acknowledgement on. */
function hasLag({ summary }: Summarized): boolean {
  return summary.errorCode === errorCode.NONE && summary.startOffset !== -1 && summary.finishedCount !== -1;
}
