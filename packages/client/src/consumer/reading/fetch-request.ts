/** The Fetch request in the form of each version. */
import { zeroUuid } from "@samsa/protocol";
import { type FetchRequest, fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { type FetchResponse, fetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { ApiDefinition, RequestBuilder } from "../../connections/api.ts";
import type { TopicPartitionOffset } from "../../offsets/topic-partition.ts";

/**
 * From this version on a fetch identifies topics by id instead of name, so that it never returns records of a new topic
 * with the same name.
 */
const topicIdVersion = 13;
const sessionVersion = 7;
const fetchedEpochVersion = 12;
const sessionless = -1;

export interface FetchPosition extends TopicPartitionOffset {
  /** The id of the topic; undefined when it is not known. */
  readonly topicId: string | undefined;
  /**
   * The leader epoch of the record before the offset; -1 if it is unknown. A broker that has another record there
   * responds with the offset at which the logs diverge.
   */
  readonly leaderEpoch: number;
  /** A leader with another epoch refuses the fetch. Any leader responds by default. */
  readonly currentLeaderEpoch?: number;
}

/** The partitions of a request: in a session only the changes. */
export interface FetchRequestPartitions {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** Whether the ids of all topics are known, including those that are not in the request. */
  readonly hasIds: boolean;
  readonly positions: readonly FetchPosition[];
  readonly forgotten: readonly FetchPosition[];
}

export interface FetchLimits {
  readonly waitMsMax: number;
  readonly bytesMin: number;
  readonly bytesMax: number;
  readonly partitionBytesMax: number;
  readonly isReadCommitted: boolean;
  readonly rack: string;
  readonly isDurable?: boolean;
}

interface Fetch {
  readonly api: ApiDefinition<FetchRequest, FetchResponse>;
  readonly message: RequestBuilder<FetchRequest>;
}

export function sessionlessFetchPartitions(position: FetchPosition): FetchRequestPartitions {
  const hasIds = (position.topicId ?? zeroUuid) !== zeroUuid;
  return { sessionId: 0, sessionEpoch: sessionless, hasIds, positions: [position], forgotten: [] };
}

/** Uses topic ids if all of them are known. */
export function sendFetchRequest(requested: FetchRequestPartitions, limits: FetchLimits): Fetch {
  const { sessionId, sessionEpoch, hasIds, positions, forgotten } = requested;
  return {
    api: {
      request: fetchRequest,
      response: fetchResponse,
      highestVersion: hasIds ? topicIdVersion : topicIdVersion - 1,
    },
    message: (version) => ({
      maxWaitMs: limits.waitMsMax,
      minBytes: Math.min(limits.bytesMin, limits.bytesMax),
      maxBytes: limits.bytesMax,
      isolationLevel: limits.isReadCommitted ? 1 : 0,
      isDurable: limits.isDurable,
      ...(version >= 11 ? { rackId: limits.rack } : {}),
      topics: byTopic(positions, version, ({ partition, offset, leaderEpoch, currentLeaderEpoch = -1 }) => ({
        partition,
        fetchOffset: offset,
        ...(version >= fetchedEpochVersion ? { lastFetchedEpoch: leaderEpoch, currentLeaderEpoch } : {}),
        partitionMaxBytes: limits.partitionBytesMax,
      })),
      ...(version >= sessionVersion
        ? { sessionId, sessionEpoch, forgottenTopicsData: byTopic(forgotten, version, ({ partition }) => partition) }
        : {}),
    }),
  };
}

function byTopic<Partition>(
  positions: readonly FetchPosition[],
  version: number,
  partitionOf: (position: FetchPosition) => Partition,
) {
  const grouped = Map.groupBy(positions, ({ topic }) => topic);
  return Array.from(grouped, ([topic, ofTopic]) => {
    const partitions = ofTopic.map(partitionOf);
    return version >= topicIdVersion ? { topicId: ofTopic[0]?.topicId ?? zeroUuid, partitions } : { topic, partitions };
  });
}
