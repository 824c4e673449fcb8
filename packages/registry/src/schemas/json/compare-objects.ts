/** Compares the properties of objects: optional, required and dependent ones. */
import type { Incompatibility } from "../schema.ts";
import { ruleNameOfKeyword } from "./compare-values.ts";
import {
  hasSubschemas,
  isJsonSchema,
  isJsonSchemaObject,
  type JsonSchema,
  type JsonSchemaObject,
} from "./json-documents.ts";
import type { JsonSchemaComparisonContext } from "./json-rule.ts";

export function compareObjectSchemas(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const read = schemasOf(reader.properties);
  const written = schemasOf(writer.properties);
  const common = [...read].flatMap(([name, schema]) => {
    const before = written.get(name);
    const location = `${path}/properties/${name}`;
    return before === undefined
      ? addedProperty(name, schema, writer, location, comparing)
      : comparing.compare(schema, before, location);
  });
  const removed = [...written]
    .filter(([name]) => !read.has(name))
    .flatMap(([name, schema]) => removedProperty(name, schema, reader, `${path}/properties/${name}`, comparing));
  return [
    ...common,
    ...removed,
    ...compareRequired(reader, writer, path),
    ...compareAdditional(reader, writer, path, comparing),
    ...comparePatternProperties(reader, writer, path, comparing),
    ...compareChangedPatterns(reader, writer, path, comparing),
    ...comparePropertyNames(reader, writer, path, comparing),
    ...compareDependencies(reader, writer, path, comparing),
  ];
}

function schemasOf(value: unknown): ReadonlyMap<string, JsonSchema> {
  const entries = isJsonSchemaObject(value) ? Object.entries(value) : [];
  return new Map(entries.filter((entry): entry is [string, JsonSchema] => isJsonSchema(entry[1])));
}

/** Without subschemas, `unevaluatedProperties` means the same as `additionalProperties`. */
function additionalOf(schema: JsonSchemaObject): unknown {
  return schema.additionalProperties ?? (hasSubschemas(schema) ? undefined : schema.unevaluatedProperties);
}

/** The schemas for additional properties: anything, nothing, or those whose pattern matches the name. */
function othersOf(
  schema: JsonSchemaObject,
  name: string,
  comparing: JsonSchemaComparisonContext,
): "anything" | "nothing" | readonly JsonSchema[] {
  const additional = additionalOf(schema);
  const patterns = schemasOf(schema.patternProperties);
  if (patterns.size === 0 && (additional === undefined || additional === true)) return "anything";
  if (patterns.size === 0 && additional === false) return "nothing";
  const matching = [...patterns].filter(([pattern]) => comparing.matches(pattern, name)).map(([, each]) => each);
  return matching.length === 0 && isJsonSchemaObject(additional) ? [additional] : matching;
}

function addedProperty(
  name: string,
  schema: JsonSchema,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const before = othersOf(writer, name, comparing);
  if (before === "nothing" || schema === true || Object.keys(schema).length === 0) return [];
  if (before !== "anything") return before.flatMap((each) => comparing.compare(schema, each, path));
  return [
    {
      rule: "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
      path,
      message: `the writer allows ${name} with any value, because its additionalProperties is not false`,
      hint:
        "use the compatibility level FORWARD for this subject; with BACKWARD, properties can only be added if " +
        "additionalProperties is false in the earlier versions",
    },
  ];
}

function removedProperty(
  name: string,
  schema: JsonSchema,
  reader: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const now = othersOf(reader, name, comparing);
  if (now === "anything") return [];
  if (now !== "nothing" && now.length > 0) return now.flatMap((each) => comparing.compare(each, schema, path));
  return [
    {
      rule:
        now === "nothing"
          ? "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL"
          : "PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
      path,
      message: `the reader does not allow the property ${name}`,
      hint: `keep ${name}`,
    },
  ];
}

function compareRequired(reader: JsonSchemaObject, writer: JsonSchemaObject, path: string): readonly Incompatibility[] {
  const before = new Set(namesOf(writer.required));
  const properties = schemasOf(reader.properties);
  const hasDefault = (name: string) => {
    const schema = properties.get(name);
    return isJsonSchemaObject(schema) && schema.default !== undefined;
  };
  return namesOf(reader.required)
    .filter((name) => !before.has(name) && !hasDefault(name))
    .map((name) => ({
      rule: "REQUIRED_ATTRIBUTE_ADDED",
      path: `${path}/required/${name}`,
      message: `${name} is required in the reader and optional in the writer`,
      hint: `add a default to ${name}, or make it optional`,
    }));
}

function namesOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

function compareAdditional(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const [read = true, written = true] = [additionalOf(reader), additionalOf(writer)];
  const location = `${path}/additionalProperties`;
  if (!isJsonSchema(read) || !isJsonSchema(written) || read === true || written === false) return [];
  if (read === false) {
    const message = "the writer allows additional properties, and the reader does not";
    return [{ rule: "ADDITIONAL_PROPERTIES_REMOVED", path: location, message }];
  }
  if (written !== true) return comparing.compare(read, written, location);
  const message = "the writer allows additional properties with any value";
  return [{ rule: "ADDITIONAL_PROPERTIES_NARROWED", path: location, message }];
}

function comparePatternProperties(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const written = schemasOf(writer.patternProperties);
  return [...schemasOf(reader.patternProperties)].flatMap(([pattern, schema]) => {
    const before = written.get(pattern);
    return before === undefined ? [] : comparing.compare(schema, before, `${path}/patternProperties/${pattern}`);
  });
}

/** Patterns cannot be compared with each other, so those that only one schema has are tried on example names. */
function compareChangedPatterns(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  const [read, written] = [schemasOf(reader.patternProperties), schemasOf(writer.patternProperties)];
  const patterns = [...read.keys(), ...written.keys()];
  const changed = patterns.filter((pattern) => read.has(pattern) !== written.has(pattern));
  // With an empty alternative, each supported pattern matches.
  if (changed.length === 0 || !patterns.every((pattern) => comparing.matches(`${pattern}|`, ""))) return [];
  const declared = [...schemasOf(writer.properties).keys()];
  return changed.flatMap((pattern) => {
    const example = exampleNameOf(pattern, comparing);
    const names = mayExcludeNames(writer) ? declared : [...declared, example, `${example}x`];
    const refused = names.find((name) => {
      if (!comparing.matches(pattern, name)) return false;
      const before = schemasOfProperty(writer, name, comparing);
      const isRead = (now: JsonSchema) => before.some((each) => comparing.compare(now, each, path).length === 0);
      return !schemasOfProperty(reader, name, comparing).every(isRead);
    });
    if (refused === undefined) return [];
    return {
      rule: read.has(pattern) ? "PATTERN_PROPERTY_ADDED" : "PATTERN_PROPERTY_REMOVED",
      path: `${path}/patternProperties/${pattern}`,
      message: `the writer allows values of a property such as ${JSON.stringify(refused)} that the reader does not`,
    };
  });
}

/** Whether other keywords than those of `schemasOfProperty` may forbid a property. */
function mayExcludeNames(schema: JsonSchemaObject): boolean {
  return (
    ![schema.type ?? "object"].flat().includes("object") ||
    ["propertyNames", "anyOf", "oneOf", "enum", "const"].some((keyword) => keyword in schema) ||
    (hasSubschemas(schema) && "unevaluatedProperties" in schema)
  );
}

/** All schemas that the value of a property must match. */
function schemasOfProperty(
  schema: JsonSchemaObject,
  name: string,
  comparing: JsonSchemaComparisonContext,
): readonly JsonSchema[] {
  const { properties } = schema;
  const own = isJsonSchemaObject(properties) && Object.hasOwn(properties, name) ? [properties[name]] : [];
  for (const [pattern, each] of schemasOf(schema.patternProperties))
    if (comparing.matches(pattern, name)) own.push(each);
  return (own.length > 0 ? own : [additionalOf(schema) ?? true]).filter(isJsonSchema);
}

const patternAtom = /(\\.|\[(?:\\.|[^\\\]])*]?|\(\?:|.)(?:\{(\d\d?)(?:,\d*)?})?[*+?]*/gs;

/** A name that most patterns match: the first alternatives, with one character of each class. */
function exampleNameOf(pattern: string, { matches }: JsonSchemaComparisonContext): string {
  return pattern.replaceAll(/\|[^()]*/g, "").replaceAll(patternAtom, (_, atom: string, count = "1") => {
    if (/^[()^$]/.test(atom)) return "";
    const character = /^[\\[.]/.test(atom) ? [...`a0A${atom} `].find((each) => matches(atom, each)) : atom;
    return (character ?? "").repeat(Number(count));
  });
}

function comparePropertyNames(
  { propertyNames: read }: JsonSchemaObject,
  { propertyNames: written = true }: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  return isJsonSchema(read) && isJsonSchema(written) ? comparing.compare(read, written, `${path}/propertyNames`) : [];
}

const dependencyKeywords = ["dependencies", "dependentRequired", "dependentSchemas"];

function compareDependencies(
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
): readonly Incompatibility[] {
  return dependencyKeywords.flatMap((keyword) => {
    const read = reader[keyword];
    const written = isJsonSchemaObject(writer[keyword]) ? writer[keyword] : {};
    if (!isJsonSchemaObject(read)) return [];
    return Object.entries(read).flatMap(([name, now]) => {
      const location = `${path}/${keyword}/${name}`;
      const before = written[name];
      if (isJsonSchema(now) && isJsonSchema(before)) return comparing.compare(now, before, location);
      const needed = new Set(namesOf(before));
      const added = namesOf(now).filter((each) => !needed.has(each));
      if (Array.isArray(now) && added.length === 0) return [];
      const kind = Array.isArray(now) ? "dependencyArray" : "dependencySchema";
      return [
        {
          rule: `${ruleNameOfKeyword(kind)}_${before === undefined ? "ADDED" : "EXTENDED"}`,
          path: location,
          message: `objects with ${name} have more constraints in the reader than in the writer`,
        },
      ];
    });
  });
}
