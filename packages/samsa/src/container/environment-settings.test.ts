/**
 * Environment variables have the same meaning as in Apache Kafka's Docker image (the expected values come from its
 * KafkaDockerWrapper), and together they configure a node.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { validateServerProperties } from "../settings/server-properties.ts";
import { settingsFromEnvironment } from "./environment-settings.ts";
import { convertVariablesToSettings } from "./variables.ts";

test("KAFKA_ variable names map to configuration keys with dots, underscores and dashes", () => {
  const settings = convertVariablesToSettings({
    KAFKA_NUM_PARTITIONS: "3",
    KAFKA_A_B__C___D____E_____F: "x",
    KAFKA_KAFKA_X: "1",
    KAFKA_Mixed_Case: "1",
    KAFKA_EMPTY: "",
    KAFKA_OPTS: "-Da=b",
    KAFKA_HEAP_OPTS: "-Xmx1g",
    NUM_PARTITIONS: "4",
  });
  assert.deepEqual(Object.fromEntries(settings), {
    "num.partitions": "3",
    "a.b_c-d-.e-_f": "x",
    "kafka.x": "1",
    "mixed.case": "1",
    empty: "",
  });
});

test("Bitnami's environment variable names are accepted, and the names of Apache Kafka's image take precedence", () => {
  const settings = convertVariablesToSettings({
    KAFKA_NUM_PARTITIONS: "3",
    KAFKA_CFG_NUM_PARTITIONS: "5",
    KAFKA_CFG_PROCESS_ROLES: "broker",
    KAFKA_KRAFT_CLUSTER_ID: "MkU3OEVBNTcwNTJENDM2Qk",
  });
  assert.deepEqual(Object.fromEntries(settings), { "num.partitions": "3", "process.roles": "broker" });
});

const shown = (environment: Record<string, string>, file?: ReadonlyMap<string, string>) => {
  const { config } = validateServerProperties(settingsFromEnvironment(environment, { ofFile: file }), {
    unknownKeys: "refused",
  });
  return ["process.roles", "listeners", "advertised.listeners", "log.dirs"].map((name) => config.list(name).join());
};

test("without environment variables, a container runs a single node that advertises localhost:9092", () => {
  const expected = ["broker,controller", "PLAINTEXT://:9092,CONTROLLER://:9093", "PLAINTEXT://localhost:9092", "data"];
  assert.deepEqual(shown({}), expected);
  assert.deepEqual(shown({ KAFKA_NUM_PARTITIONS: "3" }), expected);
});

test("listeners are derived from KAFKA_ADVERTISED_LISTENERS if KAFKA_LISTENERS is not set", () => {
  assert.deepEqual(shown({ KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://broker:19092" }), [
    "broker,controller",
    "PLAINTEXT://:19092,CONTROLLER://:9093",
    "PLAINTEXT://broker:19092",
    "data",
  ]);
});

test("with KAFKA_PROCESS_ROLES set, no single-node defaults apply except log.dirs", () => {
  const whole = {
    KAFKA_NODE_ID: "1",
    KAFKA_PROCESS_ROLES: "broker,controller",
    KAFKA_LISTENERS: "CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092",
    KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092",
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
    KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    KAFKA_CONTROLLER_QUORUM_VOTERS: "1@broker:29093",
    KAFKA_INTER_BROKER_LISTENER_NAME: "PLAINTEXT",
  };
  assert.deepEqual(shown(whole), [
    "broker,controller",
    whole.KAFKA_LISTENERS,
    whole.KAFKA_ADVERTISED_LISTENERS,
    "data",
  ]);
  const { config } = validateServerProperties(settingsFromEnvironment(whole));
  assert.equal(config.number("offsets.topic.replication.factor"), 3);
});

test("environment variables override the configuration file", () => {
  const file = new Map([
    ["num.partitions", "7"],
    ["log.dir", "/elsewhere"],
  ]);
  const { config } = validateServerProperties(settingsFromEnvironment({ KAFKA_NUM_PARTITIONS: "3" }, { ofFile: file }));
  assert.equal(config.number("num.partitions"), 3);
  assert.deepEqual(shown({}, file).at(-1), "");
});
