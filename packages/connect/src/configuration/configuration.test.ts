/** Configurations as Kafka Connect accepts and refuses them, and the secrets in them. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references to secrets
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { builtInConnectors } from "../connectors/built-in.ts";
import { capturedTableFilter as mysqlTableFilter } from "../connectors/mysql/settings.ts";
import { capturedTableFilter as postgresTableFilter } from "../connectors/postgresql/settings.ts";
import type { StringMap } from "../storage/configurations.ts";
import { type ConnectorConfiguration, readConnectorConfiguration } from "./connector-configuration.ts";
import { buildConfigValidationResult } from "./describe-settings.ts";
import { withoutSecrets } from "./hidden-secrets.ts";
import {
  checkDeadLetterTopicLoop,
  checkNegatedTransforms,
  keptDefaultsOf,
  withCreationDefaults,
} from "./new-connectors.ts";
import { PluginRegistry } from "./plugins.ts";
import { readSettings } from "./read-settings.ts";

const context = {
  plugins: new PluginRegistry(builtInConnectors("test"), "test"),
  secrets: { env: () => "token/of the+worker", file: async () => undefined },
  defaults: {},
  world: createRealWorld({ logger: silentLogger }),
};
const http = { name: "out", "connector.class": "http", topics: "orders", url: "http://127.0.0.1:1/" };
const read = (more: StringMap): Promise<ConnectorConfiguration> =>
  readConnectorConfiguration({ ...http, ...more }, context);
const refused = async (more: StringMap): Promise<string[]> => (await read(more)).errors.map(({ setting }) => setting);

test("a connector configuration accepts comments, plugin versions and other converters' settings, and rejects misspelled keys", async () => {
  const accepted: readonly StringMap[] = [
    { _comment: "why", "//": "why" },
    { "connector.plugin.version": "1.0", "value.converter": "json", "value.converter.plugin.version": "4.3.1" },
    { "key.converter": "org.apache.kafka.connect.storage.StringConverter", "key.converter.schemas.enable": "false" },
    { "value.converter": "json", "value.converter.schema.registry.url": "http://127.0.0.1:1" },
    {
      ...{ transforms: "t", "transforms.t.type": "HeaderFrom", "transforms.t.plugin.version": "4.3.1" },
      ...{ "transforms.t.fields": "a", "transforms.t.headers": "b", "transforms.t.operation": "copy" },
      "transforms.t.replace.null.with.default": "false",
    },
  ];
  for (const more of accepted) assert.deepEqual(await refused(more), [], JSON.stringify(more));
  const misspelt = "value.converter.schema.enable";
  assert.deepEqual(await refused({ "value.converter": "json", [misspelt]: "false" }), [misspelt]);
});

test("topic.creation.default.* accepts only topic configs", async () => {
  const source = { name: "in", "connector.class": "file-source", file: "a.txt", topic: "a" };
  const more = { "topic.creation.default.cleanup.policy": "compact", "topic.creation.default.partition": "3" };
  const { newTopicSettingsOf, errors } = await readConnectorConfiguration({ ...source, ...more }, context);
  assert.deepEqual(newTopicSettingsOf("a").configs, { "cleanup.policy": "compact" });
  assert.deepEqual(
    errors.map(({ setting }) => setting),
    ["topic.creation.default.partition"],
  );
});

test("a transform with negate and without a predicate gets a warning, unless the connector already has it", async () => {
  const negated = { transforms: "f", "transforms.f.type": "Filter", "transforms.f.negate": "true" };
  const check = async (config: StringMap, stored?: StringMap) =>
    checkNegatedTransforms(await read(config), stored).map(({ setting }) => setting);
  const complete = { ...negated, "transforms.f.predicate": "p" };
  assert.deepEqual(await check(negated), ["transforms.f.negate"]);
  assert.deepEqual(await check(negated, complete), ["transforms.f.negate"]);
  assert.deepEqual(await check(negated, negated), []);
  assert.deepEqual(await check(complete), []);
});

test("a new sink that would consume its own dead letter queue is rejected, as is an invalid topics.regex", async () => {
  const letters = { "errors.deadletterqueue.topic.name": "dead", "errors.tolerance": "all" };
  const looping = async (config: StringMap) =>
    checkDeadLetterTopicLoop((await read(config)).framework).map(({ setting }) => setting);
  assert.deepEqual(await looping({ ...letters, topics: "dead", "errors.tolerance": "none" }), []);
  assert.deepEqual(await looping(letters), []);
  assert.deepEqual(await looping({ ...letters, topics: "orders,dead" }), ["topics"]);
  assert.deepEqual(await looping({ ...letters, topics: "", "topics.regex": "d.*" }), ["topics.regex"]);
  assert.deepEqual(await looping({ ...letters, topics: "", "topics.regex": "o.*" }), []);
  assert.deepEqual(await refused({ ...letters, topics: "orders,dead" }), [], "a stored one continues");
  const { errors } = await read({ ...letters, topics: "", "topics.regex": "(?!dead).*" });
  assert.match(errors.map(({ message }) => message).join(), /RE2, which has no lookaround/);
  assert.deepEqual(await refused({ topics: "", "topics.regex": "[a-z&&[^d]].*" }), ["topics.regex"]);
});

test("a new connector's configuration gets Samsa's defaults, such as snapshot.on.alter, and an existing one does not", async () => {
  const config = { "connector.class": "postgresql" };
  const created = withCreationDefaults(config, undefined);
  assert.equal(created["snapshot.on.alter"], "true");
  assert.deepEqual(withCreationDefaults(config, created), created);
  assert.deepEqual(withCreationDefaults(config, config), config);
  assert.equal((await read(config)).own["snapshot.on.alter"], false);
});

test("a new source of a SQL database leaves out migration tables that it does not name, and a stored one keeps them", async () => {
  for (const type of ["postgresql", "mysql", "mariadb"]) {
    const stored = { name: "shop", "connector.class": type, url: `${type}://db/shop`, profile: "copy" };
    const readTables = async (config: StringMap): Promise<string[]> => {
      const { own } = await readConnectorConfiguration(config, context);
      const isRead = (type === "postgresql" ? postgresTableFilter : mysqlTableFilter)(own as never);
      return ["users", "SequelizeMeta", "_prisma_migrations"].filter((table) =>
        isRead({ schema: "shop", database: "shop", table }),
      );
    };
    const created = withCreationDefaults(stored, undefined);
    assert.deepEqual(await readTables(withCreationDefaults(stored, created)), ["users"]);
    assert.equal((await readTables(withCreationDefaults(stored, stored))).length, 3);
    const named = { ...created, "table.include.list": ".*,shop.SequelizeMeta" };
    assert.deepEqual(await readTables(named), ["users", "SequelizeMeta"]);
  }
});

test("a connector's secrets are masked in error messages, including substrings of a setting and encoded forms", async () => {
  const { hide } = await read({
    url: "http://shop:pass%20word-1@127.0.0.1:1/in?key=query-secret",
    headers: "Authorization: Bearer ${env:TOKEN} | X-Key: literal-key",
  });
  const basic = Buffer.from("shop:pass word-1").toString("base64").replaceAll("=", "");
  assert.equal(
    hide(`shop, pass word-1, pass%20word-1, Basic ${basic}, /in?key=query-secret, literal-key`),
    "shop, [hidden], [hidden], Basic [hidden], /in?key=[hidden], [hidden]",
  );
  assert.equal(hide("token/of the+worker token%2Fof%20the%2Bworker"), "${env:TOKEN} ${env:TOKEN}");
});

test("the password of a JAAS configuration is masked with double quotes, single quotes or none", async () => {
  for (const quote of ['"', "'", ""]) {
    const { hide } = await read({
      "sasl.jaas.config": `x required username=shop password=${quote}pass-word-1${quote};`,
    });
    assert.equal(hide("shop, pass-word-1"), "shop, [hidden]");
  }
  const { hide } = await read({ "sasl.jaas.config": String.raw`x required username=shop password="pass:\"word\"";` });
  assert.equal(hide('shop, pass:"word"'), "shop, [hidden]");
});

test("masking a configuration keeps config provider references and non-secret settings", async () => {
  const { definitions } = await read({});
  const config = {
    ...{ url: "http://host/token", headers: "${env:HEADERS}", topics: "orders" },
    ...{ "producer.sasl.jaas.config": "a", "value.converter.schema.registry.url": "http://shop:word@host" },
  };
  assert.deepEqual(withoutSecrets(config, definitions), {
    ...{ url: "[hidden]", headers: "${env:HEADERS}", topics: "orders" },
    ...{ "producer.sasl.jaas.config": "[hidden]", "value.converter.schema.registry.url": "http://shop:[hidden]@host" },
  });
});

test("a validation result hides literal passwords, and keeps references to secrets", async () => {
  const { configs } = buildConfigValidationResult(await read({ headers: "${env:HEADERS}" }), []);
  const values = Object.fromEntries(configs.map(({ value }) => [value.name, value.value]));
  assert.deepEqual([values.url, values.headers, values.topics], ["[hidden]", "${env:HEADERS}", "orders"]);
});

test("a new source with the outbox transform does not get snapshot.on.alter, which would repeat outbox events", () => {
  for (const type of ["outbox", "io.debezium.transforms.outbox.EventRouter"]) {
    const config = { "connector.class": "postgresql", transforms: "first, events", "transforms.events.type": type };
    const created = withCreationDefaults(config, undefined);
    assert.deepEqual([created["snapshot.on.alter"], created["include.unknown.datatypes"]], [undefined, "true"]);
  }
});

test("a setting with a list of valid values gets their spelling, whatever its case", () => {
  const definitions = {
    mode: { type: "string", values: ["initial", "Date"] },
    operations: { type: "list", values: ["c", "d"] },
  } as const;
  const texts = { mode: "DATE", operations: "C,d" };
  assert.deepEqual(readSettings(definitions, { written: texts, texts }), {
    values: { mode: "Date", operations: ["c", "d"] },
    errors: [],
  });
});

test("only a source that is created with profile=copy gets table.definitions", () => {
  const plain = { "connector.class": "postgresql", profile: "default" };
  const copy = { ...plain, profile: "copy" };
  const created = withCreationDefaults(copy, undefined);
  const configs = [
    created,
    withCreationDefaults(copy, created),
    withCreationDefaults(copy, copy),
    withCreationDefaults(plain, undefined),
  ];
  assert.deepEqual(
    configs.map((each) => each["table.definitions"]),
    ["true", "true", undefined, undefined],
  );
});

const debezium = { "connector.class": "io.debezium.connector.postgresql.PostgresConnector" };

test("a new database source is a copy without options, and Debezium's class is not", () => {
  for (const name of ["postgresql", "mysql", "mariadb", "mongodb"]) {
    const config = { "connector.class": name };
    const copy = withCreationDefaults({ ...config, profile: "copy" }, undefined);
    assert.deepEqual(withCreationDefaults(config, undefined), copy);
  }
  assert.deepEqual(withCreationDefaults(debezium, undefined), debezium);
});

test("an update that leaves out the profile keeps the stored one", () => {
  for (const config of [{ "connector.class": "postgresql" }, { "connector.class": "mongodb" }, debezium]) {
    const updated = (stored: object, own = {}) => withCreationDefaults({ ...config, ...own }, { ...config, ...stored });
    for (const stored of [{}, { profile: "default" }]) assert.deepEqual(updated(stored), config);
    assert.deepEqual(updated({ profile: "copy" }), { ...config, profile: "copy" });
    assert.equal(updated({ profile: "copy" }, { "skipped.operations": "d" }).profile, "copy");
    assert.equal(updated({ profile: "copy" }, { profile: "default" }).profile, "default");
  }
  const custom = { "connector.class": "custom" };
  assert.deepEqual(withCreationDefaults(custom, { ...custom, profile: "copy" }), custom);
});

test("a new outbox or archive is no copy, so that nothing compacts or empties it", () => {
  const profileOf = (own: object) => withCreationDefaults({ "connector.class": "mysql", ...own }, undefined).profile;
  const unwrap = { transforms: "row", "transforms.row.type": "unwrap" };
  for (const own of [
    { transforms: "events", "transforms.events.type": "outbox" },
    { "skipped.operations": "u, D" },
    { "skipped.operations": "t" },
    { ...unwrap, "transforms.row.delete.tombstone.handling.mode": "drop" },
    { ...unwrap, "transforms.row.delete.handling.mode": "rewrite" },
  ])
    assert.equal(profileOf(own), undefined, JSON.stringify(own));
  for (const own of [unwrap, { "skipped.operations": "none" }]) assert.equal(profileOf(own), "copy");
});

test("a retention that a new source states for its topics applies", () => {
  const [policy, retention] = ["topic.creation.logs.cleanup.policy", "topic.creation.logs.retention.ms"];
  const config = { "connector.class": "mongodb", [retention]: "1000" };
  const created = withCreationDefaults(config, undefined);
  assert.equal(created[policy], "delete");
  assert.deepEqual(withCreationDefaults(config, created), created);
  assert.deepEqual(keptDefaultsOf(created), ["profile", "table.definitions", policy]);
  for (const own of [{ profile: "copy" }, { "topic.creation.default.cleanup.policy": "compact,delete" }])
    assert.equal(withCreationDefaults({ ...config, ...own }, undefined)[policy], undefined);
});
