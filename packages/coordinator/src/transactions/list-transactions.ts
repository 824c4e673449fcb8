/** ListTransactions: the transactional ids of a partition that match a filter. */
import { errorCode } from "@samsa/protocol";
import type { ListTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import type { ListTransactionsResponse } from "@samsa/protocol/messages/list-transactions-response";
import type { RE2JS } from "re2js";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { type TransactionMetadata, transactionStatuses } from "./transaction.ts";
import type { TransactionRecord } from "./transaction-record.ts";
import type { TransactionCoordinatorState } from "./transaction-state.ts";

/** Selects the transactions to list. */
export interface TransactionFilter {
  matches(transaction: TransactionMetadata, nowMs: number): boolean;
}

export const listTransactions: CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  TransactionFilter,
  Pick<ListTransactionsResponse, "errorCode" | "transactionStates">
> = {
  isReport: true,
  handle(state, filter) {
    const nowMs = state.services.nowMs();
    const transactionStates = [];
    for (const transaction of state.all()) {
      if (!filter.matches(transaction, nowMs)) continue;
      const { transactionalId, producerId, status: transactionState } = transaction;
      transactionStates.push({ transactionalId, producerId, transactionState });
    }
    return { records: [], response: { errorCode: errorCode.NONE, transactionStates } };
  },
  refuse: (_filter, error) => ({ errorCode: error, transactionStates: [] }),
};

/** Returns the state names in the filter that do not exist. */
export function unknownStateFilters({ stateFilters }: ListTransactionsRequest): string[] {
  return stateFilters.filter((name) => !transactionStatuses.some((status) => status === name));
}

/** Returns undefined if the pattern is invalid. */
export async function compileTransactionFilter(
  request: ListTransactionsRequest,
): Promise<TransactionFilter | undefined> {
  const pattern = await patternOf(request.transactionalIdPattern);
  if (pattern === "invalid") return undefined;
  const states = new Set(request.stateFilters);
  const producerIds = new Set(request.producerIdFilters.map(Number));
  const durationMs = Number(request.durationFilter);
  return {
    matches({ transactionalId, producerId, status, startMs }, nowMs) {
      if (producerIds.size > 0 && !producerIds.has(producerId)) return false;
      if (states.size > 0 && !states.has(status)) return false;
      if (durationMs >= 0 && nowMs - startMs <= durationMs) return false;
      return pattern === undefined || pattern.matches(transactionalId);
    },
  };
}

/**
 * The regular expressions that Kafka uses (RE2), which match in linear time. The library is loaded when first needed,
 * which is rare.
 */
async function patternOf(text: string | null): Promise<RE2JS | "invalid" | undefined> {
  if (text === null || text === "") return undefined;
  const { RE2JS } = await import("re2js");
  try {
    return RE2JS.compile(text);
  } catch {
    return "invalid";
  }
}
