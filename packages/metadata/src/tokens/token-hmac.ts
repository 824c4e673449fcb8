/**
 * The HMAC of a delegation token (KIP-48): HMAC-SHA-512 of its id with `delegation.token.secret.key`, which is the same
 * on all nodes of a cluster.
 *
 * Invariant: it is computed when needed, and never stored.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import type { BrokerConfig } from "../configuration/broker-config.ts";

/** Returns undefined if delegation tokens are disabled on this node. */
export function delegationTokenSecretKey(config: BrokerConfig): string | undefined {
  return config.stringOrNull("delegation.token.secret.key") || undefined;
}

export function delegationTokenHmac(secretKey: string, tokenId: string): Buffer {
  return createHmac("sha512", secretKey).update(tokenId).digest();
}

export function findDelegationTokenByHmac(
  tokens: Iterable<DelegationTokenRecord>,
  secretKey: string,
  hmac: Buffer,
): DelegationTokenRecord | undefined {
  for (const token of tokens) {
    const expected = delegationTokenHmac(secretKey, token.tokenId);
    if (expected.length === hmac.length && timingSafeEqual(expected, hmac)) return token;
  }
  return undefined;
}
