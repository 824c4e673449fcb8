/**
 * The requests of a transactional producer to its coordinator and to the coordinators of groups. Each request is
 * retried until it succeeds or times out.
 *
 * Invariant: a producer that was fenced stays fenced. It never requests a new epoch, because that would fence the
 * producer that has replaced it.
 */
import { errorCode, zeroUuid } from "@samsa/protocol";
import { addOffsetsToTxnRequest } from "@samsa/protocol/messages/add-offsets-to-txn-request";
import { addOffsetsToTxnResponse } from "@samsa/protocol/messages/add-offsets-to-txn-response";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import { addPartitionsToTxnResponse } from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { txnOffsetCommitRequest } from "@samsa/protocol/messages/txn-offset-commit-request";
import { txnOffsetCommitResponse } from "@samsa/protocol/messages/txn-offset-commit-response";
import { requireCapability } from "../../cluster/capabilities.ts";
import type { Cluster, RequestTarget } from "../../cluster/cluster.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { ApiDefinition, RequestBuilder } from "../../connections/api.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { GroupOffsetCommit } from "../../offsets/group-identity.ts";
import { createOffsetCommitError } from "../../offsets/retriable-errors.ts";
import { groupPartitionsByTopic, type TopicPartition } from "../../offsets/topic-partition.ts";
import { type ProducerIdentity, producerEpochMax } from "../producer-identity.ts";

const versionFeature = "transaction.version";
/** The next versions are only for requests between brokers. */
const addPartitionsApi = {
  request: addPartitionsToTxnRequest,
  response: addPartitionsToTxnResponse,
  highestVersion: 3,
};
const addOffsetsApi = { request: addOffsetsToTxnRequest, response: addOffsetsToTxnResponse };
const metadataApi = { request: metadataRequest, response: metadataResponse };
/**
 * With the next versions a producer signals that it expects brokers to add partitions and to raise its epoch (KIP-890).
 */
const lastOldVersion = 4;
const memberVersion = 3;
const topicIdVersion = 6;

export interface TransactionRetryOptions {
  readonly deadline: Deadline;
  /** Throws if the request must no longer be sent. */
  readonly check: () => void;
}

/**
 * `retried` means that the first request may still be in flight, and `timed out` that the coordinator had
 * already aborted the transaction.
 */
export type EndTransactionResult = "ended" | "retried" | "timed out";

export class TransactionRequests {
  readonly #cluster: Cluster;
  readonly #identity: ProducerIdentity;
  readonly #transactionalId: string;
  #fenced: KafkaError | undefined;
  #featureLevel = 0;

  constructor(cluster: Cluster, identity: ProducerIdentity, transactionalId: string) {
    this.#cluster = cluster;
    this.#identity = identity;
    this.#transactionalId = transactionalId;
  }

  /** The error with which this producer was fenced; undefined if it can still write. */
  get fenced(): KafkaError | undefined {
    return this.#fenced;
  }

  /**
   * True from Kafka 4.0 on (KIP-890): brokers add partitions and groups to the transaction by themselves, and each end
   * of a transaction gives the producer a new epoch.
   */
  get isAddedByBrokers(): boolean {
    return this.#featureLevel >= 2;
  }

  /**
   * Requests the producer's first epoch or the next one. There must be no open transaction with the last epoch, because
   * the coordinator would treat this producer as fenced.
   */
  async begin(deadline: Deadline): Promise<void> {
    await this.#decided(this.#identity.begin(deadline));
    const coordinator = await this.#cluster.connection(this.#target, deadline);
    this.#featureLevel = coordinator.featureLevel(versionFeature);
    if (this.#featureLevel > 0) return;
    const subject = `the producer with the transactional id ${this.#transactionalId}`;
    await requireCapability(this.#cluster, "transactions", { subject, deadline, target: this.#target });
  }

  /**
   * Ends the transaction. If this gives the producer a new epoch, it has it afterwards. `isOpen` is true when the
   * coordinator has confirmed that the transaction is open.
   */
  async end(committed: boolean, isOpen: boolean, deadline: Deadline): Promise<EndTransactionResult> {
    const api = { request: endTxnRequest, response: endTxnResponse, ...this.#versions };
    const what = committed ? "committing a transaction" : "aborting a transaction";
    let tries = 0;
    const messageOf = () => {
      tries++;
      return { ...this.#producer, committed };
    };
    const pending = this.#send(what, { deadline }, api, messageOf).catch(async (error: unknown) => {
      if (!isOfOldEpoch(error) || !isOpen || tries > 1 || this.isAddedByBrokers) throw error;
      await this.#continueAfterTimeout(deadline, error);
      return undefined;
    });
    const response = await this.#decided(pending);
    if (response === undefined) return "timed out";
    if (this.isAddedByBrokers) this.#identity.take(Number(response.producerId), response.producerEpoch);
    return tries > 1 ? "retried" : "ended";
  }

  /**
   * When a coordinator before Kafka 4.0 aborts a transaction because of its timeout, it raises the epoch by one, and
   * responds as if another producer had taken over. This request finds out which is true. Another producer would have
   * raised the epoch once more after the abort, and the coordinator would refuse the epoch that is named here.
   */
  async #continueAfterTimeout(deadline: Deadline, refusal: unknown): Promise<void> {
    if (this.#identity.producerEpoch + 1 >= producerEpochMax) throw refusal;
    await this.#identity.begin(deadline, 1).catch((error: unknown) => {
      throw KafkaError.is(error) && error.code === "UNSUPPORTED_VERSION" ? refusal : error;
    });
  }

  async addPartitions(
    partitions: readonly TopicPartition[],
    { deadline, check }: TransactionRetryOptions,
  ): Promise<void> {
    const { transactionalId, producerId, producerEpoch } = this.#producer;
    const message = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: groupPartitionsByTopic(partitions, ({ partition }) => partition),
    };
    const cluster = this.#cluster;
    await cluster.persist(
      "adding partitions to the transaction",
      deadline,
      async () => {
        check();
        const response = await cluster.send(this.#target, addPartitionsApi, () => message, { deadline });
        const failures = response.resultsByTopicV3AndBelow.flatMap(({ name, resultsByPartition }) =>
          resultsByPartition
            .filter(({ partitionErrorCode }) => partitionErrorCode !== errorCode.NONE)
            .map(({ partitionErrorCode }) => ({ name, code: partitionErrorCode })),
        );
        // One rejected partition makes the broker reject the others too, with an error that is not about them.
        const failure = failures.find(({ code }) => code !== errorCode.OPERATION_NOT_ATTEMPTED) ?? failures[0];
        if (failure !== undefined)
          throw KafkaError.ofCode(failure.code, `adding ${failure.name} to the transaction`, null, "WRITE");
      },
      this.#target,
    );
  }

  async addGroup(groupId: string, trying: TransactionRetryOptions): Promise<void> {
    const what = "adding a group to the transaction";
    await this.#send(what, trying, addOffsetsApi, () => ({ ...this.#producer, groupId }));
  }

  /** `now` is called for each try. */
  async commitOffsets(now: () => GroupOffsetCommit, { deadline, check }: TransactionRetryOptions): Promise<void> {
    const api = { request: txnOffsetCommitRequest, response: txnOffsetCommitResponse, ...this.#versions };
    const apiWithIds = this.isAddedByBrokers ? { ...api, highestVersion: topicIdVersion } : api;
    const cluster = this.#cluster;
    const target: RequestTarget = { group: now().group.groupId };
    /** The ids of the topics that a try could only identify by name. */
    const uncheckedIds = new Map<string, string>();
    await cluster.persist(
      "committing offsets in the transaction",
      deadline,
      async () => {
        check();
        const requested = now();
        const hasIds = requested.offsets.every(({ topicId = zeroUuid }) => topicId !== zeroUuid);
        const build = (version: number) => {
          if (version < topicIdVersion)
            for (const { topic, topicId = zeroUuid } of requested.offsets)
              if (topicId !== zeroUuid) uncheckedIds.set(topic, topicId);
          return this.#offsetsMessage(requested, version);
        };
        const response = await cluster.send(target, hasIds ? apiWithIds : api, build, { deadline });
        const codes = response.topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode));
        if (codes.includes(errorCode.UNKNOWN_TOPIC_ID)) {
          // If the topic was created again, the next try leaves out its offsets.
          await cluster.refresh(deadline);
          // Without any offset, the coordinator may not know the transaction, and would refuse to commit it.
          if (now().offsets.length === 0) {
            const message = "the topic of the records was deleted, so their offsets cannot be committed";
            throw new KafkaError("UNKNOWN_TOPIC_ID", message, { retriable: false });
          }
        }
        for (const code of codes)
          if (code !== errorCode.NONE) throw createOffsetCommitError(code, "TxnOffsetCommit", requested);
        if (uncheckedIds.size > 0) await this.#checkTopicIds(uncheckedIds, now, deadline);
      },
      target,
    );
  }

  /** Rejects if the coordinator has taken an offset for a recreated topic. A later deletion removes the offset. */
  async #checkTopicIds(
    ids: ReadonlyMap<string, string>,
    now: () => GroupOffsetCommit,
    deadline: Deadline,
  ): Promise<void> {
    const request = { topics: Array.from(ids.keys(), (name) => ({ name })), allowAutoTopicCreation: false };
    const { topics } = await this.#cluster.send({ group: now().group.groupId }, metadataApi, () => request, {
      deadline,
    });
    const recreated = topics.find(({ name, topicId }) => topicId !== zeroUuid && topicId !== ids.get(name ?? ""));
    if (recreated === undefined) return;
    await this.#cluster.refresh(deadline);
    // The next try replaces the pending offset if it has one for the new topic. Otherwise only an abort removes it.
    const retriable = now().offsets.some(({ topic }) => topic === recreated.name);
    const message = `the topic ${recreated.name} was deleted and created again, so its offsets cannot be committed`;
    throw new KafkaError("UNKNOWN_TOPIC_ID", message, { retriable });
  }

  get #target(): RequestTarget {
    return { transactionalId: this.#transactionalId };
  }

  get #producer() {
    const { producerId, producerEpoch } = this.#identity;
    return { transactionalId: this.#transactionalId, producerId, producerEpoch };
  }

  get #versions(): { readonly highestVersion?: number } {
    return { highestVersion: this.isAddedByBrokers ? lastOldVersion + 1 : lastOldVersion };
  }

  #offsetsMessage({ group, offsets }: GroupOffsetCommit, version: number) {
    const { groupId, generation: generationIdOrMemberEpoch, memberId, instanceId: groupInstanceId } = group;
    const topics = groupPartitionsByTopic(offsets, ({ partition, offset, leaderEpoch, metadata }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedLeaderEpoch: leaderEpoch ?? -1,
      committedMetadata: metadata ?? "",
    }));
    const ids = new Map(offsets.map(({ topic, topicId = zeroUuid }) => [topic, topicId]));
    return {
      ...this.#producer,
      groupId,
      ...(version >= memberVersion ? { generationIdOrMemberEpoch, memberId, groupInstanceId } : {}),
      topics:
        version >= topicIdVersion
          ? topics.map(({ name, partitions }) => ({ topicId: ids.get(name) ?? zeroUuid, partitions }))
          : topics,
    };
  }

  /**
   * Only these responses prove that another producer has taken over. When another request is refused because of its
   * epoch, the coordinator may have aborted a transaction that took too long. Ending that transaction then gives this
   * producer its next epoch.
   */
  async #decided<Result>(pending: Promise<Result>): Promise<Result> {
    try {
      return await pending;
    } catch (error) {
      if (!isOfOldEpoch(error)) throw error;
      const message = `the producer was fenced: another one uses the transactional id ${this.#transactionalId}, or a transaction exceeded transactionTimeoutMs`;
      this.#fenced = new KafkaError("PRODUCER_FENCED", message, { cause: error });
      throw this.#fenced;
    }
  }

  /** Retries the request until the coordinator accepts it. */
  #send<Request, Response extends { readonly errorCode: number }>(
    what: string,
    { deadline, check = () => {} }: Partial<TransactionRetryOptions> & Pick<TransactionRetryOptions, "deadline">,
    api: ApiDefinition<Request, Response>,
    messageOf: RequestBuilder<Request>,
  ): Promise<Response> {
    const cluster = this.#cluster;
    return cluster.persist(
      what,
      deadline,
      async () => {
        check();
        const response = await cluster.send(this.#target, api, messageOf, { deadline });
        if (response.errorCode !== errorCode.NONE)
          throw KafkaError.ofCode(response.errorCode, what, null, {
            group: "READ on the group",
            "transactional id": `WRITE on the transactional id ${this.#transactionalId}`,
          });
        return response;
      },
      this.#target,
    );
  }
}

/** Coordinators before Kafka 2.7 use only the second code. */
export function isOfOldEpoch(error: unknown): boolean {
  return KafkaError.is(error) && (error.code === "PRODUCER_FENCED" || error.code === "INVALID_PRODUCER_EPOCH");
}
