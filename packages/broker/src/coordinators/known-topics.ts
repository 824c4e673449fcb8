/**
 * Sorts the partitions in a request about a group's offsets. Those that exist and that the client may read go on to the
 * coordinator; the others are refused at once.
 */
import type { OffsetCommitTopicResponse } from "@samsa/coordinator";
import { errorCode, zeroUuid } from "@samsa/protocol";
import { authorizationErrors } from "../authorization/authorizer.ts";
import { splitByPermission } from "../authorization/permitted-items.ts";
import type { ClientConnection } from "../handlers/client-connection.ts";
import type { NodeServices } from "../handlers/node-services.ts";

interface NamedPartition {
  readonly partitionIndex: number;
}

export interface OffsetRequestTopic<Partition> {
  readonly name: string;
  /** Undefined or zero if the request's version has none. */
  readonly topicId?: string;
  readonly partitions: readonly Partition[];
}

export interface TopicWithId<Partition> extends OffsetRequestTopic<Partition> {
  readonly topicId: string;
}

export interface ValidatedOffsetTopics<Partition> {
  readonly known: readonly TopicWithId<Partition>[];
  readonly refused: readonly OffsetCommitTopicResponse[];
}

export interface OffsetRequestContext {
  readonly connection: ClientConnection;
  readonly usesTopicIds: boolean;
}

export function validateOffsetTopics<Partition extends NamedPartition>(
  topics: readonly OffsetRequestTopic<Partition>[],
  { partitions: { visible } }: NodeServices,
  { connection, usesTopicIds }: OffsetRequestContext,
): ValidatedOffsetTopics<Partition> {
  const known: TopicWithId<Partition>[] = [];
  const refused: OffsetCommitTopicResponse[] = [];
  for (const { name: givenName, topicId: givenId = zeroUuid, partitions } of topics) {
    const topic = usesTopicIds ? visible.topics.topicById(givenId) : visible.topics.topic(givenName);
    const name = topic?.name ?? givenName;
    const topicId = topic?.id ?? givenId;
    const isForbidden = name !== "" && !connection.allows("READ", { type: "TOPIC", name });
    const { permitted: there, refused: others } = splitByPermission(
      partitions,
      ({ partitionIndex }) => !isForbidden && topic?.partitions.has(partitionIndex) === true,
    );
    const unknown =
      usesTopicIds && topic === undefined ? errorCode.UNKNOWN_TOPIC_ID : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const error = isForbidden ? authorizationErrors.TOPIC.errorCode : unknown;
    if (there.length > 0) known.push({ name, topicId, partitions: there });
    if (others.length > 0)
      refused.push({ name, topicId, partitions: others.map((each) => refusedPartition(each, error)) });
  }
  return { known, refused };
}

/**
 * Merges the refused partitions and the coordinator's results into one response, the refused ones first in each topic.
 */
export function mergeTopicResponses(
  refused: readonly OffsetCommitTopicResponse[],
  results: readonly OffsetCommitTopicResponse[],
): readonly OffsetCommitTopicResponse[] {
  if (refused.length === 0) return results;
  const joined = new Map<
    string,
    OffsetCommitTopicResponse & { readonly partitions: OffsetCommitTopicResponse["partitions"][number][] }
  >();
  for (const { name, topicId, partitions } of [...refused, ...results]) {
    // Topics with an unknown id have no name.
    const key = name || topicId;
    const topic = joined.get(key) ?? { name, topicId, partitions: [] };
    for (const partition of partitions) topic.partitions.push(partition);
    joined.set(key, topic);
  }
  return [...joined.values()];
}

function refusedPartition({ partitionIndex }: NamedPartition, error: number) {
  return { partitionIndex, errorCode: error };
}
