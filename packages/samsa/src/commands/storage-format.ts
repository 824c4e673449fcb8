/** `samsa storage format`: Kafka's options. Those that are not supported are refused with a reason. */
import { createRealWorld, silentLogger } from "@samsa/env";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { buildStorageFormatRequest, type StorageFormatOptions } from "../storage/format-request.ts";
import { formatStorage } from "../storage/format-storage.ts";

export interface StorageFormatCommandOptions extends StorageFormatOptions {
  readonly config: string;
  readonly clusterId: string;
}

/** Throws `StartError`. */
export async function runStorageFormat(options: StorageFormatCommandOptions): Promise<void> {
  const { config, warnings } = await readServerProperties(options.config);
  for (const warning of warnings) console.error(warning);
  const world = createRealWorld({ logger: silentLogger });
  const request = buildStorageFormatRequest(world, { config, clusterId: options.clusterId }, options);
  await explainStartFailures(world, config, () => formatStorage(world, request, (line) => console.log(line)));
}
