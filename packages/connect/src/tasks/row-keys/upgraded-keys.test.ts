/** Keys to which the first release may have given another form, in sources and in sinks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import { PluginRegistry } from "../../configuration/plugins.ts";
import { noSecretProviders } from "../../configuration/secrets.ts";
import type { Data, SourceOffset, SourcePartition } from "../../connector/index.ts";
import { dateSchema, logicalTypeNames } from "../../connector/logical-names.ts";
import { withUnusualKeyType } from "../../connector/types.ts";
import { builtInConnectors } from "../../connectors/built-in.ts";
import { registryTypeToConnectSchema } from "../../converters/registry/registry-types.ts";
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

const causeIn = (problems: readonly string[]) => /first release, because of (.*?)\./.exec(problems.join())?.[1];

/** `json`: the key, and the value or, if it has the column `span`, the row of an envelope. */
async function sinkCause(settings: StringMap, json: string, isUpgraded = true, offsets = new SourceOffsetStore()) {
  const config = { name: "a", "connector.class": "redis", url: "redis://127.0.0.1:1", topics: "users", ...settings };
  const configuration = await readConnectorConfiguration(config, context);
  const problems: string[] = [];
  const keys = new SinkKeyFormatChecker(configuration, storageOf(offsets), (each) => problems.push(each), isUpgraded);
  const bytes = Buffer.from(json);
  const data = await configuration.converters.key.fromBytes("users", bytes);
  const envelope = { op: "c", after: data.value, source: { columns: "integer|interval" } };
  const given = { ...position, key: data, value: json.includes("span") ? { value: envelope } : data };
  keys.add(given, configuration.transform(given)!, bytes);
  keys.written();
  return causeIn(problems);
}

async function sourceCause(key: Data, isUpgraded = true, offsets = new SourceOffsetStore()) {
  const config = { name: "a", "connector.class": "file-source", file: "a.jsonl", topic: "users" };
  const configuration = await readConnectorConfiguration(config, context);
  const options = { offsets, connectorName: "a", hasConnector: () => true, isUpgraded };
  const keys = new SourceKeyFormatChecker({} as Kafka, configuration, options);
  const given = { ...position, key, value: key };
  keys.add(given, configuration.transform(given)!, Buffer.of(1));
  const problems: string[] = [];
  for (const { partition, offset } of await keys.take((problem) => problems.push(problem)))
    storageOf(offsets).store(partition, offset);
  assert.deepEqual(offsets.of("a"), []);
  return causeIn(problems);
}

const typed = (schema: object, id: unknown): string =>
  JSON.stringify({ schema: { type: "struct", fields: [{ ...schema, field: "id" }] }, payload: { id } });
const cast = (spec: string) => ({ transforms: "a", "transforms.a.type": "Cast$Key", "transforms.a.spec": spec });
const castValue = (spec: string) => ({
  ...cast(spec),
  ...{ transforms: "a,b", "transforms.a.type": "Cast", "transforms.b.type": "ValueToKey", "transforms.b.fields": "id" },
});
const thenExtract = { transforms: "a,c", "transforms.c.type": "ExtractField$Key", "transforms.c.field": "id" };
const thenRename = { transforms: "a,c", "transforms.c.type": "ReplaceField$Key", "transforms.c.renames": "id:no" };
const thenFlatten = {
  ...{ transforms: "a,c,d", "transforms.c.type": "HoistField$Key", "transforms.c.field": "of" },
  "transforms.d.type": "Flatten$Key",
};
const thenHoist = { transforms: "a,c,d", "transforms.d.type": "HoistField$Key", "transforms.d.field": "no" };
const serial = { type: "int32", optional: false, default: 0 };
const toUnix = {
  ...{ transforms: "a", "transforms.a.type": "TimestampConverter$Key" },
  ...{ "transforms.a.field": "id", "transforms.a.target.type": "unix" },
};
const ifTombstone = { predicates: "p", "predicates.p.type": "RecordIsTombstone", "transforms.a.predicate": "p" };
const flatten = { transforms: "a", "transforms.a.type": "Flatten$Key" };
const nested = (schema: object, optional: boolean) => ({
  type: "struct",
  optional,
  fields: [{ ...schema, field: "id" }],
});
const decimal = { type: "bytes", name: logicalTypeNames.decimal, parameters: { scale: "2" } };

test("a sink of the first release names the field or transform of a key that is not ordinary", async () => {
  const postgres = { "connector.class": "postgresql-sink" };
  const cases: readonly (readonly [StringMap, string, string?])[] = [
    [{}, '{"id":9223372036854775807,"shop":"a","isOpen":true,"floor":0,"room":null}'],
    [{}, "Oslo"],
    [{}, typed(dateSchema, 19724)],
    [{}, typed({ type: "bytes" }, "YWJj")],
    [{}, typed(decimal, 12.34)],
    [{}, typed(decimal, "BM4=")],
    [{}, typed(decimal, 12.3), "their field id"],
    [{}, typed({ type: "float" }, 7), "their field id"],
    [{}, '{"id":7,"at":1704157323.123456789}', "their field at"],
    [{}, '{"id":{"shop":7}}', "their field id"],
    [{}, "[7]", "their type"],
    [postgres, '{"id":7,"span":"P1D"}'],
    [postgres, '{"id":7,"span":1000}', "their field span"],
    [cast("shop:string"), typed(dateSchema, 19724)],
    [cast("id:string"), typed(dateSchema, 19724), "the transform Cast"],
    [cast("shop:int32"), '{"id":7}', "the transform Cast"],
    [cast("id:float32"), '{"id":1.1}', "the transform Cast"],
    [cast("id:float32"), '{"id":2147483600}', "the transform Cast"],
    [{ ...cast("id:float32"), ...thenExtract }, '{"id":2147483600}', "the transform Cast"],
    [cast("id:int32"), typed({ type: "int32", optional: false }, 7)],
    [cast("id:int32"), typed(serial, 7), "the transform Cast"],
    [{ ...cast("id:int32"), ...thenFlatten }, typed(serial, 7), "the transform Cast"],
    [{ ...cast("id:int32"), ...thenRename }, typed(serial, 7), "the transform Cast"],
    [{ ...cast("id:int32"), ...thenRename }, '{"id":7}'],
    [{ ...cast("id:int32"), ...thenExtract, ...thenHoist }, typed(serial, 7), "the transform Cast"],
    [{ ...cast("id:int32"), ...thenExtract, ...thenHoist }, '{"id":7}'],
    [{ ...castValue("price:float32"), ...thenExtract }, typed(serial, 2147483600)],
    [castValue("id:int32"), '{"id":"7"}'],
    [castValue("id:string"), '{"id":7}'],
    [castValue("id:int32"), typed({ type: "string" }, "7")],
    [castValue("id:string"), typed({ type: "double" }, 7), "the transform Cast"],
    [castValue("id:string"), typed(serial, 7), "the transform Cast"],
    [castValue("id:float32"), '{"id":"2147483600"}', "the transform Cast"],
    [castValue("price:float32"), '{"id":7,"price":"1.1"}'],
    [castValue("id:string"), '{"id":1e21}', "the transform Cast"],
    [toUnix, typed(dateSchema, 19724), "the transform TimestampConverter"],
    [{ ...toUnix, "transforms.a.field": "day" }, typed(serial, 7), "the transform TimestampConverter"],
    [{ ...toUnix, "transforms.a.field": "day", ...thenExtract }, typed(serial, 7)],
    [{ ...toUnix, "transforms.a.field": "day", "transforms.a.type": "TimestampConverter" }, typed(serial, 7)],
    [{ ...toUnix, "transforms.a.field": "day", ...ifTombstone }, typed(serial, 7)],
    [flatten, typed(nested(nested(serial, false), true), { id: { id: 7 } }), "the transform Flatten"],
    [flatten, typed(nested(nested(serial, true), false), { id: { id: 7 } })],
  ];
  for (const [settings, json, cause] of cases) {
    assert.equal(await sinkCause(settings, json), cause, `${JSON.stringify(settings)} ${json}`);
    assert.equal(await sinkCause(settings, json, false), undefined);
  }
});

test("a sink does not report the keys of the first release again after a restart", async () => {
  const offsets = new SourceOffsetStore();
  for (const cause of ["their type", undefined]) assert.equal(await sinkCause({}, "[7]", true, offsets), cause);
});

test("a source reports a key that is not ordinary once, and only if the first release has created it", async () => {
  const annotated = { kind: "decimal", precision: 9, scale: 2, base: { kind: "bytes" } } as const;
  const keys: readonly Data[] = [
    ...[-0, Number.NaN, 2 ** 60, new Date(0), { toJSON: () => 7 }].map((value) => ({ value })),
    { schema: { type: "int32", name: "io.debezium.time.Year" }, value: 0 },
    { schema: { ...decimal, type: "bytes", parameters: { scale: "-2" } }, value: "1200" },
    { schema: withUnusualKeyType({ type: "string" } as const), value: "0/1" },
    { schema: registryTypeToConnectSchema(annotated), value: "12.30" },
    { logical: { kind: "json", encoding: "inline" }, value: { id: 7 } },
  ];
  for (const key of keys) {
    const offsets = new SourceOffsetStore();
    assert.equal(await sourceCause(key, false, offsets), undefined);
    assert.equal(await sourceCause({ value: { id: 7 } }, true, offsets), undefined);
    for (const cause of ["their type", undefined]) assert.equal(await sourceCause(key, true, offsets), cause);
  }
});
