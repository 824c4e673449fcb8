/**
 * The other brokers that lead partitions of `__remote_log_metadata` or `_schemas`: reads and writes these as a client.
 * One fetch at a time goes to each broker, for all partitions that are being read from it.
 */
import type { ConnectionPurpose } from "@samsa/client/connections";
import type { Clock } from "@samsa/env";
import { errorByCode, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { batchesUpToEpoch } from "@samsa/protocol/records";
import type { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import { PerBrokerRequestBatcher } from "../other-nodes/per-broker-request-batcher.ts";

/** From the first version with topic ids. */
const fetchApi = { request: fetchRequest, response: fetchResponse, lowestVersion: 13, highestVersion: 17 };
const listOffsetsApi = { request: listOffsetsRequest, response: listOffsetsResponse, lowestVersion: 4 };
/** Up to the last version with topic names. */
const produceApi = { request: produceRequest, response: produceResponse, highestVersion: 12 };
const fetching: ConnectionPurpose = "fetches of consumer 0";
const writing: ConnectionPurpose = "records of producer 0";

const partitionBytesMax = 1024 * 1024;
const responseBytesMax = 16 * 1024 * 1024;
const waitMsMax = 500;
/** There are 50 partitions unless somebody has configured more. */
const partitionsPerFetch = 1000;
const consumer = -1;
const latest = -1;
const earliest = -2;
const allInSync = -1;

/** A partition, with the id and the leader that it has now. */
export interface PartitionWithLeader {
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  readonly leader: number;
}

interface Read {
  readonly partition: PartitionWithLeader;
  readonly offset: number;
  readonly resolve: (batches: Buffer) => void;
  readonly reject: (error: unknown) => void;
}

export class InvalidOffsetError extends Error {
  override readonly name = "OffsetOutsideError";
}

export class InternalTopicLeaderClient {
  readonly #brokers: InterBrokerClient;
  readonly #reads: PerBrokerRequestBatcher<Read>;

  constructor(clock: Clock, brokers: InterBrokerClient) {
    this.#brokers = brokers;
    this.#reads = new PerBrokerRequestBatcher({
      clock,
      itemsMax: partitionsPerFetch,
      send: (brokerId, reads) => this.#fetch(brokerId, reads),
    });
  }

  /**
   * Resolves to the next batches, or after a while to an empty buffer. Rejects with `InvalidOffsetError`, or with an
   * error that a retry may heal.
   */
  read(partition: PartitionWithLeader, offset: number): Promise<Buffer> {
    return new Promise((resolve, reject) => this.#reads.add(partition.leader, { partition, offset, resolve, reject }));
  }

  async #fetch(brokerId: number, reads: readonly Read[]): Promise<void> {
    const topics = Map.groupBy(reads, ({ partition }) => partition.topicId);
    try {
      const { errorCode: error, responses } = await this.#brokers.call(brokerId, fetching, fetchApi, {
        maxWaitMs: waitMsMax,
        minBytes: 1,
        maxBytes: responseBytesMax,
        topics: Array.from(topics, ([topicId, ofTopic]) => ({
          topicId,
          partitions: ofTopic.map(({ partition, offset }) => ({
            partition: partition.index,
            fetchOffset: offset,
            partitionMaxBytes: partitionBytesMax,
          })),
        })),
      });
      if (error !== errorCode.NONE) throw refusal(error);
      for (const { partition, resolve, reject } of reads) {
        const response = responses
          .find(({ topicId }) => topicId === partition.topicId)
          ?.partitions.find(({ partitionIndex }) => partitionIndex === partition.index);
        const code = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
        // A leader may truncate the last batch.
        if (code === errorCode.NONE)
          resolve(batchesUpToEpoch(response?.records ?? Buffer.alloc(0), Number.POSITIVE_INFINITY));
        else reject(refusal(code));
      }
    } catch (error) {
      for (const { reject } of reads) reject(error);
    }
  }

  /** Resolves to the committed offsets. */
  async range(partition: PartitionWithLeader): Promise<{ readonly from: number; readonly to: number }> {
    return { from: await this.#offset(partition, earliest), to: await this.#offset(partition, latest) };
  }

  async #offset({ topic, leader, index }: PartitionWithLeader, timestamp: number): Promise<number> {
    const { topics } = await this.#brokers.call(leader, "requests", listOffsetsApi, {
      replicaId: consumer,
      topics: [{ name: topic, partitions: [{ partitionIndex: index, timestamp }] }],
    });
    const response = topics[0]?.partitions[0];
    const code = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) throw refusal(code);
    return Number(response?.offset);
  }

  /** Resolves to the end offset of the batch when all in-sync replicas have it. */
  async append({ topic, leader, index }: PartitionWithLeader, records: Buffer, timeoutMs: number): Promise<number> {
    const { responses } = await this.#brokers.call(leader, writing, produceApi, {
      transactionalId: null,
      acks: allInSync,
      timeoutMs,
      topicData: [{ name: topic, partitionData: [{ index, records }] }],
    });
    const response = responses[0]?.partitionResponses[0];
    const code = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) throw refusal(code);
    return Number(response?.baseOffset) + 1;
  }

  /** Called for each image that has become visible. */
  metadataChanged(): void {
    this.#brokers.metadataChanged();
  }

  close(): Promise<void> {
    return this.#brokers.close();
  }
}

function refusal(code: number): Error {
  const message = errorByCode(code).name;
  return code === errorCode.OFFSET_OUT_OF_RANGE ? new InvalidOffsetError(message) : new Error(message);
}
