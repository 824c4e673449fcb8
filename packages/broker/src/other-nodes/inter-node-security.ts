/** How a node connects to the brokers and to the controllers of its cluster. */
import type { NodeConfig } from "../configuration/node-config.ts";
import type { NodeCertificates } from "../tls/node-tls.ts";
import type { ConnectionSecurity } from "./connection-options.ts";

export interface InterNodeSecurity {
  readonly atBrokers: ConnectionSecurity;
  readonly atControllers: ConnectionSecurity;
}

export function readInterNodeSecurity(
  { ownLogins, encryptedAt }: NodeConfig,
  tls: NodeCertificates,
): InterNodeSecurity {
  return {
    atBrokers: { login: ownLogins?.atBrokers, tls: encryptedAt?.brokers === undefined ? undefined : tls.atBrokers },
    atControllers: {
      login: ownLogins?.atControllers,
      tls: encryptedAt?.controllers === undefined ? undefined : tls.atControllers,
    },
  };
}

/** For nodes that need neither authentication nor TLS. */
export const plaintextSecurity: InterNodeSecurity = { atBrokers: {}, atControllers: {} };
