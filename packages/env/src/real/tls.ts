/** Creates TLS sockets. `node:tls` is loaded when it is first used, for a fast start. */
import { isIP } from "node:net";
import type { SecureContext, TLSSocket } from "node:tls";
import type { TlsOptions } from "../network.ts";
import { tlsTrustOptions } from "./trust-anchors.ts";

/** A context has all trusted certificates, about a megabyte, so connections with the same options share it. */
const contexts = new WeakMap<TlsOptions, SecureContext>();

export function connectTls(address: {
  readonly host: string;
  readonly port: number;
  readonly tls: TlsOptions;
}): TLSSocket {
  const { host, port, tls } = address;
  const { connect, createSecureContext } = process.getBuiltinModule("node:tls");
  const { ca, checksHost = true, ...others } = tls;
  const secureContext = contexts.get(tls) ?? createSecureContext({ ...others, ...tlsTrustOptions(ca) });
  contexts.set(tls, secureContext);
  // The name is sent to the server, so that it can select its certificate (SNI); IP addresses are not allowed there.
  const servername = tls.servername ?? (isIP(host) === 0 ? host : undefined);
  return connect({
    ...others,
    secureContext,
    ...(checksHost ? {} : { checkServerIdentity: () => undefined }),
    ...(servername === undefined ? {} : { servername }),
    host,
    port,
  });
}
