/**
 * Produce (key 0): one record batch for each of any number of partitions. Versions 3 to 13; ApiVersions shows 0 to 13,
 * because old versions of librdkafka assume that a broker without versions 0 to 2 has no record batches (KAFKA-18659).
 *
 * 5: log start offset; 8: record errors (KIP-467); 9: flexible; 10: current leader in errors (KIP-951); 11, 12:
 * transactions, part two (KIP-890); 13: topic ids (KIP-516).
 *
 * The first records of a transaction in a partition wait until its coordinator has verified or added the partition
 * (`produce-verification.ts`). With `acks=all`, records are synced if no other machine has them.
 */
import type { SharedBuffer } from "@samsa/env";
import { Append, type AppendSource, type RecordError } from "@samsa/log";
import { errorByCode, errorCode, zeroUuid } from "@samsa/protocol";
import {
  type ProduceRequest,
  type ProduceRequestPartitionProduceData,
  type ProduceRequestTopicProduceData,
  produceRequest,
} from "@samsa/protocol/messages/produce-request";
import {
  type ProduceResponse,
  type ProduceResponseBatchIndexAndErrorMessage,
  produceResponse,
} from "@samsa/protocol/messages/produce-response";
import { recordBatch, recordBatchHeaderBytes } from "@samsa/protocol/records";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { isLeaderMoving } from "../../partitions/leader-move.ts";
import { needsSync, syncOnlyCopy } from "../../partitions/only-copy.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import { isRemoteLogMetadataBatch, remoteLogMetadataTopic } from "../../remote-storage/remote-log-records.ts";
import { CurrentLeaderHints } from "../../topics/current-leaders.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";
import { DelayedProduce } from "./delayed-produce.ts";
import { isTransactionalBatch, produceRecordsErrorCode } from "./produce-validation.ts";
import {
  needsTransactionVerification,
  type RecordsAwaitingVerification,
  transactionVersionForProduceVersion,
  verifyTransactionalRecords,
} from "./produce-verification.ts";

const topicIdVersion = 13;
const currentLeaderVersion = 10;
/** Clients with this id may append to internal topics. */
const adminClientId = "__admin_client";

export const produceHandler = defineHandler({
  name: "PRODUCE",
  request: produceRequest,
  response: produceResponse,
  versions: { lowest: 3, highest: 13, advertisedLowest: 0 },
  authorize: "each item",
  handle(exchange, services) {
    return new ProduceOperation(exchange, services).begin();
  },
});

/** The tag is undefined if the partition is not hosted here. */
type PartitionAppend = Append<HostedPartition | undefined>;

interface WaitingAppend extends RecordsAwaitingVerification {
  /** The appends of its topic, and its place among them. */
  readonly appends: PartitionAppend[];
  readonly at: number;
  readonly data: ProduceRequestPartitionProduceData;
}

const noRecords = Buffer.alloc(0);

/** The appends of one request; it responds when all are done. */
class ProduceOperation implements AppendSource<HostedPartition | undefined> {
  readonly origin = "client";
  readonly owner: SharedBuffer;
  readonly transactionVersion: number;
  readonly #exchange: RequestResponseExchange<ProduceRequest, ProduceResponse>;
  readonly #services: NodeServices;
  /** By topic and partition, in the order of the request. */
  readonly #appends: PartitionAppend[][] = [];
  /**
   * Records of a transaction without a transactional id, or with one for which the client is not authorized: the whole
   * request is refused.
   */
  readonly #isForeignTransaction: boolean;
  /** Appends that wait for the transaction coordinator; usually undefined. */
  #unadmitted: WaitingAppend[] | undefined;
  /** The number of pending appends, plus one until all were started. */
  #pending = 1;
  /** Undefined if no append waits for other replicas. */
  #replication: DelayedProduce | undefined;
  /** The appends that began while their leader was moving; usually undefined. */
  #moving: Set<PartitionAppend> | undefined;

  constructor(exchange: RequestResponseExchange<ProduceRequest, ProduceResponse>, services: NodeServices) {
    this.#exchange = exchange;
    this.#services = services;
    this.owner = exchange.frame;
    this.transactionVersion = transactionVersionForProduceVersion(exchange.version);
    const { request, connection } = exchange;
    const { transactionalId: name } = request;
    const mayWrite = name !== null && connection.allows("WRITE", { type: "TRANSACTIONAL_ID", name });
    this.#isForeignTransaction =
      !mayWrite &&
      request.topicData.some(({ partitionData }) => partitionData.some(({ records }) => isTransactionalBatch(records)));
  }

  begin(): Promise<void> | undefined {
    for (const topic of this.#exchange.request.topicData) {
      const appends = new Array<PartitionAppend>(topic.partitionData.length);
      this.#appends.push(appends);
      const name = this.#topicName(topic);
      const error = this.#authorizationError(name);
      for (let at = 0; at < appends.length; at++) {
        const data = topic.partitionData[at] as ProduceRequestPartitionProduceData;
        if (error === errorCode.NONE) this.#append(appends, at, name, data, false);
        else appends[at] = this.#newAppend(undefined, data).refuse(error);
      }
    }
    if (this.#unadmitted !== undefined) return this.#admit(this.#unadmitted);
    this.#countDone();
    return undefined;
  }

  async #admit(waiting: readonly WaitingAppend[]): Promise<void> {
    const refusalOf = await verifyTransactionalRecords(this.#exchange, this.#services, waiting);
    for (const { appends, at, topic, data } of waiting) {
      const refusal = refusalOf(topic, data.index);
      if (refusal === undefined) {
        this.#append(appends, at, topic, data, true);
        continue;
      }
      const partition = this.#services.partitions.get(topic, data.index);
      appends[at] = this.#newAppend(partition, data).refuse(refusal.error, -1, refusal.message);
      noteRefused(partition, data.records, refusal.error);
    }
    this.#countDone();
  }

  #topicName({ name, topicId }: ProduceRequestTopicProduceData): string {
    if (this.#exchange.version < topicIdVersion) return name;
    return this.#services.partitions.visible.topics.topicById(topicId)?.name ?? "";
  }

  /** An unknown topic id gets an error of its own. */
  #authorizationError(name: string): number {
    if (this.#isForeignTransaction) return errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    const isPermitted = name === "" || this.#exchange.connection.allows("WRITE", { type: "TOPIC", name });
    return isPermitted ? errorCode.NONE : errorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  #newAppend(partition: HostedPartition | undefined, { records }: ProduceRequestPartitionProduceData): PartitionAppend {
    return new Append(records ?? noRecords, partition?.leaderEpoch ?? -1, this, partition);
  }

  #append(
    appends: PartitionAppend[],
    at: number,
    topic: string,
    data: ProduceRequestPartitionProduceData,
    isAdmitted: boolean,
  ): void {
    const partition = this.#services.partitions.get(topic, data.index);
    const append = this.#newAppend(partition, data);
    appends[at] = append;
    const error = this.#refusal(partition, topic, data);
    if (error !== errorCode.NONE || partition === undefined) {
      append.refuse(error, error === errorCode.NOT_ENOUGH_REPLICAS ? partition?.log.logStartOffset : -1);
      noteRefused(partition, data.records, error);
      return;
    }
    if (!isAdmitted && needsTransactionVerification(this.#services, partition, append.records)) {
      this.#unadmitted ??= [];
      this.#unadmitted.push({ appends, at, topic, data, partition: data.index, records: append.records });
      return;
    }
    this.#pending++;
    if (this.#wouldLoseRecords(partition)) this.#moving = (this.#moving ?? new Set()).add(append);
    partition.log.submit(append);
  }

  /** This node's log has the records, or has refused them. */
  done(append: PartitionAppend): void {
    const partition = append.tag as HostedPartition;
    partition.appended(append, append.records.length);
    if (append.error !== errorCode.NONE) {
      this.#countDone();
      return;
    }
    // A move may have advanced during the append, or ended this leadership.
    const hasMoved = this.#moving?.has(append) === true && !partition.isLeader;
    const needsWait = this.#needsCommit(partition) || hasMoved || this.#wouldLoseRecords(partition);
    if (!needsWait) partition.acknowledgedEndOffset = append.lastOffset + 1;
    if (needsWait && partition.log.highWatermark <= append.lastOffset) this.#awaitReplicas(partition, append);
    else this.#committed(partition, append);
  }

  /** A transaction's records wait for its commit, unless its coordinator would outlive a power failure of this node. */
  #mustBeDurable(partition: HostedPartition, { records }: PartitionAppend): boolean {
    const { acks, transactionalId } = this.#exchange.request;
    if (transactionalId === null || !isTransactionalBatch(records)) return acks === -1;
    return !this.#services.transactions.isSyncedAtCommit(transactionalId, partition);
  }

  #committed(partition: HostedPartition, append: PartitionAppend): void {
    if (needsSync(partition, append.lastOffset + 1) && this.#mustBeDurable(partition, append))
      this.#awaitSync(partition, append);
    else this.#countDone();
  }

  #awaitSync(partition: HostedPartition, append: PartitionAppend): void {
    this.#exchange.waitsForOthers();
    syncOnlyCopy(partition, append.lastOffset + 1, (error) => {
      append.error = error;
      this.#countDone();
    });
  }

  /** The disk of a diskless node is a cache, so `acks=1` waits for the store. With `acks=0` that is back pressure. */
  #needsCommit(partition: HostedPartition): boolean {
    return this.#exchange.request.acks === -1 || partition.isDiskless;
  }

  /** With too few in-sync replicas nothing is committed, so `acks=1` waits only for the end of the move. */
  #wouldLoseRecords(partition: HostedPartition): boolean {
    if (this.#exchange.request.acks !== 1) return false;
    if (partition.underMinInSyncReplicas) return partition.isHandingOver;
    return isLeaderMoving(partition, this.#services.partitions.visible);
  }

  /** Waits until the other replicas have the records. */
  #awaitReplicas(partition: HostedPartition, append: PartitionAppend): void {
    this.#exchange.waitsForOthers();
    this.#replication ??= new DelayedProduce(this.#services.world.clock, this.#exchange.request.timeoutMs);
    const ended = (error: number): void => {
      // Records that are in the log keep their offsets in the response, even if the write counts as failed.
      append.error = error;
      if (error === errorCode.NONE) this.#committed(partition, append);
      else this.#countDone();
    };
    this.#replication.add(partition, append.lastOffset + 1, ended, !this.#needsCommit(partition));
  }

  #refusal(partition: HostedPartition | undefined, topic: string, data: ProduceRequestPartitionProduceData): number {
    const { acks } = this.#exchange.request;
    const missing = partition === undefined ? this.#missing(topic, data.index) : errorCode.NONE;
    if (missing === errorCode.UNKNOWN_TOPIC_OR_PARTITION || missing === errorCode.UNKNOWN_TOPIC_ID) return missing;
    const recordsError = produceRecordsErrorCode(data.records, this.#exchange.version);
    if (recordsError !== errorCode.NONE) return recordsError;
    if (acks < -1 || acks > 1) return errorCode.INVALID_REQUIRED_ACKS;
    if (isInternalTopic(topic) && this.#exchange.clientId !== adminClientId) return errorCode.INVALID_TOPIC_EXCEPTION;
    if (topic === remoteLogMetadataTopic && !isRemoteLogMetadataBatch(data.records)) return errorCode.INVALID_RECORD;
    if (partition === undefined) return missing;
    const leaderError = partition.checkLeader(-1) || partition.checkRestored();
    if (leaderError !== errorCode.NONE) return leaderError;
    const isRefused = this.#needsCommit(partition) && partition.underMinInSyncReplicas;
    if (isRefused) return errorCode.NOT_ENOUGH_REPLICAS;
    // As for a full append queue: every client retries this error.
    return this.#exceedsProducerLimit(partition, data.records) ? errorCode.REQUEST_TIMED_OUT : errorCode.NONE;
  }

  #exceedsProducerLimit({ log }: HostedPartition, records: Buffer | null): boolean {
    const { producerLimit } = this.#services;
    if (!producerLimit.isWatched || records === null || records.length < recordBatchHeaderBytes) return false;
    const producerId = recordBatch.producerId(records, 0);
    const isNew = producerId >= 0 && !log.hasProducer(producerId);
    return isNew && !producerLimit.admit(coordinatorRequestContext(this.#exchange));
  }

  #missing(topic: string, partition: number): number {
    return missingPartitionErrorCode(this.#services, { topic, partition, usesTopicIds: this.#usesTopicIds });
  }

  get #usesTopicIds(): boolean {
    return this.#exchange.version >= topicIdVersion;
  }

  #countDone(): void {
    if (--this.#pending > 0) return;
    this.#replication?.end();
    if (this.#exchange.request.acks === 0) this.#finishSilently();
    // Deferred until the fetches that the records have woken have responded, because consumers have been waiting
    // longest.
    else this.#services.world.clock.defer(() => this.#respond());
  }

  #respond(): void {
    const leaders = new CurrentLeaderHints(this.#services, this.#exchange.connection.listenerName);
    const responses = this.#exchange.request.topicData.map((topic, topicAt) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitionResponses: topic.partitionData.map(({ index }, at) =>
        this.#partitionResponse(topic, index, this.#appends[topicAt]?.[at] as PartitionAppend, leaders),
      ),
    }));
    this.#exchange.respond({ responses, nodeEndpoints: leaders.endpoints });
  }

  #partitionResponse(
    { name, topicId }: { readonly name: string; readonly topicId: string },
    index: number,
    append: PartitionAppend,
    leaders: CurrentLeaderHints,
  ) {
    const response = {
      index,
      errorCode: append.error,
      baseOffset: append.baseOffset,
      logAppendTimeMs: append.logAppendTimeMs,
      logStartOffset: append.logStartOffset,
      recordErrors: toResponseErrors(append.recordErrors),
      errorMessage: append.errorMessage,
    };
    // Object spread is slow in the engine, so it is used only where it is needed, as in Fetch's response.
    if (append.error !== errorCode.NOT_LEADER_OR_FOLLOWER || this.#exchange.version < currentLeaderVersion)
      return response;
    return { ...response, ...leaders.forError(append.error, append.tag, { topic: name, topicId, partition: index }) };
  }

  /** With `acks=0` there is no response; the producer learns of an error when the connection closes. */
  #finishSilently(): void {
    for (const [topicAt, topic] of this.#exchange.request.topicData.entries()) {
      for (const [at, { error }] of (this.#appends[topicAt] ?? []).entries()) {
        if (error === errorCode.NONE) continue;
        const name = topic.topicId === zeroUuid ? topic.name : topic.topicId;
        const what = `${name}-${topic.partitionData[at]?.index}: ${errorByCode(error).name}`;
        this.#exchange.close(`an error in a produce request with acks 0 (${what})`);
        return;
      }
    }
    this.#exchange.finishWithoutResponse();
  }
}

const noRecordErrors: ProduceResponseBatchIndexAndErrorMessage[] = [];

function toResponseErrors(errors: readonly RecordError[]): ProduceResponseBatchIndexAndErrorMessage[] {
  if (errors.length === 0) return noRecordErrors;
  return errors.map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message }));
}

/** Upon these errors a producer retries. */
const passing: ReadonlySet<number> = new Set([
  errorCode.NOT_ENOUGH_REPLICAS,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.CONCURRENT_TRANSACTIONS,
  errorCode.REPLICA_NOT_AVAILABLE,
  errorCode.REQUEST_TIMED_OUT,
]);

function noteRefused(partition: HostedPartition | undefined, records: Buffer | null, error: number): void {
  if (records !== null && passing.has(error)) partition?.log.noteRefused(records);
}
