/** Authenticates users with HTTP Basic, as the registry's clients do, against the cluster's own users. */
import type { FastifyRequest } from "fastify";
import { authenticateRequest } from "../http-security/authenticate-request.ts";
import type { ForwardedUser } from "../http-security/forward-request.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { isSameSecret } from "../http-security/same-secret.ts";
import type { UserSessions } from "../http-security/user-sessions.ts";
import { createPeerToken } from "./peer-token.ts";
import { allowAllAuthorizer, createRegistryAuthorizer, type RegistryAuthorizer } from "./permissions.ts";

interface RegistrySession extends Disposable {
  readonly permissions: RegistryAuthorizer;
  readonly userName?: string;
  /** For a request that is forwarded to the registry with this URL. */
  userAt?(primaryUrl: string): ForwardedUser;
}

/** Another server of the same node. It has checked what its users may do. */
export interface SiblingServerCredentials {
  readonly token: string;
  /** The node's own login, as other registries take it; undefined if the node has none with a password. */
  readonly authorization: string | undefined;
  /** For logins between the registries of nodes without a password. */
  readonly peerKey: string | undefined;
  /** The URL that this registry advertises; undefined until it has joined the others. */
  ownUrl(): string | undefined;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type Authenticator = (request: FastifyRequest) => Promise<RegistrySession>;

/** Without `sessions`, no login is required, and everybody has all permissions. */
export function createAuthenticator(
  sessions: UserSessions | undefined,
  schemasTopic: string,
  sibling?: SiblingServerCredentials,
): Authenticator {
  if (sessions === undefined) return async () => ({ permissions: allowAllAuthorizer, [Symbol.dispose]: () => {} });
  return async (request) => {
    if (sibling !== undefined && isNodeLogin(request.headers.authorization ?? "", sibling))
      return {
        permissions: allowAllAuthorizer,
        userName: "(node)",
        userAt: (primaryUrl) => ({ authorization: nodeAuthorizationAt(primaryUrl, sibling) }),
        [Symbol.dispose]: () => {},
      };
    const session = await authenticateRequest(sessions, request);
    const { name, kafka } = session.user;
    return {
      permissions: createRegistryAuthorizer(name, kafka, schemasTopic),
      userName: name,
      userAt: () => ({ forwardedFor: session.forwardedFor }),
      [Symbol.dispose]: () => session[Symbol.dispose](),
    };
  };
}

/** Whether a request is from a server of this node, or was forwarded for one of another node. */
function isNodeLogin(authorization: string, { token, peerKey, ownUrl }: SiblingServerCredentials): boolean {
  const url = ownUrl();
  const tokens = peerKey === undefined || url === undefined ? [token] : [token, createPeerToken(peerKey, url)];
  return tokens.some((each) => isSameSecret(authorization, `Bearer ${each}`));
}

function nodeAuthorizationAt(primaryUrl: string, { authorization, peerKey }: SiblingServerCredentials): string {
  if (authorization !== undefined) return authorization;
  // A registry of Samsa that requires a login uses HTTPS, unless it is on this machine.
  const isPrivate = primaryUrl.startsWith("https:") || isLoopback(URL.parse(primaryUrl)?.hostname ?? "");
  return peerKey !== undefined && isPrivate ? `Bearer ${createPeerToken(peerKey, primaryUrl)}` : "";
}
