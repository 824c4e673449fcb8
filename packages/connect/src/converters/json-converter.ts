/** JSON, with the schema in each record or without schemas. */
import { BoundedMap } from "@samsa/env";
import { isPlainObject, parseLosslessJson, printJson } from "@samsa/values";
import type { Data, Schema } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { type Converter, defineConverterPlugin } from "./converter.ts";
import { connectSchemaFromJson, createJsonDecoder, isConnectSchema, schemaToJsonText } from "./json-schemas.ts";
import { createJsonPrinter, type JsonPrinter } from "./json-text.ts";
import type { DecimalFormat } from "./json-values.ts";
import { createConversionLossCheck } from "./registry/read-losses.ts";
import { connectSchemaToRegistryType } from "./registry/registry-types.ts";

export interface JsonConverterOptions {
  /** Undefined: writes none, and reads both. */
  readonly hasSchemas: boolean | undefined;
  readonly decimals: DecimalFormat;
  /** Whether a field that is null gets its default, as those that are missing. */
  readonly replacesNull: boolean;
  /** The schema of all records that are read. They have only the payload then. */
  readonly schemaContent?: string;
}

type Reader = (payload: unknown) => Data;

/** Schemas in texts are parsed once. */
const schemasMax = 1000;

export class JsonConverter implements Converter {
  readonly structs: NonNullable<Converter["structs"]>;
  readonly #options: JsonConverterOptions;
  readonly #readers = new BoundedMap<string, Reader>(schemasMax);
  readonly #fixed: Reader | undefined;
  readonly #printers = new WeakMap<Schema, JsonPrinter>();
  readonly #printWithoutSchema: JsonPrinter;

  constructor(options: JsonConverterOptions) {
    const { hasSchemas, decimals, schemaContent } = options;
    this.structs = { hasSchema: hasSchemas === true, decimals: decimals === "BASE64" ? "bytes" : "number" };
    this.#options = options;
    this.#printWithoutSchema = createJsonPrinter(undefined, options);
    this.#fixed = schemaContent ? this.#readerOf(parseLosslessJson(schemaContent)) : undefined;
  }

  toBytes(_: string, { schema, value }: Data): Buffer | null {
    const { hasSchemas } = this.#options;
    if (value === null && (schema === undefined || hasSchemas !== true)) return null;
    const print =
      schema === undefined
        ? this.#printWithoutSchema
        : memoize(this.#printers, schema, () => createJsonPrinter(schema, this.#options));
    const payload = print(value) ?? "null";
    if (hasSchemas !== true) return Buffer.from(payload);
    return Buffer.from(`{"schema":${schema === undefined ? "null" : schemaToJsonText(schema)},"payload":${payload}}`);
  }

  fromBytes(_: string, bytes: Buffer | null): Data {
    if (bytes === null) return { value: null };
    const text = bytes.toString();
    // The scanner refuses bytes that are not UTF-8.
    const json = parseLosslessJson(text.includes("\ufffd") ? bytes : text);
    const { hasSchemas } = this.#options;
    if (hasSchemas === false) return { value: json };
    if (this.#fixed !== undefined) return this.#fixed(json);
    const { schema, payload } = isPlainObject(json) ? json : {};
    const isEnvelope = schema !== undefined && payload !== undefined && Object.keys(json as object).length === 2;
    if (!isEnvelope || (hasSchemas === undefined && !isConnectSchema(schema))) {
      if (hasSchemas === undefined) return { value: json };
      throw new Error(
        'schemas.enable=true requires an object with only "schema" and "payload". For plain JSON, set schemas.enable=false.',
      );
    }
    if (schema === null) return { value: payload };
    return memoize(this.#readers, textOfSchema(schema), () => this.#readerOf(schema))(payload);
  }

  #readerOf(json: unknown): Reader {
    const schema = connectSchemaFromJson(json);
    const decode = createJsonDecoder(schema, this.#options.replacesNull);
    const findLoss = createConversionLossCheck(connectSchemaToRegistryType(schema, "text"), true);
    return (payload) => {
      const [value, loss] = [decode(payload), findLoss?.(payload)];
      return loss === undefined ? { schema, value } : { schema, value, loss };
    };
  }
}

/** `JSON.stringify` is faster, but throws if a default is a bigint. */
function textOfSchema(schema: unknown): string {
  try {
    return JSON.stringify(schema);
  } catch {
    return printJson(schema);
  }
}

export const jsonConverterPlugin = defineConverterPlugin({
  names: ["json", "org.apache.kafka.connect.json.JsonConverter"],
  doc: "JSON, with or without the schema in each record.",
  config: {
    "schemas.enable": {
      type: "boolean",
      default: true,
      importance: "high",
      group: "Schemas",
      doc: "Whether each record has its schema.",
    },
    "schema.content": {
      type: "string",
      default: "",
      importance: "high",
      group: "Schemas",
      doc: "For sinks: the schema of all records, which then contain only the payload.",
    },
    "schemas.cache.size": { type: "int", default: 1000, importance: "high", group: "Schemas", doc: "Changes nothing." },
    "decimal.format": {
      type: "string",
      default: "BASE64",
      values: ["BASE64", "NUMERIC"],
      importance: "low",
      group: "Serialization",
      doc: "Decimals as bytes in Base64, or as numbers.",
    },
    "replace.null.with.default": {
      type: "boolean",
      default: false,
      importance: "low",
      group: "Schemas",
      doc: "Whether a field that is null gets its default. Unlike in Kafka, null stays null unless this is set.",
    },
  },
  create: (config) =>
    new JsonConverter({
      hasSchemas: config["schemas.enable"],
      decimals: config["decimal.format"].toUpperCase() as DecimalFormat,
      replacesNull: config["replace.null.with.default"],
      schemaContent: config["schema.content"],
    }),
});
