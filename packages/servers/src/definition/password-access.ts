/** The access rule of the servers whose clients log in with a password or a token, and which act as the node. */
import { StartError } from "@samsa/commands/calling";
import { readAuthorizerSettings, readListeners } from "@samsa/metadata/configuration";
import { findListenerForTokens, findListenerForUsers } from "../http-security/login-listener.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { type ServerDefinition, serverAddressKeys } from "./define-server.ts";

/** `hint`: what to do if the node has no listener for either. */
export function passwordAccessRule(name: string, hint: string): ServerDefinition["access"] {
  return (config, { host, port }) => {
    const usual = findListenerForUsers(config, host);
    if (port < 0) return { listener: usual, isHttps: false };
    const { interBrokerListenerName, protocolOf } = readListeners(config);
    // Without a login all requests run as the node's user, so this must be the user that clients have anyway.
    const isPrivileged =
      protocolOf.get(interBrokerListenerName) !== "PLAINTEXT" &&
      readAuthorizerSettings(config.layers.fixed) !== undefined;
    const listener =
      usual === undefined || (isPrivileged && !usual.requiresLogin) ? findListenerForTokens(config) : usual;
    if (listener === undefined)
      throw new StartError(
        `this server needs logins with a password or a signed token, but the node accepts neither. Add a listener with PLAIN, SCRAM or OAUTHBEARER, or ${hint}`,
      );
    const isHttps = listener.requiresLogin && !isLoopback(host);
    if (isHttps && listener.withCertificate === undefined)
      throw new StartError(
        `passwords would be sent unencrypted, because the node has no certificate for HTTPS. ${serverAddressKeys({ name }).host}=127.0.0.1 restricts the server to this machine`,
      );
    return { listener, isHttps };
  };
}
