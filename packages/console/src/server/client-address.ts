/**
 * The IP address of an HTTP client, for ACLs and audit events.
 *
 * Invariant: an address that is missing or unreadable is unknown. The proxy's address may have more permissions.
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";
import { unknownHost } from "@samsa/protocol/acl-codes";

interface HttpRequest {
  readonly headers: IncomingHttpHeaders;
  /** A connection that the client has reset has no address, but its request can still arrive. */
  readonly socket: { readonly remoteAddress?: string | undefined };
}

/** `10.0.0.1:80`, `[::1]:80` or `[::1]`. */
const withPort = /^(?:([\d.]+)|\[(.+)\])(?::\d{1,5})?$/;

export function clientAddressOf({ headers, socket }: HttpRequest, isBehindProxy: boolean): string {
  if (!isBehindProxy) return socket.remoteAddress ?? unknownHost;
  // Earlier entries and lines are the client's own claims.
  const entries = String(headers["x-forwarded-for"] ?? "");
  const last = entries.slice(entries.lastIndexOf(",") + 1).trim();
  const [, ipv4, ipv6] = withPort.exec(last) ?? [];
  const address = ipv4 ?? ipv6 ?? last;
  return isIP(address) === 0 ? unknownHost : address;
}
