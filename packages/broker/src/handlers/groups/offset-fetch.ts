/**
 * OffsetFetch (key 9): the committed offsets of groups. Versions 1 to 10.
 *
 * 2: all partitions if null, and a top-level error; 5: leader epochs; 6: flexible; 7: only stable offsets, which no
 * open transaction may change (KIP-447); 8: several groups (KIP-709); 9: members of consumer groups (KIP-848); 10:
 * topic ids.
 */
import { type FetchedOffsets, offsetFetch as fetchOffsets } from "@samsa/coordinator";
import { errorCode, zeroUuid } from "@samsa/protocol";
import {
  type OffsetFetchRequest,
  type OffsetFetchRequestGroup,
  type OffsetFetchRequestTopics,
  offsetFetchRequest,
} from "@samsa/protocol/messages/offset-fetch-request";
import { type OffsetFetchResponse, offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type OffsetFetchExchange = RequestResponseExchange<OffsetFetchRequest, OffsetFetchResponse>;
type FetchedTopic = FetchedOffsets["topics"][number];

const groupErrorVersion = 2;
const severalGroupsVersion = 8;
const topicIdVersion = 10;

export const offsetFetchHandler = defineHandler({
  name: "OFFSET_FETCH",
  request: offsetFetchRequest,
  response: offsetFetchResponse,
  versions: { lowest: 1, highest: 10 },
  authorize: "each item",
  async handle(exchange, services) {
    const { request, version } = exchange;
    if (version >= severalGroupsVersion) {
      const groups = withoutRepetitions(request.groups).map(async (group) => ({
        groupId: group.groupId,
        ...(await fetchGroup(exchange, group, services)),
      }));
      exchange.respond({ groups: await Promise.all(groups) });
      return;
    }
    const named = request.topics?.map((topic) => ({ ...topic, topicId: zeroUuid })) ?? null;
    const group = { groupId: request.groupId, memberId: null, memberEpoch: -1, topics: named && mergeTopics(named) };
    const fetched = await fetchGroup(exchange, group, services);
    const hasOwnError = version >= groupErrorVersion || fetched.errorCode === errorCode.NONE;
    exchange.respond(
      hasOwnError ? fetched : { topics: (named ?? []).map((topic) => withoutOffsets(topic, fetched.errorCode)) },
    );
  },
});

/** A group may have thousands of offsets, each with 4 KiB of metadata, so duplicates are returned once. */
function withoutRepetitions(groups: readonly OffsetFetchRequestGroup[]): OffsetFetchRequestGroup[] {
  return Array.from(Map.groupBy(groups, ({ groupId }) => groupId).values(), (same) => {
    const requestsAllTopics = same.some(({ topics }) => topics === null);
    const topics = requestsAllTopics ? null : mergeTopics(same.flatMap((group) => group.topics ?? []));
    return { ...(same[0] as OffsetFetchRequestGroup), topics };
  });
}

function mergeTopics(topics: readonly OffsetFetchRequestTopics[]): OffsetFetchRequestTopics[] {
  return Array.from(Map.groupBy(topics, ({ name, topicId }) => name || topicId).values(), (same) => ({
    ...(same[0] as OffsetFetchRequestTopics),
    partitionIndexes: [...new Set(same.flatMap(({ partitionIndexes }) => partitionIndexes))],
  }));
}

async function fetchGroup(
  exchange: OffsetFetchExchange,
  group: OffsetFetchRequestGroup,
  services: NodeServices,
): Promise<FetchedOffsets> {
  const { connection, request } = exchange;
  const { groupId } = group;
  if (!connection.allows("DESCRIBE", { type: "GROUP", name: groupId })) {
    return { errorCode: authorizationErrors.GROUP.errorCode, topics: [] };
  }
  const { known, refused } = sortFetched(exchange, group, services);
  const requested = { ...group, topics: known, requireStable: request.requireStable };
  const fetched = await services.groups.run(groupId, fetchOffsets, requested, coordinatorRequestContext(exchange));
  if (fetched.errorCode !== errorCode.NONE) return fetched;
  const topics = known === null ? shownOf(exchange, fetched.topics, services) : fetched.topics;
  return { ...fetched, topics: [...topics, ...refused] };
}

/** Null: all topics of the group. */
function sortFetched(
  { connection, version }: OffsetFetchExchange,
  group: OffsetFetchRequestGroup,
  services: NodeServices,
) {
  if (group.topics === null) return { known: null, refused: [] };
  const { topics } = services.partitions.visible;
  const resolved = group.topics.map((topic) => {
    const image = version >= topicIdVersion ? topics.topicById(topic.topicId) : topics.topic(topic.name);
    return { ...topic, name: image?.name ?? topic.name, topicId: image?.id ?? topic.topicId };
  });
  // An unknown topic id leaves the name empty.
  const { permitted: named, refused: unknown } = splitByPermission(resolved, ({ name }) => name !== "");
  const { permitted, refused } = splitByPermission(named, ({ name }) =>
    connection.allows("DESCRIBE", { type: "TOPIC", name }),
  );
  return {
    known: permitted,
    refused: [
      ...unknown.map((topic) => withoutOffsets(topic, errorCode.UNKNOWN_TOPIC_ID)),
      ...refused.map((topic) => withoutOffsets(topic, authorizationErrors.TOPIC.errorCode)),
    ],
  };
}

/**
 * If the client requests all topics, those that it may not describe are left out, and with topic ids also deleted
 * topics.
 */
function shownOf(
  { connection, version }: OffsetFetchExchange,
  fetched: readonly FetchedTopic[],
  { partitions }: NodeServices,
): FetchedTopic[] {
  return fetched
    .map((topic) => ({ ...topic, topicId: partitions.visible.topics.topic(topic.name)?.id ?? zeroUuid }))
    .filter(({ topicId }) => version < topicIdVersion || topicId !== zeroUuid)
    .filter(({ name }) => connection.allows("DESCRIBE", { type: "TOPIC", name }, "choice"));
}

function withoutOffsets(
  {
    name,
    topicId,
    partitionIndexes,
  }: { readonly name: string; readonly topicId: string; readonly partitionIndexes: readonly number[] },
  error: number,
): FetchedTopic {
  const nothing = { committedOffset: -1, committedLeaderEpoch: -1, metadata: "", errorCode: error };
  return { name, topicId, partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...nothing })) };
}
