/** Keys and values whose schemas are in a schema registry, under the names that Confluent's converters use. */
import type { RecordOrigin, ValueType } from "@samsa/client";
import { loggerOf } from "@samsa/client/internals";
import { registrySettings as optionsOf, RegistryApi, type RegistryOptions } from "@samsa/registry/api";
import { shapeOf, UnsupportedShape } from "@samsa/registry/shapes";
import { decodeIndexes, registryValue, SchemaStore, schemaPlaceOf } from "@samsa/registry/values";
import type { Data, Schema } from "../../connector/index.ts";
import type { Converter, ConverterUse } from "../converter.ts";
import { readerOf, schemaOfShape } from "./read-values.ts";
import { patience } from "./registry-settings.ts";
import { available, SchemaWriters, type SchemaWritersOptions } from "./schema-writers.ts";

interface Reader {
  /** Undefined if Connect has no such type. */
  readonly schema: Schema | undefined;
  readonly change: (value: unknown) => unknown;
}

export class RegistryConverter implements Converter {
  readonly structs: NonNullable<Converter["structs"]>;
  readonly #part: RecordOrigin["part"];
  readonly #schemas: SchemaStore;
  readonly #values: ValueType<unknown>;
  readonly #writers: SchemaWriters;
  readonly #readers = new Map<string, Reader>();

  constructor(options: Omit<SchemaWritersOptions, "isKey" | "schemas">, { isKey, world }: ConverterUse) {
    const logger = loggerOf({ logger: world.logger });
    const registry: RegistryOptions = { ...options.registry, world, logger };
    this.structs = { hasSchema: true, decimals: options.format.rules.decimals === "NUMERIC" ? "number" : "bytes" };
    this.#part = isKey ? "key" : "value";
    this.#schemas = new SchemaStore(new RegistryApi(world, logger, optionsOf(registry, logger)), world.clock);
    this.#values = registryValue({ schemas: this.#schemas, reader: undefined }, undefined);
    this.#writers = new SchemaWriters({ ...options, registry, isKey, schemas: this.#schemas });
  }

  toBytes(topic: string, { schema, value }: Data): Buffer | null | Promise<Buffer> {
    return value === null || value === undefined ? null : this.#writers.write(topic, schema, value);
  }

  fromBytes(_: string, bytes: Buffer | null, header?: RecordOrigin["header"]): Data | Promise<Data> {
    if (bytes === null) return { value: null };
    const origin = header && { part: this.#part, header };
    const loading = this.#schemas.load(schemaPlaceOf(bytes, origin).key, patience);
    return loading === undefined ? this.#read(bytes, origin) : available(loading).then(() => this.#read(bytes, origin));
  }

  #read(bytes: Buffer, origin: RecordOrigin | undefined): Data {
    const value = this.#values.decode(bytes, origin);
    const { key, rest } = schemaPlaceOf(bytes, origin);
    const { source } = this.#schemas.get(key);
    const message = source.schemaType === "PROTOBUF" ? decodeIndexes(rest).indexes : undefined;
    const id = `${key} ${message ?? ""}`;
    const reader = this.#readers.get(id) ?? readerFor(source, message);
    this.#readers.set(id, reader);
    return { schema: reader.schema, value: reader.change(value) };
  }
}

function readerFor(source: Parameters<typeof shapeOf>[0], message: readonly number[] | undefined): Reader {
  try {
    const shape = shapeOf(source, message);
    return { schema: schemaOfShape(shape, false), change: readerOf(shape) };
  } catch (error) {
    // Such as a union of several types: the values come as they are.
    if (error instanceof UnsupportedShape) return { schema: undefined, change: (value) => value };
    throw error;
  }
}
