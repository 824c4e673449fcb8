/** Protobuf schemas: their texts as Confluent's registry prints them, references, errors, and compiled schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type protobuf from "protobufjs";
import descriptors from "protobufjs/ext/descriptor.js";
import { findSchemaIncompatibilities, InvalidSchema, parseSchema } from "../index.ts";
import { stripJsonComments } from "../json-text.ts";
import { googleTypeSchemas } from "./google-types.ts";
import { messageTypeAtIndexes, messageTypeByName, type ProtobufSchema } from "./index.ts";

function parse(schema: string, dependencies: { readonly [name: string]: string } = {}) {
  return parseSchema({
    schemaType: "PROTOBUF",
    schema,
    references: Object.keys(dependencies).map((name) => ({ name, subject: name, version: 1 })),
    dependencies: new Map(Object.entries(dependencies)),
  });
}

const rulesOf = (reader: string, writer: string) =>
  findSchemaIncompatibilities(parse(reader), parse(writer)).map(({ rule, path }) => [rule, path]);

const everything = `
// A comment with a "quote
syntax = 'proto3'; /* and { another */ package shop;
import "google/protobuf/timestamp.proto"; import public "customer.proto";
option java_package = "shop.java"; option (note) = { text: "a; b" list: [1, 2] };
service Till { rpc Pay (stream Sale) returns (Sale) { option deprecated = true; } }
message Sale { message Line { string what = 1; } oneof how { bool cash = 7; string card = 8 [deprecated = true]; }
  reserved 20, 30 to 40; reserved "old"; repeated Line lines = 1; .shop.Customer who = 2 [deprecated = true, (x).y = -1.5];
  map < string , int64 > counts = 3; optional int32 message = 4; google.protobuf.Timestamp at = 5; State state = 6; }
enum State { option allow_alias = true; OPEN = 0; NEW = 0; CLOSED = -1; }`;

const customer = 'syntax = "proto3"; package shop; message Customer { int64 id = 1; }';

const printed = `syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";
import public "customer.proto";

option java_package = "shop.java";
option (note) = { text: "a; b" list: [1, 2] };

message Sale {
  reserved 20, 30 to 40;
  reserved "old";

  repeated Line lines = 1;
  .shop.Customer who = 2 [
    deprecated = true,
    (x).y = -1.5
  ];
  map<string, int64> counts = 3;
  optional int32 message = 4;
  google.protobuf.Timestamp at = 5;
  State state = 6;

  oneof how {
    bool cash = 7;
    string card = 8 [deprecated = true];
  }

  message Line {
    string what = 1;
  }
}
enum State {
  option allow_alias = true;
  OPEN = 0;
  NEW = 0;
  CLOSED = -1;
}

service Till {
  rpc Pay (stream Sale) returns (Sale) {
    option deprecated = true;
  }
}
`;

test("a Protobuf schema is printed as by Confluent's registry", () => {
  const schema = parse(everything, { "customer.proto": customer });
  assert.equal(schema.canonicalText, printed);
  assert.equal(parse(printed, { "customer.proto": customer }).canonicalText, printed);
  // The response of Confluent's registry.
  for (const [text, expected] of [
    [
      'syntax = "proto3"; package shop; import "customer.proto"; message Sale { Customer who = 1; int64 cents = 2; } message Refund { int64 cents = 1; }',
      'syntax = "proto3";\npackage shop;\n\nimport "customer.proto";\n\nmessage Sale {\n  Customer who = 1;\n  int64 cents = 2;\n}\nmessage Refund {\n  int64 cents = 1;\n}\n',
    ],
    [
      'syntax = "proto3"; import "customer.proto"; message Refund { message Reason { int32 code = 1; } int64 cents = 1; }',
      'syntax = "proto3";\n\nimport "customer.proto";\n\nmessage Refund {\n  int64 cents = 1;\n\n  message Reason {\n    int32 code = 1;\n  }\n}\n',
    ],
  ] as const)
    assert.equal(parse(text, { "customer.proto": customer }).canonicalText, expected);
});

test("normalizing a Protobuf schema sorts imports and options, and fully qualifies type names", () => {
  const start = 'syntax = "proto3"; package shop;';
  const a = parse(
    `${start} import "customer.proto"; import "b.proto"; option java_package = "x"; option go_package = "y";
    message Sale { Customer who = 1; Line line = 2; map<string, Line> more = 3; message Line {} } service S { rpc A (Sale) returns (Sale); }`,
    { "customer.proto": customer, "b.proto": "" },
  );
  const b = parse(
    `${start} import "b.proto"; import "customer.proto"; option go_package = "y"; option java_package = "x";
    message Sale { .shop.Customer who = 1; Sale.Line line = 2; map<string, shop.Sale.Line> more = 3; message Line {} } service S { rpc A (shop.Sale) returns (.shop.Sale); }`,
    { "customer.proto": customer, "b.proto": "" },
  );
  assert.notEqual(a.canonicalText, b.canonicalText);
  assert.equal(a.normalizedText(), b.normalizedText());
  assert.match(a.normalizedText(), /\n {2}\.shop\.Customer who = 1;\n {2}\.shop\.Sale\.Line line = 2;/);
});

test("an invalid Protobuf schema is reported with the location of the error", () => {
  const wrong: readonly (readonly [string, RegExp])[] = [
    ['syntax = "proto3";\nmessage Sale { int64 = 1; }', /line 2/],
    ['syntax = "proto3"; message Sale { Nothing a = 1; }', /Nothing.*Sale/],
    ['syntax = "proto3"; import "x.proto"; message Sale {}', /"x\.proto" is not among the references/],
    ['syntax = "proto3"; message Sale { int64 a = 1; int64 b = 1; }', /duplicate id 1/],
    ["bm90IGEgc2NoZW1h", /neither \.proto text nor a serialized file descriptor/],
  ];
  for (const [schema, message] of wrong)
    assert.throws(
      () => parse(schema),
      (error) => error instanceof InvalidSchema && message.test(error.message),
      String(message),
    );
});

test("a serialized Protobuf descriptor and its .proto text are the same schema", () => {
  const known = { "customer.proto": customer };
  const text = everything.replaceAll(/option \(note\).*\n/g, "\n").replace(", (x).y = -1.5", "");
  const schema = parse(parse(text, known).canonicalText, known);
  const compiled = schema.textAs?.("serialized") ?? "";
  const again = parse(compiled, known);
  assert.equal(again.textAs?.("serialized"), compiled);
  assert.deepEqual(findSchemaIncompatibilities(again, schema), []);
  assert.deepEqual(findSchemaIncompatibilities(schema, again), []);
  assert.match(again.canonicalText, /\n {2}map<string, int64> counts = 3;\n {2}optional int32 message = 4;/);
  assert.match(
    again.canonicalText,
    /\n {2}oneof how \{\n {4}bool cash = 7;\n {4}string card = 8 \[deprecated = true\];/,
  );
  assert.equal(schema.textAs?.("other"), undefined);
});

test("a proto2 schema round-trips through a serialized descriptor", () => {
  const text = `syntax = "proto2";

message Old {
  required int64 id = 1 [default = 5];
  optional string name = 2 [default = "a \\"b\\""];
  repeated int32 list = 3 [packed = true];
  optional State state = 4 [default = OPEN];

  extensions 100 to 200;

  enum State {
    OPEN = 0;
  }
}
`;
  const schema = parse(text);
  assert.equal(schema.canonicalText, text);
  assert.equal(
    parse(schema.textAs?.("serialized") ?? "").canonicalText,
    text.replace("State state", ".Old.State state"),
  );
});

test("an incompatible change in a referenced Protobuf message is detected through the field that uses it", () => {
  const sale = 'syntax = "proto3"; import "c.proto"; message Sale { shop.Customer who = 1; }';
  const before = parse(sale, { "c.proto": customer });
  const after = parse(sale, { "c.proto": customer.replace("int64", "string") });
  assert.deepEqual(
    findSchemaIncompatibilities(after, before).map(({ rule, path }) => [rule, path]),
    [["FIELD_SCALAR_KIND_CHANGED", "#/Customer/1"]],
  );
});

test("removing a Protobuf message is incompatible, and removing an enum value is compatible", () => {
  const start = 'syntax = "proto3"; enum E { A = 0; B = 1; } message One { E e = 1; }';
  assert.deepEqual(rulesOf(start, `${start} message Two {}`), [["MESSAGE_REMOVED", "#/Two"]]);
  assert.deepEqual(rulesOf(start.replace("B = 1;", ""), start), []);
});

test("the nesting depth of Protobuf messages is limited", () => {
  const deep = `${"message A { ".repeat(100)}${"}".repeat(100)}`;
  assert.throws(() => parse(`syntax = "proto3"; ${deep}`), InvalidSchema);
  const chain = Array.from({ length: 3000 }, (_, index) => `message M${index} { M${index + 1} next = 1; }`);
  const long = `syntax = "proto3"; ${chain.join("\n")} message M3000 {}`;
  assert.deepEqual(rulesOf(long, long), [["TOO_COMPLEX", ""]]);
});

const contact = (body: string, head = "") => `syntax = "proto3"; ${head} message Contact { ${body} }`;

test("moving several independent Protobuf fields into one oneof is incompatible", () => {
  const joined = contact("oneof way { string mail = 1; string phone = 2; }");
  for (const before of [
    "string mail = 1; oneof way { string phone = 2; }",
    "oneof a { string mail = 1; } oneof b { string phone = 2; }",
  ])
    assert.deepEqual(rulesOf(joined, contact(before)), [["MULTIPLE_FIELDS_MOVED_TO_ONEOF", "#/Contact/way"]]);
  assert.deepEqual(rulesOf(joined, contact("string mail = 1;")), []);
});

test("changing the Protobuf package is incompatible; making a message field repeated or inlining an import is not", () => {
  assert.deepEqual(rulesOf(contact("", "package a;"), contact("", "package b;")), [["PACKAGE_CHANGED", "#"]]);
  assert.deepEqual(rulesOf(contact("repeated Contact a = 1;"), contact("optional Contact a = 1;")), []);
  const before = parse(contact("shop.Customer who = 1;", 'import "c.proto";'), { "c.proto": customer });
  assert.deepEqual(
    findSchemaIncompatibilities(parse(contact("Customer who = 1;", "message Customer { int64 id = 1; }")), before),
    [],
  );
});

test("a new Protobuf schema with invalid field numbers is rejected", () => {
  for (const number of [0, 19_001, 600_000_000])
    assert.throws(() => parse(contact(`message In { bool a = ${number}; }`)), /In\.a has the number/);
});

test("a Protobuf schema can import the google/type files without references", () => {
  const files = Object.keys(googleTypeSchemas).map((name) => `import "google/type/${name}.proto";`);
  const body = "google.type.Money a = 1; google.type.Interval b = 2;";
  assert.match(parse(contact(body, files.join(""))).canonicalText, /google\.type\.Money a/);
});

test("Protobuf message indexes count map entry types at their position in the descriptor", () => {
  // message Order { map<string, string> tags = 1; message Line {…} message Note {…} }, as Python's client sends it.
  const compiled =
    "CgduLnByb3RvIpkBCgVPcmRlchIeCgR0YWdzGAEgAygLMhAuT3JkZXIuVGFnc0VudHJ5GisKCVRhZ3NFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBGh4KBExpbmUSCwoDc2t1GAEgASgJEgkKAW4YAiABKAUaIwoETm90ZRIMCgR0ZXh0GAEgASgJEg0KBXN0YXJzGAIgASgFYgZwcm90bzM=";
  const first = parse(compiled);
  const plain = parse(
    'syntax = "proto3"; message Order { map<string, string> tags = 1; message Line {} message Note {} }',
  );
  const served = (schema: typeof first) => schema.textAs?.("serialized") ?? "";
  for (const text of [first.canonicalText, first.normalizedText(), served(first)]) {
    const schema = parse(text) as ProtobufSchema;
    assert.equal(messageTypeAtIndexes(schema, [0, 1]).name, "Line");
    assert.equal(messageTypeAtIndexes(schema, [0]).fields.tags?.map, true);
    assert.deepEqual(
      [...findSchemaIncompatibilities(schema, plain), ...findSchemaIncompatibilities(plain, schema)],
      [],
    );
  }
  assert.equal(messageTypeAtIndexes(parse(served(plain)) as ProtobufSchema, [0, 0]).name, "Line");
  const ofJava = parse(first.canonicalText.replace("repeated TagsEntry", "repeated .Order.TagsEntry"));
  assert.deepEqual([...findSchemaIncompatibilities(ofJava, plain), ...findSchemaIncompatibilities(plain, ofJava)], []);
});

test("a stored Protobuf schema is parsed even if its messages exceed the size limit for new schemas", () => {
  // Statements count towards the limit, and these are quicker to parse than fields.
  const schema = contact(Array.from({ length: 5100 }, (_, index) => `reserved ${index + 1};`).join(""));
  const source = { schemaType: "PROTOBUF", schema, references: [], dependencies: new Map() } as const;
  assert.match(parseSchema(source, { isStored: true }).canonicalText, /reserved 5100/);
  assert.throws(() => parseSchema(source, { isStored: true, isLimited: true }), /may have at most 5000 fields/);
});

test("a Protobuf message with too many fields is rejected before it is parsed", () => {
  const fields = Array.from({ length: 5100 }, (_, index) => `bool f${index} = ${index + 1} [json_name = "}"]; // }\n`);
  for (const body of [fields.join(""), fields.map((field, index) => `oneof o${index} { ${field} }`).join("")])
    assert.throws(() => parse(contact(body)), /may have at most 5000 fields/);
  const symbols = Array.from({ length: 5100 }, (_, index) => `S${index} = ${index};`);
  assert.match(parse(contact(`enum E { ${symbols.join("")} }`)).canonicalText, /S5099 = 5099/);
});

const serializedOf = (schema: string) => parse(schema).textAs?.("serialized") ?? "";

test("a serialized descriptor of an edition keeps the features that decide presence and encoding", () => {
  const text = `edition = "2023"; option features.field_presence = IMPLICIT;
    message M { int32 a = 1; int32 b = 2 [features.field_presence = EXPLICIT]; M c = 3 [features.message_encoding = DELIMITED]; }`;
  const { a, b, c } = messageTypeAtIndexes(parse(serializedOf(text)) as ProtobufSchema, [0]).fields;
  assert.deepEqual([a?.hasPresence, b?.hasPresence, c?.delimited], [false, true, true]);
});

test("a nested Protobuf message keeps its index if a group follows it", () => {
  const text = 'syntax = "proto2"; message M { message A {} optional group G = 1 {} message B {} }';
  for (const each of [parse(text).canonicalText, parse(serializedOf(text)).canonicalText]) {
    const names = [0, 1, 2].map((index) => messageTypeAtIndexes(parse(each) as ProtobufSchema, [0, index]).name);
    assert.deepEqual(names, ["A", "G", "B"]);
  }
});

test("a group in an extension counts as a message in the indexes, and is not the default message", () => {
  const types = "extend M { optional group G = 1 { optional int32 x = 1; } } message B {}";
  const text = `syntax = "proto2"; ${types} message M { extensions 1 to 9; message N { ${types.replace("1", "2")} } }`;
  for (const each of [text, parse(text).canonicalText]) {
    const schema = parse(each) as ProtobufSchema;
    const names = [[0], [1], [2], [2, 0, 0], [2, 0, 1]].map((indexes) => messageTypeAtIndexes(schema, indexes).name);
    assert.deepEqual(names, ["G", "B", "M", "G", "B"]);
    assert.equal(messageTypeByName(schema, undefined).name, "B");
  }
});

test("a group in an extension of a serialized descriptor keeps its fields and its index", () => {
  // From protoc: message M { extensions 1 to 9; } extend M { optional group G = 1 { optional int32 x = 1; } } message B {}
  const schema = parse(
    "Cgd4LnByb3RvIgkKAU0qBAgBEAoiEQoBRxIMCgF4GAEgASgFUgF4IgMKAUI6FAoBZxICLk0YASABKAoyAi5HUgFn",
  ) as ProtobufSchema;
  assert.deepEqual(
    schema.messages.map(({ name }) => name),
    ["M", "G", "B"],
  );
  assert.equal(messageTypeAtIndexes(schema, [0]).fieldsById[1]?.resolvedType, messageTypeAtIndexes(schema, [1]));
  assert.ok(messageTypeAtIndexes(schema, [1]).fields.x);
});

test("a stored schema is readable if a group in an extension has a name in lower case", () => {
  const text = 'syntax = "proto2"; message M { extensions 1 to 9; } extend M { optional group g = 1 {} }';
  assert.equal(messageTypeAtIndexes(parse(text) as ProtobufSchema, [1]).name, "G");
});

test("an extension with a group stays in the section of extensions if no message follows it", () => {
  const text = 'syntax = "proto2"; message M { extensions 1 to 9; } extend M { optional group G = 1 {} }';
  assert.match(parse(text).canonicalText, /}\n\nextend M/);
});

test("the name of a Protobuf type means that of the innermost enclosing scope, as in protoc", () => {
  const cases = [
    ["message A { message B { enum S { X = 0; } } S s = 1; } enum S { Y = 0; }", [0], ".S"],
    ["package p; message A { message B { message S {} } map<int32, S> s = 1; } message S {}", [0], ".p.S"],
    ["message A { message B { S s = 1; } enum S { X = 0; } } enum S { Y = 0; }", [0, 0], ".A.S"],
    ["package p; message A { message B { S s = 1; } message C { message S {} } } message S {}", [0, 0], ".p.S"],
    // Only protobufjs accepts this schema.
    ["message A { S s = 1; } message B { message S {} }", [0], ".B.S"],
  ] as const;
  for (const [text, indexes, name] of cases) {
    const schema = parse(`syntax = "proto3"; ${text}`);
    for (const each of [schema, parse(schema.normalizedText()), parse(schema.textAs?.("serialized") ?? "")]) {
      const { s } = messageTypeAtIndexes(each as ProtobufSchema, indexes).fields;
      assert.equal(s?.resolvedType?.fullName, name, text);
    }
  }
});

test("a type of a Protobuf schema does not hide one that its reference uses", () => {
  const schema = parse('syntax = "proto3"; package a.b; import "d"; message M { D d = 1; } message S {}', {
    s: 'syntax = "proto3"; package a; message S {}',
    d: 'syntax = "proto3"; package a.b; import "s"; message D { S s = 1; }',
  });
  const { root } = messageTypeByName(schema as ProtobufSchema, "M");
  assert.equal(root.lookupType(".a.b.D").fields.s?.resolvedType?.fullName, ".a.S");
});

test("a field of a compiled Protobuf schema is no map if its type only has the name of a map's entry type", () => {
  const text = 'syntax = "proto3"; message M { map<string, int32> tags = 1; .TagsEntry s = 2; } message TagsEntry {}';
  const { s } = messageTypeByName(parse(parse(text).textAs?.("serialized") ?? "") as ProtobufSchema, "M").fields;
  assert.equal(s?.resolvedType?.fullName, ".TagsEntry");
});

test("extend and rpc name the type of the innermost enclosing scope, also if it is declared later", () => {
  const schema = parse(`syntax = "proto2"; package p;
    message A { message S { optional int32 own = 1; } }
    extend S { optional string note = 1; }
    message S { extensions 1 to 9; }`);
  const fieldsOf = (name: string) => Object.keys(messageTypeByName(schema as ProtobufSchema, name).fields);
  assert.deepEqual([fieldsOf("A.S"), fieldsOf("S")], [["own"], [".p.note"]]);
  const service = parse(
    'syntax = "proto3"; package p; import "s"; message S {} service X { rpc Get (S) returns (S); }',
    {
      s: 'syntax = "proto3"; message S {}',
    },
  );
  const compiled = Buffer.from(service.textAs?.("serialized") ?? "", "base64").toString();
  assert.equal(compiled.match(/\.p\.S/g)?.length, 2);
});

test("a Protobuf file sees the types of an indirect import only if that is public", () => {
  const cases = { "": ".a.S", public: ".a.b.S" };
  for (const [modifier, name] of Object.entries(cases)) {
    const references = {
      outer: 'syntax = "proto3"; package a; message S {}',
      inner: 'syntax = "proto3"; package a.b; message S {}',
      d: `syntax = "proto3"; import ${modifier} "inner";`,
    };
    const text = 'syntax = "proto3"; package a.b; import "outer"; import "d"; message M { S s = 1; }';
    for (const each of [text, parse(text, references).normalizedText()]) {
      const { s } = messageTypeByName(parse(each, references) as ProtobufSchema, "M").fields;
      assert.equal(s?.resolvedType?.fullName, name);
    }
  }
});

const compiledOf = (text: string, dependencies = {}) => parse(text, dependencies).textAs?.("serialized") ?? "";
const descriptorOf = (text: string, dependencies = {}) => {
  const { FileDescriptorProto } = descriptors as unknown as { FileDescriptorProto: protobuf.Type };
  return FileDescriptorProto.decode(Buffer.from(compiledOf(text, dependencies), "base64")).toJSON();
};

test("a compiled schema has the defaults of its text", () => {
  const defaults = [
    ["int64", "-9007199254740993"],
    ["uint64", "0xffffffffffffffff", "18446744073709551615"],
    ["sint64", "-010", "-8"],
    ["bytes", String.raw`"\000\377" "\\n"`, String.raw`\000\377\\n`],
    ["bytes", String.raw`"\1" '2"é'`, String.raw`\0012\"\303\251`],
    ["string", String.raw`"\303\251\u00e9\U0001f600\ud83d\ude00\x41\n" 'é\''`, "éé😀😀A\né'"],
    ["double", "-0.0"],
    ["double", "-inf"],
    ["float", "nan"],
  ];
  for (const [type, given, compiled = given] of defaults) {
    const field = `${type} a_b = 1 [deprecated = true, default = ${given}];`;
    const text = `message A { optional ${field} message B { oneof o { ${field} } } }`;
    const [outer] = descriptorOf(text).messageType;
    assert.deepEqual([outer.field[0].defaultValue, outer.nestedType[0].field[0].defaultValue], [compiled, compiled]);
  }
});

test("a compiled schema names map entries and groups as protoc does, and keeps public imports", () => {
  const text = `import "google/protobuf/empty.proto"; import public "customer.proto";
    message A { map<string, int32> tags_1 = 1; optional group MyGroup = 2 {} }`;
  const { messageType, dependency, publicDependency } = descriptorOf(text, { "customer.proto": customer });
  assert.deepEqual([messageType[0].field[0].typeName, messageType[0].field[1].name], [".A.Tags1Entry", "mygroup"]);
  assert.deepEqual([dependency[1], publicDependency], ["customer.proto", [1]]);
});

test("a compiled schema of an edition keeps the features of its file and its reserved names", () => {
  const text = `edition = "2023"; option features.field_presence = IMPLICIT;
    message A { reserved old; oneof my_next { A next = 1 [features.message_encoding = DELIMITED]; } }
    enum E { reserved Y; option features.enum_type = CLOSED; X = 0; }`;
  assert.equal(descriptorOf(text).messageType[0].field[0].type, "TYPE_MESSAGE");
  assert.equal(parse(compiledOf(text)).normalizedText(), parse(text).normalizedText());
  assert.equal(
    compiledOf(text.replace(/features.field_presence = IMPLICIT/, "features = { field_presence: IMPLICIT }")),
    compiledOf(text),
  );
});

test("comments end at the line ends of a schema that has only carriage returns", () => {
  const text = 'syntax = "proto3";\n// orders\nmessage Order { int32 id = 1; }\n';
  assert.equal(parse(text.replaceAll("\n", "\r")).canonicalText, parse(text).canonicalText);
  assert.equal(JSON.parse(stripJsonComments('// orders\r"int"\r')), "int");
});
