/** Rows that get another key than before, in sources and in sinks, on a real node. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { type RunningNode, startNode } from "samsa";
import { readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { PluginRegistry } from "../configuration/plugins.ts";
import { noSecretProviders } from "../configuration/secrets.ts";
import type { Schema, SinkRecord, SourceOffset, SourcePartition } from "../connector/index.ts";
import { hasMergedTables, sinkRecordToRowChange } from "../connector/rows/row-change.ts";
import { builtInConnectors } from "../connectors/built-in.ts";
import { tableTopicsHaveRecords } from "../connectors/debezium/earlier-rows.ts";
import type { StringMap } from "../storage/configurations.ts";
import { keyFormatsConnectorName } from "../storage/notes.ts";
import { SourceOffsetStore } from "../storage/offsets.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { SinkKeyFormatChecker } from "./sink-keys.ts";
import { createTopicRouting, SourceKeyFormatChecker } from "./source-keys.ts";

let node: RunningNode;
let kafka: Kafka;
before(async () => {
  node = await startNode();
  kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "users" }]);
  const producer = kafka.producer();
  await producer.send("users", { key: '{"id":1}', value: "{}" });
  await producer.close();
});
after(async () => {
  await kafka.close();
  await node.stop();
});

async function configured(config: StringMap) {
  const plugins = new PluginRegistry(builtInConnectors("test"), "test");
  const world = createRealWorld({ logger: silentLogger });
  const configuration = await readConnectorConfiguration(
    { name: "a", ...config },
    { plugins, secrets: noSecretProviders, defaults: {}, world },
  );
  assert.deepEqual(configuration.errors, []);
  return configuration;
}

function chain(...steps: readonly StringMap[]): StringMap {
  const settings = steps.flatMap((step, at) =>
    Object.entries(step).map(([name, value]) => [`transforms.${at}.${name}`, value]),
  );
  return { transforms: steps.map((_, at) => at).join(), ...Object.fromEntries(settings) };
}

const keySchema: Schema = { type: "struct", fields: [{ type: "int32", field: "id" }] };

function event(op: string, table = "users", id = 1): ConnectRecord {
  const after = op === "d" ? null : { id, email: "ada@example.org", age: 36 };
  return {
    ...{ topic: "users", partition: 0, offset: 0, timestampMs: 0, headers: [] },
    key: { schema: keySchema, value: { id } },
    value: { value: op === "tombstone" ? null : { op, source: { schema: "public", table }, before: null, after } },
  };
}

/** Each call runs a new task. */
function connectors() {
  const offsets = new SourceOffsetStore();
  const offsetOf = (partition: SourcePartition) => offsets.get(keyFormatsConnectorName, partition);
  const store = (partition: SourcePartition, offset: SourceOffset | undefined) =>
    offsets.replay(JSON.stringify([keyFormatsConnectorName, partition]), offset && JSON.stringify(offset));
  const run = async (settings: StringMap, records: readonly ConnectRecord[]) => {
    const configuration = await configured({
      "connector.class": "postgresql",
      url: "postgres://a@127.0.0.1:1/a",
      ...settings,
    });
    const keys = new SourceKeyFormatChecker(kafka, configuration, {
      offsets,
      connectorName: settings.name ?? "a",
      hasConnector: (name) => name !== "deleted",
    });
    const written: ConnectRecord[] = [];
    for (const given of records) {
      const changed = keys.marked(given, configuration.transform(given)!);
      keys.add(given, changed, await configuration.converters.key.toBytes(changed.topic, changed.key));
      written.push(changed);
    }
    const problems: string[] = [];
    for (const { partition, offset } of await keys.take((problem) => problems.push(...problem.details)))
      store(partition, offset);
    return { routing: createTopicRouting(offsets, configuration), written, problems: problems.join() };
  };
  return {
    run,
    source: async (settings: StringMap, records = [event("c")]) => (await run(settings, records)).problems,
    async sink(settings: StringMap, records = [event("c")]): Promise<{ problems: string; tables: unknown[] }> {
      const configuration = await configured({
        "connector.class": "redis",
        url: "redis://127.0.0.1:1",
        topics: "users",
        ...settings,
      });
      const problems: string[] = [];
      const tables: unknown[] = [];
      const keys = new SinkKeyFormatChecker(
        configuration,
        { offsetOf, store },
        (problem) => problems.push(...problem.details),
        { formatSetting: "key.format" },
      );
      for (const record of records) {
        const bytes = Buffer.from(JSON.stringify(record.key.value));
        const given = { ...record, key: await configuration.converters.key.fromBytes("users", bytes) };
        tables.push(
          sinkRecordToRowChange(keys.add(given, configuration.transform(given)!, bytes) as SinkRecord, false)?.source
            ?.table,
        );
      }
      keys.written();
      return { problems: problems.join(), tables };
    },
  };
}

const json = { "key.converter": "json", "key.converter.schemas.enable": "false" };
const unwrap = { type: "unwrap" };
const byEmail = { type: "ValueToKey", fields: "email" };
const mask = (side: string, fields: string): StringMap => ({ type: `MaskField$${side}`, fields });
const forOthers = { predicates: "p", "predicates.p.type": "TopicNameMatches", "predicates.p.pattern": "orders" };
const changes: readonly (readonly [StringMap, StringMap, boolean])[] = [
  [{}, {}, false],
  [{}, json, false],
  [{}, chain(unwrap, mask("Value", "id")), false],
  [{}, { ...chain({ ...mask("Key", "id"), predicate: "p" }), ...forOthers }, false],
  [chain(unwrap, byEmail), chain(unwrap, mask("Value", "age"), byEmail), false],
  [{}, chain(mask("Key", "id")), true],
  [chain(mask("Key", "id")), {}, true],
  [chain(mask("Key", "id")), chain({ ...mask("Key", "id"), replacement: "7" }), true],
  [chain(unwrap, byEmail), chain(unwrap, mask("Value", "email"), byEmail), true],
];

test("sources and sinks warn once of duplicate rows if changed transforms alter the record key, and not otherwise", async () => {
  for (const [first, second, isChanged] of changes) {
    const { source, sink } = connectors();
    for (const run of [source, async (settings: StringMap) => (await sink(settings)).problems]) {
      await run(first);
      assert.match(await run(second), isChanged ? /may have rows twice/ : /^$/, JSON.stringify(second));
      assert.equal(await run(second), "");
    }
  }
});

test("a source warns of duplicate rows if a new key converter puts string keys in quotes", async () => {
  const { source } = connectors();
  const text = chain(unwrap, byEmail, { type: "ExtractField$Key", field: "email" });
  await source(text);
  assert.equal(await source({ ...text, "key.converter": "text" }), "");
  assert.match(await source({ ...text, ...json }), /may have rows twice/);
});

test("a source warns of duplicate rows if the id or the text of the key schema changes", async (test) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  test.after(() => registry.close());
  const avro = { "key.converter": "avro", "key.converter.schema.registry.url": `http://127.0.0.1:${port}` };
  for (const settings of [avro, { "key.converter": "json" }]) {
    const { source } = connectors();
    await source(settings);
    assert.equal(await source(settings), "");
    const renamed = { ...event("c"), key: { schema: { ...keySchema, name: "Other" }, value: { id: 1 } } };
    assert.match(
      await source(
        {
          ...settings,
          ...(settings === avro ? { "key.converter.key.subject.name.strategy": "RecordNameStrategy" } : {}),
        },
        [renamed],
      ),
      /may have rows twice/,
    );
  }
});

test("a source warns of duplicate rows if its key format differs from that of the last records in its topic", async () => {
  assert.equal(await connectors().source({}), "");
  assert.match(await connectors().source({ "key.converter": "json" }), /may have rows twice/);
});

test("a sink warns of duplicate rows if its key converter changes but its target stays the same", async () => {
  const { sink } = connectors();
  const text = { "key.converter": "bytes" };
  await sink({});
  assert.equal((await sink({ ...text, url: "redis://127.0.0.1:1/2" })).problems, "");
  assert.match((await sink(text, [event("tombstone")])).problems, /may have rows twice/);
  assert.match((await sink({ "key.converter": "text" })).problems, /may have rows twice/);
});

test("sources and sinks warn if a transform builds the key from a field that delete events lack", async () => {
  for (const [fields, expected] of [
    ["email", /deletions lack/],
    ["id", /^$/],
  ] as const) {
    const { source, sink } = connectors();
    const settings = chain(unwrap, { type: "ValueToKey", fields });
    await source(settings);
    await sink(settings);
    assert.match(await source(settings, [event("d")]), expected);
    assert.match((await sink(settings, [event("d")])).problems, expected);
  }
});

test("a sink applies a tombstone to the table of the preceding change event in the topic, also after a restart", async () => {
  const { sink } = connectors();
  await sink({}, [event("c", "Users 2")]);
  assert.deepEqual(await sink({}, [event("tombstone")]), { problems: "", tables: ["Users 2"] });
  assert.deepEqual(await sink({}, [event("d", "other"), event("tombstone")]), {
    problems: "",
    tables: ["other", "other"],
  });
  assert.match((await sink({}, [event("d", "other", 2), event("tombstone")])).problems, /has several tables/);
  assert.deepEqual((await sink(chain(unwrap), [event("c"), event("d")])).tables, [undefined, undefined]);
});

const routedTo = (topic: string): StringMap => chain({ type: "RegexRouter", regex: ".*", replacement: topic });
const from = (topic: string, op: string): ConnectRecord => ({ ...event(op), topic });
const isMerged = ({ written }: { readonly written: ConnectRecord[] }, format = "${topic}"): boolean =>
  hasMergedTables(sinkRecordToRowChange(written.at(-1) as SinkRecord, false)!, format);

test("a truncate record is marked as unsafe to apply if several tables write to its topic", async () => {
  const { run } = connectors();
  assert.equal(isMerged(await run({}, [event("c"), event("t")])), false);
  const second = await run(routedTo("users"), [from("shard", "c"), from("shard", "t")]);
  assert.equal(isMerged(second), true);
  assert.equal(isMerged(second, "${schema}.${table}"), false);
  assert.equal(isMerged(await run({}, [event("t")])), true);
  assert.equal(isMerged(await connectors().run(routedTo("users"), [from("a", "c"), from("b", "t")])), true);
});

test("a truncate record is marked as unsafe to apply if another existing connector writes to the same topic", async () => {
  const { run } = connectors();
  await run({ name: "deleted" }, [event("c")]);
  assert.equal(isMerged(await run({ name: "first" }, [event("c"), event("t")])), false);
  assert.equal(isMerged(await run({ name: "first" }, [event("t")])), false);
  assert.equal(isMerged(await run({ name: "second" }, [event("t")])), true);
});

test("a truncate record is marked as unsafe to apply if its topic also has the same table from another shard", async () => {
  const { run } = connectors();
  await run(routedTo("users"), [from("east.public.users", "c")]);
  assert.equal(isMerged(await run(routedTo("users"), [from("west.public.users", "t")]), "${schema}.${table}"), true);
});

test("a truncate record can be applied to an empty topic, even if another table was routed to that topic earlier", async () => {
  const { run } = connectors();
  await run(routedTo("empty"), [from("a", "c")]);
  await run(routedTo("empty"), [from("b", "c")]);
  assert.equal(isMerged(await run(routedTo("empty"), [from("b", "t")])), false);
});

test("tableTopicsHaveRecords finds a table's earlier records in the topic to which a transform has routed them", async () => {
  const { routing } = await connectors().run(routedTo("users"), [from("a", "r")]);
  const context = { kafka, ...routing };
  assert.equal(await tableTopicsHaveRecords(context, "a"), true);
  assert.equal(await tableTopicsHaveRecords(context, "b"), false);
});

test("a source does not compare a table's key schema with the keys of other tables that are routed to its topic", async () => {
  const { source } = connectors();
  const settings = { "key.converter": "json", ...chain({ type: "RegexRouter", regex: ".*", replacement: "users" }) };
  const from = (topic: string) => [
    { ...event("c"), topic, key: { schema: { ...keySchema, name: topic }, value: { id: 1 } } },
  ];
  assert.match(await source(settings, from("shop.east.users")), /rows twice/);
  assert.equal(await source(settings, from("shop.west.users")), "");
  assert.match(await source(settings, from("renamed.west.users")), /rows twice/);
});

test("a MongoDB source warns of duplicate rows if it writes rows to a topic that Debezium has written", async () => {
  const mongodb = { "connector.class": "mongodb", url: "mongodb://127.0.0.1:1/a" };
  assert.match(await connectors().source({ ...mongodb, "document.format": "row" }), /may have rows twice/);
  assert.equal(await connectors().source({ ...mongodb, "document.format": "string" }), "");
  await using producer = kafka.producer();
  await producer.send("typed", { key: '{"id":1}', value: "{}", headers: { "samsa.types": "{}" } });
  assert.equal(await connectors().source({ ...mongodb, "document.format": "row" }, [from("typed", "c")]), "");
});

test("sinks whose URLs list several hosts have key formats of their own, which a new password keeps", async () => {
  const { sink } = connectors();
  const to = (database: string, password = "a"): StringMap => ({
    "connector.class": "mongodb-sink",
    url: `mongodb://app:${password}@127.0.0.1:1,127.0.0.1:2/${database}`,
  });
  await sink(to("a"));
  assert.equal((await sink({ ...to("b"), "key.converter": "bytes" })).problems, "");
  assert.match((await sink({ ...to("a", "new"), "key.converter": "bytes" })).problems, /may have rows twice/);
});

test("one of two sink tasks that begin together reports it if only one of them gets keys in quotes", async () => {
  const redis = { "connector.class": "redis", url: "redis://127.0.0.1:1", topics: "users" };
  const configuration = await configured({ ...redis, "decode.keys": "true" });
  for (const other of ['"a"', "b"]) {
    const [written, problems]: [SourceOffset[], string[]] = [[], []];
    const storage = {
      offsetOf: () => written[1],
      store: (partition: SourcePartition, offset: SourceOffset) =>
        void ("quotesOf" in partition && written.push(offset)),
    };
    const ended = new AbortController();
    const checks = ["a", other].map((value) => {
      const keys = new SinkKeyFormatChecker(configuration, storage, (problem) => problems.push(...problem.details), {
        formatSetting: "key.format",
      });
      const record = { ...event("c"), key: { value } };
      keys.add(record, record, Buffer.from(value));
      return keys.checkAtIntervals(kafka.cluster.world.clock, ended.signal);
    });
    ended.abort();
    await Promise.all(checks);
    assert.equal(problems.length, other === "b" ? 0 : 1, other);
  }
});

test("a row sink keeps the quotes in a key that its converter has decoded", async () => {
  const configuration = await configured({ "connector.class": "redis", url: "redis://127.0.0.1:1", topics: "users" });
  const keys = new SinkKeyFormatChecker(configuration, { offsetOf: () => undefined, store() {} }, assert.ifError, {
    formatSetting: "key.format",
  });
  const keyOf = (record: ConnectRecord) => sinkRecordToRowChange(record as SinkRecord, true)?.key?.get("key")?.value;
  for (const op of ["c", "tombstone"]) {
    const record = { ...event(op), key: { value: '"Oslo"' } };
    for (const [bytes, expected] of [
      ['"Oslo"', "Oslo"],
      [JSON.stringify('"Oslo"'), '"Oslo"'],
      ['\0\0\0\0\x01\x0c"Oslo"', '"Oslo"'],
    ] as const) {
      assert.equal(keyOf(keys.add(record, record, Buffer.from(bytes))), expected);
      assert.equal(keyOf(keys.add(record, record, Buffer.from(bytes), true)), expected);
    }
  }
});

test("a row sink reports a topic with keys that lose their quotes and keys without any, also after a restart", async () => {
  const keyed = (...keys: unknown[]) => keys.map((value) => ({ ...event("c"), key: { value } }));
  const decoding = { "decode.keys": "true" };
  assert.match((await connectors().sink(decoding, keyed("7", 7))).problems, /in quotes/);
  assert.equal((await connectors().sink({ "decode.keys": "false" }, keyed("7", 7))).problems, "");
  assert.equal((await connectors().sink({ ...decoding, ...json }, keyed("a", '"a"'))).problems, "");
  const { sink } = connectors();
  assert.equal((await sink(decoding, keyed("7", '"7"'))).problems, "");
  assert.match((await sink(decoding, keyed(7))).problems, /in quotes/);
  assert.equal((await sink(decoding, keyed(7, 8))).problems, "");
});

test("the MongoDB sink gives a tombstone the key type of source.columns if the source has no schemas, like MariaDB", async () => {
  const configuration = await configured({
    "connector.class": "mongodb-sink",
    url: "mongodb://127.0.0.1:1/a",
    topics: "users",
  });
  const keys = new SinkKeyFormatChecker(configuration, { offsetOf: () => undefined, store() {} }, assert.ifError, {
    formatSetting: "collection.format",
    usesKeyTypes: true,
  });
  const row = { id: "2026-01-02Z" };
  const source = { db: "shop", table: "users", columns: "date" };
  for (const value of [{ after: row, source, op: "c" }, null, { before: row, source, op: "d" }, null]) {
    const record = { ...event("c"), key: { value: row }, value: { value } };
    const change = sinkRecordToRowChange(keys.add(record, record, Buffer.from("a")) as SinkRecord, true);
    assert.equal(change?.key?.get("id")?.type?.kind, "date");
  }
});
