/**
 * DescribeClientQuotas (key 48): the quotas of users, clients and addresses (KIP-546). Versions 0 and 1; 1: flexible.
 */
import { describeClientQuotas as describe } from "@samsa/metadata";
import { describeClientQuotasRequest } from "@samsa/protocol/messages/describe-client-quotas-request";
import { describeClientQuotasResponse } from "@samsa/protocol/messages/describe-client-quotas-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";

export const describeClientQuotasHandler: RequestHandler = defineHandler({
  name: "DESCRIBE_CLIENT_QUOTAS",
  request: describeClientQuotasRequest,
  response: describeClientQuotasResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: () => [{ operation: "DESCRIBE_CONFIGS", resource: clusterResource }],
  refuse: (_exchange, refusal) => ({ ...refusal, entries: null }),
  handle(exchange, { partitions }) {
    exchange.respond(describe(partitions.visible.clientQuotas, exchange.request));
  },
});
