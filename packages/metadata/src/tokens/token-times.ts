/** When delegation tokens expire, in milliseconds since the Unix epoch. */
import type { Int64 } from "@samsa/protocol";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";

/** The latest expiry time, in the year 287396. */
const latestMs = Number.MAX_SAFE_INTEGER;

export function tokenExpiryTimestampMs(nowMs: number, periodMs: Int64): number {
  return Math.min(latestMs, nowMs + Number(periodMs));
}

/** The requested period only counts if it is positive and below the maximum. */
export function cappedTokenLifetimeMs(longestMs: number, requestedMs: Int64): number {
  return requestedMs > 0 ? Math.min(longestMs, Number(requestedMs)) : longestMs;
}

export function isTokenExpired({ maxTimestamp, expirationTimestamp }: DelegationTokenRecord, nowMs: number): boolean {
  return maxTimestamp < nowMs || expirationTimestamp < nowMs;
}
