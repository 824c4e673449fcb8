/** Keys to which the first release gave another form, in sources and in sinks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import { PluginRegistry } from "../../configuration/plugins.ts";
import { noSecretProviders } from "../../configuration/secrets.ts";
import type { Data, SourceOffset, SourcePartition } from "../../connector/index.ts";
import { dateSchema, logicalTypeNames } from "../../connector/logical-names.ts";
import { builtInConnectors } from "../../connectors/built-in.ts";
import type { StringMap } from "../../storage/configurations.ts";
import { SourceOffsetStore } from "../../storage/offsets.ts";
import { keyFormatsConnectorName } from "./key-formats.ts";
import { SinkKeyFormatChecker } from "./sink-keys.ts";
import { SourceKeyFormatChecker } from "./source-keys.ts";

const position = { topic: "users", partition: 0, offset: 0, timestampMs: 0, headers: [] };
const context = {
  plugins: new PluginRegistry(builtInConnectors("test"), "test"),
  secrets: noSecretProviders,
  defaults: {},
  world: createRealWorld({ logger: silentLogger }),
};

const storageOf = (offsets: SourceOffsetStore) => ({
  offsetOf: (partition: SourcePartition) => offsets.get(keyFormatsConnectorName, partition),
  store: (partition: SourcePartition, offset: SourceOffset | undefined) =>
    offsets.replay(JSON.stringify([keyFormatsConnectorName, partition]), offset && JSON.stringify(offset)),
});

/** `json`: both the key and the value. */
async function sinkWarns(settings: StringMap, json: string, offsets = new SourceOffsetStore()): Promise<boolean> {
  const config = { name: "a", "connector.class": "redis", url: "redis://127.0.0.1:1", topics: "users", ...settings };
  const configuration = await readConnectorConfiguration(config, context);
  const problems: string[] = [];
  const keys = new SinkKeyFormatChecker(configuration, storageOf(offsets), (problem) => problems.push(problem));
  const bytes = Buffer.from(json);
  const data = await configuration.converters.key.fromBytes("users", bytes);
  const given = { ...position, key: data, value: data };
  keys.add(given, configuration.transform(given)!, bytes);
  keys.written();
  return /first release/.test(problems.join());
}

const commitOffset = (offsets: SourceOffsetStore) => offsets.replay('["a",{}]', '{"position":1}');

async function sourceWarns(settings: StringMap, key: Data, offsets: SourceOffsetStore): Promise<boolean> {
  const config = { name: "a", "connector.class": "file-source", file: "a.jsonl", topic: "users", ...settings };
  const configuration = await readConnectorConfiguration(config, context);
  const options = { offsets, connectorName: "a", hasConnector: () => true };
  const keys = new SourceKeyFormatChecker({} as Kafka, configuration, options);
  const given = { ...position, key, value: key };
  keys.add(given, configuration.transform(given)!, Buffer.of(1));
  const problems: string[] = [];
  for (const { partition, offset } of await keys.take((problem) => problems.push(problem)))
    storageOf(offsets).store(partition, offset);
  commitOffset(offsets);
  return /first release/.test(problems.join());
}

const typed = (schema: object, id: unknown): string =>
  JSON.stringify({ schema: { type: "struct", fields: [{ ...schema, field: "id" }] }, payload: { id } });
const cast = (spec: string) => ({ transforms: "a", "transforms.a.type": "Cast$Key", "transforms.a.spec": spec });
const castValue = (spec: string) => ({
  ...cast(spec),
  ...{ transforms: "a,b", "transforms.a.type": "Cast", "transforms.b.type": "ValueToKey", "transforms.b.fields": "id" },
});
const toUnix = {
  ...{ transforms: "a", "transforms.a.type": "TimestampConverter$Key" },
  ...{ "transforms.a.field": "id", "transforms.a.target.type": "unix" },
};
const decimal = { type: "bytes", name: logicalTypeNames.decimal, parameters: { scale: "2" } };

test("a sink of the first release reports a key only if that release gave it another form", async () => {
  const cases: readonly (readonly [StringMap, string, boolean])[] = [
    [{}, '{"id":9223372036854775807,"at":1.50}', false],
    [{}, '{"id":1704157323.123456789}', true],
    [{}, typed(decimal, 12.3), true],
    [{}, typed(decimal, 12.34), false],
    [{}, typed(decimal, "BM4="), false],
    [{ "connector.class": "postgresql-sink" }, typed(decimal, 12.3), false],
    [cast("id:string"), '{"id":7}', false],
    [cast("id:int64"), '{"id":"9223372036854775807"}', false],
    [cast("id:int64"), typed(decimal, "BM4="), false],
    [cast("id:string"), typed(decimal, "BM4="), false],
    [cast("id:string"), typed(dateSchema, 19724), true],
    [cast("id:string"), typed({ type: "double" }, 7), true],
    [cast("id:string"), typed({ type: "bytes" }, "YWJj"), true],
    [cast("shop:int32"), '{"id":7}', true],
    [castValue("id:int32,price:float32"), '{"id":"7","price":"1.1"}', false],
    [castValue("id:float32"), '{"id":"1.1"}', true],
    [toUnix, typed(dateSchema, 19724), false],
    [toUnix, typed({ type: "int64", name: "io.debezium.time.Timestamp" }, 7000), false],
    [toUnix, typed({ type: "int64", name: "io.debezium.time.MicroTimestamp" }, 7000), true],
  ];
  for (const [settings, json, warns] of cases) {
    assert.equal(await sinkWarns(settings, json), warns, `${JSON.stringify(settings)} ${json}`);
    assert.equal(await sinkWarns({ ...settings, "decode.keys": "true" }, json), false);
  }
});

test("a sink does not report the keys of the first release again after a restart", async () => {
  const offsets = new SourceOffsetStore();
  for (const warns of [true, false]) assert.equal(await sinkWarns({}, typed(decimal, 12.3), offsets), warns);
});

test("a source reports a key with another form once, and only if the first release has stored its offsets", async () => {
  for (const isUpgraded of [true, false])
    for (const [settings, id] of [
      [cast("id:float32"), 1.1],
      [{ key: "id" }, -0],
      [
        { key: "id", "key.converter": "json-schema", "key.converter.schema.registry.url": "http://127.0.0.1:1" },
        2 ** 60,
      ],
    ] as const) {
      const offsets = new SourceOffsetStore();
      if (isUpgraded) commitOffset(offsets);
      assert.equal(await sourceWarns(settings, { value: { id: 7 } }, offsets), false);
      assert.equal(await sourceWarns(settings, { value: { id } }, offsets), isUpgraded);
      assert.equal(await sourceWarns(settings, { value: { id } }, offsets), false);
    }
});
