/** Logs in the user of a request with HTTP Basic or an OAuth token, against the cluster's own users. */
import { unknownHost } from "@samsa/protocol/acl-codes";
import type { FastifyRequest } from "fastify";
import type { Credentials } from "./cluster-login.ts";
import { forwardedForHeader } from "./forwarded-for-header.ts";
import { HttpError } from "./http-error.ts";
import { httpStatusByLoginError, LoginError } from "./login-error.ts";
import type { UserSession, UserSessions } from "./user-sessions.ts";

export interface RequestSession extends UserSession {
  readonly credentials: Credentials;
  /** The user's IP address for another server, signed so that the brokers can verify it. */
  readonly forwardedFor: string | undefined;
}

export interface LoginRequest extends Pick<FastifyRequest, "headers"> {
  readonly socket: { readonly remoteAddress?: string | undefined };
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export async function authenticateRequest(
  sessions: UserSessions,
  { headers, socket }: LoginRequest,
  credentials: Credentials | undefined = parseCredentials(headers.authorization ?? ""),
): Promise<RequestSession> {
  if (credentials === undefined)
    throw new HttpError(401, "Log in with the name and the password of a user of the cluster, or with an OAuth token.");
  const forwardedFor = headers[forwardedForHeader]?.toString();
  const session = await sessions
    .enter({ ...credentials, forwardedFor }, socket.remoteAddress ?? unknownHost)
    .catch((error: unknown) => {
      throw error instanceof LoginError ? new HttpError(httpStatusByLoginError[error.code], error.message) : error;
    });
  const { sasl } = session.user.options;
  return {
    user: session.user,
    credentials,
    forwardedFor: sasl && "forwardedFor" in sasl ? sasl.forwardedFor : undefined,
    [Symbol.dispose]: () => session[Symbol.dispose](),
  };
}

/** Returns undefined if the header contains no credentials. */
function parseCredentials(authorization: string): Credentials | undefined {
  const [scheme = "", encoded = ""] = authorization.split(/ +/);
  if (scheme.toLowerCase() === "bearer") return { token: encoded };
  if (scheme.toLowerCase() !== "basic") return undefined;
  const text = Buffer.from(encoded, "base64").toString();
  const colon = text.indexOf(":");
  return colon < 1 ? undefined : { name: text.slice(0, colon), password: text.slice(colon + 1) };
}
