/** Registering, deleting and configuring schemas, and the state after a restart on a compacted topic. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { deleteSubject, deleteVersion } from "../operations/delete-schemas.ts";
import { lookUpSchema, registerSchema, type SchemaRequest } from "../operations/register-schema.ts";
import { restoreSchemas } from "../operations/restore-schemas.ts";
import { type CompatibilityLevel, deleteConfig, setConfig, setMode } from "../operations/settings.ts";
import type { SchemasTopicRecord } from "../records/stored-record.ts";
import { FakeSchemasTopic } from "../testing/fake-schemas-topic.ts";
import { openTestRegistry, singleNodeElection } from "../testing/open-test-registry.ts";
import type { RegistryService } from "./registry.ts";

const normalize = false;

function order(...fields: readonly string[]): SchemaRequest {
  const schema = {
    type: "record",
    name: "Order",
    fields: fields.map((name) => ({ name, type: ["null", "string"], default: null })),
  };
  return { schemaType: "AVRO", schema: JSON.stringify(schema), references: [] };
}

function register(registry: RegistryService, subject: string, request: SchemaRequest) {
  return registry.change((parts) => registerSchema(parts, subject, request, { normalize }));
}

function deleteAll(registry: RegistryService, subject: string, isPermanent: boolean): Promise<number[]> {
  return registry.change(({ state }) => deleteSubject(state, subject, { isPermanent }));
}

function keysOf(topic: FakeSchemasTopic): string[] {
  topic.compact();
  return topic.records.map(({ key }) => key);
}

test("schemas restored from a backup keep their ids and compatibility levels, and new schemas get unused ids", async () => {
  const saved = new FakeSchemasTopic();
  await using lost = await openTestRegistry(saved);
  for (const subject of ["orders", "retired", "removed"]) await register(lost, subject, order(subject));
  await lost.change(({ state }) => setConfig(state, "orders", { level: "FULL" }));
  for (const subject of ["retired", "removed"]) await deleteAll(lost, subject, false);
  await deleteAll(lost, "removed", true);
  saved.compact();
  const restore = (registry: RegistryService) => registry.change(({ state }) => restoreSchemas(state, saved.records));

  await using empty = await openTestRegistry(new FakeSchemasTopic());
  assert.deepEqual([(await restore(empty)).versions, (await restore(empty)).versions], [2, 0]);
  for (const subject of ["orders", "retired"]) {
    assert.deepEqual(empty.parts.state.versionsOf(subject), lost.parts.state.versionsOf(subject));
    assert.deepEqual(empty.parts.state.config(subject), lost.parts.state.config(subject));
  }
  assert.equal((await register(empty, "users", order("age"))).id, 4);

  await using used = await openTestRegistry(new FakeSchemasTopic());
  await register(used, "users", order("age"));
  assert.match((await restore(used)).conflict ?? "", /^id 1 was version 1 of orders/);
  assert.equal((await register(used, "clicks", order("url"))).id, 4);
});

test("a _schemas topic written by Karapace is loaded, and its schemas keep their ids", async () => {
  const topic = new FakeSchemasTopic();
  const lines = readFileSync(new URL("../state/testdata/karapace-topic.jsonl", import.meta.url), "utf8").trim();
  topic.add(lines.split("\n").map((line) => JSON.parse(line) as SchemasTopicRecord));
  await using registry = await openTestRegistry(topic);
  const { state } = registry.parts;
  assert.equal([...state.subjects].length, 11);
  assert.deepEqual(
    state.versionsOf("orders-value").map(({ version, identified }) => [version, identified.id]),
    [
      [1, 1],
      [2, 2],
    ],
  );
  assert.equal(state.config("orders-value"), undefined);
  assert.deepEqual(state.config("kafkajs-value"), { compatibilityLevel: "BACKWARD" });
  const known = { type: "record", name: "Order", namespace: "shop", fields: [{ name: "id", type: "long" }] };
  const request: SchemaRequest = { schemaType: "AVRO", schema: JSON.stringify(known), references: [] };
  assert.partialDeepStrictEqual(await register(registry, "another-value", request), { id: 1, version: 1 });
  assert.partialDeepStrictEqual(await register(registry, "another-value", order("a")), { id: 8 });
});

test("an incompatibility error says which schema is the reader, and suggests a fix only for the new schema", async () => {
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  const schema = (...names: readonly string[]): SchemaRequest => {
    const fields = names.map((name) => ({ name, type: "string" }));
    return { schemaType: "AVRO", schema: JSON.stringify({ type: "record", name: "Order", fields }), references: [] };
  };
  await register(registry, "orders", schema("id"));
  await assert.rejects(register(registry, "orders", schema("id", "city")), {
    message: /missing in the writer \(.*; reader: new schema, writer: version 1\)\. To fix it, add a default to city$/,
  });
  await registry.change(({ state }) => setConfig(state, "orders", { level: "FORWARD" }));
  await assert.rejects(register(registry, "orders", schema("city")), {
    message: /the field id has no default.* \(.*; reader: version 1, writer: new schema\)$/,
  });
});

for (const level of ["BACKWARD", "FORWARD", "FULL"] as const) {
  test(`${level} compares a schema with the latest version that is not deleted, and its transitive form with all`, async () => {
    await using registry = await openTestRegistry(new FakeSchemasTopic());
    const setLevel = (level: CompatibilityLevel) =>
      registry.change(({ state }) => setConfig(state, "orders", { level }));
    // Two schemas are compatible unless they have different types for the same field.
    const add = (types: Record<string, string>) => {
      const fields = Object.entries(types).map(([name, type]) => ({ name, type: ["null", type], default: null }));
      const schema = JSON.stringify({ type: "record", name: "Order", fields });
      return register(registry, "orders", { schemaType: "AVRO", schema, references: [] });
    };
    await setLevel(level);
    await add({ first: "string" });
    await add({ second: "string" });
    await assert.rejects(add({ second: "boolean" }), /incompatible.*version 2/);
    await setLevel(`${level}_TRANSITIVE`);
    await assert.rejects(add({ first: "boolean" }), /incompatible.*version 1/);
    await setLevel(level);
    await add({ first: "boolean" });
    await registry.change(({ state }) =>
      deleteVersion(state, state.version("orders", 3) ?? assert.fail(), { isPermanent: false }),
    );
    await assert.rejects(add({ second: "boolean" }), /incompatible.*version 2/);
  });
}

test("a schema id is not reused, even after the schema is deleted and the registry restarts", async () => {
  const topic = new FakeSchemasTopic();
  {
    await using registry = await openTestRegistry(topic);
    assert.partialDeepStrictEqual(await register(registry, "a", order("a")), { id: 1, version: 1 });
    assert.partialDeepStrictEqual(await register(registry, "b", order("b")), { id: 2, version: 1 });
    assert.deepEqual(await deleteAll(registry, "b", false), [1]);
    assert.deepEqual(await deleteAll(registry, "b", true), [1]);
  }
  assert.deepEqual(
    keysOf(topic).filter((key) => key.includes("SCHEMA")),
    ['{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}'],
  );
  await using registry = await openTestRegistry(topic);
  assert.partialDeepStrictEqual(await register(registry, "b", order("b")), { id: 3, version: 1 });
});

test("deleting a schema writes a tombstone for every JSON spelling of its key in _schemas", async () => {
  const topic = new FakeSchemasTopic();
  const value = JSON.stringify({ subject: "a", version: 1, id: 1, schema: '"string"' });
  const keys = [
    '{"subject": "a", "version": 1, "magic": 1, "keytype": "SCHEMA"}',
    '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}',
  ];
  topic.add(keys.map((key) => ({ key, value })));
  {
    await using registry = await openTestRegistry(topic);
    await deleteAll(registry, "a", false);
    await deleteAll(registry, "a", true);
  }
  assert.deepEqual(
    keysOf(topic).filter((key) => key.includes('"SCHEMA"')),
    [],
  );
  topic.add(keys.map((key) => ({ key, value })));
  topic.add([{ key: keys[0] ?? "", value: "" }]);
  await using registry = await openTestRegistry(topic);
  assert.equal(registry.parts.state.version("a", 1), undefined);
  await register(registry, "b", order("b"));
  assert.deepEqual(
    keysOf(topic).filter((key) => key.includes('"a"') && key.includes('"SCHEMA"')),
    keys.slice(0, 1),
    "another registry has deleted one spelling, and this one the other",
  );
});

test("deleting a subject also deletes its settings", async () => {
  const topic = new FakeSchemasTopic();
  await using registry = await openTestRegistry(topic);
  await register(registry, "a", order("a"));
  await registry.change(({ state }) => setConfig(state, "a", { level: "FULL" }));
  assert.deepEqual(registry.parts.state.config("a"), { compatibilityLevel: "FULL" });
  await deleteAll(registry, "a", false);
  assert.equal(registry.parts.state.config("a"), undefined);
  await assert.rejects(
    registry.change(({ state }) => deleteConfig(state, "a")),
    { errorCode: 40408 },
  );
});

test("a soft-deleted version can be registered again, and is readable by id until it is permanently deleted", async () => {
  const topic = new FakeSchemasTopic();
  await using registry = await openTestRegistry(topic);
  const { id } = await register(registry, "a", order("a"));
  const { state } = registry.parts;
  const first = state.version("a", 1);
  assert(first !== undefined);
  await registry.change(() => deleteVersion(state, first, { isPermanent: false }));
  assert.notEqual(state.schema(".", id), undefined);
  assert.partialDeepStrictEqual(await register(registry, "a", order("a")), { id, version: 2 });
  const deleted = state.version("a", 1);
  assert(deleted?.isDeleted);
  await registry.change(() => deleteVersion(state, deleted, { isPermanent: true }));
  assert.equal(state.version("a", 1), undefined);
  assert.notEqual(state.schema(".", id), undefined, "version 2 has it");
});

test("with two registries acting as primary, each id has one schema and no schema is lost", async () => {
  const topic = new FakeSchemasTopic();
  let seed = 7;
  const draw = (bound: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % bound;
  };
  topic.beforeAppend = () => {
    if (draw(10) === 0) return "response lost";
    if (draw(10) === 0) return "lost";
    return new Promise((resolve) => setImmediate(resolve, "stored"));
  };
  /** Without this wait, both registries would fence each other in turn. */
  const elected = async () => {
    for (let turns = draw(20); turns > 0; turns--) await new Promise((resolve) => setImmediate(resolve));
  };
  await using one = await openTestRegistry(topic, { ...singleNodeElection, elected });
  await using other = await openTestRegistry(topic, { ...singleNodeElection, elected });
  const given = new Map<number, string>();
  const registerAgain = async (registry: RegistryService, subject: string): Promise<void> => {
    for (;;) {
      try {
        const { id } = await register(registry, subject, order(subject));
        assert.equal(given.get(id) ?? subject, subject, `id ${id} is given twice`);
        given.set(id, subject);
        return;
      } catch (error) {
        assert.match(String(error), /safe to retry/);
      }
    }
  };
  const names = Array.from({ length: 60 }, (_, index) => `s${index}`);
  await Promise.all(names.map((name, index) => registerAgain(index % 2 === 0 ? one : other, name)));
  assert.equal(given.size, names.length);
  topic.beforeAppend = () => "stored";
  await using later = await openTestRegistry(topic);
  for (const [id, name] of given) {
    const schema = later.parts.state.schema(".", id);
    assert.deepEqual(
      Array.from(schema?.versions ?? [], ({ subject }) => subject),
      [name],
    );
  }
});

test("a registry that is not the primary returns the primary's address", async () => {
  const primary = { scheme: "http", host: "other", port: 8081 } as const;
  await using registry = await openTestRegistry(new FakeSchemasTopic(), { ...singleNodeElection, primary });
  await assert.rejects(register(registry, "a", order("a")), { name: "NotPrimaryError", primary });
});

test("the registry loads schemas with invalid names that another registry has stored, but rejects them in a new subject", async () => {
  const topic = new FakeSchemasTopic();
  const textOf = (id: number) => JSON.stringify({ type: "record", name: `shop-db.Table${id}x`, fields: [] }, null, 1);
  for (let id = 1; id <= 100; id++) {
    const version = { subject: `s${id}`, version: 1 };
    const key = JSON.stringify({ keytype: "SCHEMA", ...version, magic: 1 });
    topic.add([{ key, value: JSON.stringify({ ...version, id, schema: textOf(id) }) }]);
  }
  await using registry = await openTestRegistry(topic);
  const request: SchemaRequest = { schemaType: "AVRO", schema: textOf(7), references: [] };
  assert.partialDeepStrictEqual(await register(registry, "s7", request), { id: 7, version: 1 });
  await assert.rejects(register(registry, "new", request), /"shop-db" is not a valid namespace/);
  assert.partialDeepStrictEqual(await register(registry, "new", order("a")), { id: 101 });
  assert.equal(registry.parts.state.foreignSchemas.size, 99);
});

const legacyTexts = [
  {
    shape: "a group after a message",
    given: 'syntax = "proto2"; message M { message A {} optional group G = 1 {} optional int32 b = 2; }',
    stored: 'syntax = "proto2"; message M { optional group G = 1 {} optional int32 b = 2; message A {} }',
  },
  {
    shape: "a group in an extension",
    given: 'syntax = "proto2"; extend M { optional group G = 1 {} } message M { extensions 1 to 9; }',
    stored: 'syntax = "proto2"; message M { extensions 1 to 9; } extend M { optional group G = 1 {} }',
  },
  {
    shape: "a group in a serialized descriptor",
    // The first schema of this list.
    given: "IikKAU0SDwoBZxgBIAEoCjIELk0uRxIJCgFiGAIgASgFGgMKAUEaAwoBRw==",
    stored: 'syntax = "proto2"; message M { optional group G = 1 {} optional int32 b = 2; message A {} }',
  },
  {
    shape: "a serialized map before a nested message",
    given:
      "IkgKAU0SFAoBdBgBIAMoCzIJLk0uVEVudHJ5GigKBlRFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBGgMKAUdiBnByb3RvMw==",
    stored: 'syntax = "proto3"; message M { map<string, string> t = 1; message G {} }',
  },
  {
    shape: "a serialized edition with features",
    given: "Ig4KAU0SCQoBZxgBIAEoBUIFkgMCCAJiCGVkaXRpb25zcOgH",
    stored: 'edition = "2023"; message M { int32 g = 1; }',
  },
];

for (const { shape, given, stored } of legacyTexts)
  test(`a lookup finds the text that an earlier release stored for ${shape}, until the Protobuf schema is registered again`, async () => {
    for (const normalize of [false, true]) {
      await using registry = await openTestRegistry(new FakeSchemasTopic());
      const request = (schema: string): SchemaRequest => ({ schemaType: "PROTOBUF", schema, references: [] });
      const add = (schema: string) =>
        registry.change((parts) => registerSchema(parts, "s", request(schema), { normalize }));
      const lookUp = (schema: string) =>
        registry.change((parts) => ({
          records: [],
          result: lookUpSchema(parts, "s", request(schema), { normalize, isDeletedFound: false }).identified.id,
        }));
      await add(stored);
      assert.equal(await lookUp(given), 1);
      await assert.rejects(lookUp(stored.replace("= 1", "= 3")), /Schema not found/);
      assert.equal((await add(given)).id, 2);
      assert.deepEqual([await lookUp(given), await lookUp(stored)], [2, 1]);
    }
  });

function setImportMode(registry: RegistryService, isImporting: boolean) {
  const mode = isImporting ? "IMPORT" : "READWRITE";
  return registry.change(({ state }) => setMode(state, undefined, { mode, isForced: true }));
}

test("an import is refused if it would replace the last version that has an id, unless that is deleted", async () => {
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  await register(registry, "orders", order("a"));
  await setImportMode(registry, true);
  const other = { ...order("b"), id: 7, version: 1 };
  await assert.rejects(register(registry, "orders", other), /Version 1 of orders has the id 1/);
  await deleteAll(registry, "orders", false);
  assert.equal((await register(registry, "orders", other)).id, 7);
});

test("deleted versions stay deleted after compaction if a lower version was imported and deleted later", async () => {
  const topic = new FakeSchemasTopic();
  await using registry = await openTestRegistry(topic);
  for (const name of ["a", "b"]) await register(registry, "orders", order(name));
  await deleteAll(registry, "orders", false);
  await setImportMode(registry, true);
  await register(registry, "orders", { ...order("c"), id: 7, version: 1 });
  await deleteAll(registry, "orders", false);
  topic.compact();
  await using restarted = await openTestRegistry(topic);
  assert.equal(restarted.parts.state.version("orders", 2)?.isDeleted, true);
});

test("a schema that was imported with two ids can be imported again, and each subject finds its own id", async () => {
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  await setImportMode(registry, true);
  for (const [subject, id] of Object.entries({ a: 1, b: 2, c: 2 }))
    await register(registry, subject, { ...order(), id });
  await setImportMode(registry, false);
  const idIn = (subject: string) =>
    lookUpSchema(registry.parts, subject, order(), { normalize, isDeletedFound: false }).identified.id;
  assert.deepEqual(["a", "b", "c"].map(idIn), [1, 2, 2]);
  for (const isPermanent of [false, true]) await deleteAll(registry, "a", isPermanent);
  assert.equal(idIn("b"), 2);
});

test("an import does not give a deleted version another schema while a deleted schema refers to it", async () => {
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  await register(registry, "orders", order("a"));
  const references = [{ name: "Order", subject: "orders", version: 1 }];
  await register(registry, "lists", { ...order(), schema: '{"type":"array","items":"Order"}', references });
  for (const subject of ["lists", "orders"]) await deleteAll(registry, subject, false);
  await setImportMode(registry, true);
  await assert.rejects(register(registry, "orders", { ...order("b"), id: 7, version: 1 }), /id 2 refers to it/);
  assert.equal((await register(registry, "orders", { ...order("a"), id: 7, version: 1 })).id, 7);
});

test("a subject whose schema refers to its own version is only deleted if no other subject has that schema", async () => {
  await using registry = await openTestRegistry(new FakeSchemasTopic());
  await registry.change(({ state }) => setConfig(state, "orders", { level: "NONE" }));
  await register(registry, "orders", order("a"));
  const references = [{ name: "Order", subject: "orders", version: 1 }];
  const list = { ...order(), schema: '{"type":"array","items":"Order"}', references };
  for (const subject of ["orders", "lists"]) await register(registry, subject, list);
  await assert.rejects(deleteAll(registry, "orders", false), /lists version 1 refers to it/);
  for (const subject of ["lists", "orders"]) await deleteAll(registry, subject, false);
  await assert.rejects(deleteAll(registry, "orders", true), /lists version 1 refers to it/);
  for (const subject of ["lists", "orders"]) await deleteAll(registry, subject, true);
});

test("a schema that another registry has deleted and stored again survives the takeover, in every spelling of its key", async () => {
  const value = JSON.stringify({ subject: "a", version: 1, id: 1, schema: '"string"' });
  const legacy = '{"subject": "a", "version": 1, "magic": 1, "keytype": "SCHEMA"}';
  for (const key of [legacy, '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}']) {
    const topic = new FakeSchemasTopic();
    topic.add([{ key: legacy, value }, ...[null, value].map((each) => ({ key, value: each }))]);
    await using registry = await openTestRegistry(topic);
    await register(registry, "b", order("b"));
    assert.equal(registry.parts.state.version("a", 1)?.identified.id, 1);
    await deleteAll(registry, "a", false);
    await deleteAll(registry, "a", true);
    assert.equal(keysOf(topic).includes(legacy), false);
  }
});
