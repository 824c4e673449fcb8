/**
 * FindSlowestGroups (key 1030, Samsa's own): for each partition of some topics, the lowest offset of the groups that this
 * broker coordinates. Version 0.
 *
 * A client that deletes what it has processed must also know of the groups that it may not describe, so these count
 * without their names. The responses of all brokers are complete if they have searched all of `__consumer_offsets`.
 */
import { listTopicReaders, type SharePartitionKey } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { findSlowestGroupsRequest } from "@samsa/protocol/messages/find-slowest-groups-request";
import { findSlowestGroupsResponse } from "@samsa/protocol/messages/find-slowest-groups-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import { withLags } from "../share-groups/describe-share-group-offsets.ts";

export const findSlowestGroupsHandler = defineHandler({
  name: "FIND_SLOWEST_GROUPS",
  request: findSlowestGroupsRequest,
  response: findSlowestGroupsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) =>
    request.topics.map((name) => ({ operation: "DESCRIBE", resource: { type: "TOPIC", name } })),
  refuse: (_, refusal) => refusal,
  async handle(exchange, services) {
    const { request, connection } = exchange;
    const images = services.partitions.visible.topics;
    const topics = [...new Set(request.topics)].map((name) => images.topic(name));
    if (!topics.every((topic) => topic !== undefined))
      return exchange.respond({ errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION });
    const context = coordinatorRequestContext(exchange);
    const searched = await services.groups.runAll(listTopicReaders, topics, context);
    const isCounted = ({ groupId }: Pick<SharePartitionKey, "groupId">) => groupId !== request.ignoredGroupId;
    const keys = searched.flatMap(({ shared }) => shared.filter(isCounted));
    const described = await Promise.all(
      keys.map((key) => services.shareGroupRequests.describeOffsets(key.groupId, [key], context)),
    );
    const summarized = described.flatMap(({ partitions }) => partitions);
    const failed = [...searched, ...summarized.map(({ summary }) => summary)].find(
      (each) => each.errorCode !== errorCode.NONE,
    );
    if (failed !== undefined) return exchange.respond({ errorCode: failed.errorCode });
    const shared = summarized.map(async (each) => {
      const [{ topicName: topic = "", partitions: [state] = [] } = {}] = await withLags([each], services);
      // The stored start offset is one acknowledgement behind, so only the lag shows that a group has finished all.
      if (state === undefined || state.startOffset < 0 || state.lag === 0) return [];
      return { groupId: each.key.groupId, topic, partition: each.key.partition, offset: Number(state.startOffset) };
    });
    const positions = [
      ...searched.flatMap(({ committed }) => committed.filter(isCounted)),
      ...(await Promise.all(shared)).flat(),
    ];
    const byPartition = Map.groupBy(positions, ({ topic, partition }) => `${topic} ${partition}`);
    const groups = Array.from(byPartition.values(), (all) => {
      const slowest = all.reduce((a, b) => (b.offset < a.offset ? b : a));
      const isShown = connection.allows("DESCRIBE", { type: "GROUP", name: slowest.groupId }, "choice");
      return { ...slowest, groupId: isShown ? slowest.groupId : null };
    });
    const offsetsPartitionCount = images.topic("__consumer_offsets")?.partitions.size ?? 0;
    exchange.respond({ searchedPartitionCount: searched.length, offsetsPartitionCount, groups });
  },
});
