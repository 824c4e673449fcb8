/** Python's client and Samsa's write and read the extremes of each type alike. Python builds its values from their text. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Registry } from "@samsa/registry";
import type { SchemaType } from "@samsa/registry/schemas";
import { generateSchemaText, schemaToAnnotatedType } from "@samsa/registry/types";
import {
  createConverter,
  createDecoder,
  createEncoder,
  createValuePrinter,
  type Type,
  throwIfUnconvertible,
  type Value,
} from "@samsa/values";
import { type BoundaryValueSet, boundaryValueSets } from "@samsa/values/testing";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { freePorts, type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";

let setup: NodeSetup;
let broker: RunningBroker;
let url: string;

before(async () => {
  const [port = 0] = await freePorts(1);
  setup = await setUpNode({ properties: { "samsa.registry.port": String(port) } });
  broker = await startBroker("samsa", setup);
  url = `http://127.0.0.1:${port}`;
});

after(async () => {
  await broker?.stop();
  removeSetup(setup);
});

/** The types that the format or Python's client lacks. */
const skipped: Readonly<Record<SchemaType, RegExp>> = {
  AVRO: /^c_(uint64|numeric|union|intmap|time\w*9)$/,
  JSON: /^c_(uint64|numeric|union|struct|\w*map|decimal\w*|date|time\w*|bytes|float32)$/,
  PROTOBUF: /^c_(lists|union|map)$/,
};

/** Python's years are 1 to 9999. JSON has no NaN, and Protobuf's lists have no null. */
function isPossible(format: SchemaType, type: Type, value: Value): boolean {
  if (type.kind === "date" || type.kind.startsWith("timestamp"))
    return /^(?!0000)\d{4}-/.test(createValuePrinter(type)(value));
  if (format === "JSON" && typeof value === "number") return Number.isFinite(value);
  return format !== "PROTOBUF" || type.kind !== "list" || !(value as Value[]).includes(null);
}

function withTexts(type: Type, value: Value): unknown {
  if (value === null) return null;
  if (type.kind === "list") return (value as Value[]).map((item) => withTexts(type.items, item));
  if (type.kind === "struct")
    return type.fields.map((field, at) => withTexts(field.type, (value as Value[])[at] ?? null));
  if (type.kind === "map")
    return Array.from(value as Map<Value, Value>, ([key, item]) => [String(key), withTexts(type.values, item)]);
  return createValuePrinter(type.kind === "float32" ? { kind: "float64" } : type)(value);
}

async function casesOf(registry: Registry, format: SchemaType, { name, type, values }: BoundaryValueSet) {
  const topic = `${format}_${name}`;
  const row: Type = { kind: "struct", fields: [{ name: "a", type }] };
  const schema = generateSchemaText(format, row, { dialect: "ksqldb", fullName: `${topic}.Row` });
  const method = format === "AVRO" ? "avro" : format === "JSON" ? "json" : "protobuf";
  const codec = await registry[method](`${topic}-value`, schema);
  const written = schemaToAnnotatedType({ schemaType: format, schema, references: [], dependencies: new Map() });
  return values
    .filter((value) => isPossible(format, type, value))
    .map((value) => {
      const bytes = Buffer.from(
        codec.encode(
          createEncoder(written)(throwIfUnconvertible(createConverter(row, written)([value]))),
        ) as Uint8Array,
      );
      const task = { format, topic, type, value: withTexts(type, value), bytes: bytes.toString("hex") };
      return { task, value, decode: createDecoder(written, row) };
    });
}

/** The hexadecimal digits of the schema's id. Python registers its own text of a Protobuf schema. */
const idDigits = 10;

for (const format of ["AVRO", "JSON", "PROTOBUF"] as const)
  test(`${format}: Python's client reads each extreme value, and writes it identically`, async () => {
    const registry = new Registry({ url });
    const cases = [];
    for (const row of boundaryValueSets)
      if (!skipped[format].test(row.name)) cases.push(...(await casesOf(registry, format, row)));
    const input = JSON.stringify(cases.map(({ task }) => task));
    const { stdout } = await run(paths.python, [join(import.meta.dirname, "../../clients/extremes.py"), url], {
      input,
    });
    const results = JSON.parse(stdout.toString()) as readonly { readonly bytes: string; readonly isRead: boolean }[];
    assert(results.length > 50);
    const reader = registry.value();
    for (const [index, { task, value, decode }] of cases.entries()) {
      const { bytes = "", isRead } = results[index] ?? {};
      const title = `${task.topic} ${JSON.stringify(task.value)}`;
      assert(isRead, title);
      // JSON has several texts for a value.
      if (format !== "JSON") assert.equal(bytes.slice(idDigits), task.bytes.slice(idDigits), title);
      const theirs = Buffer.from(bytes, "hex");
      await reader.prepare?.(theirs);
      assert.deepEqual(decode(reader.decode(theirs)), [value], title);
    }
  });
