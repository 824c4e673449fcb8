/** The host check of all HTTP servers. A web page can point a domain of its own to this machine (DNS rebinding). */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

/**
 * Returns the host name of a request unless it is an IP address, `localhost` or in `ownNames`. Undefined `ownNames`
 * accepts all. Browsers always send a host, so a request without one is accepted.
 */
export function findDisallowedHost(
  headers: IncomingHttpHeaders,
  ownNames: readonly string[] | undefined,
): string | undefined {
  const name = nameIn(String(headers.host ?? headers[":authority"] ?? ""));
  if (ownNames === undefined || name === "" || isIP(name.replace(/^\[|\]$/g, "")) !== 0) return undefined;
  return name === "localhost" || ownNames.some((own) => nameIn(own) === name) ? undefined : name;
}

function nameIn(host: string): string {
  return host.toLowerCase().replace(/:\d+$/, "");
}
