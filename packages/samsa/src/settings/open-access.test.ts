/**
 * By default a node is reachable only from its own machine. If it is configured otherwise, one warning explains the
 * consequences.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readListeners } from "@samsa/metadata/configuration";
import { isLoopback } from "@samsa/servers/open-listener";
import { settingsFromEnvironment } from "../container/environment-settings.ts";
import { oneNodeSettings, oneNodeSettingsForPort } from "./one-node-defaults.ts";
import { unauthenticatedPortWarnings } from "./open-access.ts";
import { validateServerProperties } from "./server-properties.ts";

/** Returns the part of the warning that lists what is open. */
function openAt(
  settings: Iterable<readonly [string, string]>,
  requested?: Parameters<typeof unauthenticatedPortWarnings>[1],
): string | undefined {
  const [warning, ...others] = unauthenticatedPortWarnings(
    validateServerProperties(new Map(settings)).config,
    requested,
  );
  assert.deepEqual(others, []);
  if (warning !== undefined) assert.match(warning, / security init configures a secured node \(docs\//);
  return /reach (.+) without authentication/.exec(warning ?? "")?.[1];
}
const openWith = (settings: Record<string, string>, requested?: Parameters<typeof unauthenticatedPortWarnings>[1]) =>
  openAt([...oneNodeSettings, ...Object.entries(settings)], requested);

test("by default, the listeners and the sidecar servers bind to loopback", () => {
  for (const settings of [oneNodeSettings, oneNodeSettingsForPort(9192)]) {
    const { listeners } = readListeners(validateServerProperties(settings).config);
    const hosts = listeners.map(({ host }) => host);
    assert(hosts.every(isLoopback), hosts.join());
    assert.equal(openAt(settings, ["all"]), undefined);
  }
});

test("binding to a non-loopback address without authentication logs a warning", () => {
  const open = "PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093";
  assert.equal(openWith({ listeners: open }), "PLAINTEXT (port 9092)");
  assert.equal(
    openWith({ listeners: "PLAINTEXT://10.0.0.1:9092,CONTROLLER://10.0.0.1:9093" }),
    "PLAINTEXT (port 9092), CONTROLLER (port 9093)",
  );
  for (const host of ["localhost", "127.0.1.1", "[::1]"])
    assert.equal(openWith({ listeners: `PLAINTEXT://${host}:9092,CONTROLLER://${host}:9093` }), undefined, host);
  assert.equal(openWith({ "samsa.console.host": "0.0.0.0" }), "the console (port 9080)");
  assert.equal(openWith({ "samsa.console.host": "0.0.0.0", "samsa.console.port": "-1" }), undefined);
  assert.equal(openWith({ "samsa.sql.host": "" }, ["sql"]), "the SQL server (port 8088)");
  assert.equal(openWith({ "samsa.registry.host": "" }, ["registry"]), "the schema registry (port 8081)");
  assert.equal(openWith({ "samsa.connect.host": "" }, ["connect"]), "the Connect worker (port 8083)");
  assert.equal(openWith({ "samsa.web.host": "" }, ["web"]), "the gateway for web pages (port 9081)");
});

test("a configuration file without listeners binds to all interfaces, as in Kafka", () => {
  const broker = {
    "node.id": "2",
    "process.roles": "broker",
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.bootstrap.servers": "127.0.0.1:9093",
  };
  assert.equal(openAt(Object.entries(broker)), "PLAINTEXT (port 9092)");
});

test("a node in the container image binds to all interfaces", () => {
  const image = { KAFKA_SAMSA_CONSOLE_HOST: "0.0.0.0" };
  assert.equal(
    openAt(settingsFromEnvironment(image)),
    "PLAINTEXT (port 9092), CONTROLLER (port 9093), the console (port 9080)",
  );
});

test("the console and the SQL server cause no open-access warning when they require a login", () => {
  const settings = {
    listeners: "PLAINTEXT://127.0.0.1:9092,USERS://:9094,CONTROLLER://127.0.0.1:9093",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,USERS:SASL_SSL,CONTROLLER:PLAINTEXT",
    "listener.name.users.sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "samsa.console.host": "0.0.0.0",
    "samsa.sql.host": "0.0.0.0",
  };
  assert.equal(openWith(settings, ["sql"]), undefined);
});

test("a listener with SASL or client certificates, and a node with an authorizer, cause no open-access warning", () => {
  const listeners = "SSL://:9092,CONTROLLER://127.0.0.1:9093";
  const encrypted = {
    listeners,
    "security.inter.broker.protocol": "SSL",
    "listener.security.protocol.map": "SSL:SSL,CONTROLLER:PLAINTEXT",
  };
  assert.equal(openWith(encrypted), "SSL (port 9092)");
  assert.equal(openWith({ ...encrypted, "ssl.client.auth": "required" }), undefined);
  assert.equal(openWith({ ...encrypted, "listener.name.ssl.ssl.client.auth": "required" }), undefined);
  assert.equal(
    openWith({
      listeners: "PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    }),
    undefined,
  );
});
