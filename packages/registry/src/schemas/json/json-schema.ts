/** JSON Schema as a format of the registry. */
import { parseRoundedJson } from "@samsa/values";
import { isJsonObject, type JsonValue, parseSchemaJson, stripJsonComments } from "../json-text.ts";
import { InvalidSchema, type ParsedSchema, type SchemaSource } from "../schema.ts";
import { checkJsonSchema, upgradeDraft04 } from "./json-dialects.ts";
import { isJsonSchema, type JsonSchema, JsonSchemaRefResolver } from "./json-documents.ts";

export interface ParsedJsonSchema extends ParsedSchema {
  readonly schemaType: "JSON";
  readonly root: JsonSchema;
  readonly documents: JsonSchemaRefResolver;
}

/** Throws InvalidSchema. */
export function parseJsonSchema({ schema, dependencies }: SchemaSource, { isStored = true } = {}): ParsedJsonSchema {
  const tree = parseSchemaJson(schema);
  const root = readJsonSchema(schema);
  checkJsonSchema(root);
  const others = new Map([...dependencies].map(([name, text]) => [name, readJsonSchema(text)]));
  return {
    schemaType: "JSON",
    root,
    documents: new JsonSchemaRefResolver(root, others, { isStored }),
    canonicalText: JSON.stringify(tree),
    normalizedText: () => JSON.stringify(sorted(tree)),
  };
}

/** Throws InvalidSchema. */
export function readJsonSchema(text: string): JsonSchema {
  parseSchemaJson(text);
  const schema = upgradeDraft04(parseRoundedJson(stripJsonComments(text)));
  if (!isJsonSchema(schema)) throw new InvalidSchema("a JSON Schema must be an object, true or false");
  return schema;
}

function sorted(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isJsonObject(value)) return value;
  const entries = Object.entries(value) as [string, JsonValue][];
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, each]) => [name, sorted(each)]));
}
