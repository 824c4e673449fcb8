/**
 * CreateDelegationToken (KIP-48): any client with the token can log in as its owner. A client can request a token for
 * another user (KIP-373); the client's broker has checked whether that is allowed, and who may renew the token.
 */
import assert from "node:assert";
import { errorCode, randomUuid } from "@samsa/protocol";
import type { CreateDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import type { CreateDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import type { ControllerOperation, RequestContext } from "../operation/control-operation.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import { delegationTokenHmac, delegationTokenSecretKey } from "./token-hmac.ts";
import { formatPrincipal, type PrincipalParts } from "./token-principals.ts";
import { cappedTokenLifetimeMs, tokenExpiryTimestampMs } from "./token-times.ts";

type Request = CreateDelegationTokenRequest;
type Response = CreateDelegationTokenResponse;

/** From this version on the response also names the requester. */
const requesterVersion = 3;

const nothing = {
  principalType: "",
  principalName: "",
  tokenRequesterPrincipalType: "",
  tokenRequesterPrincipalName: "",
  issueTimestampMs: 0,
  expiryTimestampMs: 0,
  maxTimestampMs: 0,
  tokenId: "",
  hmac: Buffer.alloc(0),
  throttleTimeMs: 0,
};

export const createDelegationToken: ControllerOperation<Request, Response> = {
  handle({ image, config, random, wallClockMs: nowMs }, request, context) {
    const { owner, requester } = tokenOwnerAndRequester(request, context);
    const parties = { ...nothing, ...tokenPrincipalFields({ owner, requester }, context.apiVersion) };
    const own = effectiveNodeConfig(image.configurations, config);
    const secretKey = delegationTokenSecretKey(own);
    if (secretKey === undefined)
      return { records: [], response: { ...parties, errorCode: errorCode.DELEGATION_TOKEN_AUTH_DISABLED } };
    const lifetimeMs = cappedTokenLifetimeMs(own.number("delegation.token.max.lifetime.ms"), request.maxLifetimeMs);
    const maxTimestamp = tokenExpiryTimestampMs(nowMs, lifetimeMs);
    const expirationTimestamp = Math.min(
      maxTimestamp,
      tokenExpiryTimestampMs(nowMs, own.number("delegation.token.expiry.time.ms")),
    );
    let tokenId = randomUuid(random.bytes(16));
    while (image.security.delegationTokens.has(tokenId)) tokenId = randomUuid(random.bytes(16));
    const message = {
      owner: formatPrincipal(owner),
      requester: formatPrincipal(requester),
      renewers: request.renewers.map(formatPrincipal),
      issueTimestamp: nowMs,
      maxTimestamp,
      expirationTimestamp,
      tokenId,
    };
    return {
      records: [{ type: "DelegationTokenRecord", version: 0, message }],
      response: {
        ...parties,
        errorCode: errorCode.NONE,
        issueTimestampMs: nowMs,
        expiryTimestampMs: expirationTimestamp,
        maxTimestampMs: maxTimestamp,
        tokenId,
        hmac: delegationTokenHmac(secretKey, tokenId),
      },
    };
  },
  refuse: (_request, { code }) => ({ ...nothing, errorCode: code }),
};

/** The owner defaults to the requester. */
export function tokenOwnerAndRequester(
  { ownerPrincipalType, ownerPrincipalName }: Request,
  { client }: Pick<RequestContext, "client">,
): { readonly owner: PrincipalParts; readonly requester: PrincipalParts } {
  assert(client !== undefined, "a delegation token request must come from a client");
  const requester = { principalType: client.principal.type, principalName: client.principal.name };
  if (!ownerPrincipalName) return { owner: requester, requester };
  return { owner: { principalType: ownerPrincipalType ?? "", principalName: ownerPrincipalName }, requester };
}

/** In the form of the response. */
export function tokenPrincipalFields(
  { owner, requester }: ReturnType<typeof tokenOwnerAndRequester>,
  apiVersion: number,
): PrincipalParts & Partial<Pick<Response, "tokenRequesterPrincipalType" | "tokenRequesterPrincipalName">> {
  if (apiVersion < requesterVersion) return owner;
  return {
    ...owner,
    tokenRequesterPrincipalType: requester.principalType,
    tokenRequesterPrincipalName: requester.principalName,
  };
}
