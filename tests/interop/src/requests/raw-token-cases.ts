/**
 * Requests for delegation tokens by raw frames, from an unauthenticated client. Those of authenticated clients are
 * compared in `logins/delegation-tokens.interop.test.ts`.
 */
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { describeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import { describeDelegationTokenResponse } from "@samsa/protocol/messages/describe-delegation-token-response";
import { expireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import { expireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import { renewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import { renewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import { type Case, define } from "./raw-case.ts";

const hmac = Buffer.from("guess");

const changes = [
  define({
    request: createDelegationTokenRequest,
    response: createDelegationTokenResponse,
    messages: (version) => ({
      own: { maxLifetimeMs: -1 },
      ...(version >= 3 && { ofAnother: { ownerPrincipalType: "User", ownerPrincipalName: "shop" } }),
    }),
  }),
  define({
    request: renewDelegationTokenRequest,
    response: renewDelegationTokenResponse,
    messages: () => ({ guessed: { hmac, renewPeriodMs: -1 } }),
  }),
  define({
    request: expireDelegationTokenRequest,
    response: expireDelegationTokenResponse,
    messages: () => ({ guessed: { hmac, expiryTimePeriodMs: -1 } }),
  }),
];

/** Apache Kafka's controllers advertise DescribeDelegationToken, but do not implement it. Samsa's do. */
const describe = define({
  request: describeDelegationTokenRequest,
  response: describeDelegationTokenResponse,
  messages: () => ({ all: { owners: null }, none: { owners: [] } }),
});

export const tokenCases: readonly Case<unknown, unknown>[] = [
  describe,
  ...changes,
  ...changes.map((row) => ({ ...row, listener: "controller" as const })),
];
