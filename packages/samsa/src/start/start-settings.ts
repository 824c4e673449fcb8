/**
 * Determines the settings of `samsa start`: from a file, from the environment, or the defaults of a single node.
 * Overrides take precedence over all of them.
 */
import { existsSync } from "node:fs";
import { readProperties, withAllowedOAuthUrls } from "@samsa/commands/properties";
import { tablesLocationKey } from "@samsa/servers";
import { type ContainerStart, readContainerStart } from "../container/container-start.ts";
import type { Environment } from "../container/variables.ts";
import { imageWorkingDirectory } from "../container/volumes.ts";
import { withJaasFileSettings } from "../settings/jaas-file.ts";
import { oneNodeSettings, oneNodeSettingsForPort } from "../settings/one-node-defaults.ts";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { replaceDeprecatedKeys } from "../settings/renamed-keys.ts";
import { isDiskless } from "../settings/samsa-keys.ts";
import { parseOverrides, type ServerProperties, validateServerProperties } from "../settings/server-properties.ts";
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

interface StartSettings extends ServerProperties {
  readonly prepare: PrepareDirectoriesOptions;
  readonly hasDefaultListeners: boolean;
  /** The keys of the settings that a diskless node adds. */
  readonly ownDefaults: readonly string[];
  readonly container: ContainerStart | undefined;
}

/** Rejects with `StartError`. */
export async function loadStartSettings(request: StartSettingsSources): Promise<StartSettings> {
  const { environment, overrides } = request;
  const file = request.file ?? (environment !== undefined && existsSync(mountedFile) ? mountedFile : undefined);
  const fileWarnings: string[] = [];
  const warn = (message: string): void => void fileWarnings.push(message);
  const ofFile = file === undefined ? undefined : new Map(replaceDeprecatedKeys(readProperties(file, { warn })));
  const ofOneNode = new Map(request.port === undefined ? oneNodeSettings : oneNodeSettingsForPort(request.port));
  const overridden = new Map(parseOverrides(overrides));
  // Beside the user's voters, the default address would be a further controller.
  if (overridden.get("controller.quorum.voters")) ofOneNode.delete("controller.quorum.bootstrap.servers");
  const root = process.cwd() === imageWorkingDirectory ? "/" : undefined;
  const container = environment && readContainerStart({ environment, file, ofFile, overridden, root });
  const settings = container?.settings ?? ofFile ?? ofOneNode;
  let written: ReadonlyMap<string, string> = withAllowedOAuthUrls(
    new Map([...settings, ...overridden]),
    request.javaOptions,
  );
  const given = written;
  if (isDiskless(written)) {
    const { withDisklessDefaults } = await import("../settings/diskless-defaults.ts");
    written = withDisklessDefaults(written, settings === ofOneNode && !overridden.has(tablesLocationKey));
  }
  const { config, warnings } = await resolveServerProperties(written, (all) =>
    validateServerProperties(withJaasFileSettings(all, request.javaOptions)),
  );
  return {
    config,
    warnings: [...fileWarnings, ...warnings, ...(container?.warnings ?? [])],
    container,
    ownDefaults: [...written.keys()].filter((key) => !given.has(key)),
    hasDefaultListeners: settings === ofOneNode && !overridden.has("listeners"),
    // The volume of a new container is formatted automatically, because nobody can do it before the start.
    prepare: {
      formatEmpty: file === undefined || environment !== undefined || isDiskless(written),
      configFile: file,
      ...container?.prepare,
    },
  };
}
