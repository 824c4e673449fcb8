/** ExpireDelegationToken (key 40): makes a token expire sooner, or now. Versions 1 and 2. 2: flexible. */
import { errorCode } from "@samsa/protocol";
import { expireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import { expireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import { defineHandler, type RequestHandler } from "../handler.ts";
import { mayRequestDelegationTokens, noTimestamp } from "./token-requests.ts";

export const expireDelegationTokenHandler: RequestHandler = defineHandler({
  name: "EXPIRE_DELEGATION_TOKEN",
  request: expireDelegationTokenRequest,
  response: expireDelegationTokenResponse,
  versions: { lowest: 1, highest: 2 },
  authorize: "each item",
  async handle(exchange, { controller }) {
    const { request, connection, context } = exchange;
    if (mayRequestDelegationTokens(connection))
      exchange.respond(await controller.expireDelegationToken(request, context));
    else
      exchange.respond({ errorCode: errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: noTimestamp });
  },
});
