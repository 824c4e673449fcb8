/**
 * Determines the settings of `samsa start`: from a file, from the environment, or the defaults of a single node.
 * Overrides take precedence over all of them.
 */
import { existsSync } from "node:fs";
import { readProperties, withAllowedOAuthUrls } from "@samsa/commands/properties";
import { tablesLocationKey } from "@samsa/servers";
import {
  clusterIdFromEnvironment,
  type Environment,
  settingsFromEnvironment,
} from "../settings/environment-settings.ts";
import { withJaasFileSettings } from "../settings/jaas-file.ts";
import { oneNodeSettings, oneNodeSettingsForPort } from "../settings/one-node-defaults.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { replaceDeprecatedKeys } from "../settings/renamed-keys.ts";
import { isDiskless } from "../settings/samsa-keys.ts";
import { secretFileSettings } from "../settings/secret-files.ts";
import { parseOverrides, type ServerProperties, validateServerProperties } from "../settings/server-properties.ts";
import { parseStorageFormatOptions } from "../storage/format-request.ts";
import type { PrepareDirectoriesOptions } from "../storage/prepare-directories.ts";

/** Where users mount their configuration file in Apache Kafka's Docker image. */
const mountedFile = "/mnt/shared/config/server.properties";

export interface StartSettingsSources {
  readonly file: string | undefined;
  readonly overrides: readonly string[];
  /** Undefined if environment variables are ignored. */
  readonly environment: Environment | undefined;
  /** The port for clients, if neither a file nor the environment sets one. */
  readonly port?: number | undefined;
  /** KAFKA_OPTS: options for a JVM, some of which name the login configuration. */
  readonly javaOptions?: string | undefined;
}

/** Rejects with `StartError`. */
export async function loadStartSettings(
  request: StartSettingsSources,
): Promise<ServerProperties & { readonly prepare: PrepareDirectoriesOptions; readonly hasDefaultListeners: boolean }> {
  const { environment, overrides } = request;
  const file = request.file ?? (environment !== undefined && existsSync(mountedFile) ? mountedFile : undefined);
  const ofFile = file === undefined ? undefined : new Map(replaceDeprecatedKeys(readProperties(file)));
  const ofOneNode = request.port === undefined ? oneNodeSettings : oneNodeSettingsForPort(request.port);
  const settings = environment === undefined ? (ofFile ?? ofOneNode) : settingsOfContainer(environment, ofFile);
  const overridden = new Map(parseOverrides(overrides));
  let written: ReadonlyMap<string, string> = withAllowedOAuthUrls(
    new Map([...settings, ...overridden]),
    request.javaOptions,
  );
  if (isDiskless(written)) {
    const { withDisklessDefaults } = await import("../settings/diskless-defaults.ts");
    written = withDisklessDefaults(written, settings === ofOneNode && !overridden.has(tablesLocationKey));
  }
  const formatArguments = environment?.STORAGE_FORMAT_ARGS;
  return {
    ...(await resolveServerProperties(written, (all) =>
      validateServerProperties(withJaasFileSettings(all, request.javaOptions)),
    )),
    hasDefaultListeners: settings === ofOneNode && !overridden.has("listeners"),
    // The volume of a new container is formatted automatically, because nobody can do it before the start.
    prepare: {
      formatEmpty: file === undefined || environment !== undefined || isDiskless(written),
      configFile: file,
      clusterId: environment === undefined ? undefined : clusterIdFromEnvironment(environment),
      format: formatArguments === undefined ? undefined : parseStorageFormatOptions(formatArguments),
    },
  };
}

/** Like Apache Kafka's image, reads keystores only if a listener uses TLS. */
function settingsOfContainer(environment: Environment, file: ReadonlyMap<string, string> | undefined) {
  const settings = new Map(replaceDeprecatedKeys(settingsFromEnvironment(environment, file)));
  const isEncrypted = ["listeners", "advertised.listeners", "listener.security.protocol.map"].some((key) =>
    settings.get(key)?.includes("SSL"),
  );
  return isEncrypted ? new Map([...settings, ...secretFileSettings(environment)]) : settings;
}
