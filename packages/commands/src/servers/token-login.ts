/**
 * Lets a user without a password, who has a certificate or an OAuth token for the cluster, log in to its HTTP servers.
 * The command creates a delegation token, sends it with HTTP Basic, and expires it when it ends.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { describeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import { describeDelegationTokenResponse } from "@samsa/protocol/messages/describe-delegation-token-response";

export interface TokenLogin extends AsyncDisposable {
  /** `name:password` */
  readonly login: string;
  readonly owner: string;
}

const namePrefix = "samsa-token/";
/** For a prompt that stays open, and the limit for a token whose command was killed. */
const lifetimeMs = 12 * 3_600_000;
const visibility = { waitMsMax: 5000, pollMs: 20 };
const expireMsMax = 3000;
const describeApi = { request: describeDelegationTokenRequest, response: describeDelegationTokenResponse };

/** Returns undefined if this name of HTTP Basic is that of a user. The owner is a claim, which a server must verify. */
export function parseTokenUserName(name: string): { readonly id: string; readonly owner: string } | undefined {
  const [id, owner] = name.startsWith(namePrefix) ? name.slice(namePrefix.length).split("/") : [];
  if (id === undefined || owner === undefined) return undefined;
  return { id, owner: Buffer.from(owner, "base64url").toString() };
}

/** Resolves when this broker accepts the token. Rejects with the client's error, for example if tokens are disabled. */
export async function createTokenLogin(kafka: Kafka, broker: number): Promise<TokenLogin> {
  const { cluster } = kafka;
  const { tokens } = kafka.admin();
  const { id, hmac, owner: principal } = await tokens.create({ lifetimeMs });
  const deadline = new Deadline(cluster.world.clock, visibility.waitMsMax);
  const isVisible = async () => {
    const response = await cluster.send({ broker }, describeApi, () => ({ owners: null }), { deadline });
    return response.tokens.some(({ tokenId }) => tokenId === id);
  };
  while (!(await isVisible())) await deadline.sleep(visibility.pollMs);
  const owner = principal.replace(/^User:/, "");
  return {
    owner,
    login: `${namePrefix}${id}/${Buffer.from(owner).toString("base64url")}:${hmac}`,
    // The result of the command does not depend on it.
    [Symbol.asyncDispose]: () =>
      tokens.expire(hmac, { timeoutMs: expireMsMax }).then(
        () => {},
        () => {},
      ),
  };
}
