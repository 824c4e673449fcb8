/**
 * ReadKey (key 1040, Samsa's own): the committed records of one key in some partitions of a topic. Version 0.
 *
 * Invariants: only leaders respond; a response lacks no record of the key that was acknowledged before the request;
 * a power failure of this node loses none of its records, so their offsets can be the condition of an append.
 */
import type { KeySearchBudget, KeySearchResult } from "@samsa/log";
import { allEnforceStrictKeys, hasStrictKeys } from "@samsa/metadata";
import { configResourceType, type Encodable, errorCode, zeroUuid } from "@samsa/protocol";
import {
  type ReadKeyRequest,
  type ReadKeyRequestPartitionRange,
  readKeyRequest,
} from "@samsa/protocol/messages/read-key-request";
import {
  type ReadKeyResponse,
  type ReadKeyResponsePartitionResult,
  readKeyResponse,
} from "@samsa/protocol/messages/read-key-response";
import { keyReadBytesMax, keyReadRecordsMax, keyReadWorkMsMax, keyRequestWaitMsMax } from "../../limits.ts";
import { syncOnlyCopy } from "../../partitions/only-copy.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";
import { nextPartitionChange } from "./partition-change.ts";

type Exchange = RequestResponseExchange<ReadKeyRequest, ReadKeyResponse>;
type Result = Encodable<ReadKeyResponsePartitionResult>;

export const readKeyHandler = defineHandler({
  name: "READ_KEY",
  request: readKeyRequest,
  response: readKeyResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: ({ request }) => [{ operation: "READ", resource: { type: "TOPIC", name: request.topic } }],
  refuse: ({ request }, { errorCode }) => ({
    partitions: request.partitions.map(({ partition }) => ({ partition, errorCode })),
  }),
  async handle(exchange, services) {
    const { topics, configurations, cluster } = services.partitions.visible;
    const { request } = exchange;
    const topic = topics.topic(request.topic);
    const read = new KeyRead(exchange, services, topic?.id ?? zeroUuid);
    const partitions: Result[] = [];
    for (const range of request.partitions) partitions.push(await read.partition(range));
    exchange.addWork(keyReadWorkMsMax - read.budget.workMs);
    const isStrict =
      hasStrictKeys(configurations.properties(configResourceType.topic, request.topic)) &&
      allEnforceStrictKeys(cluster);
    exchange.respond({
      topicId: topic?.id ?? zeroUuid,
      partitionCount: topic?.partitions.size ?? 0,
      isStrict,
      partitions,
    });
  },
});

class KeyRead {
  readonly budget: KeySearchBudget;
  readonly #exchange: Exchange;
  readonly #services: NodeServices;
  readonly #topicId: string;

  constructor(exchange: Exchange, services: NodeServices, topicId: string) {
    this.#exchange = exchange;
    this.#services = services;
    this.#topicId = topicId;
    const { bytesMax, maxWaitMs } = exchange.request;
    this.budget = {
      bytes: Math.min(bytesMax, keyReadBytesMax, exchange.fetchBytesMax),
      hasRecords: false,
      workMs: keyReadWorkMsMax,
      deadlineMs: services.world.clock.monotonicMs() + Math.min(maxWaitMs, keyRequestWaitMsMax),
    };
  }

  async partition(range: ReadKeyRequestPartitionRange): Promise<Result> {
    const { topic, recordsMax } = this.#exchange.request;
    const { partition: index, currentLeaderEpoch } = range;
    const refuse = (error: number): Result => ({ partition: index, errorCode: error });
    if (recordsMax < 1) return { ...refuse(errorCode.INVALID_REQUEST), errorMessage: "recordsMax must be at least 1." };
    const partition = this.#services.partitions.get(topic, index);
    if (partition === undefined)
      return refuse(missingPartitionErrorCode(this.#services, { topic, partition: index, usesTopicIds: false }));
    if (partition.topicId !== this.#topicId) return refuse(errorCode.NOT_LEADER_OR_FOLLOWER);
    const error = partition.checkLeader(currentLeaderEpoch) || partition.checkReadable();
    if (error !== errorCode.NONE) return refuse(error);
    const { leaderEpoch } = partition;
    const result = await this.#read(partition, range);
    // The log may have been truncated if another node has led meanwhile.
    const isSameLeader = partition.checkLeader(leaderEpoch) === errorCode.NONE;
    return isSameLeader ? result : refuse(partition.checkLeader(-1) || errorCode.NOT_LEADER_OR_FOLLOWER);
  }

  async #read(partition: HostedPartition, range: ReadKeyRequestPartitionRange): Promise<Result> {
    const { log, index } = partition;
    const toOffset = range.toOffset < 0 ? Number.POSITIVE_INFINITY : Number(range.toOffset);
    const fromOffset = Math.min(Math.max(0, Number(range.fromOffset)), Number.MAX_SAFE_INTEGER);
    const endOffset = await this.#endOffset(partition, fromOffset, toOffset);
    if (endOffset === undefined) return { partition: index, errorCode: errorCode.OFFSET_NOT_AVAILABLE };
    let found = await this.#search(partition, fromOffset, endOffset);
    while (found.outcome === "blocked" && !this.budget.hasRecords && (await this.#wait(partition)))
      found = await this.#search(partition, fromOffset, endOffset);
    const { records, nextOffset, outcome } = found;
    const newest = Math.max(records[0]?.offset ?? -1, records.at(-1)?.offset ?? -1);
    const error = found.error || (await new Promise<number>((resolve) => syncOnlyCopy(partition, newest + 1, resolve)));
    if (error !== errorCode.NONE) return { partition: index, errorCode: error };
    return {
      partition: index,
      logStartOffset: log.logStartOffset,
      endOffset,
      nextOffset,
      isComplete: outcome === "complete",
      isBlocked: outcome === "blocked",
      records,
    };
  }

  /**
   * Acknowledged records can be above the high watermark: with `acks=1`, and on a new leader. The read waits for those,
   * unless none of them has the key and the request names none of their offsets. A client takes a lower end than an
   * offset that it has seen for a truncation. Returns undefined if the records are not committed in time.
   */
  async #endOffset(partition: HostedPartition, fromOffset: number, toOffset: number): Promise<number | undefined> {
    const { log } = partition;
    const { highWatermark } = log;
    const acknowledged = partition.isHighWatermarkLate ? log.logEndOffset : partition.acknowledgedEndOffset;
    const needed = Math.min(acknowledged, toOffset);
    if (needed <= highWatermark) return Math.min(highWatermark, toOffset);
    const namesLateOffset = fromOffset > highWatermark || Number.isFinite(toOffset);
    if (!namesLateOffset && (await this.#lacksKey(partition, highWatermark, needed))) return highWatermark;
    while (log.highWatermark < needed) if (!(await this.#wait(partition))) return undefined;
    return Math.min(log.highWatermark, toOffset);
  }

  /** False also if a short search cannot tell. */
  async #lacksKey({ log }: HostedPartition, fromOffset: number, toOffset: number): Promise<boolean> {
    const { key } = this.#exchange.request;
    const budget = { ...this.budget, workMs: Math.min(this.budget.workMs, keyReadWorkMsMax / 10) };
    this.budget.workMs -= budget.workMs;
    const found = await log.keys.search({ key, fromOffset, toOffset, newestFirst: true, recordsMax: 1, budget });
    this.budget.workMs += budget.workMs;
    return found.outcome === "complete" && found.records.length === 0;
  }

  #search({ log }: HostedPartition, fromOffset: number, toOffset: number): Promise<KeySearchResult> {
    const { key, newestFirst, recordsMax: requested } = this.#exchange.request;
    const recordsMax = Math.min(requested, keyReadRecordsMax);
    return log.keys.search({ key, fromOffset, toOffset, newestFirst, recordsMax, budget: this.budget });
  }

  /** Returns false if the request must not wait any longer. */
  async #wait(partition: HostedPartition): Promise<boolean> {
    const { clock } = this.#services.world;
    const { deadlineMs } = this.budget;
    if (clock.monotonicMs() >= deadlineMs || this.#exchange.abandoned || !partition.isLeader) return false;
    this.#exchange.waitsForOthers();
    await nextPartitionChange(partition, clock, deadlineMs);
    return true;
  }
}
