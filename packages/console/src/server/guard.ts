/**
 * Rejects requests that do not come from the console's own page. Other sites can send requests to the console from the
 * user's browser, and can point a domain of theirs to it (DNS rebinding). So the Host header must be an IP address or
 * an allowed name, and requests that can change something or stay open must have the console's own origin.
 */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { findDisallowedHost } from "./foreign-host.ts";

/** `allowedHosts` are further names of the console. One with a port is that of a proxy. */
export function registerOriginCheck(server: FastifyInstance, allowedHosts: readonly string[]): void {
  const allowed = allowedHosts.map((name) => name.toLowerCase());
  const origins = new Set(allowed.flatMap(originsOf));
  server.addHook("onRequest", async (request, reply) => {
    const reason = foreignName(request, allowed) ?? foreignPage(request, origins);
    if (reason !== undefined) return reply.code(403).send({ error: { code: "FORBIDDEN", message: reason } });
  });
}

function originsOf(host: string): readonly string[] {
  return [`http://${host}`, `https://${host}`];
}

function hostOf({ headers }: FastifyRequest): string {
  return headers.host?.toLowerCase() ?? "";
}

function foreignName(request: FastifyRequest, names: readonly string[]): string | undefined {
  const name = findDisallowedHost(request.headers, names);
  if (name === undefined) return undefined;
  return `The console does not accept the host name ${name}. Add it to samsa.console.hosts, or open the page by the machine's address.`;
}

function foreignPage(request: FastifyRequest, origins: ReadonlySet<string>): string | undefined {
  const { method, headers } = request;
  const { origin = "", upgrade } = headers;
  const isRead = (method === "GET" || method === "HEAD") && upgrade === undefined;
  // Links from other sites to the console are allowed, but not their scripted or embedded requests.
  const isFromPage = headers["sec-fetch-site"] === "cross-site" || headers["sec-fetch-site"] === "same-site";
  const isAllowed = isRead
    ? !isFromPage || headers["sec-fetch-mode"] === "navigate"
    : originsOf(hostOf(request)).includes(origin) || origins.has(origin);
  return isAllowed ? undefined : "Cross-origin requests to the console are not allowed.";
}
