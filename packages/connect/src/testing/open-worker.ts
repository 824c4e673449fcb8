/** A worker on a node of its own, with connectors of the test. */
import { Kafka, type KafkaOptions } from "@samsa/client";
import { createRealWorld, type Logger, silentLogger, sleep } from "@samsa/env";
import type { ProblemCode } from "@samsa/health/problems";
import { type ConnectorPlugin, PluginRegistry } from "../configuration/plugins.ts";
import { noSecretProviders } from "../configuration/secrets.ts";
import type { MachineAccess, SinkConnector, SourceConnector } from "../connector/index.ts";
import { builtInConnectors } from "../connectors/built-in.ts";
import type { StringMap } from "../storage/configurations.ts";
import type { ConnectorState } from "../storage/statuses.ts";
import type { TransformPlugin } from "../transforms/index.ts";
import { Worker, type WorkerOptions } from "../worker/worker.ts";

export type { InternalSourceContext } from "../connector/internal-source-context.ts";
export { rowSink } from "../rows/row-sink.ts";

export interface TestWorker extends AsyncDisposable {
  readonly worker: Worker;
  readonly kafka: Kafka;
  /** Resolves when the connector, or its task, is in the state. */
  reaches(name: string, state: ConnectorState, task?: number): Promise<void>;
  /** Reads so many records of a topic, as texts. */
  read(topic: string, count: number): Promise<{ readonly key: string | null; readonly value: string | null }[]>;
}

export function createTestPlugin(
  name: string,
  connector: SourceConnector | SinkConnector,
  replaces: readonly string[] = [],
): ConnectorPlugin {
  return { name, type: connector.type, version: "1", replaces, load: async () => connector };
}

/** Resolves when the condition holds. */
export async function waitUntil({ cluster }: Kafka, holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await sleep(cluster.world.clock, 10);
}

/** Waits for the connector's problem, and for its end after the remedy. Without a remedy, it is acknowledged. */
export async function raisesAndEnds(
  { worker, kafka }: TestWorker,
  name: string,
  code: ProblemCode,
  remedy: () => unknown = () => worker.acknowledge(name, { code }),
): Promise<void> {
  const has = (): boolean => worker.problems.some((each) => each.owner.name === name && each.code === code);
  await waitUntil(kafka, has);
  await remedy();
  await waitUntil(kafka, () => !has());
}

/** `cluster`: the address of a broker, or how to connect to it. */
export async function openTestWorker(
  cluster: string | KafkaOptions,
  {
    connectors = {},
    builtIn = {},
    replaces = {},
    logger = silentLogger,
    defaults = {},
    transforms = [],
    secrets = noSecretProviders,
    access = {},
    port = 8083,
    topicPrefix = "connect-",
    ...others
  }: Partial<Pick<WorkerOptions, "secrets" | "sessionTimeoutMs">> & {
    /** In the worker's address. Workers of one test need different ones. */
    readonly port?: number;
    /** The start of the names of the worker's storage topics. */
    readonly topicPrefix?: string;
    readonly access?: Partial<MachineAccess>;
    readonly connectors?: Readonly<Record<string, SourceConnector | SinkConnector>>;
    /** These count as Samsa's own, so `profile=copy` applies to them. */
    readonly builtIn?: Readonly<Record<string, SourceConnector>>;
    /** The Java classes that these connectors replace, by their names. */
    readonly replaces?: Readonly<Record<string, readonly string[]>>;
    readonly logger?: Logger;
    readonly defaults?: StringMap;
    readonly transforms?: readonly TransformPlugin[];
  } = {},
): Promise<TestWorker> {
  const connection = typeof cluster === "string" ? { brokers: cluster } : cluster;
  const plugins = Object.entries(connectors).map(([name, connector]) =>
    createTestPlugin(name, connector, replaces[name]),
  );
  for (const [name, connector] of Object.entries(builtIn))
    plugins.push({ ...createTestPlugin(name, connector), isBuiltIn: true });
  const topic = (name: string, partitions: number) => ({ name, partitions, replicationFactor: undefined });
  const worker = new Worker({
    connection,
    world: createRealWorld({ logger }),
    plugins: new PluginRegistry([...plugins, ...builtInConnectors("test")], "test", transforms),
    secrets,
    defaults,
    groupId: "connect-cluster",
    topics: {
      configs: topic(`${topicPrefix}configs`, 1),
      offsets: topic(`${topicPrefix}offsets`, 2),
      statuses: topic(`${topicPrefix}status`, 1),
    },
    ...others,
    access: {
      allowedPath: async (path) => path,
      allowedAddress: (port) => ({ host: "127.0.0.1", port }),
      openObjectStore: () => Promise.reject(new Error("this worker has no object store")),
      ...access,
    },
  });
  const kafka = new Kafka({ ...connection, logger: silentLogger });
  await worker.open();
  worker.join({ workerId: `127.0.0.1:${port}`, url: `http://127.0.0.1:${port}` });
  return {
    worker,
    kafka,
    async reaches(name, state, task) {
      const { statuses } = worker.storage;
      await waitUntil(kafka, () => {
        const status = task === undefined ? statuses.connector(name) : statuses.tasks(name).get(task);
        return status?.state === state;
      });
    },
    async read(name, count) {
      const consumer = kafka.consumer({ topics: name, from: "earliest" });
      const records: { key: string | null; value: string | null }[] = [];
      for await (const { key, value } of consumer) {
        records.push({ key: key?.toString() ?? null, value: value?.toString() ?? null });
        if (records.length === count) break;
      }
      await consumer.close();
      return records;
    },
    async [Symbol.asyncDispose]() {
      await worker.close();
      await kafka.close();
    },
  };
}
