/** Configurations for Kafka Connect's Java classes. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { builtInConnectors } from "../../connectors/built-in.ts";
import type { StringMap } from "../../storage/configurations.ts";
import type { ConnectRecord } from "../../transforms/index.ts";
import { type ConnectorConfiguration, readConnectorConfiguration } from "../connector-configuration.ts";
import { withoutSecrets } from "../hidden-secrets.ts";
import { withKafkaConverters } from "../new-connectors.ts";
import { PluginRegistry } from "../plugins.ts";

const plugins = new PluginRegistry(builtInConnectors("test"), "test");
const context = {
  plugins,
  secrets: { env: () => "p@ss/word", file: async () => undefined },
  defaults: {},
  world: createRealWorld({ logger: silentLogger }),
};
const read = (config: StringMap): Promise<ConnectorConfiguration> =>
  readConnectorConfiguration({ name: "c", ...config }, context);
const refused = async (config: StringMap): Promise<string[]> =>
  (await read(config)).errors.map(({ setting }) => setting);
const recordOf = (key: unknown, value: unknown): ConnectRecord =>
  ({
    topic: "a.b",
    partition: 0,
    offset: 0,
    key: { value: key },
    value: { value },
    headers: [],
    timestampMs: 0,
  }) as ConnectRecord;

const debezium = { "connector.class": "io.debezium.connector.postgresql.PostgresConnector" };
const jdbc = {
  "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector",
  topics: "a.b",
  "connection.url": "jdbc:postgresql://127.0.0.1/copy",
};

test("with a Java class, an unknown setting is ignored unless it is misspelled or could expose or change data", async () => {
  const leftovers = {
    "database.server.id": "1",
    "database.history.producer.sasl.mechanism": "PLAIN",
    "transforms.old.type": "x",
  };
  const { errors, ignored } = await read({ ...debezium, ...leftovers });
  assert.deepEqual([errors, ignored], [[], Object.keys(leftovers)]);
  assert.deepEqual(await refused({ "connector.class": "postgresql", ...leftovers }), Object.keys(leftovers));
  for (const setting of [
    "column.mask.with.8.chars",
    "column.truncate.to.5.chars",
    "database.sslpassword",
    "database.verifyServerCertificate",
    "database.gssEncMode",
    "database.options",
    "offsets.storage.topic",
    "sanitize.field.names",
    "source.struct.version",
    "topic.prefx",
    "snapshot.include.collection.list",
    "producer.override.bootstrap.servers",
  ])
    assert.deepEqual(await refused({ ...debezium, [setting]: "x" }), [setting]);
});

test("Debezium's earlier names set the current settings, unless those are given", async () => {
  const earlier = {
    ...debezium,
    "database.server.name": "old",
    "column.blacklist": "a.b.c",
    "snapshot.mode": "when_needed",
  };
  const { own, errors } = await read(earlier);
  assert.deepEqual(errors, []);
  assert.deepEqual(
    [own["topic.prefix"], own["column.exclude.list"], own["snapshot.mode"], own["snapshot.on.lost.position"]],
    ["old", ["a.b.c"], "initial", true],
  );
  assert.equal((await read({ ...earlier, "topic.prefix": "new" })).own["topic.prefix"], "new");
  assert.deepEqual((await read({ ...earlier, "column.exclude.list": "" })).own["column.exclude.list"], ["a.b.c"]);
});

test("ReplaceField's blacklist removes fields", async () => {
  const type = "org.apache.kafka.connect.transforms.ReplaceField$Value";
  const { transform } = await read({
    ...debezium,
    transforms: "r",
    "transforms.r.type": type,
    "transforms.r.blacklist": "b",
  });
  assert.deepEqual(transform(recordOf(null, { a: 1, b: 2 }))?.value.value, { a: 1 });
});

test("a new topic gets the settings of its first matching group, and inherits the defaults", async () => {
  const { newTopicSettingsOf, errors } = await read({
    ...debezium,
    "topic.creation.default.partitions": "2",
    "topic.creation.default.retention.ms": "5",
    "topic.creation.groups": "large",
    "topic.creation.large.include": "shop\\..*",
    "topic.creation.large.exclude": "shop\\.small",
    "topic.creation.large.partitions": "9",
    "topic.creation.large.cleanup.policy": "compact",
  });
  assert.deepEqual(errors, []);
  assert.deepEqual(newTopicSettingsOf("shop.orders"), {
    partitions: 9,
    replicationFactor: -1,
    configs: { "retention.ms": "5", "cleanup.policy": "compact" },
  });
  assert.equal(newTopicSettingsOf("shop.small").partitions, 2);
});

test("the JDBC sink gets its login from secrets, hides it, and refuses other databases and field lists", async () => {
  const { own, hide } = await read({ ...jdbc, "connection.user": "app", "connection.password": "${env:P}" });
  assert.equal(own.url, "postgresql://app:p%40ss%2Fword@127.0.0.1/copy");
  assert.doesNotMatch(hide(`${own.url} p@ss/word`), /ss.{1,3}word/);
  assert.doesNotMatch(
    JSON.stringify(withoutSecrets({ "connection.url": "jdbc:postgresql://a/b?password=secret" }, {})),
    /secret/,
  );
  assert.deepEqual(await refused({ ...jdbc, "connection.url": "jdbc:mysql://127.0.0.1/copy" }), ["connection.url"]);
  assert.deepEqual(await refused({ ...jdbc, "fields.whitelist": "a", "pk.mode": "kafka" }), [
    "pk.mode",
    "fields.whitelist",
  ]);
});

test("the JDBC sink refuses settings that would change names or values", async () => {
  const settings = { "quote.sql.identifiers": "never", "timestamp.fields.list": "at", "timestamp.precision.mode": "x" };
  assert.deepEqual(await refused({ ...jdbc, ...settings }), Object.keys(settings));
  assert.deepEqual(await refused({ ...jdbc, "quote.sql.identifiers": "ALWAYS" }), []);
});

test("a new Debezium source from a file gets Kafka's JsonConverter, unless it or the worker has a converter", () => {
  const json = "org.apache.kafka.connect.json.JsonConverter";
  const created = withKafkaConverters(debezium, undefined, {});
  assert.deepEqual(created, { ...debezium, "key.converter": json, "value.converter": json });
  assert.deepEqual(withKafkaConverters(debezium, created, {}), created);
  assert.deepEqual(withKafkaConverters(debezium, debezium, {}), debezium);
  const own = { ...debezium, "key.converter": "text" };
  assert.deepEqual(withKafkaConverters(own, undefined, { "value.converter": "avro" }), own);
  for (const name of ["postgresql", "io.debezium.connector.jdbc.JdbcSinkConnector"])
    assert.deepEqual(withKafkaConverters({ "connector.class": name }, undefined, {}), { "connector.class": name });
});

test("the JDBC sink takes its key from pk.mode, and deletes only with delete.enabled", async () => {
  const keyOf = async (more: StringMap, value: unknown = { id: 1, a: 2 }): Promise<unknown> =>
    (await read({ ...jdbc, ...more })).transform(recordOf("k", value))?.key.value;
  assert.equal(await keyOf({}), null);
  assert.deepEqual(await keyOf({ "pk.mode": "record_value", "pk.fields": "id" }), { id: 1 });
  const byKey = { "pk.mode": "record_key", "pk.fields": "code" };
  assert.equal(await keyOf(byKey, null), undefined);
  assert.deepEqual(await keyOf({ ...byKey, "delete.enabled": "true" }, null), { code: "k" });
});

test("the Elasticsearch sink names indexes by topics, and follows key.ignore and behavior.on.null.values", async () => {
  const search = {
    "connector.class": "io.confluent.connect.elasticsearch.ElasticsearchSinkConnector",
    topics: "a.b",
    "connection.url": "http://127.0.0.1:1,http://127.0.0.1:2",
    "type.name": "_doc",
  };
  const { own, errors, transform } = await read({ ...search, "key.ignore": "true" });
  assert.deepEqual([errors, own.url, own["index.format"]], [[], "http://127.0.0.1:1/", "${topic}"]);
  assert.deepEqual([transform(recordOf("k", {}))?.key.value, transform(recordOf("k", null))], [null, undefined]);
  assert.equal(
    (await read({ ...search, "behavior.on.null.values": "DELETE" })).transform(recordOf("k", null))?.key.value,
    "k",
  );
});

test("the refusal of a known class names its replacement, or says that there is none", () => {
  assert.match(plugins.unknown("com.mongodb.kafka.connect.MongoSinkConnector"), /settings: mongodb-sink\./);
  assert.match(plugins.unknown("io.debezium.connector.oracle.OracleConnector"), /no replacement/);
});
