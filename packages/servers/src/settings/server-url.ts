/** The URL of a server, and the message if it cannot listen there. */
import { formatAddress } from "@samsa/commands/terminal";

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export function serverUrl(
  { webSocketPath }: { readonly webSocketPath?: string },
  endpoint: Endpoint,
  isHttps: boolean,
): string {
  const scheme = `${webSocketPath === undefined ? "http" : "ws"}${isHttps ? "s" : ""}`;
  return `${scheme}://${formatAddress(endpoint)}${webSocketPath ?? ""}`;
}

const reasons: Readonly<Record<string, readonly [reason: string, changed: keyof Endpoint]>> = {
  EADDRINUSE: ["the port is in use", "port"],
  EACCES: ["the user running Samsa has no permission for this port", "port"],
  EADDRNOTAVAIL: ["this machine does not have that address", "host"],
  ENOTFOUND: ["the host is unknown", "host"],
};

/** `code`: the system's error code. `options`: how the user changes the port and the host. */
export function describeListenFailure(
  title: string,
  endpoint: Endpoint,
  code: string,
  options: Readonly<Record<keyof Endpoint, string>>,
): string {
  const [reason, changed] = reasons[code] ?? [code, "host"];
  return `The ${title} cannot listen on ${formatAddress(endpoint)}: ${reason}. Change the ${changed} with ${options[changed]}`;
}
