/**
 * RenewDelegationToken and ExpireDelegationToken (KIP-48): change when a token expires. Only its owner and renewers may
 * do that; they identify the token by its HMAC.
 */
import assert from "node:assert";
import { errorCode } from "@samsa/protocol";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import type { ExpireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import type { ExpireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import type { RenewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import type { RenewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import type {
  ControllerOperation,
  ControllerResult,
  ControllerState,
  RequestContext,
} from "../operation/control-operation.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { delegationTokenSecretKey, findDelegationTokenByHmac } from "./token-hmac.ts";
import { formatPrincipal, isOwnerOrRenewer } from "./token-principals.ts";
import { cappedTokenLifetimeMs, isTokenExpired, tokenExpiryTimestampMs } from "./token-times.ts";

/** Both responses have the same fields. */
type Response = RenewDelegationTokenResponse & ExpireDelegationTokenResponse;

export const renewDelegationToken: ControllerOperation<RenewDelegationTokenRequest, Response> = {
  handle(state, { hmac, renewPeriodMs }, context) {
    const { wallClockMs: nowMs } = state;
    const found = tokenOf(state, hmac);
    if (typeof found === "number") return refuse(found);
    if (isTokenExpired(found, nowMs)) return refuse(errorCode.DELEGATION_TOKEN_EXPIRED);
    if (!isOwnerOrRenewer(found, clientOf(context))) return refuse(errorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    const longestMs = effectiveNodeConfig(state.image.configurations, state.config).number(
      "delegation.token.expiry.time.ms",
    );
    return endAt(found, tokenExpiryTimestampMs(nowMs, cappedTokenLifetimeMs(longestMs, renewPeriodMs)));
  },
  refuse: (_request, { code }) => refuse(code).response,
};

export const expireDelegationToken: ControllerOperation<ExpireDelegationTokenRequest, Response> = {
  handle(state, { hmac, expiryTimePeriodMs: periodMs }, context) {
    const { wallClockMs: nowMs } = state;
    const found = tokenOf(state, hmac);
    if (typeof found === "number") return refuse(found);
    if (!isOwnerOrRenewer(found, clientOf(context))) return refuse(errorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    if (periodMs < 0) return { records: [removal(found)], response: response(errorCode.NONE, nowMs) };
    if (isTokenExpired(found, nowMs)) return refuse(errorCode.DELEGATION_TOKEN_EXPIRED);
    return endAt(found, tokenExpiryTimestampMs(nowMs, periodMs));
  },
  refuse: (_request, { code }) => refuse(code).response,
};

/** Returns the records that remove expired tokens; the controller runs this periodically. */
export function expiredTokenRecords({ image, wallClockMs }: ControllerState): MetadataRecord[] {
  const tokens = [...image.security.delegationTokens.values()];
  return tokens.filter((token) => isTokenExpired(token, wallClockMs)).map(removal);
}

function removal({ tokenId }: DelegationTokenRecord): MetadataRecord {
  return { type: "RemoveDelegationTokenRecord", version: 0, message: { tokenId } };
}

/** Returns Kafka's error code if there is no such token. */
function tokenOf({ image, config }: ControllerState, hmac: Buffer): DelegationTokenRecord | number {
  const secretKey = delegationTokenSecretKey(effectiveNodeConfig(image.configurations, config));
  if (secretKey === undefined) return errorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  const tokens = image.security.delegationTokens.values();
  return findDelegationTokenByHmac(tokens, secretKey, hmac) ?? errorCode.DELEGATION_TOKEN_NOT_FOUND;
}

function clientOf({ client }: RequestContext): string {
  assert(client !== undefined, "a delegation token request must come from a client");
  return formatPrincipal({ principalType: client.principal.type, principalName: client.principal.name });
}

function endAt(token: DelegationTokenRecord, endMs: number): ControllerResult<Response> {
  const expirationTimestamp = Math.min(Number(token.maxTimestamp), endMs);
  return {
    records: [{ type: "DelegationTokenRecord", version: 0, message: { ...token, expirationTimestamp } }],
    response: response(errorCode.NONE, expirationTimestamp),
  };
}

function refuse(code: number): ControllerResult<Response> {
  return { records: [], response: response(code, 0) };
}

function response(code: number, expiryTimestampMs: number): Response {
  return { errorCode: code, expiryTimestampMs, throttleTimeMs: 0 };
}
