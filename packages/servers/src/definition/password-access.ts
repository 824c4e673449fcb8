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
    const isUsable = usual !== undefined && (usual.requiresLogin || !isPrivileged);
    // Without a host of its own the server falls back to loopback, where programs may rely on needing no login.
    const staysLocal =
      !isPrivileged &&
      !config.layers.fixed.has(serverAddressKeys({ name }).host) &&
      findListenerForUsers(config, "127.0.0.1") !== undefined;
    const listener = isUsable || staysLocal ? usual : findListenerForTokens(config);
    if (listener === undefined)
      throw new StartError(
        `this server needs logins with a password or a signed token. Add a listener with PLAIN or SCRAM, use one with OAUTHBEARER and set ${serverAddressKeys({ name }).host}, or ${hint}`,
      );
    const isHttps = listener.requiresLogin && !isLoopback(host);
    if (isHttps && listener.withCertificate === undefined)
      throw new StartError(
        `passwords would be sent unencrypted, because the node has no certificate for HTTPS. ${serverAddressKeys({ name }).host}=127.0.0.1 restricts the server to this machine`,
      );
    return { listener, isHttps };
  };
}
