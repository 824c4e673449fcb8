/** Keys and values that the console decodes by their schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { createConsoleSchemaReader } from "./schema-reader.ts";

test("a value with a JSON Schema keeps all digits of its numbers when it is decoded and encoded again", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  registry.add("pay-value", '{"type":"object"}', { schemaType: "JSON" });
  const schemas = createConsoleSchemaReader({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const json = '{"id":9007199254740993,"amount":1.234567890123456789012,"price":12.30}';
  const bytes = await schemas.write("pay-value", json);
  await schemas.prepare(bytes);
  assert.equal(schemas.read(bytes)?.text, json);
});

test("the console warns of JSON that is both an Avro map and a named branch, in a new and in an edited value", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  registry.add("tags-value", '["string",{"type":"map","values":"string"}]');
  const schemas = createConsoleSchemaReader({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const warnings: string[] = [];
  for (const original of [undefined, await schemas.write("tags-value", '"a"')])
    await schemas.write("tags-value", '{"string":"b"}', original, (problem) => warnings.push(problem));
  assert.equal(warnings.filter((each) => each.includes("is read as a map")).length, 2);
});

test("the console's schema reader fails if the registry refuses the login, but not for a schema that the user may not read", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  const schemas = createConsoleSchemaReader({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const bytes = Buffer.of(0, 0, 0, 0, 1, 2);
  registry.intercept = () => [401, { error_code: 401, message: "Unauthorized" }];
  await assert.rejects(async () => schemas.prepare(bytes), /Unauthorized/);
  // A small 64-bit integer needs no registry.
  assert.equal(schemas.prepare(Buffer.of(0, 0, 0, 0, 0, 0, 0, 42)), undefined);
  registry.intercept = () => [403, { error_code: 40301, message: "Forbidden" }];
  await schemas.prepare(bytes);
  assert.equal(schemas.read(bytes), undefined);
});

test("a value edited in the console is encoded with its subject's latest schema without silent changes", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  const schemas = createConsoleSchemaReader({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const addProtobuf = (subject: string, messages: string) =>
    registry.add(subject, `syntax = "proto3"; package shop; ${messages}`, { schemaType: "PROTOBUF" });
  const writeEdited = async (subject: string, json: string, id: number, hex: string) => {
    const original = Buffer.concat([Buffer.of(0, 0, 0, 0, id), Buffer.from(hex, "hex")]);
    return (await schemas.write(subject, json, original)).toString("hex", 5);
  };
  const [created, cancelled] = ["message Created { string id = 1; }", "message Cancelled { string id = 1; }"];
  const events = addProtobuf("events-value", created + cancelled);

  await context.test(
    "an edited value keeps its Protobuf message type, even at another index in the latest schema",
    async () => {
      assert.equal(await writeEdited("events-value", '{"id":"b"}', events, "02020a0161"), "02020a0162");
      addProtobuf("events-value", cancelled + created);
      assert.equal(await writeEdited("events-value", '{"id":"b"}', events, "000a0161"), "02020a0162");
    },
  );

  await context.test(
    "an edited value whose Protobuf message type is not in the latest schema is refused, unless it was the first type",
    async () => {
      addProtobuf("others-value", "message Other { string id = 1; }");
      assert.equal(await writeEdited("others-value", '{"id":"b"}', events, "000a0161"), "000a0162");
      await assert.rejects(
        writeEdited("others-value", '{"id":"b"}', events, "02020a0161"),
        /no message shop.Cancelled/,
      );
    },
  );

  await context.test("the console refuses to edit a Protobuf value with fields that its schema lacks", async () => {
    await assert.rejects(writeEdited("events-value", '{"id":"b"}', events, "000a01611005"), /would be lost/);
    const id = addProtobuf("maps-value", "message M { string id = 1; map<string, string> m = 2; }");
    await assert.rejects(writeEdited("maps-value", '{"id":"b"}', id, "0012050a01611805"), /would be lost/);
  });

  await context.test("an edited value is refused if a Protobuf integer is larger than its field's type", async () => {
    const scalars = "int32 a = 2; uint32 b = 3; sint32 c = 4; bool d = 5; E e = 6;";
    const others = "repeated int32 f = 7; repeated bool g = 8; map<int32, bool> h = 9;";
    const id = addProtobuf("wide-value", `message M { string id = 1; ${scalars} ${others} } enum E { ZERO = 0; }`);
    const write = (hex: string) => writeEdited("wide-value", '{"id":"b"}', id, `00${hex}`);
    const wide = "8180808010";
    const fields = ["10", "18", "20", "30", "3a05", "4a0608"].map((start) => start + wide);
    for (const hex of [...fields, "10ffffffff0f", "2802", "420102"])
      await assert.rejects(write(hex), /too large for the type of its field/, hex);
    assert.equal(await write("10ffffffffffffffffff0118ffffffff0f20ffffffff0f280142020001"), "000a0162");
  });

  await context.test(
    "the console refuses a JSON edit that would turn the bytes branch of an Avro union into a string",
    async () => {
      const fields = [{ name: "a", type: ["string", "bytes"] }];
      const id = registry.add("unions-value", JSON.stringify({ type: "record", name: "R", fields }));
      assert.equal(await writeEdited("unions-value", '{"a":"b"}', id, "000261"), "000262");
      await assert.rejects(writeEdited("unions-value", '{"a": "YQ=="}', id, "020261"), /would change/);
    },
  );

  await context.test(
    "the console refuses to edit a record as JSON if that would change an empty google.protobuf.Value",
    async () => {
      const fields = "string id = 1; google.protobuf.Value v = 2; google.protobuf.Struct s = 3; double d = 4;";
      const id = addProtobuf("kinds-value", `import "google/protobuf/struct.proto"; message M { ${fields} }`);
      await assert.rejects(writeEdited("kinds-value", '{"id":"b","v":{}}', id, "001200"), /would change/);
      await assert.rejects(writeEdited("kinds-value", '{"id":"b"}', id, "001a070a050a01611200"), /would change/);
      const kept = "12022001210000000000000080";
      const json = '{"id":"b","v":{"boolValue":true},"d":-0}';
      assert.equal(await writeEdited("kinds-value", json, id, `00${kept}`), `000a0162${kept}`);
    },
  );

  await context.test(
    "the console refuses a JSON edit of a Protobuf Struct that would change the nesting of unedited entries",
    async () => {
      const messages = 'import "google/protobuf/struct.proto"; message S { google.protobuf.Struct s = 1; }';
      const id = addProtobuf("structs-value", messages);
      const write = (struct: string) =>
        writeEdited("structs-value", `{"s":${struct}}`, id, "000a0a0a080a016112031a0178");
      await assert.rejects(write('{"fields":{"a":{"stringValue":"x"},"b":"y"}}'), /field s.fields.a would move/);
      assert.equal(
        await write('{"fields":{"a":{"stringValue":"x"},"b":{"stringValue":"y"}}}'),
        await write('{"a":"x","b":"y"}'),
      );
    },
  );

  await context.test(
    "an edited value with a JSON Schema is refused if the original JSON has a duplicate key",
    async () => {
      const id = registry.add("twice-value", "{}", { schemaType: "JSON" });
      const hex = Buffer.from('{"a":1,"a":2}').toString("hex");
      await assert.rejects(writeEdited("twice-value", '{"a":2,"b":3}', id, hex), /a member twice/);
    },
  );

  const addAvro = (subject: string, type: unknown) =>
    registry.add(subject, JSON.stringify({ type: "record", name: "R", fields: [{ name: "a", type }] }));

  await context.test("digits for an Avro decimal are refused unless the original has them as bytes", async () => {
    const decimal = { type: "bytes", logicalType: "decimal", precision: 10, scale: 2 };
    const fields = [
      { name: "id", type: "string" },
      { name: "price", type: decimal },
    ];
    const id = registry.add("prices-value", JSON.stringify({ type: "record", name: "R", fields }));
    const edited = '{"id":"1234","price":"1234"}';
    await assert.rejects(writeEdited("prices-value", edited, id, "08313233340201"), /unscaled value/);
    assert.equal(await writeEdited("prices-value", edited, id, "026106d76df8"), "083132333406d76df8");
  });

  await context.test(
    "an unedited value is resent with the same bytes, and is re-encoded only if the target subject has other schemas",
    async () => {
      const id = addAvro("ids-key", "int");
      addAvro("ids-key", "long");
      const other = addAvro("doubles-key", "double");
      const original = Buffer.of(0, 0, 0, 0, id, 2);
      registry.intercept = ({ path }) =>
        path.includes("missing-key") ? [404, { error_code: 40401, message: "Subject not found" }] : undefined;
      for (const subject of ["ids-key", "missing-key"])
        assert.deepEqual(await schemas.write(subject, '{"a":1}', original), original);
      assert.equal((await schemas.write("doubles-key", '{"a":1}', original))[4], other);
      await assert.rejects(schemas.write("missing-key", '{"a":2}', original), /no schema missing-key/);
    },
  );

  await context.test(
    "an edited value with invalid UTF-8 is refused until the replacement character is removed",
    async () => {
      const proto2 = 'syntax = "proto2"; message M { optional string a = 1; }';
      const jsonHex = (hex: string) => `7b2261223a22${hex}227d`;
      const cases = [
        ["avro-value", addAvro("avro-value", "string"), "02e9", "06efbfbd"],
        ["proto2-value", registry.add("proto2-value", proto2, { schemaType: "PROTOBUF" }), "000a01e9", "000a03efbfbd"],
        ["json-value", registry.add("json-value", "{}", { schemaType: "JSON" }), jsonHex("e9"), jsonHex("efbfbd")],
      ] as const;
      for (const [subject, id, invalid, valid] of cases) {
        await assert.rejects(writeEdited(subject, '{"a": "\ufffd"}', id, invalid), /invalid UTF-8/);
        assert.match(await writeEdited(subject, '{"a":"é"}', id, invalid), /c3a9/);
        assert.equal(await writeEdited(subject, '{"a": "\ufffd"}', id, valid), valid);
      }
    },
  );

  await context.test(
    "an edited value is refused if the latest schema changes one of its fields between bytes and string",
    async () => {
      const bytes = addAvro("promoted-value", { type: "array", items: "bytes" });
      const string = addAvro("promoted-value", { type: "array", items: "string" });
      await assert.rejects(writeEdited("promoted-value", '{"a":["x","YQ=="]}', bytes, "02026100"), /field a .*base64/);
      assert.equal(await writeEdited("promoted-value", '{"a":["a"]}', bytes, "02026100"), "02026100");
      addAvro("binary-value", { type: "array", items: "bytes" });
      await assert.rejects(writeEdited("binary-value", '{"a":["abcd"]}', string, "02086162636400"), /field a .*base64/);
      assert.equal(await writeEdited("binary-value", '{"a":["YQ=="]}', bytes, "02026100"), "02026100");
      const message = addProtobuf("blobs-value", "message Blob { bytes a = 1; }");
      addProtobuf("blobs-value", "message Blob { string a = 1; }");
      await assert.rejects(writeEdited("blobs-value", '{"a": "YQ=="}', message, "000a0161"), /field a .*base64/);
    },
  );
});

test("the console refuses an edit that leaves a decimal or a time unchanged if the latest schema has another unit", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  const schemas = createConsoleSchemaReader({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const avro = (type: unknown) => JSON.stringify({ type: "record", name: "R", fields: [{ name: "a", type }] });
  const decimal = (scale: number) => avro(["null", { type: "bytes", logicalType: "decimal", precision: 9, scale }]);
  const times = (logicalType: string) => avro({ type: "map", values: ["double", { type: "long", logicalType }] });
  const json = (name: string) =>
    JSON.stringify({ type: "array", items: { type: ["integer", "string"], title: `io.debezium.time.${name}` } });
  const withoutPrecision = (scale: number) => avro({ type: "bytes", logicalType: "decimal", scale });
  const time = (name: string) => ({ type: "integer", title: `io.debezium.time.${name}` });
  const patterns = (name: string) => JSON.stringify({ patternProperties: { "^a": time(name), "^b": time("Date") } });
  const tuple = (...names: string[]) => JSON.stringify({ items: names.map(time) });
  const cases = [
    ["AVRO", decimal(2), decimal(4), '{"a":"BM4="}', '{"a":"AeB4"}'],
    ["AVRO", withoutPrecision(2), withoutPrecision(4), '{"a":"BM4="}', '{"a":"AeB4"}'],
    ["JSON", patterns("Time"), patterns("MicroTime"), '{"a":5,"b":5}', '{"a":5000,"b":5}'],
    ["JSON", tuple("Time", "MicroTime"), tuple("MicroTime", "MicroTime"), "[5,7]", "[5000,7]"],
    [
      "AVRO",
      times("timestamp-millis"),
      times("timestamp-micros"),
      '{"a":{"k":{"long":5}}}',
      '{"a":{"k":{"long":5000}}}',
    ],
    ["JSON", json("Timestamp"), json("MicroTimestamp"), '[0,5,"a"]', '[0,5000,"a"]'],
  ] as const;
  for (const [index, [schemaType, old, latest, shown, converted]] of cases.entries()) {
    const subject = `units${index}-value`;
    registry.add(subject, old, { schemaType });
    const original = await schemas.write(subject, shown);
    registry.add(subject, latest, { schemaType });
    await assert.rejects(schemas.write(subject, `${shown} `, original), /was in .* and is in .* in the latest schema/);
    await schemas.write(subject, converted, original);
  }
});
