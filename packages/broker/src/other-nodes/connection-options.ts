/** How nodes of one cluster connect to each other. */
import { type ConnectionSettings, createSaslAuthenticator, type SaslOptions } from "@samsa/client/connections";
import type { CoreLinks } from "./core-links.ts";

/** How this node authenticates and encrypts its connections to others. */
export interface ConnectionSecurity {
  /** Undefined if no authentication is needed. */
  readonly login?: SaslOptions | undefined;
  readonly tls?: ConnectionSettings["tls"];
  /** Undefined unless the node runs several brokers. */
  readonly cores?: CoreLinks | undefined;
}

/** `clientId`: the name of this node in the other node's log. */
export function interNodeConnectionOptions(
  clientId: string,
  { connectTimeoutMs, requestTimeoutMs }: Pick<ConnectionSettings, "connectTimeoutMs" | "requestTimeoutMs">,
  { login, tls, cores }: ConnectionSecurity,
): ConnectionSettings {
  const logIn = login && createSaslAuthenticator(login);
  return {
    clientId,
    connectTimeoutMs,
    requestTimeoutMs,
    tls,
    route: cores && ((network) => cores.route(network)),
    authenticate: async (connection) =>
      logIn === undefined || cores?.leadsToCore(connection.address) ? 0 : logIn(connection),
  };
}
