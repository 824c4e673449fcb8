/** The settings that a joining node inherits. */
import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { fetchInheritedDefaults, fetchInheritedTableSettings } from "./join-defaults.ts";

test("a joining node without the cluster's samsa.tables.registry setting warns, and inherits no Iceberg tables location", async () => {
  const configs = [
    { name: "samsa.tables.registry", value: null },
    { name: "samsa.tables.location", value: tmpdir() },
  ];
  const admin = { configs: { describe: async () => [{ configs }] }, topics: { list: async () => [] } };
  const warnings: string[] = [];
  const world = createRealWorld({ logger: { ...silentLogger, warn: (message) => warnings.push(message) } });
  const inherited = (overrides: Map<string, string>) =>
    fetchInheritedTableSettings(world, admin as never, { broker: 1, isLocal: true, overrides });
  assert.deepEqual(await inherited(new Map()), new Map());
  assert.match(warnings.join(), /lacks samsa\.tables\.registry/);
  await inherited(new Map([["samsa.tables.location", "s3://lake/tables"]]));
  assert.equal(warnings.length, 2, "a node with its own location is warned, too");
  const withRegistry = await inherited(new Map([["samsa.tables.registry", "http://127.0.0.1:1"]]));
  assert.deepEqual(withRegistry, new Map([["samsa.tables.location", tmpdir()]]));
});

test("a joining node inherits the settings that clients notice, but not those of the broker's machine", async () => {
  const shared = ["auto.create.topics.enable", "message.max.bytes", "group.max.session.timeout.ms"];
  const configs = [...shared, "broker.rack"].map((name) => ({ name, value: "1", source: "STATIC_BROKER_CONFIG" }));
  const admin = { configs: { describe: async () => [{ configs }] } };
  assert.deepEqual([...(await fetchInheritedDefaults(admin as never, 1, new Map())).keys()], shared);
});

test("a joining node does not inherit the Java plug-ins of an Apache Kafka broker", async () => {
  const configs = [
    { name: "group.consumer.assignors", value: "uniform, com.example.Assignor" },
    { name: "replica.selector.class", value: "org.apache.kafka.common.replica.RackAwareReplicaSelector" },
  ].map((config) => ({ ...config, source: "STATIC_BROKER_CONFIG" }));
  const admin = { configs: { describe: async () => [{ configs }] } };
  assert.deepEqual(
    [...(await fetchInheritedDefaults(admin as never, 1, new Map())).keys()],
    ["replica.selector.class"],
  );
});
