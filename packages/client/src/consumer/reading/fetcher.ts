/**
 * Prefetches records. It has one fetch in flight for each broker that leads partitions of this consumer, or that a
 * leader names as a closer replica (KIP-392), as long as there is free memory.
 *
 * A response is one piece of memory, which counts until the last of its records is taken.
 *
 * A broker responds to a fetch as soon as there are records, but reads nothing else on that connection before. So a fetch
 * waits long only if it has all partitions of its broker, and is cut when another one is to be read.
 *
 * In a merge, the buffer can be full of records that wait for an empty partition. So each merged partition has a reserve
 * of one small response outside the buffer.
 *
 * Invariants: the other buffered responses and those in flight fit into `bufferBytes`, except for single records that are
 * larger. A response is dropped if its partition was revoked or moved to another position in the meantime.
 */
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { FetchResponse, FetchResponsePartitionData } from "@samsa/protocol/messages/fetch-response";
import { loadCodecs } from "@samsa/protocol/records";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { importClientModule } from "../../import-client-module.ts";
import { KafkaError } from "../../kafka-error.ts";
import { isRetriablePartitionError } from "../../offsets/retriable-errors.ts";
import type { LogPosition } from "../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../consumer-options.ts";
import { FetchedRecords } from "../fetched-records.ts";
import { beginsWithTransaction, findEndOfLastOffsetGap, logPositionAfterBatches } from "./batches/batch-bounds.ts";
import { type FetchRequestPartitions, sendFetchRequest } from "./fetch-request.ts";
import { FetchSession, type FetchSessionPartition } from "./fetch-session.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";
import { currentPartitionLeaderId, PartitionsInBackoff } from "./partitions-in-backoff.ts";
import type { ReplacedLogDetector } from "./replaced-logs.ts";

/** A response uses at most this part of the memory, so that the next ones can arrive while it is being processed. */
const responsesInBuffer = 4;
/** How long the consumer reads from a replica that the leader has named, before it asks the leader again. */
const replicaMsMax = 300_000;
/** The timeout of a request, in addition to the time that the broker may wait for records. */
const responseMsMax = 30_000;
/** Less than it takes to process the prefetched records of a partition. */
const drainWaitMs = 20;
const closeMsMax = 1000;
/** Other partitions can wait for this long, so a fetch is not cut for them. */
const shortWaitMs = 500;
/** The reserves together are as large as the buffer, unless that makes each smaller than this. */
const reserveBytesMin = 65_536;

interface FetchInFlight {
  /** The most that the response takes of the buffer. */
  readonly bytesMax: number;
  /** Undefined if the fetch completes soon. */
  readonly longWait: LongWait | undefined;
}

interface LongWait {
  /** The partitions with the values of their `seeks`. */
  readonly requested: ReadonlyMap<ConsumedPartitionState, number>;
  readonly ending: AbortController;
}

export interface FetcherOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly partitions: () => Iterable<ConsumedPartitionState>;
  /** Called before each fetch. The function that it returns is called after the response. */
  readonly fetching?: (broker: number) => () => void;
  /** Called when records of the partition have arrived. */
  readonly arrived: (partition: ConsumedPartitionState) => void;
  /** Called before that, if compaction has removed records among them. */
  readonly compacted?: ((partition: ConsumedPartitionState) => void) | undefined;
  /** Called when the position is before the start or after the end of the log. */
  readonly outOfRange: (partition: ConsumedPartitionState) => void;
  /**
   * Called when the log has other records from this position on than those that were read, because the new leader does
   * not have them (KIP-320).
   */
  readonly truncated: (partition: ConsumedPartitionState, position: LogPosition) => void;
  /** Called when the topic was deleted and created again, so that the position is invalid. */
  readonly recreated: (partition: ConsumedPartitionState) => void;
  /** Called when the partition cannot be read and a retry would not help. */
  readonly failed: (partition: ConsumedPartitionState, error: unknown) => void;
}

export class Fetcher {
  /** With it, a position in a replaced log is out of range. */
  replacedLogs: ReplacedLogDetector | undefined;
  /** Whether brokers sync records that have no other replica before they send them. */
  isDurable = false;
  readonly #options: FetcherOptions;
  /** The fetches in flight, by broker. */
  readonly #inFlight = new Map<number, FetchInFlight>();
  readonly #sessions = new Map<number, FetchSession>();
  /** Partitions that their broker has rejected. They wait for current metadata. */
  readonly #refused: PartitionsInBackoff;
  /** The size of the responses whose records are not all taken. */
  #heldBytes = 0;
  #served = 0;
  #isClosed = false;
  #isScheduled = false;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#refused = new PartitionsInBackoff({ ...options, freed: () => this.wake() });
  }

  /** Called when there may be more to read, or more free memory. */
  wake(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    this.#options.cluster.world.clock.defer(() => {
      this.#isScheduled = false;
      if (!this.#isClosed) this.#run();
    });
  }

  /**
   * Closes the fetch sessions on the brokers, without waiting for that. Through a gateway that would need another
   * WebSocket, and brokers replace old sessions by themselves.
   */
  close(): void {
    this.#isClosed = true;
    const { cluster } = this.#options;
    if (cluster.isBehindGateway) return;
    for (const [broker, session] of this.#sessions) {
      const end = session.close();
      if (end === undefined) continue;
      const { api, message } = this.#request(end, 0);
      const deadline = new Deadline(cluster.world.clock, closeMsMax);
      cluster.send({ broker }, api, message, { deadline }).catch(() => {});
    }
  }

  #run(): void {
    const { settings, cluster } = this.#options;
    const { bufferBytes, fetchBytesMax, fetchPartitionBytesMax } = settings;
    const { isOld } = cluster;
    if (!isOld && this.#areAllBusy) return;
    const nowMs = cluster.world.clock.monotonicMs();
    const byBroker = new Map<number, ConsumedPartitionState[]>();
    let needsMetadata = false;
    let mergedCount = 0;
    for (const partition of this.#options.partitions()) {
      if (partition.isMerged) mergedCount++;
      if (!this.#shouldFetch(partition)) continue;
      const leader = this.#leaderOf(partition);
      if (leader === undefined || this.#isOfDeletedTopic(partition)) continue;
      needsMetadata ||= isOld || leader < 0;
      if (partition.replica !== undefined && nowMs >= partition.replica.untilMs) partition.replica = undefined;
      const broker = partition.replica?.id ?? leader;
      const together = byBroker.get(broker);
      const inFlight = this.#inFlight.get(broker);
      if (together !== undefined) together.push(partition);
      else if (inFlight !== undefined) this.#cutFor(partition, broker, inFlight.longWait);
      else if (broker >= 0) byBroker.set(broker, [partition]);
    }
    if (needsMetadata) this.#refused.requestLeaders();
    if (byBroker.size === 0) return;
    const bytesNeeded = Math.min(fetchPartitionBytesMax, bufferBytes);
    if (this.#bytesLeft < bytesNeeded) this.#putBackPaused();
    // Unresponsive brokers must leave memory for the others.
    const parts = Math.max(responsesInBuffer, 2 * (byBroker.size + this.#inFlight.size));
    const responseBytesMax = Math.min(fetchBytesMax, Math.max(fetchPartitionBytesMax, bufferBytes / parts));
    for (const [broker, partitions] of byBroker) {
      const bytesLeft = this.#bytesLeft;
      const bytes = Math.floor(Math.min(bytesLeft, responseBytesMax, fetchPartitionBytesMax * partitions.length));
      if (bytesLeft >= bytesNeeded) void this.#fetch(broker, partitions, bytes, "buffer");
      else if (mergedCount > 0) this.#fetchIntoReserve(broker, partitions, mergedCount);
    }
  }

  #fetchIntoReserve(broker: number, partitions: readonly ConsumedPartitionState[], mergedCount: number): void {
    const { bufferBytes, fetchPartitionBytesMax } = this.#options.settings;
    const empty = partitions.filter((each) => each.isMerged && each.bufferedBytes === 0);
    // A fetch of idle partitions would keep the connection from those that run empty next.
    if (
      empty.every(({ fetchOffset = 0, lastStableOffset }) => lastStableOffset >= 0 && fetchOffset >= lastStableOffset)
    )
      return;
    const bytes = Math.min(fetchPartitionBytesMax, Math.max(reserveBytesMin, Math.floor(bufferBytes / mergedCount)));
    void this.#fetch(broker, empty, bytes, "reserve");
  }

  /** Whether each broker has a fetch in flight that ends soon, so that nothing can be sent. */
  get #areAllBusy(): boolean {
    const { brokers } = this.#options.cluster.metadata;
    for (const id of brokers.keys()) {
      const inFlight = this.#inFlight.get(id);
      if (inFlight === undefined || inFlight.longWait !== undefined) return false;
    }
    return brokers.size > 0;
  }

  /** Ends a long wait that does not include the partition at its position. */
  #cutFor(partition: ConsumedPartitionState, broker: number, longWait: LongWait | undefined): void {
    if (longWait === undefined || longWait.requested.get(partition) === partition.seeks) return;
    if (longWait.ending.signal.aborted) return;
    longWait.ending.abort();
    this.#options.cluster.cut(broker, this.#purpose);
  }

  get #purpose(): `fetches of consumer ${number}` {
    return `fetches of consumer ${this.#options.settings.number}`;
  }

  /** Nobody may wait long for a partition whose memory is full now, nor for the memory of another broker's fetch. */
  #waitMsFor(broker: number, requested: readonly ConsumedPartitionState[]): number {
    const { cluster, partitions, settings } = this.#options;
    const { bufferBytes, fetchPartitionBytesMax, fetchWaitMsMax } = settings;
    for (const { isDraining, bufferedBytes } of partitions())
      if (isDraining && bufferedBytes >= fetchPartitionBytesMax) return Math.min(fetchWaitMsMax, drainWaitMs);
    if (fetchWaitMsMax <= shortWaitMs) return fetchWaitMsMax;
    const included = new Set(requested);
    const brokers = new Set<number>();
    for (const partition of partitions()) {
      const { topic, partition: number, replica, isPaused, bufferedBytes } = partition;
      const reader = replica?.id ?? cluster.metadata.topics.get(topic)?.partitions[number]?.leader ?? -1;
      brokers.add(reader);
      if (reader === broker && !included.has(partition) && bufferedBytes > 0 && !isPaused) return shortWaitMs;
    }
    return brokers.size * fetchPartitionBytesMax > bufferBytes ? shortWaitMs : fetchWaitMsMax;
  }

  /** The part of `bufferBytes` that no response uses, whether it is buffered or in flight. */
  get #bytesLeft(): number {
    let bytesLeft = this.#options.settings.bufferBytes - this.#heldBytes;
    for (const { bytesMax } of this.#inFlight.values()) bytesLeft -= bytesMax;
    return bytesLeft;
  }

  /** Frees the memory of paused partitions for the others. Their records are fetched again after `resume`. */
  #putBackPaused(): void {
    for (const partition of this.#options.partitions()) if (partition.isPaused) partition.putBack();
  }

  /** Returns undefined if the partition has failed. */
  #leaderOf(partition: ConsumedPartitionState): number | undefined {
    try {
      return currentPartitionLeaderId(this.#options.cluster, partition);
    } catch (error) {
      this.#options.failed(partition, error);
      return undefined;
    }
  }

  #shouldFetch(partition: ConsumedPartitionState): boolean {
    if (!partition.isFetchable || this.#refused.has(partition)) return false;
    return partition.bufferedBytes < this.#options.settings.fetchPartitionBytesMax;
  }

  /** Whether the topic was deleted and created again. The prefetched records of the old topic are processed first. */
  #isOfDeletedTopic(partition: ConsumedPartitionState): boolean {
    const id = this.#options.cluster.metadata.topics.get(partition.topic)?.id;
    partition.topicId ??= id;
    if (id === undefined || id === partition.topicId) return false;
    if (partition.bufferedBytes > 0) return true;
    partition.topicId = id;
    this.#options.recreated(partition);
    return true;
  }

  /** Never rejects. */
  async #fetch(
    broker: number,
    partitions: readonly ConsumedPartitionState[],
    bytesMax: number,
    into: "buffer" | "reserve",
  ): Promise<void> {
    const { cluster, logger } = this.#options;
    const waitMs = this.#waitMsFor(broker, partitions);
    const longWait = waitMs > shortWaitMs ? longWaitFor(partitions) : undefined;
    const signal = longWait?.ending.signal;
    this.#inFlight.set(broker, { bytesMax: into === "buffer" ? bytesMax : 0, longWait });
    const session = this.#sessionWith(broker);
    try {
      const requestTimeoutMs = waitMs + responseMsMax;
      // Each step has its own timeout, and a response that is arriving takes as long as the link needs.
      const deadline = new Deadline(cluster.world.clock, Number.POSITIVE_INFINITY, signal);
      const how = { deadline, purpose: this.#purpose, requestTimeoutMs };
      const { api, message } = this.#nextRequest(session, partitions, bytesMax, waitMs);
      const fetched = this.#options.fetching?.(broker);
      // The wall clock also runs while the machine sleeps.
      const requestedMs = cluster.world.clock.nowMs();
      const response = await cluster.send({ broker }, api, message, how);
      fetched?.();
      const codecs = loadCodecs(response);
      if (codecs !== undefined) await importClientModule(() => codecs);
      const hold = into === "buffer" ? this.#holder(response) : () => () => this.wake();
      if (session.handleResponse(response))
        this.#takeAll(
          response,
          session,
          hold,
          requestedMs,
          this.replacedLogs && (await this.replacedLogs.findErrors(response, session)),
        );
    } catch (error) {
      session.lost();
      if (signal?.aborted === true) logger.debug("A fetch was cut for another partition");
      else if (!isRetriablePartitionError(error))
        for (const partition of partitions) this.#options.failed(partition, error);
      else {
        logger.debug("Retrying a fetch", { error: error.message });
        for (const partition of partitions) {
          partition.replica = undefined;
          this.#refused.add(partition, error.message, { shouldLog: false });
        }
      }
    }
    this.#inFlight.delete(broker);
    this.wake();
  }

  #sessionWith(broker: number): FetchSession {
    let session = this.#sessions.get(broker);
    if (session === undefined) {
      session = new FetchSession();
      this.#sessions.set(broker, session);
    }
    return session;
  }

  #nextRequest(session: FetchSession, partitions: readonly ConsumedPartitionState[], bytesMax: number, waitMs: number) {
    const { cluster, settings } = this.#options;
    for (const each of partitions) if (each.replica === undefined) each.expectedEpoch.update(cluster.metadata, each);
    // A leader that names a closer replica does not check the position, so the rack is left out until it has.
    const isValidating = settings.rack !== "" && partitions.some((each) => each.needsValidation);
    // Only the first response of a session includes idle partitions.
    if (isValidating) session.lost();
    return this.#request(session.request(partitions), bytesMax, waitMs, isValidating ? "" : settings.rack);
  }

  #request(positions: FetchRequestPartitions, bytesMax: number, waitMsMax = 0, rack = "") {
    const { settings } = this.#options;
    return sendFetchRequest(positions, {
      waitMsMax,
      bytesMin: settings.fetchBytesMin,
      bytesMax,
      partitionBytesMax: settings.fetchPartitionBytesMax,
      isReadCommitted: settings.isReadCommitted,
      rack,
      isDurable: this.isDurable,
    });
  }

  /** Partitions without news are missing in the response. `errors` replace the broker's error codes. */
  #takeAll(
    response: FetchResponse,
    session: FetchSession,
    hold: () => () => void,
    requestedMs: number,
    errors?: ReadonlyMap<object, number>,
  ): void {
    for (const { topic, topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const requested = session.find(topic, topicId, data.partitionIndex);
        const code = errors?.get(data);
        if (requested !== undefined)
          this.#take(requested, code === undefined ? data : { ...data, errorCode: code }, hold, requestedMs);
      }
    }
  }

  /**
   * Counts the size of the response while somebody uses a part of it. Each call adds a user and returns the function
   * that removes it.
   */
  #holder({ responses }: FetchResponse): () => () => void {
    let bytes = 0;
    for (const { partitions } of responses) for (const { records } of partitions) bytes += records?.length ?? 0;
    let holders = 0;
    return () => {
      if (holders++ === 0) this.#heldBytes += bytes;
      return () => {
        if (--holders > 0) return;
        this.#heldBytes -= bytes;
        this.wake();
      };
    };
  }

  #take(
    { state: partition, offset, seeks, currentLeaderEpoch }: FetchSessionPartition,
    data: FetchResponsePartitionData,
    hold: () => () => void,
    requestedMs: number,
  ): void {
    if (partition.isRevoked || partition.seeks !== seeks) return;
    // The former leader may respond after a request to the next one.
    if (partition.fetchOffset !== offset || partition.expectedEpoch.value !== currentLeaderEpoch) return;
    if (data.errorCode !== errorCode.NONE && partition.replica !== undefined) {
      // The replica may be behind, or no longer exist. The leader knows.
      partition.replica = undefined;
      partition.expectedEpoch.isValidated = false;
      return;
    }
    if (data.errorCode === errorCode.OFFSET_OUT_OF_RANGE) {
      if (this.#isRefusedAgain(partition)) this.#options.outOfRange(partition);
      return;
    }
    if (data.errorCode !== errorCode.NONE) {
      this.#refuse(partition, KafkaError.ofCode(data.errorCode, `reading ${partition.name}`, null, "READ"));
      return;
    }
    if (data.preferredReadReplica >= 0) {
      const untilMs = this.#options.cluster.world.clock.monotonicMs() + replicaMsMax;
      partition.replica = { id: data.preferredReadReplica, untilMs };
      return;
    }
    const { epoch: leaderEpoch, endOffset } = data.divergingEpoch;
    if (endOffset >= 0) {
      this.#handleDivergingEpoch(partition, offset, { offset: Number(endOffset), leaderEpoch });
      return;
    }
    partition.transition("validation ended");
    partition.isLogged = false;
    partition.expectedEpoch.isValidated = true;
    partition.highWatermark = Number(data.highWatermark);
    partition.lastStableOffset = Number(data.lastStableOffset);
    partition.logStartOffset = Number(data.logStartOffset);
    const records = data.records ?? noRecords;
    partition.deletionWatch?.noteResponse(
      records,
      offset,
      partition.lastStableOffset,
      requestedMs,
      this.#options.cluster,
    );
    if (records.length === 0) return;
    const aborted = (data.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
      producerId: Number(producerId),
      firstOffset: Number(firstOffset),
    }));
    const next = logPositionAfterBatches(records, { offset, leaderEpoch: partition.fetchEpoch });
    if (
      (partition.compactedBefore ?? this.#options.compacted) !== undefined &&
      findEndOfLastOffsetGap(records, offset) !== undefined
    ) {
      partition.compactedBefore = partition.lastStableOffset;
      this.#options.compacted?.(partition);
    }
    partition.hasTransactions ||= beginsWithTransaction(records);
    partition.advance(next);
    partition.servedAt = ++this.#served;
    this.replacedLogs?.fetched(partition, next.offset, records);
    const { isReadCommitted } = this.#options.settings;
    partition.add(
      new FetchedRecords(partition.name, records, offset, {
        aborted: isReadCommitted ? aborted : undefined,
        release: hold(),
      }),
    );
    this.#options.arrived(partition);
  }

  /** Called when the leader does not have the epoch of the last record that was read, or has fewer records of it. */
  #handleDivergingEpoch(partition: ConsumedPartitionState, offset: number, position: LogPosition): void {
    // An epoch may have started and ended without records, so that other replicas never knew it.
    if (position.offset >= offset) partition.fetchEpoch = position.leaderEpoch;
    else if (this.#isRefusedAgain(partition)) this.#options.truncated(partition, position);
  }

  /**
   * Another leader may have this offset, or the topic may be a new one. So the metadata is refreshed first, and only if
   * the offset is rejected again does reading continue at another position.
   */
  #isRefusedAgain(partition: ConsumedPartitionState): boolean {
    if (partition.fetchState === "await validation" && partition.bufferedBytes === 0) {
      partition.transition("validation ended");
      return true;
    }
    partition.transition("position refused");
    this.#refused.add(partition, "the fetch offset is outside of the partition's log", { shouldLog: false });
    return false;
  }

  /** Rejects only this partition; the others are still read. */
  #refuse(partition: ConsumedPartitionState, refusal: KafkaError): void {
    if (!isRetriablePartitionError(refusal)) {
      this.#options.failed(partition, refusal);
      return;
    }
    const isOtherEpoch = refusal.code === "FENCED_LEADER_EPOCH" || refusal.code === "UNKNOWN_LEADER_EPOCH";
    if (isOtherEpoch) void partition.expectedEpoch.countRefusal(this.#options.cluster, partition);
    const shouldLog = !isOtherEpoch && refusal.code !== "NOT_LEADER_OR_FOLLOWER";
    this.#refused.add(partition, refusal.message, { shouldLog });
  }
}

function longWaitFor(partitions: readonly ConsumedPartitionState[]): LongWait {
  return { requested: new Map(partitions.map((each) => [each, each.seeks])), ending: new AbortController() };
}

const noRecords = Buffer.alloc(0);
