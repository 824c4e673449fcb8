/** Tells the console of a node who administers the cluster, and how. */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Administrators } from "@samsa/console/server";
import { readAuthorizerSettings, readListeners } from "@samsa/metadata/configuration";
import { requiresClientCertificate } from "../http-security/open-listener.ts";
import type { SidecarEnvironment } from "./node-server.ts";

/** `addressOf` returns the advertised address of a listener. */
export function describeAdministrators(
  { config }: SidecarEnvironment,
  addressOf: (listener: string) => string,
): Administrators {
  const superUsers = [...(readAuthorizerSettings(config.layers.fixed)?.superUsers ?? [])];
  const { listeners, controllerListenerNames } = readListeners(config);
  const listener = listeners.find(
    (each) => !controllerListenerNames.includes(each.name) && requiresClientCertificate(config, each),
  );
  if (listener === undefined) return { superUsers, certificateLogin: undefined };
  // `samsa security init` writes the file beside the truststore of a single node. For several machines, the file stays
  // where that command has run.
  const beside = resolve(dirname(config.texts.get("ssl.truststore.location") ?? "."), "client.properties");
  const file = existsSync(beside) ? beside : "secure/client.properties";
  return { superUsers, certificateLogin: { bootstrapServers: addressOf(listener.name), file } };
}
