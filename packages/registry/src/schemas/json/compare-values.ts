/** Compares the constraints on single values: type, `enum`, limits and patterns. */
import type { Incompatibility } from "../schema.ts";
import type { JsonSchemaObject } from "./json-documents.ts";

const upperBounds = ["maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties"];
const lowerBounds = ["minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties"];

export function compareValueConstraints(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
): readonly Incompatibility[] {
  return [
    ...compareTypes(reader, writer, path),
    ...compareEnums(reader, writer, path),
    ...upperBounds.flatMap((keyword) => compareBounds(keyword, reader, writer, path)),
    ...lowerBounds.flatMap((keyword) => compareBounds(keyword, reader, writer, path)),
    ...compareMultiples(reader, writer, path),
    ...comparePatterns(reader, writer, path),
    ...(reader.uniqueItems === true && writer.uniqueItems !== true
      ? [{ rule: "UNIQUE_ITEMS_ADDED", path: `${path}/uniqueItems`, message: "the writer allows duplicate items" }]
      : []),
  ];
}

function compareTypes(reader: JsonSchemaObject, writer: JsonSchemaObject, path: string): readonly Incompatibility[] {
  const read = typesOf(reader);
  if (read === undefined) return [];
  const written = typesOf(writer);
  const location = `${path}/type`;
  if (written === undefined)
    return [
      {
        rule: "TYPE_NARROWED",
        path: location,
        message: `the writer allows any type, and the reader only ${read.join(" or ")}`,
      },
    ];
  const missing = written.filter((type) => !read.includes(type) && !(type === "integer" && read.includes("number")));
  if (missing.length === 0) return [];
  return [
    {
      rule: missing.length < written.length || missing.includes("number") ? "TYPE_NARROWED" : "TYPE_CHANGED",
      path: location,
      message: `the writer allows ${missing.join(" and ")}, and the reader only ${read.join(" or ")}`,
      hint: `allow ${[...new Set([...read, ...missing])].join(" and ")}`,
    },
  ];
}

function typesOf({ type }: JsonSchemaObject): readonly string[] | undefined {
  if (type === undefined) return undefined;
  return Array.isArray(type) ? type.map(String) : [String(type)];
}

function compareEnums(reader: JsonSchemaObject, writer: JsonSchemaObject, path: string): readonly Incompatibility[] {
  const read = valuesOf(reader);
  if (read === undefined) return [];
  const written = valuesOf(writer);
  const location = `${path}/${reader.enum === undefined ? "const" : "enum"}`;
  if (written === undefined)
    return [
      {
        rule: "ENUM_ARRAY_NARROWED",
        path: location,
        message: "the writer allows values that are not in the reader's list",
      },
    ];
  const missing = [...written].filter((value) => !read.has(value));
  if (missing.length === 0) return [];
  return [
    {
      rule: [...read].every((value) => written.has(value)) ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED",
      path: location,
      message: `the reader does not allow ${missing.join(", ").slice(0, 200)}`,
      hint: "keep these values",
    },
  ];
}

function valuesOf(schema: JsonSchemaObject): ReadonlySet<string> | undefined {
  if (Array.isArray(schema.enum)) return new Set(schema.enum.map(textOf));
  return schema.const === undefined ? undefined : new Set([textOf(schema.const)]);
}

/** Returns the same text for equal values, whatever the order of their properties. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_name, each: unknown) =>
    typeof each === "object" && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each,
  );
}

function compareBounds(
  keyword: string,
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
): readonly Incompatibility[] {
  const read = reader[keyword];
  const written = writer[keyword];
  if (typeof read !== "number") return [];
  const name = ruleNameOfKeyword(keyword);
  const location = `${path}/${keyword}`;
  if (typeof written !== "number")
    return [{ rule: `${name}_ADDED`, path: location, message: `the writer has no ${keyword}` }];
  const isUpper = upperBounds.includes(keyword);
  if (isUpper ? read >= written : read <= written) return [];
  const message = `${keyword} is ${written} in the writer and ${read} in the reader`;
  return [{ rule: `${name}_${isUpper ? "DECREASED" : "INCREASED"}`, path: location, message }];
}

/** `maxLength` → `MAX_LENGTH`. */
export function ruleNameOfKeyword(keyword: string): string {
  return keyword.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
}

function compareMultiples(
  { multipleOf: read }: JsonSchemaObject,
  { multipleOf: written }: JsonSchemaObject,
  path: string,
): readonly Incompatibility[] {
  if (typeof read !== "number") return [];
  const location = `${path}/multipleOf`;
  if (typeof written !== "number")
    return [{ rule: "MULTIPLE_OF_ADDED", path: location, message: "the writer has no multipleOf" }];
  if (isMultiple(written, read)) return [];
  return [
    {
      rule: isMultiple(read, written) ? "MULTIPLE_OF_EXPANDED" : "MULTIPLE_OF_CHANGED",
      path: location,
      message: `multipleOf is ${written} in the writer and ${read} in the reader`,
    },
  ];
}

function isMultiple(number: number, of: number): boolean {
  const quotient = number / of;
  return Math.abs(quotient - Math.round(quotient)) <= Number.EPSILON * Math.max(1, Math.abs(quotient));
}

function comparePatterns(
  { pattern: read }: JsonSchemaObject,
  { pattern: written }: JsonSchemaObject,
  path: string,
): readonly Incompatibility[] {
  if (typeof read !== "string" || read === written) return [];
  const rule = written === undefined ? "PATTERN_ADDED" : "PATTERN_CHANGED";
  return [{ rule, path: `${path}/pattern`, message: "the writer can allow strings that do not match this pattern" }];
}
