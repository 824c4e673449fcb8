/**
 * Whether a JSON Schema accepts all values that another one accepted. The rule names are Confluent's, and so are the
 * surprising rules: a new property is a restriction, since an object with additional properties may have had it with
 * any value.
 *
 * A schema's constraints can be inline, behind `$ref` and in `allOf`. Each part of the reader is compared with all
 * parts of the writer, and one match is enough.
 */
import { SchemaComparison } from "../comparison.ts";
import type { Incompatibility } from "../schema.ts";
import { compareArraySchemas } from "./compare-items.ts";
import { compareObjectSchemas } from "./compare-objects.ts";
import { compareValueConstraints } from "./compare-values.ts";
import { isJsonSchema, type JsonSchema, type JsonSchemaObject } from "./json-documents.ts";
import type { CompatibilityRule, JsonSchemaComparisonContext } from "./json-rule.ts";
import type { ParsedJsonSchema } from "./json-schema.ts";
import { PropertyPatternMatcher } from "./property-pattern-matcher.ts";

const rules: readonly CompatibilityRule[] = [
  compareValueConstraints,
  compareObjectSchemas,
  compareArraySchemas,
  compareNot,
  compareConditions,
];

/** Throws InvalidSchema if the comparison exceeds its limits. */
export function findJsonIncompatibilities(
  readerSchema: ParsedJsonSchema,
  writerSchema: ParsedJsonSchema,
): readonly Incompatibility[] {
  const comparison = new SchemaComparison<JsonSchema>();
  const patterns = new PropertyPatternMatcher();
  const comparing: JsonSchemaComparisonContext = {
    compare,
    matches(pattern, name) {
      comparison.step();
      return patterns.matches(pattern, name);
    },
  };

  function compare(reader: JsonSchema, writer: JsonSchema, path: string): readonly Incompatibility[] {
    if (reader === true || writer === false) return [];
    if (reader === false) return [{ rule: "TYPE_CHANGED", path, message: "the reader allows no value" }];
    return comparison.once(reader, writer, () => compareParts(reader, writer === true ? {} : writer, path));
  }

  function compareParts(reader: JsonSchemaObject, writer: JsonSchemaObject, path: string): readonly Incompatibility[] {
    // Within `not`, the two schemas swap their roles.
    const written = partsOf(writer, readerSchema.documents.has(writer) ? readerSchema : writerSchema);
    const read = partsOf(reader, writerSchema.documents.has(reader) ? writerSchema : readerSchema);
    const choice = choiceOf(written);
    const choices = choice === undefined ? [undefined] : written.flatMap((each) => choiceOf([each]) ?? []);
    const found = read.flatMap((part) => [
      ...rules.flatMap((rule) => fewest(written.map((each) => ruled(rule, part, each, path)))),
      ...fewest(choices.map((each) => compareChoices(part, writer, each, path))),
    ]);
    // Each of several types may be one that is read, though the choice itself says nothing of the type.
    const isEachRead =
      found.length > 0 &&
      choice !== undefined &&
      choiceOf(read) === undefined &&
      choice.branches.every((branch) => compare(reader, branch, path).length === 0);
    return isEachRead ? [] : found;
  }

  function ruled(rule: CompatibilityRule, reader: JsonSchemaObject, writer: JsonSchemaObject, path: string) {
    comparison.step();
    return rule(reader, writer, path, comparing);
  }

  function compareChoices(
    reader: JsonSchemaObject,
    writer: JsonSchemaObject,
    written: Choice | undefined,
    path: string,
  ): readonly Incompatibility[] {
    const read = choiceOf([reader]);
    if (read === undefined) return [];
    comparison.step();
    const location = `${path}/${read.keyword}`;
    const isRead = (schema: JsonSchema) =>
      read.branches.some((branch, index) => compare(branch, schema, `${location}/${index}`).length === 0);
    if (written === undefined) {
      if (isRead(writer)) return [];
      return [
        {
          rule: "COMBINED_TYPE_CHANGED",
          path: location,
          message: "no alternative of the reader allows all values of the writer",
        },
      ];
    }
    if (written.keyword === "anyOf" && read.keyword === "oneOf") {
      const message = "oneOf refuses values that match several alternatives of the writer's anyOf";
      return [{ rule: "COMBINED_TYPE_CHANGED", path: location, message, hint: "keep anyOf" }];
    }
    const missing = written.branches.findIndex((branch) => !isRead(branch));
    if (missing === -1) return [];
    const message = `no alternative of the reader allows all values of ${written.keyword}/${missing} of the writer`;
    return [{ rule: "SUM_TYPE_NARROWED", path: location, message }];
  }

  return compare(readerSchema.root, writerSchema.root, "#");
}

interface Choice {
  readonly keyword: "anyOf" | "oneOf";
  readonly branches: readonly JsonSchema[];
}

function choiceOf(parts: readonly JsonSchemaObject[]): Choice | undefined {
  for (const part of parts)
    for (const keyword of ["anyOf", "oneOf"] as const) {
      const branches = part[keyword];
      if (Array.isArray(branches)) return { keyword, branches: branches.filter(isJsonSchema) };
    }
  return undefined;
}

/** The schema itself, and those that it includes with `$ref` and `allOf`. */
function partsOf(schema: JsonSchemaObject, { documents }: ParsedJsonSchema): readonly JsonSchemaObject[] {
  const parts = new Set<JsonSchemaObject>();
  const waiting: JsonSchema[] = [schema];
  for (let part = waiting.pop(); part !== undefined; part = waiting.pop()) {
    const each = part === true ? {} : part === false ? { not: {} } : part;
    if (parts.has(each)) continue;
    parts.add(each);
    if (Array.isArray(each.allOf)) waiting.push(...each.allOf.filter(isJsonSchema));
    const target = typeof each.$ref === "string" ? documents.resolve(each, each.$ref) : undefined;
    if (target !== undefined) waiting.push(target);
  }
  return [...parts];
}

/** Of several the last, since what a schema refers to is more specific than the reference. */
function fewest(found: readonly (readonly Incompatibility[])[]): readonly Incompatibility[] {
  return found.reduce((least, each) => (each.length <= least.length ? each : least));
}

function compareNot(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  { compare }: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  if (!isJsonSchema(reader.not)) return [];
  // What is excluded now must have been excluded before.
  if (isJsonSchema(writer.not) && compare(writer.not, reader.not, `${path}/not`).length === 0) return [];
  return [
    { rule: "NOT_TYPE_EXTENDED", path: `${path}/not`, message: "the reader excludes values that the writer allows" },
  ];
}

function compareConditions(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  { compare }: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  return ["if", "then", "else"]
    .filter((keyword) => {
      const [read, written] = [reader[keyword], writer[keyword]];
      const text = JSON.stringify(read);
      if (text !== JSON.stringify(written)) return true;
      // The same text can refer to definitions that have changed.
      if (!isJsonSchema(read) || !isJsonSchema(written) || !text.includes('"$ref"')) return false;
      return compare(read, written, path).length > 0 || (keyword === "if" && compare(written, read, path).length > 0);
    })
    .map((keyword) => ({
      rule: "CONDITIONAL_CHANGED",
      path: `${path}/${keyword}`,
      message: "conditions must be identical, because the values that they allow cannot be compared",
    }));
}
