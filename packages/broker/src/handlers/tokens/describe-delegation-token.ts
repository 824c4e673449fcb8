/**
 * DescribeDelegationToken (key 41): the tokens that the client may see, with their secrets. Versions 1 to 3. 2:
 * flexible; 3: the requester of each (KIP-373).
 */
import { delegationTokenSecretKey, describeDelegationTokens, formatPrincipal } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import { describeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import { describeDelegationTokenResponse } from "@samsa/protocol/messages/describe-delegation-token-response";
import { defineHandler, type RequestHandler } from "../handler.ts";
import { mayRequestDelegationTokens } from "./token-requests.ts";

/** From this version on the response names the requester too. */
const requesterVersion = 3;

export const describeDelegationTokenHandler: RequestHandler = defineHandler({
  name: "DESCRIBE_DELEGATION_TOKEN",
  request: describeDelegationTokenRequest,
  response: describeDelegationTokenResponse,
  versions: { lowest: 1, highest: 3 },
  authorize: "each item",
  handle(exchange, { configuration, partitions }) {
    const { request, connection, version } = exchange;
    const secretKey = delegationTokenSecretKey(configuration.current);
    if (!mayRequestDelegationTokens(connection)) {
      exchange.respond({ errorCode: errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED });
    } else if (secretKey === undefined) {
      exchange.respond({ errorCode: errorCode.DELEGATION_TOKEN_AUTH_DISABLED });
    } else {
      const { type: principalType, name: principalName } = connection.principal;
      const tokens = describeDelegationTokens(partitions.visible.security, request, {
        secretKey,
        reader: {
          principal: formatPrincipal({ principalType, principalName }),
          mayDescribe: ({ tokenId, owner }) =>
            connection.allows("DESCRIBE", { type: "DELEGATION_TOKEN", name: tokenId }, "choice") ||
            connection.allows("DESCRIBE_TOKENS", { type: "USER", name: owner }, "choice"),
        },
      });
      exchange.respond({ tokens: version < requesterVersion ? tokens.map(withoutRequester) : tokens });
    }
  },
});

function withoutRequester<Token extends object>(token: Token) {
  return { ...token, tokenRequesterPrincipalType: "", tokenRequesterPrincipalName: "" };
}
