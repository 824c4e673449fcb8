/** Flags and settings decide which servers run, where, and whether a start fails without them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Command } from "commander";
import { validateServerProperties } from "samsa/server-properties";
import { planServers } from "./server-plan.ts";
import { addServerStartOptions, formatServerFlags, parseRequestedServers } from "./start-options.ts";

const oneNode = {
  "node.id": "1",
  "process.roles": "broker,controller",
  "controller.quorum.voters": "1@127.0.0.1:9093",
  "controller.listener.names": "CONTROLLER",
  listeners: "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
};

function plan(properties: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const { config } = validateServerProperties(new Map(Object.entries({ ...oneNode, ...properties })), {
    unknownKeys: "refused",
  });
  return planServers(config, flags, "/work");
}

/** A required server has an exclamation mark. */
const shown = (...args: Parameters<typeof plan>): string =>
  plan(...args)
    .map(
      ({ definition, address, isRequired }) =>
        `${definition.name} ${address.host}:${address.port}${isRequired ? "!" : ""}`,
    )
    .join(", ")
    .replaceAll(" 127.0.0.1:", " ");

test("the console is a node's only default HTTP server, and a flag, a port or samsa.servers enables others", () => {
  const all = "registry 8081!, connect 8083!, sql 8088!, tables 8181!, web 9081!, console 9080!";
  assert.equal(shown({}), "console 9080");
  assert.equal(shown({}, "all"), all);
  assert.equal(shown({ "samsa.servers": "all" }), all);
  assert.equal(
    shown({ "samsa.servers": "sql, web" }, "registry"),
    "registry 8081!, sql 8088!, web 9081!, console 9080",
  );
  assert.equal(shown({ "samsa.sql.port": "0", "samsa.console.port": "-1" }), "sql 0!");
  assert.equal(shown({ "samsa.registry.port": "-1" }, "registry"), "console 9080");
});

test("a failure of the Iceberg tables server fails the node's start only if both its flag and its port are given", () => {
  const tables = { "samsa.tables.location": "lake", "samsa.console.port": "-1" };
  assert.equal(shown({ ...tables, "samsa.tables.port": "-1" }, "tables"), "tables -1");
  assert.equal(shown(tables, "tables"), "tables 8181");
  assert.equal(shown({ ...tables, "samsa.tables.port": "8182" }), "tables 8182");
  assert.equal(shown({ ...tables, "samsa.tables.port": "8182" }, "tables"), "tables 8182!");
  assert.partialDeepStrictEqual(plan({}, "tables")[0]?.settings, { place: "/work/tables" });
});

test("samsa.servers.host is the default host, and a server's own setting has precedence", () => {
  const hosts = { "samsa.servers.host": "0.0.0.0", "samsa.console.host": "10.0.0.1" };
  assert.equal(shown(hosts, "sql"), "sql 0.0.0.0:8088!, console 10.0.0.1:9080");
  const [console] = plan({ "samsa.console.hosts": "kafka.example, console:8443", "samsa.console.read.only": "true" });
  assert.deepEqual(
    [console?.address.hosts, console?.settings],
    [["kafka.example", "console:8443"], { isReadOnly: true }],
  );
});

test("an invalid server setting is refused with its key", () => {
  assert.throws(() => plan({ "samsa.servers": "ksql" }), /samsa\.servers: expected some of all, registry/);
  assert.throws(() => plan({ "samsa.console.port": "70000" }), /samsa\.console\.port: must be at most 65535/);
  assert.throws(() => plan({ "samsa.console.read.only": "yes" }), /samsa\.console\.read\.only: /);
});

test("a server's command-line option sets its configuration key and enables the server", () => {
  const start = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  addServerStartOptions(start);
  start.parse("--secret-env A --secret-env B --functions udf --tables s3://lake --web".split(" "), { from: "user" });
  const request = parseRequestedServers(start.opts());
  assert.deepEqual(request, {
    names: ["connect", "sql", "tables", "web"],
    overrides: ["samsa.connect.secret.env=A,B", "samsa.sql.functions=udf", "samsa.tables.location=s3://lake"],
  });
  assert.deepEqual(formatServerFlags(request), ["--connect", "--sql", "--web"]);
  assert.throws(() => start.parse(["--files", "a,b"], { from: "user" }), /without a comma/);
});

test("an HTTP server that would receive passwords unencrypted binds to loopback, unless it is enabled explicitly", () => {
  const container = {
    listeners: "SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
    "inter.broker.listener.name": "SASL_PLAINTEXT",
    "listener.security.protocol.map": "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.inter.broker.protocol": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config":
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
    "samsa.servers.host": "0.0.0.0",
    "samsa.tables.location": "lake",
  };
  assert.equal(shown({ ...container, "samsa.sql.port": "8088" }), "sql 8088!, tables 8181, console 0.0.0.0:9080");
  assert.equal(shown(container, "sql", "tables"), "sql 0.0.0.0:8088!, tables 8181, console 0.0.0.0:9080");
  assert.match(shown({ ...container, "samsa.tables.host": "0.0.0.0" }), /^tables 0\.0\.0\.0:8181/);
});

test("the SQL server opens the PostgreSQL port unless that is disabled, and a free one beside another HTTP port", () => {
  const portsOf = (...args: Parameters<typeof plan>) =>
    plan(...args).flatMap(({ address }) =>
      address.secondPort === undefined ? [] : [address.port, address.secondPort],
    );
  assert.deepEqual(portsOf({}), []);
  assert.deepEqual(portsOf({}, "sql"), [8088, 9432]);
  assert.deepEqual(portsOf({ "samsa.servers": "all" }), [8088, 9432]);
  assert.deepEqual(portsOf({ "samsa.sql.port": "18088" }, "sql"), [18088, 0]);
  assert.deepEqual(portsOf({ "samsa.sql.port": "18088" }, "pg"), [18088, 9432]);
  assert.deepEqual(portsOf({}, "pg"), [8088, 9432]);
  assert.deepEqual(portsOf({ "samsa.pg.port": "5" }), [8088, 5]);
  assert.deepEqual(portsOf({ "samsa.pg.port": "-1" }, "sql", "pg"), []);
  assert.deepEqual(portsOf({ "samsa.pg.port": "5", "samsa.sql.port": "-1" }), []);
  assert.deepEqual(formatServerFlags(parseRequestedServers({ pg: true })), ["--sql", "--pg"]);
});
