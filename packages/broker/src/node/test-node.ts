/**
 * The helpers that the tests of this package share: a whole node on a simulated host, and a client on another host that
 * sends raw frames.
 */
import assert from "node:assert";
import type { BufferPool, Logger } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import type { Encodable, MessageCodec } from "@samsa/protocol";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { connectFrameClient, type FrameClient } from "@samsa/transport";
import type { Authorizer } from "../authorization/authorizer.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { FaultInjector } from "../faults/fault-injector.ts";
import {
  formatSimulatedNode,
  simulatedClientPort,
  simulatedControllerPort,
  simulatedNodeConfig,
} from "../simulated/index.ts";
import { createNode, type KafkaNode } from "./node.ts";

const eventsMax = 2_000_000;

export const testNodeHost = "node";
const clientHost = "client";

const unlimited = Number.POSITIVE_INFINITY;

const simulatedConfig = simulatedNodeConfig({
  nodeId: 1,
  host: testNodeHost,
  voters: [{ nodeId: 1, host: testNodeHost, port: simulatedControllerPort }],
});

/**
 * One combined node, without the background work of others, and with Kafka's defaults where those provoke rare cases.
 */
export const testNodeConfig: NodeConfig = {
  ...simulatedConfig,
  metadataLog: {
    ...simulatedConfig.metadataLog,
    segmentBytes: 1 << 30,
    segmentMs: unlimited,
    retentionBytesMax: unlimited,
    retentionMsMax: unlimited,
    recordBytesBetweenSnapshotsMax: 1 << 24,
    snapshotIntervalMsMax: 0,
  },
  logs: {
    ...simulatedConfig.logs,
    flushCheckIntervalMs: unlimited,
    recoveryPointCheckpointIntervalMs: 60_000,
    logStartOffsetCheckpointIntervalMs: 60_000,
    highWatermarkCheckpointIntervalMs: 5000,
    scrub: { intervalMs: unlimited, bytesPerSecondMax: 1 << 20 },
  },
  fetch: { ...simulatedConfig.fetch, sessionCacheSlots: 1000 },
  topics: { ...simulatedConfig.topics, autoCreateEnable: true },
};

export interface TestNode {
  readonly simulation: Simulation;
  readonly node: KafkaNode;
  readonly pool: BufferPool;
  /** The warnings and errors that the node has logged. */
  readonly lines: readonly string[];
  /** Stops the node and starts another one on the same directory; `meanwhile` may change the disk in between. */
  restart(meanwhile?: () => Promise<void>): Promise<void>;
  connect(port?: "broker" | "controller"): Promise<TestClient>;
  createTopic(
    name: string,
    options?: { partitions?: number; configs?: Readonly<Record<string, string>> },
  ): Promise<void>;
}

/** Runs `body` against a started node and stops the node; fails if any buffer is still in use at the end. */
export async function withTestNode(
  body: (test: TestNode) => Promise<void>,
  options: {
    readonly config?: Partial<NodeConfig>;
    /** Defaults to the configured authorizer. */
    readonly authorizer?: Authorizer;
    readonly faults?: FaultInjector;
    /** The body makes the node stop itself. */
    readonly expectFault?: boolean;
  } = {},
): Promise<void> {
  const { authorizer, faults } = options;
  const lines: string[] = [];
  const simulation = createSimulation({
    seed: 1,
    logger: (host) => (host === testNodeHost ? warningsInto(lines) : silent()),
  });
  const world = simulation.world(testNodeHost);
  const pool = createBufferPool({ bytesMax: 1 << 26, regionBytes: 4 << 20, poison: true });
  const whole = async () => {
    await formatSimulatedNode(world, { ...testNodeConfig, ...options.config }, { clusterId: "testclustertestcluster" });
    const start = async () => {
      const node = await createNode(
        world,
        { ...testNodeConfig, ...options.config },
        { pool, ...(authorizer && { authorizer }), ...(faults && { faults }) },
      );
      await node.start();
      return node;
    };
    let node = await start();
    const stop = async () => {
      await node.stop();
      assert.strictEqual(await node.stopped, undefined);
    };
    const test: TestNode = {
      simulation,
      get node() {
        return node;
      },
      pool,
      lines,
      async restart(meanwhile) {
        await stop();
        await meanwhile?.();
        node = await start();
      },
      ...clientsOf(simulation),
    };
    await body(test);
    if (options.expectFault) await node.stop();
    else await stop();
  };
  await simulation.settle(whole(), { eventsMax });
  assert.strictEqual(pool.outstanding, 0, "no buffer of the node is held when it has stopped");
}

function clientsOf(simulation: Simulation): Pick<TestNode, "connect" | "createTopic"> {
  const world = simulation.world(clientHost);
  const pool = createBufferPool({ bytesMax: 1 << 26 });
  const connect = async (to: "broker" | "controller" = "broker") => {
    const port = to === "broker" ? simulatedClientPort : simulatedControllerPort;
    const options = { host: testNodeHost, port, pool, frameBytesMax: 1 << 26, inFlightMax: 1000, clientId: "test" };
    return new TestClient(await connectFrameClient(world, options));
  };
  return {
    connect,
    async createTopic(name, { partitions = 1, configs = {} } = {}) {
      const client = await connect();
      const topic = { name, numPartitions: partitions, replicationFactor: 1, configs: keyValues(configs) };
      const request = { topics: [topic], timeoutMs: 1000 };
      const response = await client.call(createTopicsRequest, createTopicsResponse, 7, request);
      assert.strictEqual(response.topics[0]?.errorCode, 0);
      client.frames.close();
    },
  };
}

function keyValues(configs: Readonly<Record<string, string>>) {
  return Object.entries(configs).map(([name, value]) => ({ name, value }));
}

export class TestClient {
  readonly frames: FrameClient;

  constructor(frames: FrameClient) {
    this.frames = frames;
  }

  async call<Q, R>(
    request: MessageCodec<Q>,
    response: MessageCodec<R>,
    version: number,
    message: Encodable<Q>,
  ): Promise<R> {
    const result = await this.frames.call({ request, response }, version, message);
    // The decoded responses refer to this pool's buffers, which are therefore never released.
    return result.message;
  }
}

/** The log directory that the metadata has for the first replica of partition 0. */
export function replicaDirectoryId(node: KafkaNode, topic: string): string | undefined {
  return node.inspect()?.image.topics.topic(topic)?.partitions.get(0)?.directories[0];
}

/** One batch with a record for each value. */
export function buildTestBatch(...values: readonly string[]): Buffer {
  return buildRecordBatch({
    records: values.map((value, index) => ({ timestamp: 1000 + index, key: null, value: Buffer.from(value) })),
  });
}

function warningsInto(lines: string[]): Logger {
  const write = (message: string, fields?: Record<string, unknown>) => {
    lines.push(fields?.error === undefined ? message : `${message}: ${String(fields.error)}`);
  };
  const logger: Logger = { debug() {}, info() {}, warn: write, error: write, child: () => logger };
  return logger;
}

function silent(): Logger {
  const logger: Logger = { debug() {}, info() {}, warn() {}, error() {}, child: () => logger };
  return logger;
}
