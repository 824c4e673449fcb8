/** The header `samsa.types`: sources add it where a format would lose a type, and sinks get its types with the values. */
import type { RecordOrigin } from "@samsa/client";
import { BoundedMap } from "@samsa/env";
import { sanitizeName } from "@samsa/registry/types";
import {
  debeziumEnvelopeType,
  defaultUnavailablePlaceholder,
  isNestedType,
  isPlainObject,
  printType,
  printTypesHeader,
  type RecordTypes,
  rowTypeOfEnvelope,
  type Type,
  TypesHeaderReader,
  typeOfConnectLogicalName,
  typesHeaderName,
} from "@samsa/values";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { publishesDefinitions, repairsTables } from "../configuration/copy-profile.ts";
import type { Data, Schema } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { rowFieldsOf } from "../connector/rows/comparable.ts";
import { formerNamesOfField } from "../connector/rows/former-names.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { encodedTypeOfConnectSchema } from "../connector/values/types.ts";
import { type Converter, plainConverter } from "../converters/index.ts";
import { printMissingValue } from "../converters/json-text.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { decodeKeyColumns, readWindowedKey } from "./key-columns.ts";

interface WrittenHeader {
  readonly key: string;
  readonly value: Buffer;
}

/** A router can send the records of one schema to any number of topics. */
const topicsMax = 1000;
const noSchema: Schema = { type: "string" };

/** Returns undefined if the source writes no such header. */
export function createTypesHeaderCache(configuration: ConnectorConfiguration): TypesHeaderCache | undefined {
  return hasTypesHeader(configuration) ? new TypesHeaderCache(configuration) : undefined;
}

const hasTypesHeader = ({ framework, written, plugin }: ConnectorConfiguration): boolean =>
  framework["types.header"] ?? written["connector.class"] === plugin.name;

/** Whether each record has the header, and the source can take a snapshot when former names do not suffice. */
export function writesFormerNames(configuration: ConnectorConfiguration): boolean {
  const { converters, written } = configuration;
  const hasHeader = hasTypesHeader(configuration) && converters.value.structs?.hasSchema === false;
  return hasHeader && publishesDefinitions(written) && repairsTables(configuration);
}

/** Computes the header once for each topic and pair of schemas. */
export class TypesHeaderCache {
  readonly #converters: ConnectorConfiguration["converters"];
  readonly #placeholder: string | undefined;
  readonly #headers = new WeakMap<Schema, WeakMap<Schema, Map<string, WrittenHeader | null>>>();

  constructor({ converters, own }: Pick<ConnectorConfiguration, "converters" | "own">) {
    const placeholder = own["unavailable.value.placeholder"];
    this.#converters = converters;
    this.#placeholder =
      typeof placeholder === "string" && placeholder !== defaultUnavailablePlaceholder ? placeholder : undefined;
  }

  /** Returns undefined if the formats lose no type, and readers need not learn a custom placeholder. */
  of({ topic, key, value }: Pick<ConnectRecord, "topic" | "key" | "value">): WrittenHeader | undefined {
    const keySchema = structSchemaOf(key);
    const valueSchema = structSchemaOf(value);
    if (keySchema === noSchema && valueSchema === noSchema) return undefined;
    const byKey = memoize(this.#headers, valueSchema, () => new WeakMap());
    const byTopic = memoize(byKey, keySchema, () => new BoundedMap(topicsMax));
    return memoize(byTopic, topic, () => this.#header(topic, keySchema, valueSchema)) ?? undefined;
  }

  #header(topic: string, keySchema: Schema, valueSchema: Schema): WrittenHeader | null {
    const key = writtenType(keySchema, this.#converters.key);
    const value = writtenType(valueSchema, this.#converters.value);
    if (key?.isLost !== true && value?.isLost !== true && this.#placeholder === undefined) return null;
    const row = value && rowTypeOfEnvelope(value.type);
    const envelope = row === undefined ? undefined : "debezium";
    const fields = row === undefined ? [] : rowFieldsOf(valueSchema);
    const decimals = this.#converters.value.structs?.decimals === "bytes" ? "BASE64" : "NUMERIC";
    const filled = fields.flatMap((field) => {
      const json = printMissingValue(field, decimals);
      return json === undefined ? [] : [[field.field, json] as const];
    });
    const renamed = fields
      .map((field) => [field.field, formerNamesOfField(field)] as const)
      .filter(([, names]) => names.length > 0);
    const types = {
      topic,
      envelope,
      key: key?.type,
      value: row ?? value?.type,
      placeholder: this.#placeholder,
      formerNames: renamed.length > 0 ? new Map(renamed) : undefined,
      missingValues: filled.length > 0 ? new Map(filled) : undefined,
    } as const;
    return { key: typesHeaderName, value: Buffer.from(printTypesHeader(types)) };
  }
}

/** Other values are not written as JSON by all converters, so a type would not describe their bytes. */
function structSchemaOf({ schema, logical, value }: Data): Schema {
  if (value === null || value === undefined) return noSchema;
  if (schema !== undefined) return schema.type === "struct" ? schema : noSchema;
  return logical?.kind === "struct" ? memoize(schemasOfTypes, logical, () => ({ type: "struct", logical })) : noSchema;
}

const schemasOfTypes = new WeakMap<Type, Schema>();

function writtenType(schema: Schema, { structs }: Converter): { type: Type; isLost: boolean } | undefined {
  if (schema === noSchema || structs === undefined) return undefined;
  const { decimals, hasSchema, dropsItemNames } = structs;
  const type = encodedTypeOfConnectSchema(schema, { decimals });
  if (!hasSchema) return { type, isLost: !isTextOnly(schema) };
  if (dropsItemNames && hasLogicalItems(schema)) return { type, isLost: true };
  return {
    type,
    isLost: printType(type) !== printType(encodedTypeOfConnectSchema(schema, { decimals, ignoresLogical: true })),
  };
}

/** Whether the schema has a list whose items have their type only by their name, such as Debezium's dates. */
function hasLogicalItems({ items, values, fields = [] }: Schema): boolean {
  if (typeOfConnectLogicalName(items?.name) !== undefined) return true;
  return [items, values, ...fields].some((member) => member !== undefined && hasLogicalItems(member));
}

/** Such as the rows of a CSV file. */
function isTextOnly({ type, name, logical, fields = [] }: Schema): boolean {
  if (logical !== undefined) return false;
  return type === "struct" ? fields.every(isTextOnly) : type === "string" && name === undefined;
}

interface DeclaredTypes {
  readonly key: DeclaredType | undefined;
  readonly value: DeclaredType | undefined;
}

/** Adds the types of a record's header to its key and value. */
export class DeclaredTypesReader {
  readonly #reader = new TypesHeaderReader();
  readonly #declared = new WeakMap<RecordTypes, DeclaredTypes>();

  /** Like `converter.fromBytes`, but also for the windowed keys of SQL results. */
  readKey(
    converter: Converter,
    topic: string,
    bytes: Buffer | null,
    header: RecordOrigin["header"],
  ): Data | Promise<Data> {
    const isParsed = converter.structs !== undefined && converter !== plainConverter;
    const types = isParsed ? this.#reader.read(header(typesHeaderName), topic) : undefined;
    if (bytes === null || types?.window === undefined) return converter.fromBytes(topic, bytes, header);
    return readWindowedKey(bytes, types, (own) => converter.fromBytes(topic, own, header));
  }

  /** `header` is ignored if it is invalid, or if it was written for another topic. */
  apply(
    header: Uint8Array | null | undefined,
    topic: string,
    key: Data,
    value: Data,
    keyBytes: Buffer | null = null,
  ): { key: Data; value: Data } {
    const types = this.#reader.read(header, topic);
    if (types === undefined) return { key, value };
    const declared = memoize(this.#declared, types, () => ({
      key: types.key && new DeclaredType(types.key),
      value: types.value && new DeclaredType(types.envelope ? debeziumEnvelopeType(types.value) : types.value),
    }));
    const columns = key.columns ?? decodeKeyColumns(keyBytes, key, types);
    const typedKey = columns === undefined ? (declared.key?.apply(key) ?? key) : { ...key, columns };
    return { key: typedKey, value: declared.value?.apply(value) ?? value };
  }
}

class DeclaredType {
  readonly #type: Type;
  readonly #schemas = new WeakMap<Schema, Schema>();

  constructor(type: Type) {
    this.#type = type;
  }

  apply(data: Data): Data {
    const { schema, logical, value } = data;
    if (!isPlainObject(value)) return data;
    if (schema === undefined) return { value, logical: logical ?? this.#type };
    return { schema: memoize(this.#schemas, schema, () => withLogical(schema, this.#type)), value };
  }
}

/** The schema decides the structure. Its names may be those that Avro and Protobuf allow. */
function withLogical<Described extends Schema>(schema: Described, type: Type | undefined): Described {
  const { fields, items, values, name } = schema;
  if (type?.kind === "struct" && fields !== undefined) {
    const types = new Map(
      [sanitizeName, String].flatMap((nameOf) => type.fields.map((each) => [nameOf(each.name), each.type])),
    );
    return { ...schema, fields: fields.map((field) => withLogical(field, types.get(field.field))) };
  }
  if (type?.kind === "list" && items !== undefined) return { ...schema, items: withLogical(items, type.items) };
  if (type?.kind === "map" && values !== undefined) return { ...schema, values: withLogical(values, type.values) };
  if (type === undefined || isNestedType(type) || (fields ?? items ?? values) !== undefined) return schema;
  // The converter has turned a Decimal into its text.
  if (name === logicalTypeNames.decimal && type.kind !== "decimal") return schema;
  return { ...schema, logical: name === logicalTypeNames.decimal ? { ...type, encoding: "text" } : type };
}
