/** How nodes of one cluster connect to each other. */
import { type ConnectionSettings, createSaslAuthenticator, type SaslOptions } from "@samsa/client/connections";

/** How this node authenticates and encrypts its connections to others. */
export interface ConnectionSecurity {
  /** Undefined if no authentication is needed. */
  readonly login?: SaslOptions | undefined;
  readonly tls?: ConnectionSettings["tls"];
}

/** `clientId`: the name of this node in the other node's log. */
export function interNodeConnectionOptions(
  clientId: string,
  { connectTimeoutMs, requestTimeoutMs }: Pick<ConnectionSettings, "connectTimeoutMs" | "requestTimeoutMs">,
  { login, tls }: ConnectionSecurity,
): ConnectionSettings {
  return {
    clientId,
    connectTimeoutMs,
    requestTimeoutMs,
    tls,
    authenticate: login === undefined ? async () => 0 : createSaslAuthenticator(login),
  };
}
