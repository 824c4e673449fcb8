/** Transforms and topics that keep copies from replacing the placeholder of an unchanged large value. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, KafkaError } from "@samsa/client";
import { supersededHeaderName } from "@samsa/values";
import { createTransformChain } from "../configuration/transform-chain.ts";
import type { Schema } from "../connector/index.ts";
import { dateSchema } from "../connector/logical-names.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { UnchangedValueChecker } from "./unchanged-values.ts";

const updateWith = (body: string, state: unknown = "draft"): ConnectRecord => ({
  ...{ topic: "posts", partition: 0, offset: 5, timestampMs: Date.UTC(2024, 1), headers: [] },
  key: { value: { id: 1 } },
  value: { value: { op: "u", source: {}, before: null, after: { id: 1, state, body } } },
});
const [partial, complete] = [updateWith("same"), updateWith("text")];
const superseded = { ...partial, headers: [{ key: supersededHeaderName, value: "true" }] };
const tombstone = { ...partial, value: { value: null } };

/** `chain`: such as `unwrap, Cast spec=id:string`. */
function check(chain: string, records: readonly ConnectRecord[], hasCustomTransform = false) {
  const steps = chain.split(", ");
  const settings = steps.flatMap((step, at) => `type=${step}`.split(" ").map((each) => `transforms.${at}.${each}`));
  const texts = Object.fromEntries([...settings, "predicates.p.type=RecordIsTombstone"].map((each) => each.split("=")));
  const requested = { transforms: Object.keys(steps), predicates: ["p"] };
  const { apply: transform, errors } = createTransformChain(requested, { written: texts, texts }, () => 0);
  assert.deepEqual(errors, []);
  const problems: string[] = [];
  const own = { "unavailable.value.placeholder": "same" };
  const checker = new UnchangedValueChecker({ own, transform, hasCustomTransform }, (text) => void problems.push(text));
  for (const record of records) checker.checkTransforms(record, transform(record));
  return { checker, transform, problems };
}

const unwrapWith = (mode: string): string => `unwrap delete.tombstone.handling.mode=${mode}`;

test("a task reports a superseded record if its transforms drop, rewrite or reroute deletions", () => {
  const unwraps = ["drop", "rewrite", "rewrite-with-tombstone"].map(unwrapWith);
  for (const chain of [...unwraps, "unwrap, Filter predicate=p", "TimestampRouter"]) {
    assert.match(check(chain, [superseded]).problems.join(), /may not pass the deletions on/, chain);
    assert.doesNotMatch(check(chain, [partial]).problems.join(), /deletions/, chain);
  }
});

test("a task reports nothing if its transforms keep placeholders and deletions", () => {
  const ofRows = ["ValueToKey fields=id", "MaskField fields=body", "ReplaceField exclude=body", "Cast spec=id:string"];
  const others = ["Filter predicate=p", "Filter", "Flatten", "ExtractField$Key field=id", "ExtractField field=after"];
  for (const chain of [...ofRows.map((step) => `unwrap, ${step}`), ...others, unwrapWith("rewrite-with-tombstone")])
    assert.deepEqual(check(chain, [tombstone, partial, superseded]).problems, [], chain);
});

test("unwrap passes a lone tombstone on after the task has checked a superseded record", () => {
  assert.notEqual(check("unwrap", [superseded]).transform(tombstone), undefined);
});

test("a task reports a placeholder that its transforms nest, or may give to another row", () => {
  for (const [chain, expected] of [
    ["unwrap, HoistField field=row", /not a column/],
    ["unwrap, ExtractField field=body", /not a column/],
    ["unwrap, ValueToKey fields=body, ReplaceField exclude=body", /not a column/],
    ["unwrap, ValueToKey fields=state", /outside the key/],
    ["unwrap route.by.field=state", /outside the key/],
  ] as const) {
    assert.match(check(chain, [partial]).problems.join(), expected, chain);
    assert.deepEqual(check(chain, [complete]).problems, [], chain);
  }
});

test("a task reports a key or topic from another column even if that is null", () => {
  for (const chain of ["unwrap, ValueToKey fields=state", "unwrap route.by.field=state"])
    assert.match(check(chain, [updateWith("same", null)]).problems.join(), /outside the key/, chain);
});

test("a task reports a key or topic from another column if the given key is not a struct", () => {
  for (const value of [1, "1", null]) {
    // The column equals the key only in the record with the placeholder.
    const records = [complete, updateWith("same", 1)].map((record) => ({ ...record, key: { value } }));
    for (const chain of [
      "unwrap, ValueToKey fields=state, ExtractField$Key field=state",
      "unwrap route.by.field=state",
    ])
      assert.match(check(chain, records).problems.join(), /outside the key/, chain);
    assert.deepEqual(check("unwrap, RegexRouter regex=posts replacement=routed", records).problems, []);
    assert.equal(check("unwrap, ValueToKey fields=id", records).problems.length, value === null ? 1 : 0);
  }
});

test("a task reports a key or topic that depends on the time, the offset or the operation", () => {
  const routers = ["HH", "a", "EEE", "MM", "yyyy"].map((format) => `TimestampRouter timestamp.format=${format}`);
  for (const chain of [
    ...routers,
    "InsertField$Key offset.field=at",
    "unwrap add.fields=op, ValueToKey fields=id,__op",
  ]) {
    assert.match(check(chain, [partial]).problems.join(), /outside the key/, chain);
    assert.deepEqual(check(chain, [complete]).problems, [], chain);
  }
});

test("a task reports transforms that can give two rows of a topic the same key", () => {
  const problemsOf = (step: string, state: unknown): string =>
    check(`unwrap, ${step}`, [{ ...updateWith("same", state), key: { value: { id: 1, state } } }]).problems.join();
  const lossy = ["ExtractField$Key field=id", "ValueToKey fields=id", "ReplaceField$Key exclude=state"];
  for (const state of ["7", 0, 2n ** 60n, false, null, Buffer.from("a")]) {
    for (const step of lossy) assert.match(problemsOf(step, state), /the same key/, step);
    for (const step of ["ValueToKey fields=state,id", "ReplaceField$Key renames=state:s", "Cast$Key spec=id:string"])
      assert.equal(problemsOf(step, state), "", step);
  }
  assert.match(problemsOf("MaskField$Key fields=state", 0), /the same key/);
  assert.match(problemsOf("Cast$Key spec=state:int32", "7"), /the same key/);
  assert.match(problemsOf("TimestampConverter$Key field=state target.type=Date", 0), /the same key/);
});

test("a task reports a converted date in the key only if it loses its day", () => {
  for (const day of ["2024-02-01Z", "2024-02-10Z", "2024-02-29"])
    for (const format of ["yyyy-MM-dd", "yyyy-MM"]) {
      const chain = `TimestampConverter$Key field=day target.type=Date format=${format}`;
      const { problems } = check(chain, [{ ...partial, key: { value: { day } } }]);
      assert.equal(problems.length, format === "yyyy-MM" ? 1 : 0, `${day} as ${format}`);
    }
});

test("a task reports a key that is rounded to its month, also for the first and the last day", () => {
  const schema: Schema = { type: "struct", fields: [{ ...dateSchema, field: "day" }] };
  const chain = "TimestampConverter$Key field=day target.type=string format=yyyy-MM";
  for (const day of [30, 31])
    assert.match(check(chain, [{ ...partial, key: { schema, value: { day } } }]).problems.join(), /the same key/);
});

test("a task reports transforms that join two topics, unless they add the table to the key", () => {
  for (const topic of ["posts", "pages"]) {
    const records = [complete, { ...complete, topic: "pages" }, { ...partial, topic }];
    assert.match(check("RegexRouter regex=.* replacement=posts", records).problems.join(), /the same key/);
    assert.deepEqual(check("route topic.regex=.* topic.replacement=all", records).problems, []);
  }
});

test("a sink task reports a placeholder in a key change, unless the record is superseded", () => {
  const problemsOf = (record: ConnectRecord, chain = "unwrap") =>
    check(chain, [{ ...record, headers: [...record.headers, { key: "__debezium.oldkey", value: { id: 2 } }] }])
      .problems;
  for (const chain of [unwrapWith("rewrite"), "Filter predicate=p"])
    assert.match(problemsOf(partial, chain).join(), /changed the primary key/, chain);
  assert.deepEqual(problemsOf(partial, "unwrap, ReplaceField exclude=body"), []);
  for (const record of [complete, superseded]) assert.deepEqual(problemsOf(record), []);
});

test("a task reports once that a custom transform gets placeholders", () => {
  assert.equal(check("unwrap", [partial, { ...partial, topic: "pages" }], true).problems.length, 1);
  assert.deepEqual(check("unwrap", [complete], true).problems, []);
});

test("a task reports the compacted topic that it reads or writes only if it gets a placeholder", async () => {
  for (const [record, topic, value, count] of [
    [partial, "posts", "compact", 1],
    [{ ...partial, offset: undefined }, "routed", "compact", 1],
    [partial, "posts", "delete", 0],
    [complete, "posts", "compact", 0],
  ] as const) {
    const configs = { describe: async () => [{ configs: [{ name: "cleanup.policy", value }] }] };
    const kafka = { admin: () => ({ configs }), cluster: { world: { clock: { monotonicMs: () => 0 } } } };
    const { checker, problems } = check("unwrap, RegexRouter regex=posts replacement=routed", [record]);
    await checker.checkCompaction(kafka as unknown as Kafka, topic);
    assert.equal(problems.length, count);
  }
});

test("a task repeats a failed lookup of a topic's settings after a pause, which is short for a new topic", async () => {
  for (const [code, pauseMs] of [
    ["REQUEST_TIMED_OUT", 60_000],
    ["UNKNOWN_TOPIC_OR_PARTITION", 1000],
  ] as const) {
    const { checker } = check("unwrap", [partial]);
    const lookupsMs: number[] = [];
    for (const nowMs of [0, pauseMs - 1, pauseMs]) {
      const describe = async () => {
        lookupsMs.push(nowMs);
        return [{ error: new KafkaError(code, "failed") }];
      };
      const cluster = { world: { clock: { monotonicMs: () => nowMs } } };
      await checker.checkCompaction({ admin: () => ({ configs: { describe } }), cluster } as unknown as Kafka, "posts");
    }
    assert.deepEqual(lookupsMs, [0, pauseMs]);
  }
});

test("an idle task repeats a failed lookup of a topic's settings, and reports only a compacted topic", async () => {
  for (const code of ["REQUEST_TIMED_OUT", "UNKNOWN_TOPIC_OR_PARTITION"] as const)
    for (const value of ["compact", "delete"]) {
      const { checker, problems } = check("unwrap", [partial]);
      const responses = [{ error: new KafkaError(code, "failed") }, { configs: [{ name: "cleanup.policy", value }] }];
      let lookups = 0;
      let nowMs = 0;
      const ended = new AbortController();
      const setTimer = (delayMs: number, callback: () => void) => {
        nowMs += delayMs;
        queueMicrotask(nowMs < 300_000 ? callback : () => ended.abort());
        return { cancel() {} };
      };
      const configs = { describe: async () => [responses[lookups++]] };
      const cluster = { world: { clock: { monotonicMs: () => nowMs, setTimer } } };
      const kafka = { admin: () => ({ configs }), cluster } as unknown as Kafka;
      await checker.checkCompaction(kafka, "posts");
      await checker.checkCompactionAtIntervals(kafka, ended.signal);
      assert.deepEqual([lookups, problems.length], [2, value === "compact" ? 1 : 0], `${code}, ${value}`);
    }
});

test("a task reports a key in a Protobuf wrapper only if a transform rounds it", () => {
  const logical = { kind: "struct", fields: [{ name: "at", type: { kind: "int64", encoding: "wrapper" } }] } as const;
  const records = [{ ...partial, key: { logical, value: { at: { value: 5 } } } }];
  assert.match(check("TimestampConverter$Key field=at target.type=Date", records).problems.join(), /the same key/);
  assert.deepEqual(check("Cast$Key spec=at:string", records).problems, []);
});
