/** Fetches whole batches of many partitions from one leader, without decompressing them. */
import { KafkaError } from "@samsa/client";
import { errorCode, zeroUuid } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { BackupClient } from "../../backup/backup-client.ts";

export interface FetchPosition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  /** The leader epoch of the batch before the offset; -1 if it is unknown. */
  readonly lastFetchedEpoch: number;
}

export interface FetchedBatches {
  readonly error: KafkaError | undefined;
  /** The leader's log does not have the batch before the offset. */
  readonly isDiverged: boolean;
  /** May end with a part of a batch. */
  readonly bytes: Buffer;
}

const lastFetchedEpochVersion = 12;
const topicIdVersion = 13;
const partitionBytesMin = 1024 * 1024;
const noBytes = Buffer.alloc(0);

/** Returns the results in the order of the positions. The first batch is complete even if it exceeds `maxBytes`. */
export async function fetchBatches(
  client: BackupClient,
  broker: number,
  positions: readonly FetchPosition[],
  maxBytes: number,
): Promise<FetchedBatches[]> {
  const hasIds = positions.every(({ topicId }) => topicId !== zeroUuid);
  const highestVersion = hasIds ? topicIdVersion : topicIdVersion - 1;
  const api = { request: fetchRequest, response: fetchResponse, lowestVersion: 4, highestVersion };
  const partitionMaxBytes = Math.min(maxBytes, Math.max(partitionBytesMin, Math.floor(maxBytes / positions.length)));
  const byTopic = Map.groupBy(positions, ({ topic }) => topic);
  const messageOf = (version: number) => ({
    // Remote storage returns nothing without some time.
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes,
    // The copy would diverge for good from a single node that loses these records in a power failure.
    isDurable: true,
    topics: Array.from(byTopic, ([topic, ofTopic]) => ({
      ...(version >= topicIdVersion ? { topicId: ofTopic[0]?.topicId ?? zeroUuid } : { topic }),
      partitions: ofTopic.map(({ partition, offset: fetchOffset, lastFetchedEpoch }) => ({
        partition,
        fetchOffset,
        partitionMaxBytes,
        ...(version >= lastFetchedEpochVersion && { lastFetchedEpoch }),
      })),
    })),
  });
  const response = await client.cluster.send({ broker }, api, messageOf, {
    deadline: client.deadline(),
    purpose: "replication",
  });
  if (response.errorCode !== errorCode.NONE)
    throw KafkaError.ofCode(response.errorCode, `fetching from broker ${broker}`);
  const results = new Map(
    response.responses.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((result) => [`${topic || topicId} ${result.partitionIndex}`, result] as const),
    ),
  );
  return positions.map(({ topic, topicId, partition }) => {
    const result = results.get(`${topicId} ${partition}`) ?? results.get(`${topic} ${partition}`);
    const code = result?.errorCode ?? errorCode.NONE;
    return {
      error: code === errorCode.NONE ? undefined : KafkaError.ofCode(code, `reading ${topic}-${partition}`),
      isDiverged: (result?.divergingEpoch.epoch ?? -1) >= 0,
      bytes: result?.records ?? noBytes,
    };
  });
}
