/**
 * Recorded values that are invalid for a broker: it logs and ignores them, and a whole node keeps running and restarts
 * with them.
 */
import assert from "node:assert";
import { test } from "node:test";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import { configResourceType, errorCode } from "@samsa/protocol";
import { describeProducersRequest } from "@samsa/protocol/messages/describe-producers-request";
import { describeProducersResponse } from "@samsa/protocol/messages/describe-producers-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import {
  buildTestBatch,
  type TestClient,
  type TestNode,
  testNodeConfig,
  testNodeHost,
  withTestNode,
} from "../node/test-node.ts";
import { DynamicConnectionLimits } from "./dynamic-limits.ts";
import { EffectiveConfiguration } from "./effective-configuration.ts";
import type { ConnectionLimitsConfig } from "./node-config.ts";

const allBrokers = "";
const thisBroker = String(testNodeConfig.nodeId);

/** A metadata image that gets ConfigRecords, and the resulting configuration of a broker. */
class Recorded {
  readonly errors: string[] = [];
  readonly configuration: EffectiveConfiguration;
  image: MetadataImage = emptyMetadataImage;

  constructor(properties: ReadonlyMap<string, string> = testNodeConfig.properties) {
    const logger: Logger = { ...silentLogger, error: (message) => void this.errors.push(message) };
    this.configuration = new EffectiveConfiguration({ config: { nodeId: testNodeConfig.nodeId, properties }, logger });
  }

  /** Records a value for a broker, or for a resource of another `type`. */
  record(resourceName: string, name: string, value: string, type: number = configResourceType.broker): void {
    const delta = new MetadataDelta(this.image);
    delta.replay({ type: "ConfigRecord", version: 0, message: { resourceType: type, resourceName, name, value } });
    this.image = delta.apply(this.image.provenance);
  }

  get inForce(): BrokerConfig {
    return this.configuration.at(this.image);
  }
}

test("a broker keeps its previous dynamic configuration while the new configuration is invalid", () => {
  const t = new Recorded();
  t.record(allBrokers, "log.retention.ms", "70000");
  const before = t.inForce;
  assert.strictEqual(before.number("log.retention.ms"), 70_000);
  assert.deepStrictEqual(t.errors, []);
  t.record(thisBroker, "log.roll.ms", "0");
  assert.strictEqual(t.inForce, before);
  t.record(allBrokers, "log.retention.ms", "80000");
  assert.strictEqual(t.inForce, before);
  assert.strictEqual(t.configuration.current, before);
  assert.strictEqual(t.errors.length, 2);
  for (const error of t.errors) assert.match(error, /log\.roll\.ms must be greater than or equal to 1$/);
  t.record(thisBroker, "log.roll.ms", "5");
  const after = t.inForce;
  assert.deepStrictEqual([after.number("log.retention.ms"), after.number("log.roll.ms")], [80_000, 5]);
  assert.strictEqual(t.errors.length, 2);
});

test("a broker that starts with an invalid dynamic configuration uses only its static configuration", () => {
  const t = new Recorded(new Map([...testNodeConfig.properties, ["log.retention.ms", "60000"]]));
  t.record(allBrokers, "log.retention.ms", "70000");
  t.record(allBrokers, "max.connections.per.ip.overrides", "foo");
  assert.strictEqual(t.inForce.number("log.retention.ms"), 60_000);
  assert.strictEqual(t.errors.length, 1);
  assert.match(t.errors[0] ?? "", /could not be applied.*'max\.connections\.per\.ip\.overrides': foo/);
});

test("a dynamic key with an invalid value is ignored, and the other keys apply", () => {
  const t = new Recorded();
  t.record(allBrokers, "listener.name.plaintext.max.connections", "x");
  t.record(allBrokers, "listeners", "PLAINTEXT://node:1");
  t.record(allBrokers, "log.retention.bytes", "1000");
  t.record(allBrokers, "log.retention.ms", "x");
  t.record(allBrokers, "max.connection.creation.rate", "-1");
  t.record(thisBroker, "node.id", "7");
  const { inForce } = t;
  assert.deepStrictEqual([...inForce.layers.clusterWide], [["log.retention.bytes", "1000"]]);
  assert.deepStrictEqual([...inForce.layers.perBroker], []);
  assert.deepStrictEqual(
    t.errors.map((error) => error.split(" ")[0]),
    [
      "listener.name.plaintext.max.connections",
      "listeners",
      "log.retention.ms",
      "max.connection.creation.rate",
      "node.id",
    ],
  );
});

test("a change to the configuration of another broker or of a topic does not recompute this broker's configuration", () => {
  const t = new Recorded();
  t.record(thisBroker, "log.retention.ms", "70000");
  const before = t.inForce;
  t.record("2", "log.retention.ms", "80000");
  t.record("t", "retention.ms", "90000", configResourceType.topic);
  assert.strictEqual(t.inForce, before);
});

test("max.connections.per.ip.overrides accepts host names, and an unknown host fails the start", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("here");
  simulation.world("there");
  const t = new Recorded();
  const overridesOf = (host: string) => ({
    network: { ...testNodeConfig.network, connectionsPerIpOverrides: new Map([[host, 5]]) },
    configuration: t.configuration,
    world,
  });
  let reported: Record<string, number> = {};
  const setLimits = ({ connectionsPerIpOverrides }: ConnectionLimitsConfig) => {
    reported = Object.fromEntries(connectionsPerIpOverrides);
  };
  const limits = new DynamicConnectionLimits(overridesOf("there"));
  await simulation.settle(limits.findHosts(), { eventsMax: 10 });
  limits.update(t.image, [{ config: { name: "PLAINTEXT" }, setLimits }]);
  assert.deepStrictEqual(reported, { "10.0.0.2": 5 });
  t.record(allBrokers, "max.connections.per.ip.overrides", "here:6,127.0.0.1:7");
  limits.update(t.image, [{ config: { name: "PLAINTEXT" }, setLimits }]);
  await simulation.run({ eventsMax: 10 });
  assert.deepStrictEqual(reported, { "10.0.0.1": 6, "127.0.0.1": 7 });
  await assert.rejects(
    simulation.settle(new DynamicConnectionLimits(overridesOf("nowhere")).findHosts(), { eventsMax: 10 }),
    {
      name: "NodeStartError",
      message: "max.connections.per.ip.overrides: unknown host nowhere",
    },
  );
});

test("broker-wide and per-listener connection limits both apply, and an invalid change alters neither limit", () => {
  const t = new Recorded();
  const bounds = new Map<string, readonly number[]>();
  const listeners = ["PLAINTEXT", "CONTROLLER"].map((name) => ({
    config: { name },
    setLimits: ({ connectionsMax }: ConnectionLimitsConfig, own: number) =>
      void bounds.set(name, [connectionsMax, own]),
  }));
  const world = createSimulation({ seed: 1 }).world("here");
  const limits = new DynamicConnectionLimits({
    network: testNodeConfig.network,
    configuration: t.configuration,
    world,
  });
  t.record(allBrokers, "max.connections", "10");
  t.record(allBrokers, "listener.name.plaintext.max.connections", "5");
  t.record(thisBroker, "listener.name.controller.max.connections", "50");
  limits.update(t.image, listeners);
  assert.deepStrictEqual(Object.fromEntries(bounds), { PLAINTEXT: [10, 5], CONTROLLER: [10, 50] });
  bounds.clear();
  t.record(allBrokers, "max.connections.per.ip.overrides", "foo");
  t.record(allBrokers, "max.connections", "20");
  limits.update(t.image, listeners);
  assert.strictEqual(bounds.size, 0);
});

async function alter(client: TestClient, resourceName: string, name: string, value: string) {
  const configs = [{ name, configOperation: 0, value }];
  const request = {
    resources: [{ resourceType: configResourceType.broker, resourceName, configs }],
    validateOnly: false,
  };
  const { responses } = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, request);
  return responses[0]?.errorCode;
}

async function produce(client: TestClient, records: Buffer) {
  const topicData = [{ name: "t", partitionData: [{ index: 0, records }] }];
  const response = await client.call(produceRequest, produceResponse, 9, { acks: -1, timeoutMs: 1000, topicData });
  assert.strictEqual(response.responses[0]?.partitionResponses[0]?.errorCode, errorCode.NONE);
}

function passes({ simulation }: TestNode, durationMs: number): Promise<void> {
  return sleep(simulation.world(testNodeHost).clock, durationMs);
}

test("a node keeps running and can restart after an invalid broker config was set through the controller listener", () =>
  withTestNode(async (node) => {
    const key = "max.connections.per.ip.overrides";
    const errors = () => node.lines.filter((line) => line.includes("could not be applied") && line.includes(key));
    const controller = await node.connect("controller");
    assert.strictEqual(await alter(controller, allBrokers, key, "foo"), errorCode.NONE);
    await node.createTopic("t");
    assert.strictEqual(errors().length, 1);
    await node.restart();
    assert.strictEqual(errors().length, 2);
    const client = await node.connect();
    await produce(client, buildTestBatch("a"));
    assert.strictEqual(await alter(client, allBrokers, key, "127.0.0.1:5"), errorCode.NONE);
    assert.strictEqual(errors().length, 2);
  }));

test("log.roll.ms=0, set through the controller listener, does not roll a segment on each append", () =>
  withTestNode(async (node) => {
    await node.createTopic("t");
    assert.strictEqual(await alter(await node.connect("controller"), thisBroker, "log.roll.ms", "0"), errorCode.NONE);
    const client = await node.connect();
    // Each with a higher timestamp than the previous one.
    for (const values of [["a"], ["a", "b"], ["a", "b", "c"]]) await produce(client, buildTestBatch(...values));
    const files = await node.simulation.world(testNodeHost).files.list("/data/t-0");
    assert.strictEqual(files.filter((name) => name.endsWith(".log")).length, 1);
  }));

test("producer.id.expiration.ms can be changed dynamically", () =>
  withTestNode(
    async (node) => {
      await node.createTopic("t");
      const client = await node.connect();
      const timestamp = node.simulation.world(testNodeHost).clock.nowMs();
      const records = [{ timestamp, key: null, value: Buffer.from("a") }];
      await produce(client, buildRecordBatch({ producerId: 7, producerEpoch: 0, baseSequence: 0, records }));
      const remembered = async () => {
        const topics = [{ name: "t", partitionIndexes: [0] }];
        const response = await client.call(describeProducersRequest, describeProducersResponse, 0, { topics });
        return response.topics[0]?.partitions[0]?.activeProducers.length;
      };
      await passes(node, 10_000);
      assert.strictEqual(await remembered(), 1);
      assert.strictEqual(await alter(client, allBrokers, "producer.id.expiration.ms", "5000"), errorCode.NONE);
      await passes(node, 10_000);
      assert.strictEqual(await remembered(), 0);
    },
    { config: { logs: { ...testNodeConfig.logs, producerIdExpirationCheckIntervalMs: 1000 } } },
  ));

const listenerBound = "listener.name.plaintext.max.connections";

test("max.connections can be set for one listener, statically and dynamically", () =>
  withTestNode(
    async ({ connect }) => {
      const served: string[] = [];
      const send = async (client: TestClient, name: string) => {
        await client.call(metadataRequest, metadataResponse, 12, { topics: [] });
        served.push(name);
      };
      const [first, second, third] = [await connect(), await connect(), await connect()];
      const responses = [send(second, "second"), send(third, "third")];
      await send(first, "first");
      await send(first, "first");
      assert.deepStrictEqual(served, ["first", "first"]);
      assert.strictEqual(await alter(first, thisBroker, listenerBound, "2"), errorCode.NONE);
      await responses[0];
      await send(first, "first");
      assert.deepStrictEqual(served, ["first", "first", "second", "first"]);
      first.frames.close();
      await responses[1];
      for (let count = 0; count < 3; count++) {
        const controller = await connect("controller");
        assert.strictEqual(await alter(controller, thisBroker, listenerBound, "2"), errorCode.NONE);
      }
    },
    { config: { properties: new Map([...testNodeConfig.properties, [listenerBound, "1"]]) } },
  ));
