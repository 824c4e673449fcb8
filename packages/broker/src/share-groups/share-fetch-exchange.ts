/** One ShareFetch from its session to its response: acknowledges earlier records, and acquires new ones. */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { ShareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import type {
  ShareFetchResponse,
  ShareFetchResponsePartitionData,
} from "@samsa/protocol/messages/share-fetch-response";
import type { RequestResponseExchange } from "../handlers/handler.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { CurrentLeaderHints } from "../topics/current-leaders.ts";
import { type AcknowledgedPartition, acknowledgeSharePartitions } from "./acknowledge-partitions.ts";
import { ShareFetchOperation, type ShareFetchPartitionResult } from "./share-fetch-operation.ts";
import { type ShareSession, type ShareSessionPartition, specialShareSessionEpoch } from "./share-sessions.ts";

const modesVersion = 2;
/** The value of `shareAcquireMode` that makes `maxRecords` a strict limit. */
const recordLimit = 1;

export class ShareFetchExchange {
  readonly #exchange: RequestResponseExchange<ShareFetchRequest, ShareFetchResponse>;
  readonly #services: NodeServices;
  readonly #session: ShareSession;

  constructor(
    exchange: RequestResponseExchange<ShareFetchRequest, ShareFetchResponse>,
    services: NodeServices,
    session: ShareSession,
  ) {
    this.#exchange = exchange;
    this.#services = services;
    this.#session = session;
  }

  async run(): Promise<void> {
    const { request } = this.#exchange;
    const isLast = request.shareSessionEpoch === specialShareSessionEpoch.last;
    const acknowledging = this.#acknowledge();
    // Records that are acquired for a disconnected client would lose a delivery attempt.
    const fetched = isLast || request.isRenewAck || this.#exchange.abandoned ? [] : await this.#fetch();
    const acknowledged = await acknowledging;
    if (isLast) {
      const { shareGroups } = this.#services;
      shareGroups.sessions.close(this.#session);
      shareGroups.leave(this.#session);
    }
    if (this.#exchange.abandoned) {
      for (const { release } of fetched) release();
      this.#exchange.finishWithoutResponse();
      return;
    }
    this.#exchange.respond(this.#response(fetched, acknowledged), () => {
      for (const { release } of fetched) release();
    });
  }

  /** Applies to the partitions with acknowledgements only. */
  #acknowledge(): Promise<AcknowledgedPartition[]> {
    const { request, version, connection } = this.#exchange;
    const topics = request.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
    }));
    const { groupId, memberId } = this.#session;
    const highestType = version >= modesVersion ? 4 : 3;
    return acknowledgeSharePartitions(
      { groupId, memberId, connection, topics, highestType, isRenewing: request.isRenewAck },
      this.#services,
    );
  }

  #fetch(): Promise<readonly ShareFetchPartitionResult[]> {
    const exchange = this.#exchange;
    const services = this.#services;
    const session = this.#session;
    const { maxWaitMs, minBytes, maxBytes, maxRecords, batchSize, shareAcquireMode } = exchange.request;
    const { connection } = exchange;
    const isExact = shareAcquireMode === recordLimit;
    const bytesAllowed = () => exchange.fetchBytesMax;
    const waits = () => exchange.releaseFrame();
    return new Promise((resolve) => {
      const operation = new ShareFetchOperation(
        { session, connection, maxWaitMs, minBytes, maxBytes, maxRecords, batchSize, isExact, bytesAllowed, waits },
        services,
        (results) => {
          exchange.whenAbandoned(undefined);
          resolve(results);
        },
      );
      exchange.whenAbandoned(() => {
        operation.cancel();
        resolve([]);
      });
      void operation.begin();
    });
  }

  #response(
    fetched: readonly ShareFetchPartitionResult[],
    acknowledged: readonly AcknowledgedPartition[],
  ): Encodable<ShareFetchResponse> {
    const leaders = new CurrentLeaderHints(this.#services, this.#exchange.connection.listenerName);
    const acknowledgements = new Map(acknowledged.map((each) => [`${each.topicId}:${each.partitionIndex}`, each]));
    const topics = new Map<string, Encodable<ShareFetchResponsePartitionData>[]>();
    const add = (topicId: string, data: Encodable<ShareFetchResponsePartitionData>) => {
      const partitions = topics.get(topicId);
      if (partitions === undefined) topics.set(topicId, [data]);
      else partitions.push(data);
    };
    for (const share of fetched) {
      const key = `${share.topicId}:${share.partition}`;
      const before = acknowledgements.get(key);
      if (!isIncluded(share, this.#session.partitions.get(key)) && before === undefined) continue;
      acknowledgements.delete(key);
      add(share.topicId, {
        partitionIndex: share.partition,
        errorCode: share.error,
        acknowledgeErrorCode: before?.error ?? errorCode.NONE,
        records: [...share.parts],
        acquiredRecords: share.acquired.map(({ first, last, deliveryCount }) => ({
          firstOffset: first,
          lastOffset: last,
          deliveryCount,
        })),
        ...leaders.forError(share.error === errorCode.NONE ? (before?.error ?? 0) : share.error, share.led, share),
      });
    }
    // Java's client discards the acknowledgements of a partition that the response does not include.
    for (const { topicId, partitionIndex, error, partition } of acknowledgements.values())
      add(topicId, {
        partitionIndex,
        acknowledgeErrorCode: error,
        ...leaders.forError(error, partition, { topicId, partition: partitionIndex }),
        records: [],
      });
    return {
      acquisitionLockTimeoutMs: this.#services.shareGroups.settingsOf(this.#session.groupId).lockMs,
      responses: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
      nodeEndpoints: leaders.endpoints,
    };
  }
}

/** Within a session, the response includes only partitions with something new. */
function isIncluded(
  { error, parts }: ShareFetchPartitionResult,
  partition: ShareSessionPartition | undefined,
): boolean {
  const isNew = partition?.isToBeSent ?? true;
  if (partition !== undefined) partition.isToBeSent = error !== errorCode.NONE;
  return isNew || parts.length > 0 || error !== errorCode.NONE;
}
