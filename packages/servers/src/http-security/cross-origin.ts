/**
 * Finds requests that web pages of other origins send from a user's browser. They could change something here (CSRF), or
 * read it by pointing a domain of theirs to this machine (DNS rebinding).
 */
import type { IncomingHttpHeaders } from "node:http";
import { findDisallowedHost } from "@samsa/console/foreign-host";

interface CheckedRequest {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
}

/** Returns why the request must be refused; undefined if it may pass. `hostsSetting` sets `ownNames`. */
export function crossOriginError(
  { method, headers }: CheckedRequest,
  ownNames: readonly string[] | undefined,
  hostsSetting: string,
): string | undefined {
  if (headers.origin !== undefined && method !== "GET" && method !== "HEAD")
    return `This request comes from a web page (${headers.origin}). Web pages of other sites may not change anything here.`;
  const name = findDisallowedHost(headers, ownNames);
  return name && `This server does not accept the host name ${name}. Add it to ${hostsSetting}, or use the IP address.`;
}
