/** The number of cores, and the settings that a further broker gets from its node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { oneNodeSettings } from "../settings/one-node-defaults.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { type Machine, requestedCoreCount } from "./core-count.ts";
import { checkPortsOfCores, settingsOfCore } from "./core-settings.ts";

const gib = 2 ** 30;
const large: Machine = { cores: 64, memoryLimitBytes: Number.POSITIVE_INFINITY, memoryBytes: 256 * gib };

function configWith(settings: Record<string, string>): BrokerConfig {
  return validateServerProperties(new Map([...oneNodeSettings, ...Object.entries(settings)])).config;
}

test("auto follows the limits of CPU and memory, and a plain start has one broker", () => {
  const auto = (machine: Partial<Machine>) =>
    requestedCoreCount(configWith({ "samsa.cores": "auto" }), { ...large, ...machine });
  assert.deepEqual([auto({}), auto({ cores: 3 }), auto({ memoryLimitBytes: gib })], [16, 3, 2]);
  assert.deepEqual([auto({ memoryLimitBytes: gib / 4 }), auto({ memoryBytes: 4 * gib })], [1, 4]);
  assert.equal(requestedCoreCount(configWith({}), large), 1);
});

test("a number of cores that a node cannot have is refused, while auto gives that node one", () => {
  for (const cores of ["0", "65", "1.5", "all", ""])
    assert.throws(() => requestedCoreCount(configWith({ "samsa.cores": cores }), large), /expected auto, or 1 to 64/);
  const highId = { "node.id": "10000" };
  assert.throws(() => requestedCoreCount(configWith({ ...highId, "samsa.cores": "2" }), large), /above 9999/);
  assert.equal(requestedCoreCount(configWith({ ...highId, "samsa.cores": "auto" }), large), 1);
});

test("a further broker has the node's settings, with its own ports and folders, and without a vote or servers", () => {
  const node = configWith({
    listeners: "INSIDE://:9092,OUTSIDE://[::1]:0,CONTROLLER://:9093",
    "advertised.listeners": "INSIDE://kafka.example:31000,OUTSIDE://[::1]:0,CONTROLLER://kafka.example:9093",
    "listener.security.protocol.map": "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "INSIDE",
    "log.dirs": "/a,/b",
    "cordoned.log.dirs": "/b",
    "log.retention.hours": "5",
    "samsa.servers": "all",
    "samsa.pg.port": "9432",
  });
  const { config, warnings } = validateServerProperties(settingsOfCore(node, 3));
  assert.deepEqual(warnings, []);
  const expected = {
    "node.id": "9000103",
    "process.roles": "broker",
    listeners: "INSIDE://:9292,OUTSIDE://[::1]:0",
    "advertised.listeners": "INSIDE://kafka.example:31200,OUTSIDE://[::1]:0",
    "log.dirs": "/a/cores/3,/b/cores/3",
    "cordoned.log.dirs": "/b/cores/3",
    "log.retention.hours": "5",
    "samsa.servers": undefined,
    "samsa.pg.port": "-1",
  };
  assert.deepEqual(
    Object.fromEntries(Object.keys(expected).map((key) => [key, config.layers.fixed.get(key)])),
    expected,
  );
});

test("ports of two cores that collide are refused, with the setting that separates them", () => {
  const listeners = "PLAINTEXT://:9092,CONTROLLER://:9292";
  checkPortsOfCores(configWith({ listeners }), [2]);
  assert.throws(() => checkPortsOfCores(configWith({ listeners }), [2, 3]), /9292, like CONTROLLER.*port\.step/);
  checkPortsOfCores(configWith({ listeners, "samsa.cores.port.step": "1" }), [2, 3]);
  assert.throws(() => checkPortsOfCores(configWith({ "samsa.cores.port.step": "60000" }), [2]), /port 69092/);
});
