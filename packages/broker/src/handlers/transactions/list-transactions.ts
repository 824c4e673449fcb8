/**
 * ListTransactions (key 66): the transactional ids that this broker coordinates (KIP-664). Versions 0 to 2.
 *
 * 1: filter by duration (KIP-994); 2: filter by a regular expression (KIP-1152).
 */
import { compileTransactionFilter, listTransactions as listOfPartition, unknownStateFilters } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { listTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import { listTransactionsResponse } from "@samsa/protocol/messages/list-transactions-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const listTransactionsHandler = defineHandler({
  name: "LIST_TRANSACTIONS",
  request: listTransactionsRequest,
  response: listTransactionsResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: "each item",
  async handle(exchange, { transactions }) {
    const { request, connection } = exchange;
    const filter = await compileTransactionFilter(request);
    if (filter === undefined) {
      exchange.respond({
        errorCode: errorCode.INVALID_REGULAR_EXPRESSION,
        unknownStateFilters: [],
        transactionStates: [],
      });
      return;
    }
    const lists = await transactions.runAll(listOfPartition, filter, coordinatorRequestContext(exchange));
    const failed = lists.find((list) => list.errorCode !== errorCode.NONE);
    const isShown = ({ transactionalId: name }: { transactionalId: string }) =>
      connection.allows("DESCRIBE", { type: "TRANSACTIONAL_ID", name }, "choice");
    exchange.respond({
      errorCode: failed?.errorCode ?? errorCode.NONE,
      unknownStateFilters: failed === undefined ? unknownStateFilters(request) : [],
      transactionStates: failed === undefined ? lists.flatMap((list) => list.transactionStates).filter(isShown) : [],
    });
  },
});
