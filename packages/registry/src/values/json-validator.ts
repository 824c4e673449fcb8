/**
 * Validates values by a JSON Schema. Neither the schema nor the value can occupy the process for long: patterns run in
 * linear time or with a timeout, and the steps through `$ref` are limited.
 */
// biome-ignore lint/style/noRestrictedImports: nothing else can interrupt a regular expression
import { createContext, Script } from "node:vm";
import { parseDecimal, rescaleDecimalExactly } from "@samsa/values";
import type { Ajv, KeywordDefinition, Options } from "ajv";
import formats from "ajv-formats";
import { compileRe2Pattern, createAjv, formatValidationError, readJsonSchema } from "../schemas/json/index.ts";
import {
  isJsonSchemaObject,
  type JsonSchema,
  keywordsWithLiteralValues,
  keywordsWithNames,
} from "../schemas/json/json-documents.ts";
import type { SchemaSource } from "../schemas/schema.ts";

/** For schemas with patterns that need backtracking, such as lookahead. */
const backtrackingMsMax = 1000;
/** Shared definitions can double the steps at each level. */
const freeSteps = 100_000;
const stepsPerCharacter = 20;
const stepKeyword = "samsa:step";

/** Returns the reason if the value is invalid. `length` is that of its text. Throws if a limit is exceeded. */
export type JsonValidator = (value: unknown, length: number) => string | undefined;

export function createJsonValidator(source: SchemaSource): JsonValidator {
  try {
    return compile(source, { allErrors: false });
  } catch (error) {
    if ((error as Error).name !== "RangeError") throw error;
    // To stop at the first error, the generated code nests one level for each property. Thousands exceed the stack.
    return compile(source, { allErrors: true });
  }
}

function compile(source: SchemaSource, options: Options): JsonValidator {
  let isBacktracking = false;
  let stepsLeft = 0;
  const regExp = (pattern: string) => {
    const linear = compileRe2Pattern(pattern);
    isBacktracking ||= linear === undefined;
    // The validator distinguishes patterns by their text.
    return linear === undefined
      ? nativePattern(pattern)
      : { test: (text: string) => linear.test(text), toString: () => pattern };
  };
  const schema = readJsonSchema(source.schema);
  const code = { regExp: Object.assign(regExp, { code: "regExp" }) };
  const ajv = configured(
    createAjv(schema, {
      ...options,
      validateFormats: true,
      validateSchema: false,
      inlineRefs: false,
      ownProperties: true,
      code,
    }),
  );
  ajv.addKeyword({
    keyword: stepKeyword,
    before: "$ref",
    errors: false,
    validate() {
      if (--stepsLeft < 0)
        throw new Error(`validation exceeds the limit of ${stepsPerCharacter} steps for each character of the value`);
      return true;
    },
  });
  const id = isJsonSchemaObject(schema) && typeof schema.$id === "string" ? schema.$id : undefined;
  for (const [name, text] of source.dependencies) {
    const names = new Set([name, (id !== undefined && URL.parse(name, id)?.href) || name]);
    const dependency = prepared(readJsonSchema(text)) as JsonSchema;
    for (const each of names) if (ajv.getSchema(each) === undefined) ajv.addSchema(dependency, each);
  }
  const validate = ajv.compile(prepared(schema) as JsonSchema);
  return (value, length) => {
    stepsLeft = freeSteps + stepsPerCharacter * length;
    const isValid = isBacktracking ? withTimeout(() => validate(value)) : validate(value);
    if (isValid) return undefined;
    // The first alternative of an optional value is often null, which is not what the writer meant.
    return formatValidationError(validate.errors?.find(({ params }) => params.type !== "null") ?? validate.errors?.[0]);
  };
}

/** Without the flag `u`, more escapes are valid, as they are in Java. */
function nativePattern(pattern: string): RegExp {
  try {
    return new RegExp(pattern, "u");
  } catch {
    return new RegExp(pattern);
  }
}

const metaSchemas = ["draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"].flatMap((draft) =>
  ["http", "https"].map((scheme) => `${scheme}://json-schema.org/${draft}/schema`),
);

function configured(ajv: Ajv): Ajv {
  formats.default(ajv);
  // The library's expression for this format backtracks, and JSON Schema does not define it.
  ajv.addFormat("url", (text) => URL.canParse(text));
  // The library refuses `id`, which is an unknown keyword since draft-06.
  ajv.removeKeyword("id");
  ajv.removeKeyword("multipleOf").addKeyword(multipleOf);
  // References to the meta-schemas of other drafts are not checked.
  for (const uri of metaSchemas) if (!(uri in ajv.refs || uri in ajv.schemas)) ajv.addSchema(true, uri);
  return ajv;
}

/** The library's own keyword divides doubles, so 19.99 is no multiple of 0.01 there. */
const multipleOf: KeywordDefinition = {
  keyword: "multipleOf",
  type: "number",
  schemaType: "number",
  errors: false,
  error: { message: ({ schema }) => `must be multiple of ${schema}` },
  validate: (divisor: number, value: number) => isMultiple(value, divisor),
};

function isMultiple(value: number, divisor: number): boolean {
  // Integers beyond 2^53 arrive rounded, so their digits cannot decide.
  if (Number.isInteger(value / divisor) && Math.abs(value / divisor) < 1e21) return true;
  const [size, remainder] = [Math.abs(value), Math.abs(value % divisor)];
  const distance = Math.min(remainder, divisor - remainder);
  if (size > Number.MAX_SAFE_INTEGER && size <= 2 ** 64 && distance <= (size * Number.EPSILON) / 2) return true;
  const [decimal, unit] = [parseDecimal(String(value)), parseDecimal(String(divisor))];
  if (decimal === undefined || unit === undefined || unit.digits === 0n) return false;
  const digits = rescaleDecimalExactly(decimal, unit.scale);
  return digits !== undefined && digits % unit.digits === 0n;
}

/** Counts each reference as a step, and replaces what the library cannot compile. */
function prepared(schema: unknown, ids = new Set<unknown>()): unknown {
  if (Array.isArray(schema)) return schema.map((each) => prepared(each, ids));
  if (!isJsonSchemaObject(schema)) return schema;
  const entries = Object.entries(schema).flatMap(([keyword, each]): (readonly [string, unknown])[] => {
    if (keyword === "$async" || (keyword === "nullable" && (each !== true || schema.type === undefined))) return [];
    if (/^\$(ref|dynamicRef|recursiveRef)$/.test(keyword))
      return [
        [stepKeyword, true],
        [keyword, each],
      ];
    // A schema whose references were replaced by copies repeats their ids.
    if (keyword === "$id" && /^(\/|\w+:)/.test(String(each)) && ids.size === ids.add(each).size) return [];
    if (keyword === "enum" && Array.isArray(each) && each.length === 0) return [["not", {}]];
    if (keywordsWithLiteralValues.has(keyword)) return [[keyword, each]];
    if (!keywordsWithNames.test(keyword) || !isJsonSchemaObject(each)) return [[keyword, prepared(each, ids)]];
    return [[keyword, Object.fromEntries(Object.entries(each).map(([name, inner]) => [name, prepared(inner, ids)]))]];
  });
  return Object.fromEntries(entries);
}

let sandbox: { readonly context: { run?: () => unknown }; readonly script: Script } | undefined;

function withTimeout(run: () => unknown): unknown {
  sandbox ??= { context: createContext({}), script: new Script("run()") };
  sandbox.context.run = run;
  try {
    return sandbox.script.runInContext(sandbox.context, { timeout: backtrackingMsMax });
  } catch (error) {
    if ((error as { readonly code?: string }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    throw new Error(`the patterns of the schema need more than ${backtrackingMsMax} ms for this value`);
  }
}
