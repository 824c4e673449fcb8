/** The access rule of the servers whose clients log in with HTTP Basic, and which act as the node in the cluster. */
import { StartError } from "@samsa/commands/calling";
import { readAuthorizerSettings, readListeners } from "@samsa/metadata/configuration";
import { findListenerForUsers } from "../http-security/login-listener.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { type ServerDefinition, serverAddressKeys } from "./define-server.ts";

/** `hint`: what to do if the node has no listener for passwords. */
export function passwordAccessRule(name: string, hint: string): ServerDefinition["access"] {
  return (config, { host, port }) => {
    const listener = findListenerForUsers(config, host);
    if (port < 0) return { listener, isHttps: false };
    const { interBrokerListenerName, protocolOf } = readListeners(config);
    // Without a login all requests run as the node's user, so this must be the user that clients have anyway.
    const isPrivileged =
      protocolOf.get(interBrokerListenerName) !== "PLAINTEXT" &&
      readAuthorizerSettings(config.layers.fixed) !== undefined;
    if (listener === undefined || (isPrivileged && !listener.requiresLogin))
      throw new StartError(
        `this server needs password logins, but the node only accepts certificates or tokens. Add a listener with PLAIN or SCRAM, or ${hint}`,
      );
    const isHttps = listener.requiresLogin && !isLoopback(host);
    if (isHttps && listener.withCertificate === undefined)
      throw new StartError(
        `passwords would be sent unencrypted, because the node has no certificate for HTTPS. ${serverAddressKeys({ name }).host}=127.0.0.1 restricts the server to this machine`,
      );
    return { listener, isHttps };
  };
}
