/** Clients of schema registries that others made, behind one interface: values into bytes and back. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { SchemaType } from "@samsa/registry/schemas";
import { paths } from "../install.ts";
import { run } from "../processes.ts";

export interface RegistryProgram {
  readonly name: string;
  readonly formats: readonly SchemaType[];
  /** With the newest schema of the subject. */
  write(subject: string, format: SchemaType, value: object): Promise<Buffer>;
  /** 64-bit numbers may be numbers, bigints or texts. */
  read(bytes: Buffer, format: SchemaType): Promise<unknown>;
}

const require = createRequire(join(paths.registryClients, "node_modules", "x.js"));

/** 64 bits as bigints, for clients that take a type for it. */
function exactLong(): object {
  const { types } = require("avsc");
  return types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer(value: bigint) {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64LE(value);
      return bytes;
    },
    fromJSON: BigInt,
    toJSON: String,
    isValid: (value: unknown) => typeof value === "bigint",
    compare: (a: bigint, b: bigint) => (a === b ? 0 : a < b ? -1 : 1),
  });
}

/** Its Protobuf has no message indexes, which no other client reads. */
export function kafkaJsProgram(url: string): RegistryProgram {
  const { SchemaRegistry } = require("@kafkajs/confluent-schema-registry");
  const registry = new SchemaRegistry({ host: url }, { AVRO: { registry: { long: exactLong() } } });
  return {
    name: "@kafkajs/confluent-schema-registry",
    formats: ["AVRO", "JSON"],
    async write(subject, _format, value) {
      return registry.encode(await registry.getLatestSchemaId(subject), value);
    },
    read: (bytes) => registry.decode(bytes),
  };
}

/** Headers of records by their names. With them the schema is named there, by its GUID. */
export type Headers = { [name: string]: Buffer };

export function confluentProgram(url: string, headers?: Headers): RegistryProgram {
  const library = require("@confluentinc/schemaregistry");
  const client = new library.SchemaRegistryClient({ baseURLs: [url] });
  const value = library.SerdeType.VALUE;
  const { HeaderSchemaIdSerializer, PrefixSchemaIdSerializer } = library;
  const schemaIdSerializer = headers === undefined ? PrefixSchemaIdSerializer : HeaderSchemaIdSerializer;
  const latest = { autoRegisterSchemas: false, useLatestVersion: true, schemaIdSerializer };
  const ofLongs = exactLong();
  // A registry of types of its own would not go together with references.
  const long = { typeHook: (schema: unknown) => (schema === "long" ? ofLongs : undefined) };
  const { create, createFileRegistry, createMutableRegistry, fromBinary } = require("@bufbuild/protobuf");
  const { FileDescriptorProtoSchema } = require("@bufbuild/protobuf/wkt");
  return {
    name: "@confluentinc/schemaregistry",
    formats: ["AVRO", "JSON", "PROTOBUF"],
    async write(subject, format, given) {
      const topic = subject.replace(/-value$/, "");
      if (format === "AVRO")
        return new library.AvroSerializer(client, value, { ...latest, ...long }).serialize(topic, given, headers);
      if (format === "JSON") return new library.JsonSerializer(client, value, latest).serialize(topic, given, headers);
      const { schema } = await client.getLatestSchemaMetadata(subject, "serialized");
      const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(schema, "base64"));
      const sale = createFileRegistry(file, () => undefined).getMessage("shop.Sale");
      const serializer = new library.ProtobufSerializer(client, value, {
        ...latest,
        registry: createMutableRegistry(sale),
      });
      return serializer.serialize(topic, create(sale, given), headers);
    },
    async read(bytes, format) {
      if (format === "AVRO")
        return new library.AvroDeserializer(client, value, long).deserialize("any", bytes, headers);
      if (format === "JSON") return new library.JsonDeserializer(client, value, {}).deserialize("any", bytes, headers);
      return new library.ProtobufDeserializer(client, value, {}).deserialize("any", bytes, headers);
    },
  };
}

export function pythonProgram(url: string): RegistryProgram {
  const program = join(import.meta.dirname, "../../clients/schemas.py");
  const call = async (task: object) => {
    const input = JSON.stringify([task], (_name, each) => (typeof each === "bigint" ? String(each) : each));
    const { stdout } = await run(paths.python, [program, url], { input });
    return JSON.parse(stdout.toString())[0];
  };
  return {
    name: "confluent-kafka",
    formats: ["AVRO", "JSON", "PROTOBUF"],
    write: async (subject, format, value) => Buffer.from(await call({ write: subject, format, value }), "hex"),
    read: (bytes, format) => call({ read: bytes.toString("hex"), format }),
  };
}
