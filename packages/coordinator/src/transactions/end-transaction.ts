/**
 * EndTxn: a producer commits or aborts its transaction. The response is sent when the decision is in the log; the
 * partitions get their markers after that.
 *
 * From version 5 on, the client uses transaction version 2 (KIP-890): the response has the epoch for the next
 * transaction, so a repeated request is recognized by the previous epoch, and a transaction without any writes can be
 * aborted.
 */
import { type Encodable, errorCode } from "@samsa/protocol";
import type { EndTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import type { EndTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import type { CoordinatorOperation, CoordinatorResult } from "../runtime/coordinator-operation.ts";
import { fencedErrorForVersion, toTransactionClientErrorCode } from "./client-errors.ts";
import {
  completeTransaction,
  epochBumpTransactionVersion,
  isProducerEpochExhausted,
  isWritingMarkers,
  prepareCommitOrAbort,
  type TransactionMetadata,
  unsetTransactionField,
} from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

type Response = Encodable<EndTxnResponse>;

const knowsFencedVersion = 2;
const raisesEpochVersion = 5;

/** `end`: the transaction can be ended. Otherwise the error code, or NONE if it has already ended that way. */
type Decision = "end" | number;

export const endTransaction: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  EndTxnRequest,
  Response
> = {
  handle(state, request, { apiVersion }) {
    const isRaised = apiVersion >= raisesEpochVersion;
    const transaction = state.get(request.transactionalId);
    const result = (isRaised ? decideWithBump : decide)(transaction, request);
    if (result === "end" && transaction !== undefined) return end(state, transaction, request, isRaised);
    const error = result === "end" ? errorCode.INVALID_PRODUCER_ID_MAPPING : result;
    if (error === errorCode.NONE && isRaised) return { records: [], response: response(transaction) };
    return {
      records: [],
      response: failed(fencedErrorForVersion(error, { knowsFenced: apiVersion >= knowsFencedVersion })),
    };
  },
  refuse: (_request, error) => failed(toTransactionClientErrorCode(error)),
};

function end(
  state: TransactionCoordinatorState,
  transaction: TransactionMetadata,
  { committed: isCommit }: EndTxnRequest,
  isRaised: boolean,
): CoordinatorResult<TransactionRecord, Response> {
  const nowMs = state.services.nowMs();
  const nextProducerId =
    isRaised && isProducerEpochExhausted(transaction.producerEpoch)
      ? state.outside.nextProducerId()
      : unsetTransactionField;
  if (nextProducerId === undefined) return { records: [], response: failed(errorCode.COORDINATOR_LOAD_IN_PROGRESS) };
  const version = isRaised ? epochBumpTransactionVersion : 0;
  const next = prepareCommitOrAbort(transaction, { isCommit, version, nextProducerId, nowMs });
  return state.change([next], isRaised ? response(completeTransaction(next, nowMs)) : failed(errorCode.NONE));
}

/** The response has the producer id and epoch for the next transaction. */
function response(transaction: TransactionMetadata | undefined): Response {
  const { producerId, producerEpoch } = transaction ?? {
    producerId: unsetTransactionField,
    producerEpoch: unsetTransactionField,
  };
  return { errorCode: errorCode.NONE, producerId, producerEpoch };
}

function failed(error: number): Response {
  return { errorCode: error, producerId: unsetTransactionField, producerEpoch: unsetTransactionField };
}

function decide(transaction: TransactionMetadata | undefined, request: EndTxnRequest): Decision {
  if (transaction?.producerId !== request.producerId) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  if (transaction.producerEpoch !== request.producerEpoch) return errorCode.PRODUCER_FENCED;
  if (isWritingMarkers(transaction)) return errorCode.CONCURRENT_TRANSACTIONS;
  if (transaction.status === "Ongoing") return "end";
  return hasEndedAs(transaction, request) ? errorCode.NONE : errorCode.INVALID_TXN_STATE;
}

function decideWithBump(transaction: TransactionMetadata | undefined, request: EndTxnRequest): Decision {
  if (transaction === undefined) return errorCode.INVALID_PRODUCER_ID_MAPPING;
  if (isWritingMarkers(transaction)) return errorCode.CONCURRENT_TRANSACTIONS;
  const isOfProducerBefore = isLastOfProducerBefore(transaction, request);
  if (transaction.producerId !== request.producerId && !isOfProducerBefore)
    return errorCode.INVALID_PRODUCER_ID_MAPPING;
  const isComplete = transaction.status === "CompleteCommit" || transaction.status === "CompleteAbort";
  const isAgain = isComplete && (isOfProducerBefore || request.producerEpoch + 1 === transaction.producerEpoch);
  if (isAgain) return hasEndedAs(transaction, request) ? errorCode.NONE : errorCode.INVALID_TXN_STATE;
  if (request.producerEpoch !== transaction.producerEpoch) return errorCode.PRODUCER_FENCED;
  return transaction.status === "Ongoing" || !request.committed ? "end" : errorCode.INVALID_TXN_STATE;
}

/**
 * Whether this is a repeated request whose first attempt used the last epoch of the producer id, so that the
 * transactional id now has another one.
 */
function isLastOfProducerBefore(
  transaction: TransactionMetadata,
  { producerId, producerEpoch }: EndTxnRequest,
): boolean {
  const isFirstEpoch = transaction.producerEpoch === 0 && transaction.producerId !== producerId;
  return isFirstEpoch && transaction.previousProducerId === producerId && isProducerEpochExhausted(producerEpoch);
}

function hasEndedAs({ status }: TransactionMetadata, { committed }: EndTxnRequest): boolean {
  return status === (committed ? "CompleteCommit" : "CompleteAbort");
}
