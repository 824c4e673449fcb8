/** The routes for signing in. `/api/visitor` returns the current user, and the others change it. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { Type } from "typebox";
import { Value } from "typebox/value";
import { clientAddressOf } from "../client-address.ts";
import type { ClusterList } from "../context.ts";
import { toErrorDto } from "../failure.ts";
import type { ClusterSessions } from "./cluster-sessions.ts";
import type { IdentityProvider, SignOnStart } from "./identity-provider.ts";
import { readSessionCookie, sessionCookieHeader } from "./session-cookie.ts";
import type { Credentials } from "./sessions.ts";
import { allowsSingleSignOn, signInError } from "./sign-in-error.ts";

const credentials = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 1000 }),
  password: Type.String({ maxLength: 1000 }),
});

/** The page reports its path, because a proxy may hide a part of it. Codes of Entra ID have thousands of characters. */
const path = Type.String({ pattern: "^/", maxLength: 16_384 });
const check = Type.String({ minLength: 1, maxLength: 128 });
const signOnStart = Type.Object({ path });
const signOnEnd = Type.Object({ path, checks: Type.Object({ state: check, nonce: check, verifier: check }) });
const invalidSignOn = "This sign-on was not started in this tab. Sign in again.";

export interface SingleSignOn {
  readonly provider: IdentityProvider;
  /** The cluster takes no passwords. */
  readonly isOnlyLogin: boolean;
}

export interface CurrentUser {
  /** False if all users share one login. */
  readonly signsIn: boolean;
  readonly name: string | null;
  /** Why signing in is not possible. */
  readonly refusal: string | null;
  /** Undefined without single sign-on. `takesPasswords`: a password works as well. */
  readonly singleSignOn?: { readonly takesPasswords: boolean };
  /** Null if the page shows one cluster. */
  readonly clusters: ClusterList | null;
}

/** Null if the login succeeded. */
export interface SignInResponse {
  readonly refusal: string | null;
}

export type SignOnStartResponse = SignOnStart | { readonly refusal: string };

type SessionOpener = (reply: FastifyReply, obtain: () => Promise<Credentials>) => Promise<SignInResponse>;

export function registerSignInRoutes(
  server: FastifyInstance,
  sessions: ClusterSessions | undefined,
  isBehindProxy: boolean,
  clusters: ClusterList | null = null,
  singleSignOn?: SingleSignOn,
): void {
  server.post("/api/visitor", async (request): Promise<{ readonly result: CurrentUser }> => {
    const hasSingleSignOn = singleSignOn !== undefined && allowsSingleSignOn(request);
    const takesPasswords = singleSignOn?.isOnlyLogin !== true && signInError(request) === undefined;
    const refusal = hasSingleSignOn ? null : (signInError(request) ?? null);
    const session = refusal === null ? await sessions?.of(readSessionCookie(request, sessions.cluster)) : undefined;
    const name = session?.context.userName ?? null;
    const visitor = { signsIn: sessions !== undefined, name, refusal, clusters };
    return { result: hasSingleSignOn ? { ...visitor, singleSignOn: { takesPasswords } } : visitor };
  });
  if (sessions === undefined) return;
  const openSession = createSessionOpener(sessions, isBehindProxy);
  server.post("/api/signIn", async (request, reply): Promise<{ readonly result: SignInResponse }> => {
    const refusal = signInError(request);
    if (refusal !== undefined) return { result: { refusal } };
    const { body } = request;
    if (!Value.Check(credentials, body)) return { result: { refusal: "Enter a user name and a password." } };
    return { result: await openSession(reply, async () => ({ name: body.name, password: body.password })) };
  });
  if (singleSignOn !== undefined) registerSignOnRoutes(server, openSession, singleSignOn.provider);
  server.post("/api/signOut", async (request, reply) => {
    await sessions.end(readSessionCookie(request, sessions.cluster), "sign out");
    reply.header("set-cookie", sessionCookieHeader(request, "", sessions.cluster));
    return { result: {} };
  });
}

/** The provider redirects to the page, which posts the response. So the origin check and the strict cookie apply. */
function registerSignOnRoutes(server: FastifyInstance, openSession: SessionOpener, provider: IdentityProvider): void {
  const urlOf = ({ headers }: FastifyRequest, ownPath: string): string => `${headers.origin}${ownPath}`;
  server.post("/api/beginSignOn", async (request): Promise<{ readonly result: SignOnStartResponse }> => {
    const { body } = request;
    if (!allowsSingleSignOn(request) || !Value.Check(signOnStart, body)) return { result: { refusal: invalidSignOn } };
    const refuse = (error: unknown): SignOnStartResponse => ({ refusal: toErrorDto(error).message });
    return { result: await provider.begin(urlOf(request, body.path)).catch(refuse) };
  });
  server.post("/api/finishSignOn", async (request, reply): Promise<{ readonly result: SignInResponse }> => {
    const { body } = request;
    if (!allowsSingleSignOn(request) || !Value.Check(signOnEnd, body)) return { result: { refusal: invalidSignOn } };
    return {
      result: await openSession(reply, () => provider.finish(new URL(urlOf(request, body.path)), body.checks)),
    };
  });
}

function createSessionOpener(sessions: ClusterSessions, isBehindProxy: boolean): SessionOpener {
  return async (reply, obtain) => {
    const { request } = reply;
    const address = clientAddressOf(request, isBehindProxy);
    try {
      const secret = await sessions.signIn(await obtain(), address);
      await sessions.end(readSessionCookie(request, sessions.cluster), "end");
      reply.header("set-cookie", sessionCookieHeader(request, secret, sessions.cluster));
      return { refusal: null };
    } catch (error) {
      return { refusal: toErrorDto(error).message };
    }
  };
}
