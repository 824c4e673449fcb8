/** Kafka's configuration keys become the typed configuration of a node. */
import assert from "node:assert/strict";
import { hostname } from "node:os";
import { resolve } from "node:path";
import { test } from "node:test";
import { buildNodeConfig } from "./node-config.ts";
import { oneNodeSettings } from "./one-node-defaults.ts";
import { validateServerProperties } from "./server-properties.ts";

const nodeConfigWith = (settings: Record<string, string>) =>
  buildNodeConfig(validateServerProperties(new Map([...oneNodeSettings, ...Object.entries(settings)])).config);

test("without a configuration file, a node is broker and controller on 127.0.0.1:9092 and 9093", () => {
  const config = nodeConfigWith({});
  assert.equal(config.nodeId, 1);
  assert.deepEqual(config.roles, ["broker", "controller"]);
  assert.deepEqual(config.listeners, [
    { name: "PLAINTEXT", host: "127.0.0.1", port: 9092, securityProtocol: "PLAINTEXT" },
    { name: "CONTROLLER", host: "127.0.0.1", port: 9093, securityProtocol: "PLAINTEXT" },
  ]);
  assert.deepEqual(config.advertisedListeners, [
    { name: "PLAINTEXT", host: "127.0.0.1", port: 9092 },
    { name: "CONTROLLER", host: "127.0.0.1", port: 9093 },
  ]);
  assert.deepEqual(config.quorumVoters, []);
  assert.deepEqual(config.quorumBootstrapServers, [{ host: "127.0.0.1", port: 9093 }]);
  assert.deepEqual(config.logDirectories, [resolve("data")]);
  assert.equal(config.metadataLogDirectory, resolve("data"));
  assert.deepEqual([config.topics.defaultReplicationFactor, config.topics.defaultReplicationFactorMax], [1, 3]);
});

test("an explicitly set replication factor is not raised when brokers join the cluster", () => {
  const { topics } = nodeConfigWith({ "default.replication.factor": "2" });
  assert.deepEqual([topics.defaultReplicationFactor, topics.defaultReplicationFactorMax], [2, 2]);
});

test("automatically created topics get the broker's defaults if it sets them, and otherwise the controller's", () => {
  const maxKey = "samsa.default.replication.factor.max";
  const ofFile = [...oneNodeSettings].filter(([key]) => key !== maxKey);
  const requested = (settings: Record<string, string>) => {
    const { config } = validateServerProperties(new Map([...ofFile, ...Object.entries(settings)]));
    const { partitions, replicationFactor } = buildNodeConfig(config).topics.autoCreated;
    return [partitions, replicationFactor];
  };
  assert.deepEqual(requested({}), [-1, -1]);
  assert.deepEqual(requested({ "num.partitions": "5", "default.replication.factor": "2" }), [5, 2]);
  assert.deepEqual(requested({ "num.partitions": "1", [maxKey]: "1" }), [1, 1]);
});

test('each of Kafka\'s values for "no limit" becomes Infinity in the node configuration', () => {
  const config = nodeConfigWith({ "connections.max.idle.ms": "-1", "metadata.max.retention.bytes": "-1" });
  assert.equal(config.network.connectionsIdleMsMax, Number.POSITIVE_INFINITY);
  assert.equal(config.network.queuedRequestBytesMax, Number.POSITIVE_INFINITY);
  assert.equal(config.metadataLog.retentionBytesMax, Number.POSITIVE_INFINITY);
  assert.equal(config.logs.flushCheckIntervalMs, Number.POSITIVE_INFINITY);
});

test("a listener on all interfaces is advertised by the machine's name", () => {
  const config = nodeConfigWith({ listeners: "PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093" });
  assert.equal(config.listeners[0]?.host, "");
  assert.deepEqual(config.advertisedListeners[0], { name: "PLAINTEXT", host: hostname(), port: 9092 });
});

test("quorum voters, log directories and per-IP connection limits are parsed into the node configuration", () => {
  const config = nodeConfigWith({
    "controller.quorum.voters": "1@[::1]:9093",
    "log.dirs": "/a, /b",
    "metadata.log.dir": "/m",
    "max.connections.per.ip.overrides": "127.0.0.1:5, example.org:6",
  });
  assert.deepEqual(config.quorumVoters, [{ nodeId: 1, host: "::1", port: 9093 }]);
  assert.deepEqual(config.logDirectories, ["/a", "/b"]);
  assert.equal(config.metadataLogDirectory, "/m");
  assert.deepEqual(Object.fromEntries(config.network.connectionsPerIpOverrides), { "127.0.0.1": 5, "example.org": 6 });
});
