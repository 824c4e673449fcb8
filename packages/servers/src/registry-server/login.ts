/** Authenticates users with HTTP Basic, as the registry's clients do, against the cluster's own users. */
import { createHash, timingSafeEqual } from "node:crypto";
import type { FastifyRequest } from "fastify";
import { authenticateRequest } from "../http-security/authenticate-request.ts";
import type { ForwardedUser } from "../http-security/forward-request.ts";
import type { UserSessions } from "../http-security/user-sessions.ts";
import { allPermissions, type Permissions, permissionsOf } from "./permissions.ts";

interface RegistrySession extends Disposable, ForwardedUser {
  readonly permissions: Permissions;
}

/** Another server of the same node. It has checked what its users may do. */
export interface SiblingServer {
  readonly token: string;
  /** The node's own login, as other registries take it; undefined if the node has none with a password. */
  readonly authorization: string | undefined;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type Authenticator = (request: FastifyRequest) => Promise<RegistrySession>;

/** Without `sessions`, no login is required, and everybody has all permissions. */
export function createAuthenticator(
  sessions: UserSessions | undefined,
  schemasTopic: string,
  sibling?: SiblingServer,
): Authenticator {
  if (sessions === undefined) return async () => ({ permissions: allPermissions, [Symbol.dispose]: () => {} });
  return async (request) => {
    if (sibling !== undefined && isSame(request.headers.authorization ?? "", `Bearer ${sibling.token}`))
      return {
        permissions: allPermissions,
        authorization: sibling.authorization ?? "",
        [Symbol.dispose]: () => {},
      };
    const session = await authenticateRequest(sessions, request);
    const { name, kafka } = session.user;
    return {
      permissions: permissionsOf(name, kafka, schemasTopic),
      forwardedFor: session.forwardedFor,
      [Symbol.dispose]: () => session[Symbol.dispose](),
    };
  };
}

/** Takes the same time wherever the texts differ. */
function isSame(one: string, other: string): boolean {
  const [first, second] = [one, other].map((text) => createHash("sha256").update(text).digest());
  return first !== undefined && second !== undefined && timingSafeEqual(first, second);
}
