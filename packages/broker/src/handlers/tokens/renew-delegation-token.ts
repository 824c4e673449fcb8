/** RenewDelegationToken (key 39): extends the expiry of a token. Versions 1 and 2. 2: flexible. */
import { errorCode } from "@samsa/protocol";
import { renewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import { renewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import { defineHandler, type RequestHandler } from "../handler.ts";
import { mayRequestDelegationTokens, noTimestamp } from "./token-requests.ts";

export const renewDelegationTokenHandler: RequestHandler = defineHandler({
  name: "RENEW_DELEGATION_TOKEN",
  request: renewDelegationTokenRequest,
  response: renewDelegationTokenResponse,
  versions: { lowest: 1, highest: 2 },
  authorize: "each item",
  async handle(exchange, { controller }) {
    const { request, connection, context } = exchange;
    if (mayRequestDelegationTokens(connection))
      exchange.respond(await controller.renewDelegationToken(request, context));
    else
      exchange.respond({ errorCode: errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: noTimestamp });
  },
});
