/** Determines the user of each request. If a login is required, only health checks are served without one. */
import type { Engine } from "@samsa/sql";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { forwardedForHeader } from "../../http-security/forwarded-for-header.ts";
import type { Caller, SqlServerContext } from "../context.ts";
import type { SignIn } from "./sign-in.ts";

const openRoutes: ReadonlySet<string | undefined> = new Set(["/", "/info", "/healthcheck"]);

export function findCallers(
  server: FastifyInstance,
  { engine, signIn }: { readonly engine: Engine; readonly signIn?: SignIn | undefined },
): SqlServerContext["callerOf"] {
  const everybody: Caller = { engine, outcomes: new Map() };
  if (signIn === undefined) return () => everybody;
  const callers = new WeakMap<Engine, Caller>();
  const callerOf = new WeakMap<FastifyRequest, Caller>();
  server.addHook("onRequest", async (request, reply) => {
    if (openRoutes.has(request.routeOptions.url)) return;
    // The header is only sent with a rejection; it names the supported authentication scheme.
    reply.header("www-authenticate", 'Basic realm="ksql", charset="UTF-8"');
    const visit = await signIn(
      request.headers.authorization,
      request.socket.remoteAddress,
      request.headers[forwardedForHeader]?.toString(),
    );
    reply.removeHeader("www-authenticate");
    reply.raw.once("close", () => visit[Symbol.dispose]());
    const caller = callers.get(visit.engine) ?? { engine: visit.engine, outcomes: new Map() };
    callers.set(visit.engine, caller);
    callerOf.set(request, caller);
  });
  return (request) => {
    const caller = callerOf.get(request);
    if (caller === undefined) throw new Error("This request is not authenticated.");
    return caller;
  };
}
