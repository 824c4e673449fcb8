/** Reads from a configuration file how the other voters of the quorum reach this controller. */
import { StartError } from "@samsa/commands/calling";
import { readProperties, resolveConfigProviders } from "@samsa/commands/properties";
import type { VoterConfigReader } from "@samsa/commands/quorum";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readMetaProperties } from "@samsa/log";
import { BrokerConfig } from "@samsa/metadata/configuration";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { controllerEndpoints, metadataLogDirectory } from "../settings/node-config.ts";

/** Only the required settings are checked, because the file may belong to Apache Kafka. */
export const voterFromConfigFile: VoterConfigReader = async (file) => {
  const config = await resolveConfigProviders(readProperties(file), BrokerConfig.ofFile);
  const error = config.firstError();
  if (error !== undefined) throw new StartError(`${file}: ${error}`);
  const id = config.number("node.id");
  if (!config.list("process.roles").includes("controller"))
    throw new StartError(`${file} is not a controller's configuration: process.roles does not contain controller.`);
  const directory = metadataLogDirectory(config);
  const properties = await readMetaProperties(createRealWorld({ logger: silentLogger }), directory);
  if (properties?.directoryId === undefined)
    throw new StartError(
      `${directory} has no meta.properties with a directory.id. Is this the machine of controller ${id}?`,
    );
  const endpoints = controllerEndpoints(config, await resolveMachineName(config));
  return { id, directoryId: properties.directoryId, endpoints };
};
