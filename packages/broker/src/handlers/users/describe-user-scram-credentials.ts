/** DescribeUserScramCredentials (key 50): the users with SCRAM credentials, and their mechanisms. Version 0. */
import { describeUserScramCredentials as describe } from "@samsa/metadata";
import { describeUserScramCredentialsRequest } from "@samsa/protocol/messages/describe-user-scram-credentials-request";
import { describeUserScramCredentialsResponse } from "@samsa/protocol/messages/describe-user-scram-credentials-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";

export const describeUserScramCredentialsHandler: RequestHandler = defineHandler({
  name: "DESCRIBE_USER_SCRAM_CREDENTIALS",
  request: describeUserScramCredentialsRequest,
  response: describeUserScramCredentialsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [{ operation: "DESCRIBE", resource: clusterResource }],
  refuse: (_exchange, refusal) => refusal,
  handle(exchange, { partitions }) {
    exchange.respond({ results: describe(partitions.visible.security, exchange.request) });
  },
});
