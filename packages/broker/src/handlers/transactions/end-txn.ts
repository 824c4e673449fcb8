/**
 * EndTxn (key 26): a producer commits or aborts its transaction. Versions 0 to 5.
 *
 * 2: PRODUCER_FENCED; 3: flexible; 4: TRANSACTION_ABORTABLE; 5: transactions, part two (KIP-890): the response has the
 * producer id and epoch for the next transaction.
 */
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";

export const endTxnHandler = defineHandler({
  name: "END_TXN",
  request: endTxnRequest,
  response: endTxnResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: ({ request: { transactionalId: name } }) => [
    { operation: "WRITE", resource: { type: "TRANSACTIONAL_ID", name } },
  ],
  refuse: (_exchange, { errorCode }) => ({ errorCode }),
  async handle(exchange, { transactions, backupHolds }) {
    const { request } = exchange;
    const end = () => transactions.end(request, coordinatorRequestContext(exchange));
    exchange.respond(await (request.committed ? backupHolds.commitUnlessPaused(end) : end()));
  },
});
