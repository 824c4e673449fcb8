/** The routes for signing in. `/api/visitor` returns the current user, `/api/signIn` and `/api/signOut` change it. */
import type { FastifyInstance } from "fastify";
import { Type } from "typebox";
import { Value } from "typebox/value";
import type { ClusterList } from "../context.ts";
import { toErrorDto } from "../failure.ts";
import { readSessionCookie, sessionCookieHeader } from "./session-cookie.ts";
import type { SessionStore } from "./sessions.ts";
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
  readonly clusters: ClusterList | null;
}

/** Null if the login succeeded. */
export interface SignInResponse {
  readonly refusal: string | null;
}

export function registerSignInRoutes(
  server: FastifyInstance,
  sessions: SessionStore | undefined,
  clusters: ClusterList | null = null,
): void {
  server.post("/api/visitor", async (request): Promise<{ readonly result: CurrentUser }> => {
    const refusal = signInError(request) ?? null;
    const name =
      refusal === null ? (sessions?.of(readSessionCookie(request, sessions.cluster))?.context.userName ?? null) : null;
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
      sessions.end(readSessionCookie(request, sessions.cluster));
      reply.header("set-cookie", sessionCookieHeader(request, secret, sessions.cluster));
      return { result: { refusal: null } };
    } catch (error) {
      return { result: { refusal: toErrorDto(error).message } };
    }
  });
  server.post("/api/signOut", async (request, reply) => {
    sessions.end(readSessionCookie(request, sessions.cluster));
    reply.header("set-cookie", sessionCookieHeader(request, "", sessions.cluster));
    return { result: {} };
  });
}
