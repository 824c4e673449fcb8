/** The worker of a check. It has a group and topics of its own, so several checks can share a cluster. */
import { Kafka, type KafkaOptions } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { PluginRegistry } from "../configuration/plugins.ts";
import { noSecretProviders } from "../configuration/secrets.ts";
import type { MachineAccess, SinkConnector, SourceConnector } from "../connector/index.ts";
import { Worker } from "../worker/worker.ts";

export function createTestKitWorker(
  connector: SourceConnector | SinkConnector,
  options: { readonly cluster: KafkaOptions; readonly topic: string; readonly access?: Partial<MachineAccess> },
): { readonly kafka: Kafka; readonly worker: Worker; readonly name: string } {
  const name = `check-${options.topic}`;
  const topic = (kind: string) => ({ name: `${name}-${kind}`, partitions: 1, replicationFactor: undefined });
  const plugin = { name: "checked", type: connector.type, version: "1", replaces: [], load: async () => connector };
  const worker = new Worker({
    connection: options.cluster,
    world: createRealWorld({ logger: silentLogger }),
    plugins: new PluginRegistry([plugin], "1"),
    secrets: noSecretProviders,
    defaults: {},
    groupId: name,
    topics: { configs: topic("configs"), offsets: topic("offsets"), statuses: topic("status") },
    access: {
      allowedPath: async (path) => path,
      allowedAddress: (port) => ({ host: "127.0.0.1", port }),
      openObjectStore: () =>
        Promise.reject(
          new Error("The connector needs an object store. Pass access.openObjectStore in the options of the check."),
        ),
      ...options.access,
    },
  });
  return { kafka: new Kafka({ ...options.cluster, logger: silentLogger }), worker, name };
}
