/** DescribeDelegationToken (KIP-48): returns the tokens that a client may see, with their HMACs. */
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import type { DescribeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import type { DescribeDelegationTokenResponseDescribedDelegationToken } from "@samsa/protocol/messages/describe-delegation-token-response";
import type { SecurityImage } from "../image/security-image.ts";
import { delegationTokenHmac } from "./token-hmac.ts";
import { formatPrincipal, isOwnerOrRenewer, parsePrincipal } from "./token-principals.ts";

export interface TokenDescribeCaller {
  /** For example `User:shop`. */
  readonly principal: string;
  /** Whether the client may describe a token that it neither owns nor renews. */
  mayDescribe(token: DelegationTokenRecord): boolean;
}

/** Returns the tokens that one of the requested principals owns or may renew, or all if the request names none. */
export function describeDelegationTokens(
  { delegationTokens }: SecurityImage,
  { owners }: DescribeDelegationTokenRequest,
  { secretKey, reader }: { readonly secretKey: string; readonly reader: TokenDescribeCaller },
): DescribeDelegationTokenResponseDescribedDelegationToken[] {
  const requested = owners?.map(formatPrincipal);
  return [...delegationTokens.values()]
    .filter((token) => requested === undefined || requested.some((principal) => isOwnerOrRenewer(token, principal)))
    .filter((token) => isOwnerOrRenewer(token, reader.principal) || reader.mayDescribe(token))
    .map((token) => {
      const { principalType, principalName } = parsePrincipal(token.requester);
      return {
        ...parsePrincipal(token.owner),
        tokenRequesterPrincipalType: principalType,
        tokenRequesterPrincipalName: principalName,
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: delegationTokenHmac(secretKey, token.tokenId),
        renewers: token.renewers.map(parsePrincipal),
      };
    });
}
