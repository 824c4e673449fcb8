/** The versions of JSON Schema, with their validators. A schema without `$schema` is of draft-07. */
import { messageOf } from "@samsa/env";
import { Ajv, type ErrorObject, type KeywordDefinition, type Options } from "ajv";
import { Ajv2019 } from "ajv/dist/2019.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import draft06 from "ajv/dist/refs/json-schema-draft-06.json" with { type: "json" };
import { InvalidSchema } from "../schema.ts";
import { isJsonSchemaObject, type JsonSchema, keywordsWithLiteralValues, keywordsWithNames } from "./json-documents.ts";

/** Unknown keywords are allowed, as the standard specifies. */
const options: Options = { strict: false, allErrors: false, logger: false, validateFormats: false };

type Dialect = "draft-07" | "2019-09" | "2020-12";

function dialectOf(schema: JsonSchema): Dialect {
  const uri = isJsonSchemaObject(schema) ? String(schema.$schema) : "";
  return (["2020-12", "2019-09"] as const).find((each) => uri.includes(`json-schema.org/draft/${each}/`)) ?? "draft-07";
}

/** Creates a validator for schemas of the same dialect. */
export function createAjv(schema: JsonSchema, more: Options = {}): Ajv {
  const dialect = dialectOf(schema);
  const Validator = dialect === "2020-12" ? Ajv2020 : dialect === "2019-09" ? Ajv2019 : Ajv;
  const ajv = new Validator({ ...options, ...more }).removeKeyword("uniqueItems").addKeyword(uniqueItems);
  return dialect === "draft-07" ? ajv.addMetaSchema(draft06, undefined, false) : ajv;
}

/** The library's own keyword compares all pairs of items. */
const uniqueItems: KeywordDefinition = {
  keyword: "uniqueItems",
  type: "array",
  errors: false,
  error: { message: "must NOT have duplicate items" },
  validate: (isUnique: boolean, items: readonly unknown[]) =>
    !isUnique || new Set(items.map(sortedText)).size === items.length,
};

function sortedText(value: unknown, index: number): string {
  return JSON.stringify(value, (_, each: unknown) => {
    // Integers beyond 2^53 arrive rounded, so they may differ.
    if (Number.isInteger(each) && !Number.isSafeInteger(each)) return `\0${index}`;
    return isJsonSchemaObject(each)
      ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each;
  });
}

/**
 * The validators by dialect, because creating one takes a tenth of a second. They do not keep the schemas that they
 * check.
 */
const checkers = new Map<Dialect, Ajv>();

/** Throws InvalidSchema with the position of the first error. */
export function checkJsonSchema(schema: JsonSchema): void {
  const dialect = dialectOf(schema);
  const checker = checkers.getOrInsertComputed(dialect, () => createAjv(schema));
  let isValid: unknown;
  try {
    isValid = checker.validateSchema(schema);
  } catch (error) {
    throw new InvalidSchema(messageOf(error));
  }
  if (isValid !== true) throw new InvalidSchema(formatValidationError(checker.errors?.[0]));
}

/** The message with the position. */
export function formatValidationError(error: ErrorObject | undefined): string {
  if (error === undefined) return "it is not valid";
  const { allowedValues } = error.params as { readonly allowedValues?: readonly unknown[] };
  const more = allowedValues === undefined ? "" : ` (${allowedValues.join(", ")})`;
  return `${error.instancePath === "" ? "" : `${error.instancePath}: `}${error.message}${more}`;
}

const metaSchema = /^https?:\/\/json-schema\.org\/(draft-0[3467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;

/** Converts keywords of draft-04 to their later form, and `$schema` to the spelling that the validator knows. */
export function upgradeDraft04(schema: unknown): unknown {
  if (!isJsonSchemaObject(schema)) return schema;
  const { $schema: uri, ...rest } = schema;
  if (/json-schema\.org\/draft-0[34]\//.test(String(uri))) return fromDraft04(rest);
  const [isKnown, draft] = metaSchema.exec(String(uri)) ?? [];
  if (isKnown === undefined) return schema;
  if (draft === undefined) return rest;
  return { $schema: `${draft.startsWith("draft/") ? "https" : "http"}://json-schema.org/${draft}schema`, ...rest };
}

function fromDraft04(value: unknown, hasNames = false): unknown {
  if (Array.isArray(value)) return value.map((each) => fromDraft04(each));
  if (!isJsonSchemaObject(value)) return value;
  const entries = Object.entries(value).map(([keyword, each]) => {
    const isLiteral = !hasNames && keywordsWithLiteralValues.has(keyword);
    return [keyword, isLiteral ? each : fromDraft04(each, !hasNames && keywordsWithNames.test(keyword))] as const;
  });
  const schema: { [keyword: string]: unknown } = Object.fromEntries(entries);
  for (const [exclusive, bound] of [
    ["exclusiveMaximum", "maximum"],
    ["exclusiveMinimum", "minimum"],
  ] as const) {
    if (typeof schema[exclusive] !== "boolean") continue;
    if (schema[exclusive]) {
      schema[exclusive] = schema[bound];
      delete schema[bound];
    } else delete schema[exclusive];
  }
  if (typeof schema.id === "string" && schema.$id === undefined) {
    schema.$id = schema.id;
    delete schema.id;
  }
  return schema;
}
