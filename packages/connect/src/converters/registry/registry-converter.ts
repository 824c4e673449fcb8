/** Keys and values whose schemas are in a schema registry, under the names that Confluent's converters use. */
import type { RecordOrigin, ValueType } from "@samsa/client";
import { loggerFromOptions } from "@samsa/client/internals";
import { resolveRegistryOptions as optionsOf, RegistryApi, type RegistryOptions } from "@samsa/registry/api";
import { schemaToAnnotatedType } from "@samsa/registry/types";
import {
  createRegistryValueType,
  decodeMessageIndexes,
  lastInvalidUtf8Text,
  readSchemaPrefix,
  SchemaStore,
  throwOnWireTypeMismatch,
} from "@samsa/registry/values";
import { parseLosslessJson } from "@samsa/values";
import type { Data } from "../../connector/index.ts";
import { memoize } from "../../connector/memoize.ts";
import type { Converter, ConverterContext } from "../converter.ts";
import { RegistrationQueue } from "../registration-queue.ts";
import { withCodecForms, withDeclaredFieldNames } from "./protobuf-names.ts";
import { createConversionLossCheck } from "./read-losses.ts";
import { registryValueReader } from "./read-values.ts";
import { registryRetryOptions } from "./registry-settings.ts";
import { registryTypeToConnectSchema, typeOfDecodedValues, withUnmarkedEntries } from "./registry-types.ts";
import { SchemaWriterCache, type SchemaWriterCacheOptions, withRegistryOutageAsError } from "./schema-writers.ts";

type SchemaSource = Parameters<typeof schemaToAnnotatedType>[0];
type Reader = (plain: unknown) => Data;

export class RegistryConverter implements Converter {
  readonly structs: NonNullable<Converter["structs"]>;
  readonly #part: RecordOrigin["part"];
  readonly #schemas: SchemaStore;
  readonly #values: ValueType<unknown>;
  readonly #writers: SchemaWriterCache;
  readonly #readers = new Map<string, Reader>();
  /** Whether the last decoded value has a Protobuf field that its schema lacks. */
  #hasUnknownField = false;

  constructor(
    options: Omit<SchemaWriterCacheOptions, "isKey" | "schemas" | "warn" | "registrations">,
    { isKey, world, registrations = new RegistrationQueue() }: ConverterContext,
  ) {
    const logger = loggerFromOptions({ logger: world.logger });
    const registry: RegistryOptions = { ...options.registry, world, logger };
    const { type, decimals } = options.format;
    this.structs = { hasSchema: true, sanitizesNames: type !== "JSON", dropsItemNames: type === "PROTOBUF", decimals };
    this.#part = isKey ? "key" : "value";
    this.#schemas = new SchemaStore(new RegistryApi(world, logger, optionsOf(registry)), world.clock);
    const onSkipped = (number: number, name: string | undefined): void => {
      throwOnWireTypeMismatch(number, name);
      this.#hasUnknownField = true;
    };
    this.#values = createRegistryValueType({ schemas: this.#schemas, reader: undefined, onSkipped }, undefined);
    const warn = (message: string): void => world.logger.warn(message);
    this.#writers = new SchemaWriterCache({ ...options, registry, registrations, isKey, warn, schemas: this.#schemas });
  }

  toBytes(topic: string, { schema, value }: Data): Buffer | null | Promise<Buffer> {
    return value === null || value === undefined ? null : this.#writers.write(topic, schema, value);
  }

  fromBytes(_: string, bytes: Buffer | null, header?: RecordOrigin["header"]): Data | Promise<Data> {
    if (bytes === null) return { value: null };
    const origin = header && { part: this.#part, header };
    const loading = this.#schemas.load(readSchemaPrefix(bytes, origin).key, registryRetryOptions);
    return loading === undefined
      ? this.#read(bytes, origin)
      : withRegistryOutageAsError(loading).then(() => this.#read(bytes, origin));
  }

  #read(bytes: Buffer, origin: RecordOrigin | undefined): Data {
    const { key, rest, data } = readSchemaPrefix(bytes, origin);
    const { source } = this.#schemas.get(key);
    this.#hasUnknownField = false;
    // The registry's own decoder rounds decimals to doubles.
    const plain = source.schemaType === "JSON" ? parseLosslessJson(data ?? rest) : this.#values.decode(bytes, origin);
    const isReplaced = source.schemaType !== "JSON" && lastInvalidUtf8Text() !== undefined;
    const message = source.schemaType === "PROTOBUF" ? decodeMessageIndexes(rest).indexes : undefined;
    const create = (): Reader => readerFor(source, message);
    const read = memoize(this.#readers, `${key} ${message ?? ""}`, create)(plain);
    const result = isReplaced
      ? { ...read, loss: "the bytes of strings that are not valid UTF-8, which become U+FFFD" }
      : read;
    if (!this.#hasUnknownField) return result;
    // Every record may have such a field, so it must not hide another loss.
    const other = result.loss === undefined ? "" : `, and without ${result.loss}`;
    return { ...result, loss: `the fields that their schema lacks${other}` };
  }
}

/** If Connect has no schema for a field, such as a union, the record has none, and `logical` has the types. */
function readerFor(source: SchemaSource, message: readonly number[] | undefined): Reader {
  const declared = schemaToAnnotatedType(source, message, { writtenDecimals: undefined });
  const written = declared.isRecursive ? withCodecForms(declared) : declared;
  const isOpen = source.schemaType === "JSON";
  // Converters write `type` everywhere. Other JSON Schemas describe documents, which must keep their properties.
  const schema = written.lacksTypeKeywords ? undefined : registryTypeToConnectSchema(written, true);
  const type = schema === undefined ? withUnmarkedEntries(written) : written;
  const keepsProperties = isOpen && schema === undefined;
  const read = registryValueReader(type, keepsProperties);
  const isTooLarge = source.schemaType === "PROTOBUF" && schema === undefined && !declared.isRecursive;
  const change = isTooLarge ? (plain: unknown) => withDeclaredFieldNames(type, read(plain)) : read;
  const described = schema === undefined ? { schema, logical: typeOfDecodedValues(type) } : { schema };
  const findLoss = createConversionLossCheck(
    type,
    isOpen,
    [source.schema, ...source.dependencies.values()],
    keepsProperties,
  );
  return (plain) => {
    const data = { ...described, value: change(plain) };
    const loss = findLoss?.(plain);
    return loss === undefined ? data : { ...data, loss };
  };
}
