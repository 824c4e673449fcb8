/** Clients that others made for Confluent's registry read what Samsa's client wrote, and the other way round. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { ValueType } from "@samsa/client";
import { Registry } from "@samsa/registry";
import type { SchemaType } from "@samsa/registry/schemas";
import { freePorts, type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";
import {
  confluentProgram,
  type Headers,
  kafkaJsProgram,
  pythonProgram,
  type RegistryProgram,
} from "./registry-programs.ts";

let setup: NodeSetup;
let broker: RunningBroker;
let url: string;
let registry: Registry;

before(async () => {
  const [port = 0] = await freePorts(1);
  setup = await setUpNode({ properties: { "samsa.registry.port": String(port) } });
  broker = await startBroker("samsa", setup);
  url = `http://127.0.0.1:${port}`;
  registry = new Registry({ url });
  await registry.avro("person", { type: "record", name: "people.Person", fields: [{ name: "city", type: "string" }] });
  await registry.json("customer", { $id: "customer.json", type: "object", properties: { city: { type: "string" } } });
});

after(async () => {
  await broker?.stop();
  removeSetup(setup);
});

/** A reference, a union, and a number beyond 2^53. */
const order = {
  type: "record",
  name: "Order",
  namespace: "shop",
  fields: [
    { name: "id", type: "long" },
    { name: "who", type: ["null", "people.Person"] },
    { name: "note", type: ["null", "string"], default: null },
  ],
};
const sale = `syntax = "proto3"; package shop; message Other {}
  message Sale { message Line { int64 unit_price = 1; } repeated Line lines = 1; }`;

interface Sample {
  readonly format: SchemaType;
  readonly value: object;
  readonly type: () => Promise<ValueType<object>>;
}

const samples: readonly Sample[] = [
  {
    format: "AVRO",
    value: { id: 9007199254740993n, who: { city: "Oslo" }, note: null },
    type: () =>
      registry.avro("orders-value", order, { references: [{ name: "people.Person", subject: "person", version: 1 }] }),
  },
  {
    format: "JSON",
    value: { who: { city: "Oslo" }, cents: 5 },
    type: () =>
      registry.json(
        "clicks-value",
        { type: "object", properties: { who: { $ref: "customer.json" }, cents: { type: "integer" } } },
        { references: [{ name: "customer.json", subject: "customer", version: 1 }] },
      ),
  },
  {
    format: "PROTOBUF",
    value: { lines: [{ unitPrice: 9007199254740993n }, { unitPrice: 5 }] },
    type: () => registry.protobuf("sales-value", sale, { message: "shop.Sale" }),
  },
];

/** Clients have 64 bits as numbers, bigints or texts, and objects of their own classes. */
function plain(value: unknown): unknown {
  const text = JSON.stringify(value, (name, each) => {
    if (name === "$typeName") return undefined;
    return ["bigint", "number"].includes(typeof each) ? String(each) : each;
  });
  return JSON.parse(text);
}

const programs: readonly ((url: string) => RegistryProgram)[] = [kafkaJsProgram, confluentProgram, pythonProgram];

for (const start of programs) {
  test(`${start.name.slice(2)}: this registry client and Samsa's read each other's records`, async () => {
    const program = start(url);
    for (const { format, value, type } of samples) {
      if (!program.formats.includes(format)) continue;
      const own = await type();
      const written = Buffer.from(own.encode(value) as Uint8Array);
      assert.deepEqual(plain(await program.read(written, format)), plain(value), `${program.name} reads ${format}`);
      const exact = start === kafkaJsProgram || start === confluentProgram ? bigLongs(value, format) : value;
      const theirs = await program.write(subjects[format], format, exact);
      for (const reader of [own, registry.value<object>()]) {
        await reader.prepare?.(theirs);
        assert.deepEqual(plain(reader.decode(theirs)), plain(value), `${program.name} writes ${format}`);
      }
    }
  });
}

test("Confluent's client and Samsa's also exchange schema ids in headers", async () => {
  const options = { inHeader: true, references: [{ name: "people.Person", subject: "person", version: 1 }] };
  const avro = await registry.avro<object>("orders-value", order, options);
  const protobuf = await registry.protobuf<object>("sales-value", sale, { inHeader: true, message: "shop.Sale" });
  for (const [type, { format, value }] of [
    [avro, samples[0] as Sample],
    [protobuf, samples[2] as Sample],
  ] as const) {
    const [own] = type.headers?.("value") ?? [];
    const ours: Headers = { __value_schema_id: Buffer.from(own?.value ?? []) };
    const read = await confluentProgram(url, ours).read(Buffer.from(type.encode(value) as Uint8Array), format);
    assert.deepEqual(plain(read), plain(value));
    const theirs: Headers = {};
    const written = await confluentProgram(url, theirs).write(subjects[format], format, bigLongs(value, format));
    const origin = { part: "value", header: (name: string) => theirs[name] } as const;
    await type.prepare?.(written, origin);
    assert.deepEqual(plain(type.decode(written, origin)), plain(value));
  }
});

const subjects = { AVRO: "orders-value", JSON: "clicks-value", PROTOBUF: "sales-value" } as const;

/** For clients that take nothing else for 64 bits. */
function bigLongs(value: object, format: SchemaType): object {
  if (format !== "PROTOBUF") return value;
  return {
    lines: (value as { lines: { unitPrice: number }[] }).lines.map((line) => ({ unitPrice: BigInt(line.unitPrice) })),
  };
}
