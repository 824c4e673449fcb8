/**
 * CreateDelegationToken (key 38): creates a token that authenticates as its owner (KIP-48). Versions 1 to 3. 2:
 * flexible; 3: an owner other than the requester (KIP-373).
 */
import { principalText, tokenOwnerAndRequester, tokenPrincipalFields } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { defineHandler, type Handler } from "../handler.ts";
import { mayRequestTokens, noTimestamp } from "./token-requests.ts";

export const createDelegationToken: Handler = defineHandler({
  name: "CREATE_DELEGATION_TOKEN",
  request: createDelegationTokenRequest,
  response: createDelegationTokenResponse,
  versions: { lowest: 1, highest: 3 },
  authorize: "each item",
  async handle(exchange, { controller }) {
    const { request, connection, context, version } = exchange;
    const parties = tokenOwnerAndRequester(request, context);
    const [owner, requester] = [principalText(parties.owner), principalText(parties.requester)];
    const refuse = (code: number) =>
      exchange.respond({
        ...tokenPrincipalFields(parties, version),
        errorCode: code,
        issueTimestampMs: noTimestamp,
        expiryTimestampMs: noTimestamp,
        maxTimestampMs: noTimestamp,
      });
    if (!mayRequestTokens(connection)) refuse(errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    else if (owner !== requester && !connection.allows("CREATE_TOKENS", { type: "USER", name: owner }))
      refuse(errorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    else if (request.renewers.some(({ principalType }) => principalType !== "User"))
      refuse(errorCode.INVALID_PRINCIPAL_TYPE);
    else exchange.respond(await controller.createDelegationToken(request, context));
  },
});
