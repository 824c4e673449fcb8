/** Creates the self-signed certificate of an embedded node that is started with `tls`. */
import type { NodeClientOptions } from "./node-client-options.ts";

const days = 30;
const hosts = ["localhost", "127.0.0.1", "::1"];

export interface GeneratedNodeCertificate {
  readonly settings: readonly [string, string][];
  /** Contains the node's own certificate as the client certificate, in case `ssl.client.auth` requires one. */
  readonly clientOptions: Pick<NodeClientOptions, "tls">;
}

export async function generateNodeCertificate(): Promise<GeneratedNodeCertificate> {
  const { makeCertificate } = await import("../security/make-certificate.ts");
  const { cert, key } = await makeCertificate({ name: "localhost", days, hosts, isAuthority: true });
  return {
    settings: [
      ["ssl.keystore.type", "PEM"],
      ["ssl.keystore.key", key],
      ["ssl.keystore.certificate.chain", cert],
      ["ssl.truststore.type", "PEM"],
      ["ssl.truststore.certificates", cert],
    ],
    clientOptions: { tls: { ca: cert, cert, key } },
  };
}

/** The client listener uses TLS; no login is required. */
export function tlsListenerSettings(port: number): [string, string][] {
  return [
    ["listeners", `SSL://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`],
    ["listener.security.protocol.map", "SSL:SSL,CONTROLLER:SSL"],
    ["security.inter.broker.protocol", "SSL"],
  ];
}
