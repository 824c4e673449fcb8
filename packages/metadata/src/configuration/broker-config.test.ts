/** Broker configurations are validated as Kafka's KafkaConfig does (testdata/kafka-broker-checks.jsonl). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { BrokerConfig } from "./broker-config.ts";
import { brokerConfigError, listenerConnectionLimit } from "./broker-config-check.ts";
import { readListeners } from "./listeners.ts";
import { findUnsupportedFeatures, unsupportedFeatures } from "./unsupported-features.ts";

const oneNode = {
  "node.id": "1",
  "process.roles": "broker,controller",
  "controller.quorum.voters": "1@localhost:9093",
  listeners: "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
  "controller.listener.names": "CONTROLLER",
};

function configOf(settings: Record<string, string | null>): BrokerConfig {
  const fixed = new Map(Object.entries(oneNode));
  for (const [name, text] of Object.entries(settings)) {
    if (text === null) fixed.delete(name);
    else fixed.set(name, text);
  }
  return BrokerConfig.ofFile(fixed);
}

test("broker configs are accepted and rejected as in Kafka, with Kafka's messages", () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata/kafka-broker-checks.jsonl"), "utf8")
    .trim()
    .split("\n");
  for (const line of lines) {
    const { set, error } = JSON.parse(line) as { set: Record<string, string | null>; error: string | null };
    assert.equal(brokerConfigError(configOf(set)) ?? null, error, JSON.stringify(set));
  }
});

test("a listener with an invalid port is rejected", () => {
  const error = brokerConfigError(configOf({ listeners: "PLAINTEXT://localhost:65536,CONTROLLER://localhost:9093" }));
  assert.match(error ?? "", /port 65536 of listener PLAINTEXT is not between/);
});

test("the listeners settings are parsed into broker and controller endpoints with upper-case names", () => {
  const { protocolOf, ...listeners } = readListeners(
    configOf({
      listeners: "plaintext://[::1]:9092,CONTROLLER://:9093",
      "advertised.listeners": "PLAINTEXT://example.org:19092",
    }),
  );
  const plaintext = { name: "PLAINTEXT", securityProtocol: "PLAINTEXT" };
  const controller = { name: "CONTROLLER", host: "", port: 9093, securityProtocol: "PLAINTEXT" };
  assert.equal(protocolOf.get("CONTROLLER"), "PLAINTEXT");
  assert.deepEqual(listeners, {
    listeners: [{ ...plaintext, host: "::1", port: 9092 }, controller],
    advertisedBroker: [{ ...plaintext, host: "example.org", port: 19092 }],
    advertisedController: [controller],
    controllerListenerNames: ["CONTROLLER"],
    interBrokerListenerName: "PLAINTEXT",
  });
});

test("a dynamic config overrides a static synonym in another time unit", () => {
  const fixed = new Map([...Object.entries(oneNode), ["log.roll.ms", "5000"], ["log.retention.minutes", "2"]]);
  const config = new BrokerConfig({
    fixed,
    clusterWide: new Map([["log.retention.ms", "70000"]]),
    perBroker: new Map([["compression.type", "zstd"]]),
  });
  assert.equal(config.topicDefault("segment.ms"), 5000);
  assert.equal(config.topicDefault("retention.ms"), 70000);
  assert.equal(config.topicDefault("compression.type"), "zstd");
  assert.equal(config.topicDefault("remote.storage.enable"), undefined);
});

test("a broker config that enables an unsupported feature is reported with its key", () => {
  const enables = [
    [{ "authorizer.class.name": "org.example.Authorizer" }, "authorizer.class.name"],
    [{ "ssl.engine.factory.class": "org.example.Factory" }, "ssl.engine.factory.class"],
    [{ "listener.name.a.plain.sasl.login.class": "org.example.Login" }, "listener.name.a.plain.sasl.login.class"],
    [{ "remote.log.storage.manager.class.name": "org.example.Manager" }, "remote.log.storage.manager.class.name"],
    [{ "metric.reporters": "org.example.Reporter" }, "metric.reporters"],
    [{ "kafka.metrics.reporters": "org.example.Reporter" }, "kafka.metrics.reporters"],
    [{ "group.consumer.assignors": "uniform,org.example.Assignor" }, "group.consumer.assignors"],
  ] as const;
  for (const [settings, key] of enables) {
    const [unsupported] = findUnsupportedFeatures(configOf(settings as Record<string, string>));
    assert.equal(unsupported?.key, key);
    assert(unsupported.reason.startsWith(`${key}=`), unsupported.reason);
  }
});

test("config providers are only supported in the configuration file", () => {
  const fixed = new Map([["config.providers", "env"]]);
  const config = new BrokerConfig({ fixed, clusterWide: new Map(), perBroker: new Map() });
  assert.deepEqual(findUnsupportedFeatures(config), []);
  const [unsupported] = findUnsupportedFeatures(
    new BrokerConfig({ ...config.layers, clusterWide: new Map([["config.providers", "file"]]) }),
  );
  assert.equal(unsupported?.key, "config.providers");
});

test("broker config keys of unsupported features are accepted with their default values", () => {
  const defaults = {
    "ssl.client.auth": "none",
    "ssl.protocol": "TLSv1.3",
    "authorizer.class.name": "",
    "metric.reporters": "org.apache.kafka.common.metrics.JmxReporter",
    "security.inter.broker.protocol": "PLAINTEXT",
    "sasl.enabled.mechanisms": "GSSAPI",
    "listener.security.protocol.map":
      "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
    "remote.log.storage.system.enable": "false",
  };
  assert.deepEqual(findUnsupportedFeatures(configOf(defaults)), []);
});

test("the config key of an unsupported feature is also rejected with a listener prefix, unless it has its default value", () => {
  const key = "listener.name.plaintext.ssl.engine.factory.class";
  assert.deepEqual(findUnsupportedFeatures(configOf({ [key]: "org.example.Factory" })), [
    { key, reason: `${key}=org.example.Factory is not supported: Java plug-in classes cannot be loaded.` },
  ]);
  const defaults = { [key]: "", "listener.name.plaintext.ssl.client.auth": "none" };
  assert.deepEqual(findUnsupportedFeatures(configOf(defaults)), []);
});

test("max.connections with a listener prefix is read, and validated for the configured listeners", () => {
  const connectionsMax = (name: string, text: string) =>
    listenerConnectionLimit(configOf({ [name]: text }), "PLAINTEXT", "max.connections");
  const key = "listener.name.plaintext.max.connections";
  assert.equal(connectionsMax(key, "5"), 5);
  assert.equal(connectionsMax("max.connections", "5"), undefined);
  assert.equal(connectionsMax("listener.name.controller.max.connections", "5"), undefined);
  const reasons = { x: "Not a number of type INT", "-1": "Value must be at least 0" };
  for (const [text, reason] of Object.entries(reasons)) {
    const error = `Invalid value ${text} for configuration max.connections: ${reason}`;
    assert.equal(brokerConfigError(configOf({ [key]: text })), error);
    assert.equal(brokerConfigError(configOf({ "listener.name.other.max.connections": text })), undefined);
  }
});

test("all broker config keys that enable unsupported features are reported, not only the first", () => {
  const unsupported = findUnsupportedFeatures(
    configOf({
      "authorizer.class.name": "org.example.Authorizer",
      "ssl.engine.factory.class": "org.example.Factory",
      "kafka.metrics.reporters": "org.example.Reporter",
    }),
  );
  assert.deepEqual(
    unsupported.map(({ key }) => key),
    ["authorizer.class.name", "ssl.engine.factory.class", "kafka.metrics.reporters"],
  );
});

test("docs/reference/limits.md lists the broker config keys that prevent startup, with their reasons", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/reference/limits.md"), "utf8");
  const section = page.split("\n## ").find((each) => each.startsWith("Configuration keys that stop the start")) ?? "";
  const rows = section.split("\n").filter((line) => line.startsWith("| `"));
  assert.deepEqual(
    rows,
    unsupportedFeatures.map(({ keys, missing }) => `| ${keys.map((key) => `\`${key}\``).join(", ")} | ${missing} |`),
  );
});
