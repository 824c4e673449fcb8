/**
 * The login of one node's registry at that of another, for nodes without a password. It is derived from the secret that
 * all nodes share, and is no login at the brokers.
 */
import { createHmac } from "node:crypto";
import { type Properties, readStringSetting } from "../settings/setting-values.ts";

/** Returns undefined if the nodes share no secret. */
export function derivePeerKey(properties: Properties): string | undefined {
  const secret = readStringSetting(properties, "delegation.token.secret.key");
  return secret && createHmac("sha256", secret).update("samsa schema registry peers").digest("hex");
}

/** The token is only valid at `registryUrl`, because any member of the registries' group can claim to be the primary. */
export function createPeerToken(peerKey: string, registryUrl: string): string {
  return createHmac("sha256", peerKey).update(registryUrl).digest("hex");
}
