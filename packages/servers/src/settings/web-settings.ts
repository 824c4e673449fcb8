/** The settings of a node's port for web pages that use the client. */
import { listOf } from "@samsa/commands/properties";
import { readOrigins } from "../http-security/allowed-origins.ts";
import { type BesideSettings, flagOf, numberOf, portOf } from "./server-keys.ts";

/** -1: web pages cannot connect. */
export const webPortKey = "samsa.web.port";
const hostKey = "samsa.web.host";
const originsKey = "samsa.web.origins";
const proxyKey = "samsa.web.behind.proxy";
const connectionsKey = "samsa.web.max.connections";
const messageBytesKey = "samsa.web.max.message.bytes";
export const webKeyNames: readonly string[] = [
  webPortKey,
  hostKey,
  originsKey,
  proxyKey,
  connectionsKey,
  messageBytesKey,
];

export const usualWebPort = 9081;
/** Open connections of web pages, and the size of one message, which is kept in memory until it is complete. */
export const usualWebLimits = { connectionsMax: 10_000, messageBytesMax: 2 * 1024 * 1024 } as const;

export interface WebSettings extends BesideSettings {
  /** From `readOrigins`; empty for the pages of this machine. */
  readonly origins: readonly string[];
  /** A proxy in front does TLS, and forwards pages from other machines. */
  readonly isBehindProxy: boolean;
  readonly connectionsMax: number;
  readonly messageBytesMax: number;
}

/** `isWanted`: use the default port if none is set. Throws `StartError` if a value is invalid. */
export function webSettingsOf(settings: ReadonlyMap<string, string>, isWanted = false): WebSettings {
  const { connectionsMax, messageBytesMax } = usualWebLimits;
  return {
    port: portOf(settings, webPortKey, { defaultValue: isWanted ? usualWebPort : -1, lowest: -1 }),
    host: settings.get(hostKey)?.trim() ?? "127.0.0.1",
    origins: readOrigins(listOf(settings.get(originsKey))),
    isBehindProxy: flagOf(settings, proxyKey),
    connectionsMax: numberOf(settings, connectionsKey, { defaultValue: connectionsMax, lowest: 1 }),
    messageBytesMax: numberOf(settings, messageBytesKey, { defaultValue: messageBytesMax, lowest: 1 }),
  };
}
