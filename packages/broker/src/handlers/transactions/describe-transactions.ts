/**
 * DescribeTransactions (key 65): the state of transactional ids (KIP-664). Version 0. With Samsa's tagged field, the
 * response also has their transaction versions.
 */
import { describeTransaction } from "@samsa/coordinator";
import { describeTransactionsRequest } from "@samsa/protocol/messages/describe-transactions-request";
import { describeTransactionsResponse } from "@samsa/protocol/messages/describe-transactions-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const describeTransactionsHandler = defineHandler({
  name: "DESCRIBE_TRANSACTIONS",
  request: describeTransactionsRequest,
  response: describeTransactionsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: "each item",
  async handle(exchange, { transactions }) {
    const { request, connection } = exchange;
    const context = coordinatorRequestContext(exchange);
    const describe = async (id: string) => {
      if (!connection.allows("DESCRIBE", { type: "TRANSACTIONAL_ID", name: id }))
        return describeTransaction.refuse(id, authorizationErrors.TRANSACTIONAL_ID.errorCode, context);
      const state = await transactions.run(id, describeTransaction, id, context);
      const isShown = ({ topic }: { topic: string }) => connection.allows("DESCRIBE", { type: "TOPIC", name: topic });
      return { ...state, topics: state.topics.filter(isShown) };
    };
    const transactionStates = await Promise.all(request.transactionalIds.map(describe));
    const versioned = request.includeVersions ? transactionStates : [];
    const transactionVersions = versioned.map(({ transactionVersion = -1 }) => transactionVersion);
    exchange.respond({ transactionStates, transactionVersions });
  },
});
