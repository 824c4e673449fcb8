/**
 * Forwards the address of a user who logs in through the web server beside a node. Brokers see the address of that
 * server, but ACLs can apply to a single address, so the server sends that of the user. It is authenticated with the
 * incarnation id of the node, which only the nodes of the cluster know from the metadata log.
 *
 * The address is in a field of the login (`sasl-authenticate-codec.ts`).
 */
import { createHmac, timingSafeEqual } from "node:crypto";

export interface NodeCredential {
  readonly nodeId: number;
  readonly incarnationId: string;
}

/** The user of a connection whose login comes later. */
export const usernameBeforeLogin = "";

export interface ForwardedUser {
  readonly username: string;
  readonly address: string;
}

/** Returns the value for `PasswordLogin.forwardedFor`. */
export function signForwardedFor({ nodeId, incarnationId }: NodeCredential, user: ForwardedUser): string {
  return `${nodeId} ${proofOf(incarnationId, user)} ${user.address}`;
}

/** Returns the forwarded address; undefined if its proof is not from a node of the cluster. */
export function verifyForwardedFor(
  text: string,
  username: string,
  incarnationOf: (nodeId: number) => string | undefined,
): string | undefined {
  const [, nodeId = "", proof = "", address = ""] = /^(\d{1,10}) (\S+) (\S+)$/.exec(text) ?? [];
  const incarnationId = address === "" ? undefined : incarnationOf(Number(nodeId));
  if (incarnationId === undefined) return undefined;
  const [given, right] = [Buffer.from(proof), Buffer.from(proofOf(incarnationId, { username, address }))];
  return given.length === right.length && timingSafeEqual(given, right) ? address : undefined;
}

function proofOf(incarnationId: string, { username, address }: ForwardedUser): string {
  return createHmac("sha256", incarnationId)
    .update(JSON.stringify([username, address]))
    .digest("base64");
}
