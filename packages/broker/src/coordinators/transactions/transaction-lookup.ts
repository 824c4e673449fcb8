/**
 * Asks the coordinators whether they know the open transactions of partitions. A partition has only the producer id, so
 * all coordinators are asked. These are Kafka's requests, which every release responds to.
 *
 * Invariant: a missing or incomplete response never counts as "unknown".
 */
import {
  compileTransactionFilter,
  coordinatorPartitionFor,
  describeTransaction,
  listTransactions,
  type TopicPartition,
  toPartitionSet,
} from "@samsa/coordinator";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode, type Int64 } from "@samsa/protocol";
import { aclPatternType, aclResourceType } from "@samsa/protocol/acl-codes";
import { describeTransactionsRequest } from "@samsa/protocol/messages/describe-transactions-request";
import {
  type DescribeTransactionsResponseTransactionState,
  describeTransactionsResponse,
} from "@samsa/protocol/messages/describe-transactions-response";
import { listTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import { listTransactionsResponse } from "@samsa/protocol/messages/list-transactions-response";
import type { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import type { AddPartitionsToTxnClient } from "./add-partitions-requests.ts";
import type { TransactionCoordinator } from "./transaction-coordinator.ts";

export interface OpenTransaction extends TopicPartition {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/**
 * `pending`: a coordinator will end it, or may. `unknown`: none will. `committed`: its coordinator has completed the
 * commit, so the partition has lost the marker.
 */
export type TransactionVerdict = "pending" | "unknown" | "committed";

export interface TransactionLookupOptions {
  readonly nodeId: number;
  /** When this node has started, by the wall clock. */
  readonly startedMs: number;
  readonly image: () => MetadataImage;
  readonly brokers: Pick<InterBrokerClient, "call">;
  readonly local: Pick<TransactionCoordinator, "run" | "runAll" | "topic">;
  readonly coordinator: Pick<AddPartitionsToTxnClient, "verify">;
}

interface Description extends DescribeTransactionsResponseTransactionState {
  /** Apache Kafka does not report it. */
  readonly transactionVersion?: number | undefined;
}

const listApi = { request: listTransactionsRequest, response: listTransactionsResponse };
const describeApi = { request: describeTransactionsRequest, response: describeTransactionsResponse };
const itself = { apiVersion: 0, clientId: "", clientHost: "" };
const endedStates: ReadonlySet<string> = new Set(["Empty", "CompleteCommit", "CompleteAbort"]);
const probeName = "samsa-coordinator-probe-";
const raisedEpochVersion = 2;

export class TransactionLookup {
  readonly #options: TransactionLookupOptions;

  constructor(options: TransactionLookupOptions) {
    this.#options = options;
  }

  /** Changes whenever a coordinator changes. */
  get coordinatorEpochs(): string {
    return this.#partitions()
      .map(({ leaderEpoch }) => leaderEpoch)
      .join();
  }

  /** Returns a verdict for each transaction. Never rejects. */
  async verdicts(open: readonly OpenTransaction[]): Promise<TransactionVerdict[]> {
    const producerIds = [...new Set(open.map(({ producerId }) => producerId))];
    const coordinators = [...new Set(this.#partitions().map(({ leader }) => leader))];
    const lists = await Promise.all(coordinators.map((brokerId) => this.#list(brokerId, producerIds)));
    const idOf = new Map(lists.flatMap((list) => list ?? []).map((each) => [each.producerId, each.transactionalId]));
    const described = await this.#describe([...new Set(idOf.values())]);
    const haveAllResponded = !lists.includes(undefined);
    const isAnyUnlisted = producerIds.some((producerId) => !idOf.has(producerId));
    const ofUnlisted = haveAllResponded && isAnyUnlisted && (await this.#areListsComplete()) ? "unknown" : "pending";
    return Promise.all(
      open.map((transaction) => {
        const id = idOf.get(transaction.producerId);
        return id === undefined ? ofUnlisted : this.#verdictOf(transaction, described.get(id));
      }),
    );
  }

  async #verdictOf(open: OpenTransaction, known: Description | undefined): Promise<TransactionVerdict> {
    if (known?.errorCode !== errorCode.NONE || known.producerId !== open.producerId) return "pending";
    if (this.#isCommitOf(open, known)) return "committed";
    if (endedStates.has(known.transactionState)) return "unknown";
    const isIncluded = known.topics.some(
      ({ topic, partitions }) => topic === open.topic && partitions.includes(open.partition),
    );
    if (known.transactionState !== "Ongoing" || isIncluded) return "pending";
    // ACLs can hide topics in a description, but not in a verification.
    const { errorCode: error, absent } = await this.#options.coordinator.verify({
      transactionalId: known.transactionalId,
      producerId: open.producerId,
      producerEpoch: known.producerEpoch,
      partitions: toPartitionSet([{ name: open.topic, partitions: [open.partition] }]),
    });
    return error === errorCode.NONE && absent.size > 0 ? "unknown" : "pending";
  }

  /**
   * Only in version 2 does an epoch name one transaction. A coordinator that has lost its tail uses epochs again, so the
   * transaction must also be older than the restart in which this node can have lost the marker.
   */
  #isCommitOf({ producerEpoch }: OpenTransaction, known: Description): boolean {
    return (
      known.transactionState === "CompleteCommit" &&
      known.transactionVersion === raisedEpochVersion &&
      known.producerEpoch === producerEpoch + 1 &&
      known.transactionStartTimeMs < this.#options.startedMs
    );
  }

  /**
   * A list has no error if its broker does not know yet that it is a coordinator, or if ACLs hide ids. A description
   * has one, so an id is described for each partition and for each pattern of an ACL.
   */
  async #areListsComplete(): Promise<boolean> {
    const { length } = this.#partitions();
    const byPartition = new Map<number, string>();
    for (let number = 0; byPartition.size < length; number++)
      byPartition.set(coordinatorPartitionFor(`${probeName}${number}`, length), `${probeName}${number}`);
    const probes = new Set(byPartition.values());
    for (const { resourceType, patternType, resourceName } of this.#options.image().security.acls)
      if (resourceType === aclResourceType.TRANSACTIONAL_ID)
        probes.add(patternType === aclPatternType.PREFIXED ? `${resourceName}${probeName}` : resourceName);
    const described = await this.#describe([...probes]);
    return [...probes].every((id) => {
      const error = described.get(id)?.errorCode;
      return error === errorCode.NONE || error === errorCode.TRANSACTIONAL_ID_NOT_FOUND;
    });
  }

  #partitions(): { readonly leader: number; readonly leaderEpoch: number }[] {
    const { image, local } = this.#options;
    return [...(image().topics.topic(local.topic.name)?.partitions.values() ?? [])];
  }

  /** Resolves with undefined after an error. */
  async #list(
    brokerId: number,
    producerIdFilters: number[],
  ): Promise<{ readonly transactionalId: string; readonly producerId: Int64 }[] | undefined> {
    const { nodeId, brokers, local } = this.#options;
    const request = { stateFilters: [], producerIdFilters, durationFilter: -1, transactionalIdPattern: null };
    const filter = brokerId === nodeId ? await compileTransactionFilter(request) : undefined;
    const lists =
      filter === undefined
        ? [await brokers.call(brokerId, "administration", listApi, request).catch(() => undefined)]
        : await local.runAll(listTransactions, filter, itself);
    if (lists.some((list) => list?.errorCode !== errorCode.NONE)) return undefined;
    return lists.flatMap((list) => list?.transactionStates ?? []);
  }

  /** Sends one request to each coordinator. The ids of those that do not respond are missing in the result. */
  async #describe(transactionalIds: readonly string[]): Promise<Map<string, Description>> {
    const byBroker = Map.groupBy(transactionalIds, (id) => this.#options.local.topic.leaderOf(id) ?? -1);
    const described = await Promise.all(Array.from(byBroker, ([brokerId, ids]) => this.#describeAt(brokerId, ids)));
    return new Map(described.flat().map((each) => [each.transactionalId, each]));
  }

  async #describeAt(brokerId: number, transactionalIds: string[]): Promise<Description[]> {
    const { nodeId, brokers, local } = this.#options;
    if (brokerId === nodeId)
      return Promise.all(transactionalIds.map((id) => local.run(id, describeTransaction, id, itself)));
    const response = await brokers
      .call(brokerId, "administration", describeApi, { transactionalIds, includeVersions: true })
      .catch(() => undefined);
    if (response === undefined) return [];
    const { transactionStates, transactionVersions } = response;
    return transactionStates.map((state, at) => ({ ...state, transactionVersion: transactionVersions[at] }));
  }
}
