/**
 * InitProducerId with a transactional id: the producer gets the next epoch, and earlier producers with the same
 * transactional id are fenced.
 *
 * An open transaction is aborted first; the new producer retries until that is complete. A producer that sends its
 * current id and epoch (KIP-360) can continue after an error, unless another producer has taken over.
 */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { InitProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import type { InitProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import type { CoordinatorOperation, CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { abortAndFenceProducer } from "./abort-and-fence.ts";
import { fencedErrorForVersion, toTransactionClientErrorCode } from "./client-errors.ts";
import {
  isProducerEpochExhausted,
  isWritingMarkers,
  newTransaction,
  type TransactionMetadata,
  unsetTransactionField,
  withNewProducerEpoch,
} from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

type Response = Encodable<InitProducerIdResponse>;
type Result = CoordinatorResult<TransactionRecord, Response>;

const knowsFencedVersion = 4;

export const initTransactionalProducerId: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  InitProducerIdRequest,
  Response
> = {
  handle(state, request, { apiVersion }) {
    const refused = (error: number): Result => ({
      records: [],
      response: failed(fencedErrorForVersion(error, { knowsFenced: apiVersion >= knowsFencedVersion })),
    });
    const transaction = knownOrNew(state, request.transactionalId ?? "");
    if (transaction === undefined) return refused(errorCode.COORDINATOR_LOAD_IN_PROGRESS);
    if (isWritingMarkers(transaction)) return refused(errorCode.CONCURRENT_TRANSACTIONS);
    if (!mayGoOn(transaction, request)) return refused(errorCode.PRODUCER_FENCED);
    if (transaction.status === "Ongoing") {
      const aborted = abortAndFenceProducer(state, transaction);
      if (aborted === undefined) return refused(errorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return state.change([aborted], failed(errorCode.CONCURRENT_TRANSACTIONS));
    }
    const next = nextProducer(state, transaction, request);
    if (typeof next === "number") return refused(next);
    const { producerId, producerEpoch } = next;
    return state.change([next], { errorCode: errorCode.NONE, producerId, producerEpoch });
  },
  refuse: (_request, error) => failed(toTransactionClientErrorCode(error)),
};

function failed(error: number): Response {
  return { errorCode: error, producerId: unsetTransactionField, producerEpoch: unsetTransactionField };
}

function knownOrNew(state: TransactionCoordinatorState, transactionalId: string): TransactionMetadata | undefined {
  const known = state.get(transactionalId);
  if (known !== undefined) return known;
  const producerId = state.outside.nextProducerId();
  return producerId === undefined ? undefined : newTransaction(transactionalId, producerId);
}

/** Whether the producer id and epoch in the request, if any, are those of the last producer. */
function mayGoOn(transaction: TransactionMetadata, { producerId, producerEpoch }: InitProducerIdRequest): boolean {
  if (
    producerId === unsetTransactionField ||
    transaction.producerEpoch === unsetTransactionField ||
    producerId === transaction.producerId
  )
    return true;
  return producerId === transaction.previousProducerId && isProducerEpochExhausted(producerEpoch);
}

/** Returns the next state or an error code. */
function nextProducer(
  state: TransactionCoordinatorState,
  transaction: TransactionMetadata,
  request: InitProducerIdRequest,
): TransactionMetadata | number {
  const { producerId, producerEpoch, lastProducerEpoch } = transaction;
  const { transactionTimeoutMs: timeoutMs, producerEpoch: claimedEpoch } = request;
  const isNew = request.producerId === unsetTransactionField;
  const nowMs = state.services.nowMs();
  const isCurrent = producerEpoch === unsetTransactionField || claimedEpoch === producerEpoch;
  if (!isNew && !isCurrent) {
    if (claimedEpoch !== lastProducerEpoch) return errorCode.PRODUCER_FENCED;
    // The request is a retry after a lost response.
    return withNewProducerEpoch(transaction, { producerId, producerEpoch, lastProducerEpoch, timeoutMs }, nowMs);
  }
  const last = isNew ? unsetTransactionField : producerEpoch;
  if (!isProducerEpochExhausted(producerEpoch)) {
    const next = { producerId, producerEpoch: producerEpoch + 1, lastProducerEpoch: last, timeoutMs };
    return withNewProducerEpoch(transaction, next, nowMs);
  }
  const nextProducerId = state.outside.nextProducerId();
  if (nextProducerId === undefined) return errorCode.COORDINATOR_LOAD_IN_PROGRESS;
  const next = { producerId: nextProducerId, producerEpoch: 0, lastProducerEpoch: last, timeoutMs };
  return withNewProducerEpoch(transaction, next, nowMs);
}
