/** These tests show which controllers may begin a quorum of their own at their first start. */
import assert from "node:assert/strict";
import { hostname } from "node:os";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { validateServerProperties } from "../settings/server-properties.ts";
import { requireNoOtherControllers } from "./first-quorum.ts";
import { parseStorageFormatOptions } from "./format-request.ts";
import { prepareLogDirectories } from "./prepare-directories.ts";

const configFor = (settings: Record<string, string>) =>
  validateServerProperties(
    new Map(
      Object.entries({
        "node.id": "1",
        "process.roles": "broker,controller",
        listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
        "controller.listener.names": "CONTROLLER",
        "log.dirs": "/d",
        ...settings,
      }),
    ),
  ).config;

const names: Readonly<Record<string, string[]>> = { "kafka-1": ["127.0.0.1"], "kafka-2": ["203.0.113.77"] };
const check = (servers: string, settings: Record<string, string> = {}) =>
  requireNoOtherControllers(configFor({ "controller.quorum.bootstrap.servers": servers, ...settings }), (host) =>
    Promise.resolve(names[host] ?? [host]),
  );

test("a controller whose only bootstrap server is itself may start a new quorum", async () => {
  await check("localhost:9093", { listeners: "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093" });
  await check("kafka-1:9093");
  await check(`${hostname()}:9093`);
  await check("broker:29093", { "advertised.listeners": "PLAINTEXT://broker:9092,CONTROLLER://broker:29093" });
});

test("a controller whose bootstrap servers include other nodes may not start a new quorum", async () => {
  for (const [servers, named] of [
    ["kafka-1:9093,kafka-2:9093", "kafka-2:9093"],
    ["kafka-2:9093", "kafka-2:9093"],
    ["127.0.0.1:9094", "127.0.0.1:9094"],
    ["unknown:9093", "unknown:9093"],
  ] as const)
    await assert.rejects(check(servers), {
      name: "StartError",
      message: new RegExp(`contains ${named}, which is not this node.*KAFKA_CONTROLLER_QUORUM_VOTERS`),
    });
});

test("a controller with other bootstrap servers is formatted only with an explicit option such as --standalone", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("host");
  const prepare = (directory: string, options: string) =>
    prepareLogDirectories(
      world,
      configFor({
        listeners: "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
        "log.dirs": directory,
        "controller.quorum.bootstrap.servers": "kafka-1:9093,kafka-2:9093",
      }),
      { formatEmpty: true, configFile: undefined, format: parseStorageFormatOptions(options) },
    );
  const work = async () => {
    await prepare("/alone", " --standalone  --feature share.version=1 ");
    assert.equal((await world.files.list("/alone/__cluster_metadata-0")).length, 1);
    await prepare("/joins", "-N");
    assert.equal(await world.files.status("/joins/__cluster_metadata-0"), undefined);
    await assert.rejects(prepare("/none", ""), /you must specify one of the following/);
  };
  await simulation.settle(work(), { eventsMax: 10_000 });
  assert.throws(() => parseStorageFormatOptions("--stand-alone"), { name: "StartError", message: /stand-alone/ });
});
