/** Authenticates users with HTTP Basic, as clients of Kafka Connect do, against the cluster's own users. */
import { deployerMarkerPrefix, ownedNames } from "@samsa/client/internals";
import type { FastifyRequest } from "fastify";
import { authenticateRequest } from "../http-security/authenticate-request.ts";
import type { ForwardedUser } from "../http-security/forward-request.ts";
import type { UserSessions } from "../http-security/user-sessions.ts";
import type { OwnedNamesLookup } from "./owned-connectors.ts";
import {
  allowAllAuthorizer,
  type ConnectAuthorizer,
  createConnectAuthorizer,
  createTopicReadAuthorizer,
  type TopicReadAuthorizer,
} from "./permissions.ts";

interface ConnectSession extends Disposable {
  readonly permissions: ConnectAuthorizer;
  readonly requireRead: TopicReadAuthorizer;
  readonly ownedNames: OwnedNamesLookup;
  readonly deployedNames: OwnedNamesLookup;
  readonly userName?: string;
  /** For requests to other workers. */
  readonly user: ForwardedUser;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type Authenticator = (request: FastifyRequest) => Promise<ConnectSession>;

/** Without `sessions`, no login is required, and everybody has all permissions. */
export function createAuthenticator(sessions: UserSessions | undefined): Authenticator {
  if (sessions === undefined)
    return async () => ({
      permissions: allowAllAuthorizer,
      requireRead: async () => {},
      ownedNames: async () => new Set(),
      deployedNames: async () => new Set(),
      user: { authorization: "" },
      [Symbol.dispose]: () => {},
    });
  return async (request) => {
    const session = await authenticateRequest(sessions, request);
    const { name, kafka } = session.user;
    return {
      permissions: createConnectAuthorizer(name, kafka),
      requireRead: createTopicReadAuthorizer(name, kafka),
      ownedNames: (names) => ownedNames(kafka, names),
      deployedNames: (names) => ownedNames(kafka, names, deployerMarkerPrefix),
      userName: name,
      user: { forwardedFor: session.forwardedFor },
      [Symbol.dispose]: () => session[Symbol.dispose](),
    };
  };
}
