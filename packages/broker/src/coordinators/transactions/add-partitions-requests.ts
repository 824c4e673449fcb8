/**
 * Adds partitions at the coordinator of a transaction, or only verifies that they were added: on this broker, or by
 * AddPartitionsToTxn (KIP-890).
 *
 * Errors are converted as Kafka's brokers do it.
 */
import {
  listTopics,
  type PartitionSet,
  type PartitionVerificationResult,
  type TransactionPartitions,
  toPartitionSet,
  verifyPartitionsInTransaction,
} from "@samsa/coordinator";
import type { Clock, Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnResponse,
} from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { transactionsPerRequestMax } from "../../limits.ts";
import type { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { PerBrokerRequestBatcher } from "../../other-nodes/per-broker-request-batcher.ts";
import type { TransactionCoordinator } from "./transaction-coordinator.ts";

/** Versions 4 and above are for brokers. */
const api = { request: addPartitionsToTxnRequest, response: addPartitionsToTxnResponse, lowestVersion: 4 };
const none: PartitionSet = new Map();

export interface AddPartitionsToTxnOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly brokers: InterBrokerClient;
  /** The broker that coordinates the transactional id; undefined or negative if there is none now. */
  readonly coordinatorOf: (transactionalId: string) => number | undefined;
  /** The coordinators on this broker. */
  readonly local: Pick<TransactionCoordinator, "addPartitions" | "run">;
}

type PartitionsRequest = Omit<TransactionPartitions, "version">;

interface PendingRequest {
  readonly requested: PartitionsRequest;
  readonly verifyOnly: boolean;
  readonly respond: (verification: PartitionVerificationResult) => void;
}

/** The context of a request that this broker itself makes. */
const itself = { apiVersion: 0, clientId: "", clientHost: "" };

export class AddPartitionsToTxnClient {
  readonly #options: AddPartitionsToTxnOptions;
  readonly #batches: PerBrokerRequestBatcher<PendingRequest>;

  constructor(options: AddPartitionsToTxnOptions) {
    this.#options = options;
    this.#batches = new PerBrokerRequestBatcher({
      clock: options.clock,
      itemsMax: transactionsPerRequestMax,
      send: (brokerId, requests) => this.#sendTo(brokerId, requests),
    });
  }

  /** Resolves with an error code. */
  async add(requested: TransactionPartitions): Promise<number> {
    const { transactionalId } = requested;
    const coordinator = this.#options.coordinatorOf(transactionalId);
    if (coordinator === this.#options.nodeId) return this.#options.local.addPartitions(requested, itself);
    const { errorCode: error } = await this.#request(coordinator, requested, { verifyOnly: false });
    return error;
  }

  async verify(requested: PartitionsRequest): Promise<PartitionVerificationResult> {
    const { transactionalId } = requested;
    const coordinator = this.#options.coordinatorOf(transactionalId);
    if (coordinator === this.#options.nodeId)
      return this.#options.local.run(transactionalId, verifyPartitionsInTransaction, requested, itself);
    return this.#request(coordinator, requested, { verifyOnly: true });
  }

  #request(
    coordinator: number | undefined,
    requested: PartitionsRequest,
    { verifyOnly }: { readonly verifyOnly: boolean },
  ): Promise<PartitionVerificationResult> {
    if (coordinator === undefined || coordinator < 0)
      return Promise.resolve({ errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, absent: none });
    return new Promise((respond) => this.#batches.add(coordinator, { requested, verifyOnly, respond }));
  }

  async #sendTo(brokerId: number, requests: readonly PendingRequest[]): Promise<void> {
    const transactions = requests.map(({ requested, verifyOnly }) => ({
      transactionalId: requested.transactionalId,
      producerId: requested.producerId,
      producerEpoch: requested.producerEpoch,
      verifyOnly,
      topics: listTopics(requested.partitions),
    }));
    let verificationOf: (at: number) => PartitionVerificationResult;
    try {
      const response = await this.#options.brokers.call(brokerId, "transactions", api, { transactions });
      verificationOf = (at) => verificationIn(response, at, requests[at]);
    } catch (error) {
      this.#options.logger.debug(`Broker ${brokerId} did not respond as transaction coordinator`, { error });
      verificationOf = () => ({ errorCode: errorCode.NETWORK_EXCEPTION, absent: none });
    }
    for (const [at, { respond }] of requests.entries()) respond(verificationOf(at));
  }
}

/**
 * Results are in the order of the transactions, of which two may have the same id: one of them has a fenced producer.
 */
function verificationIn(
  { errorCode: wholeError, resultsByTransaction }: AddPartitionsToTxnResponse,
  at: number,
  pending: PendingRequest | undefined,
): PartitionVerificationResult {
  const result = resultsByTransaction[at];
  if (wholeError !== errorCode.NONE) return { errorCode: asKnownToClients(wholeError), absent: none };
  if (result?.transactionalId !== pending?.requested.transactionalId || result === undefined)
    return { errorCode: errorCode.UNKNOWN_SERVER_ERROR, absent: none };
  const absent: { name: string; partitions: number[] }[] = [];
  let error: number = errorCode.NONE;
  for (const { name, resultsByPartition } of result.topicResults) {
    for (const { partitionIndex, partitionErrorCode: code } of resultsByPartition) {
      if (code === errorCode.TRANSACTION_ABORTABLE && pending?.verifyOnly === true)
        absent.push({ name, partitions: [partitionIndex] });
      // OPERATION_NOT_ATTEMPTED means that another partition caused the failure.
      else if (code !== errorCode.NONE && code !== errorCode.OPERATION_NOT_ATTEMPTED) error = asKnownToClients(code);
    }
  }
  return { errorCode: error, absent: toPartitionSet(absent) };
}

function asKnownToClients(error: number): number {
  switch (error) {
    case errorCode.CLUSTER_AUTHORIZATION_FAILED:
      return errorCode.INVALID_TXN_STATE;
    // This broker has the partition, so the coordinator does not have its metadata yet.
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
    default:
      return error;
  }
}
