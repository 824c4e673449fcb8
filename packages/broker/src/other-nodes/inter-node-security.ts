/** How a node connects to the brokers and to the controllers of its cluster. */
import type { NodeConfig } from "../configuration/node-config.ts";
import type { NodeCertificates } from "../tls/node-tls.ts";
import type { ConnectionSecurity } from "./connection-options.ts";
import { CoreLinks } from "./core-links.ts";

export interface InterNodeSecurity {
  readonly atBrokers: ConnectionSecurity;
  readonly atControllers: ConnectionSecurity;
}

export function readInterNodeSecurity(
  { ownLogins, encryptedAt, cores: directory }: NodeConfig,
  tls: NodeCertificates,
): InterNodeSecurity {
  const cores = directory && new CoreLinks(directory);
  return {
    atBrokers: {
      cores,
      login: ownLogins?.atBrokers,
      tls: encryptedAt?.brokers === undefined ? undefined : tls.atBrokers,
    },
    atControllers: {
      cores,
      login: ownLogins?.atControllers,
      tls: encryptedAt?.controllers === undefined ? undefined : tls.atControllers,
    },
  };
}

/** For nodes that need neither authentication nor TLS. */
export const plaintextSecurity: InterNodeSecurity = { atBrokers: {}, atControllers: {} };
