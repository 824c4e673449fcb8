/** The other cluster, and what both connectors must know about the two. */

import { Kafka } from "@samsa/client";
import { Deadline, fetchOnce, iterateCompleteBatches } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { compression, recordBatch } from "@samsa/protocol/records";
import { messageWithCauses } from "../../connect-error.ts";
import type { ConnectorContext, PartitionOffset, SettingDefinitions, SettingError } from "../../connector/index.ts";
import { type SourceClusterSettings, sourceClusterClientOptions } from "./connection-settings.ts";

type Context = Pick<ConnectorContext<SettingDefinitions>, "kafka" | "logger"> & {
  readonly config: SourceClusterSettings;
};

const connectMsMax = 8000;
const sampleTimeoutMs = 30_000;
const sampleBytesMax = 64 * 1024;

/** Throws if the login is missing. */
function sourceCluster({ kafka, logger, config }: Context): Kafka {
  return new Kafka({ ...sourceClusterClientOptions(config), logger, world: kafka.cluster.world });
}

/** Rejects soon if the cluster cannot be reached, so that the status shows it. */
export async function connectToSourceCluster(context: Context): Promise<Kafka> {
  const source = sourceCluster(context);
  try {
    await source.admin().cluster.describe({ timeoutMs: connectMsMax });
    return source;
  } catch (error) {
    await source.close().catch(() => {});
    throw new Error(`The source cluster cannot be reached: ${messageWithCauses(error)}`);
  }
}

/** For `check`: whether the cluster can be reached, and is another one than the worker's. */
export async function validateSourceCluster(context: Context): Promise<readonly SettingError[]> {
  const setting = "source.cluster.bootstrap.servers";
  const source = sourceCluster(context);
  try {
    const options = { timeoutMs: connectMsMax };
    const [{ clusterId }, target] = await Promise.all([
      source.admin().cluster.describe(options),
      context.kafka.admin().cluster.describe(options),
    ]);
    if (clusterId === null || clusterId !== target.clusterId) return [];
    return [{ setting, message: "The source is the worker's own cluster. Run the worker at the target cluster." }];
  } catch (error) {
    const reason = messageOf(error);
    return [{ setting, message: `${context.config[setting]} cannot be reached: ${reason}` }];
  } finally {
    await source.close().catch(() => {});
  }
}

/** Whether one of the next batches from the offset on is compressed. */
export async function hasCompressedBatches({ cluster }: Kafka, from: PartitionOffset): Promise<boolean> {
  const deadline = new Deadline(cluster.world.clock, sampleTimeoutMs);
  const { bytes } = await fetchOnce(cluster, from, { deadline, isReadCommitted: false, bytesMax: sampleBytesMax });
  return [...iterateCompleteBatches(bytes, [])].some(
    ({ at, isMessage }) => !isMessage && recordBatch.compression(bytes, at) !== compression.NONE,
  );
}
