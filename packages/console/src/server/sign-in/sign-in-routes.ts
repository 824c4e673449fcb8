/** The routes for signing in. `/api/visitor` returns the current user, `/api/signIn` and `/api/signOut` change it. */
import type { FastifyInstance } from "fastify";
import { Type } from "typebox";
import { Value } from "typebox/value";
import type { Clusters } from "../context.ts";
import { failureOf } from "../failure.ts";
import { sessionCookieHeader, sessionSecretOf } from "./session-cookie.ts";
import type { Sessions } from "./sessions.ts";
import { signInError } from "./sign-in-error.ts";

const credentials = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 1000 }),
  password: Type.String({ maxLength: 1000 }),
});

export interface CurrentUser {
  /** False if all users share one login. */
  readonly signsIn: boolean;
  readonly name: string | null;
  /** Why signing in is not possible. */
  readonly refusal: string | null;
  /** Null if the page shows one cluster. */
  readonly clusters: Clusters | null;
}

/** Null if the login succeeded. */
export interface SignInResponse {
  readonly refusal: string | null;
}

export function serveSignIn(
  server: FastifyInstance,
  sessions: Sessions | undefined,
  clusters: Clusters | null = null,
): void {
  server.post("/api/visitor", async (request): Promise<{ readonly result: CurrentUser }> => {
    const refusal = signInError(request) ?? null;
    const name =
      refusal === null ? (sessions?.of(sessionSecretOf(request, sessions.cluster))?.context.userName ?? null) : null;
    return { result: { signsIn: sessions !== undefined, name, refusal, clusters } };
  });
  if (sessions === undefined) return;
  server.post("/api/signIn", async (request, reply): Promise<{ readonly result: SignInResponse }> => {
    const refusal = signInError(request);
    if (refusal !== undefined) return { result: { refusal } };
    const { body } = request;
    if (!Value.Check(credentials, body)) return { result: { refusal: "Enter a user name and a password." } };
    try {
      const secret = await sessions.signIn(body, request.socket.remoteAddress ?? "");
      sessions.end(sessionSecretOf(request, sessions.cluster));
      reply.header("set-cookie", sessionCookieHeader(request, secret, sessions.cluster));
      return { result: { refusal: null } };
    } catch (error) {
      return { result: { refusal: failureOf(error).message } };
    }
  });
  server.post("/api/signOut", async (request, reply) => {
    sessions.end(sessionSecretOf(request, sessions.cluster));
    reply.header("set-cookie", sessionCookieHeader(request, "", sessions.cluster));
    return { result: {} };
  });
}
