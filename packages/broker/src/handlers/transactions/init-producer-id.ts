/**
 * InitProducerId (key 22): a producer id for an idempotent producer, or the next epoch of a transactional id. Versions
 * 0 to 5; 6, two-phase commit, is not stable in Kafka 4.3 and not served.
 *
 * 3: the producer may send its current id and epoch (KIP-360); without a transactional id it gets a new id all the
 * same; 4: PRODUCER_FENCED; 5: transactions, part two.
 */
import { errorCode } from "@samsa/protocol";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { clusterResource, type RequiredPermission } from "../../authorization/authorizer.ts";
import { coordinatorRequestContext } from "../../coordinators/request-context.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const none = -1;

export const initProducerIdHandler = defineHandler({
  name: "INIT_PRODUCER_ID",
  request: initProducerIdRequest,
  response: initProducerIdResponse,
  versions: { lowest: 0, highest: 5 },
  authorize: ({ request: { transactionalId: name } }) => [
    name === null ? idempotentWrite : { operation: "WRITE", resource: { type: "TRANSACTIONAL_ID", name } },
  ],
  refuse: (_exchange, refusal) => failed(refusal.errorCode),
  async handle(exchange, services) {
    const { request } = exchange;
    const { transactionalId, producerId, producerEpoch, transactionTimeoutMs: timeoutMs } = request;
    const timeoutMsMax = services.configuration.current.number("transaction.max.timeout.ms");
    const isHalfClaim = (producerId === none) !== (producerEpoch === none);
    if (isHalfClaim || transactionalId === "") exchange.respond(failed(errorCode.INVALID_REQUEST));
    else if (transactionalId === null) exchange.respond(await nextProducer(services));
    else if (timeoutMs <= 0 || timeoutMs > timeoutMsMax)
      exchange.respond(failed(errorCode.INVALID_TRANSACTION_TIMEOUT));
    else {
      const context = coordinatorRequestContext(exchange);
      exchange.respond(await services.transactions.initProducerId(transactionalId, request, context));
    }
  },
});

/** A client that may write to any topic may also write idempotently. */
const idempotentWrite: RequiredPermission = {
  operation: "IDEMPOTENT_WRITE",
  resource: clusterResource,
  or: { operation: "WRITE", resource: { type: "TOPIC", name: null } },
};

function failed(error: number) {
  return { errorCode: error, producerId: none, producerEpoch: none };
}

async function nextProducer({ producerIds }: NodeServices) {
  const { error, producerId } = await producerIds.next();
  return error === errorCode.NONE ? { errorCode: error, producerId, producerEpoch: 0 } : failed(error);
}
