/** The cookie with the session's secret. Scripts cannot read it, and requests from other sites do not include it. */
import type { FastifyRequest } from "fastify";

/** Cookies do not distinguish the ports of a host, and each port may have consoles of several clusters. */
function nameOf({ headers }: FastifyRequest, cluster = ""): string {
  const suffix = cluster === "" ? "" : `-${Buffer.from(cluster).toString("hex")}`;
  return `samsa-session-${/:(\d+)$/.exec(headers.host ?? "")?.[1] ?? "80"}${suffix}`;
}

/** Returns "" if the request has no cookie. */
export function readSessionCookie(request: FastifyRequest, cluster?: string): string {
  const start = `${nameOf(request, cluster)}=`;
  const cookies = (request.headers.cookie ?? "").split(";").map((cookie) => cookie.trim());
  return cookies.find((cookie) => cookie.startsWith(start))?.slice(start.length) ?? "";
}

/** Without a secret, the cookie is deleted. */
export function sessionCookieHeader(request: FastifyRequest, secret: string, cluster?: string): string {
  // Behind a TLS proxy the request is plain HTTP, but its origin is HTTPS.
  const isEncrypted = request.protocol === "https" || request.headers.origin?.startsWith("https://") === true;
  const attributes = ["Path=/", "HttpOnly", "SameSite=Strict"];
  if (isEncrypted) attributes.push("Secure");
  if (secret === "") attributes.push("Max-Age=0");
  return [`${nameOf(request, cluster)}=${secret}`, ...attributes].join("; ");
}
