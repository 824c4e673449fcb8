/**
 * The access tokens of one session, which are renewed when they are needed.
 *
 * Invariant: one renewal runs at a time, because providers revoke a refresh token that is used twice.
 */
import type { Clock } from "@samsa/env";

/** With more time left than this, callers do not wait for the provider. */
const urgentMs = 30_000;
const retryPauseMs = 5000;

export interface IssuedTokens {
  readonly accessToken: string;
  readonly lifetimeMs: number;
  readonly refreshToken: string | undefined;
}

export interface AccessTokens {
  /** Returns the newest token. It has expired if it could not be renewed. */
  readonly token: () => Promise<string>;
  /** Whether the last token has expired, and the provider will issue no other. */
  readonly hasEnded: () => boolean;
  /** Ends the renewals, and revokes the refresh token. Rejects if the provider does not confirm it. */
  readonly revoke: () => Promise<void>;
}

interface TokenEndpoints {
  /** Resolves to undefined if the provider has ended the session, and rejects if another attempt may work. */
  readonly refresh: (refreshToken: string) => Promise<IssuedTokens | undefined>;
  readonly revoke: (refreshToken: string) => Promise<void>;
}

/** The wall clock can be set back, and the monotonic one may stand still while the device sleeps. */
function startAge(clock: Clock): () => number {
  const [wallMs, monotonicMs] = [clock.nowMs(), clock.monotonicMs()];
  return () => Math.max(clock.nowMs() - wallMs, clock.monotonicMs() - monotonicMs);
}

export function createAccessTokens(
  clock: Clock,
  first: IssuedTokens,
  { refresh, revoke }: TokenEndpoints,
): AccessTokens {
  let { accessToken, refreshToken, lifetimeMs } = first;
  let ageMs = startAge(clock);
  let renewalMs = lifetimeMs / 2;
  let renewal: Promise<void> | undefined;
  const renew = async (used: string): Promise<void> => {
    const issued = await refresh(used);
    refreshToken = issued && (issued.refreshToken ?? used);
    if (issued === undefined) return;
    accessToken = issued.accessToken;
    lifetimeMs = issued.lifetimeMs;
    ageMs = startAge(clock);
    renewalMs = lifetimeMs / 2;
  };
  return {
    async token() {
      if (refreshToken !== undefined && ageMs() >= renewalMs)
        renewal ??= renew(refreshToken)
          .catch(() => {
            renewalMs = ageMs() + retryPauseMs;
          })
          .finally(() => {
            renewal = undefined;
          });
      if (lifetimeMs - ageMs() < urgentMs) await renewal;
      return accessToken;
    },
    hasEnded: () => refreshToken === undefined && ageMs() >= lifetimeMs,
    async revoke() {
      await renewal;
      const last = refreshToken;
      refreshToken = undefined;
      if (last !== undefined) await revoke(last);
    },
  };
}
