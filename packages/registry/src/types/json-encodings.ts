/** Finds time units and decimals in the parts of a JSON Schema that its type lacks: patterns, tuples, conditions and alternatives. */
import { isPlainObject, isRawJsonNumber, matchFieldIndexes, type Type, typeOfConnectLogicalName } from "@samsa/values";
import { compileRe2Pattern } from "../schemas/json/index.ts";
import {
  hasSubschemas,
  isJsonSchemaObject,
  type JsonSchemaObject,
  type JsonSchemaRefResolver,
} from "../schemas/json/json-documents.ts";
import { type AnnotatedField, type AnnotatedType, fallbackJsonType, mapTypeToEntryStruct } from "./annotated-type.ts";
import { connectDecimalTitle, decimalTypeOfJsonSchema } from "./json-types.ts";

/** The schemas that may describe a value. True if one describes each such value. */
type Candidates = ReadonlyMap<JsonSchemaObject, boolean>;
type Candidate = readonly [schema: unknown, isCertain: boolean];

const numberKinds = /^(u?int|float|decimal|numeric)/;
const typingKeywords = /^(type|title)$|properties$|items$|^contains$/i;
/** Stands for values without a unit or scale. */
const anyScalar = { type: ["number", "string"] };
const entriesOf = (value: unknown) => Object.entries(isJsonSchemaObject(value) ? value : {});
const isTime = (type: Type | undefined) => type !== undefined && (type.kind === "date" || "digits" in type);
const isBase64Decimal = ({ title, type = "string", "connect.type": connectType }: JsonSchemaObject) =>
  title === connectDecimalTitle && (connectType === "bytes" || [type].flat().includes("string"));
const unitOf = (type: Type) => ("digits" in type ? type.digits : type.kind);
const branchTypesOf = (own: AnnotatedType) => (own.kind === "union" ? own.branches.map(({ type }) => type) : [own]);

export class JsonEncodingFinder {
  readonly #documents: JsonSchemaRefResolver;

  constructor(documents: JsonSchemaRefResolver) {
    this.#documents = documents;
  }

  /** Returns `own` itself if it has the encodings of all times and numbers in `listed`. */
  withEncodings(own: AnnotatedType, schemas: readonly Candidate[], listed: Type): AnnotatedType {
    const candidates = this.#withParts(schemas);
    if (numberKinds.test(listed.kind)) return numberOf(own, candidates);
    if (candidates.size === 0 || !(isTime(listed) || ["list", "map", "struct"].includes(listed.kind))) return own;
    const type = own.expand?.() ?? own;
    const result = isTime(listed) ? timeOf(type, candidates, listed) : this.#nested(type, candidates, listed);
    return result === type ? own : result;
  }

  /** Adds `listBase64Decimals` to the structs, unions, JSON and strings of `type`, whose values can have decimals that it lacks. */
  withDecimalListers(type: AnnotatedType, schemas: readonly unknown[]): AnnotatedType {
    const candidates = [...this.#withParts(schemas.map((schema) => [schema, false])).keys()];
    const inner = (member: AnnotatedType, select: (schema: JsonSchemaObject) => unknown[]) =>
      this.withDecimalListers(member, candidates.flatMap(select));
    const listBase64Decimals = (value: unknown): unknown[] => {
      const found: unknown[] = [];
      this.forEachEncoding(schemas, value, "", (_type, scalar, _path, schema) => {
        if (isBase64Decimal(schema)) found.push(scalar);
      });
      return found;
    };
    if (type.kind === "struct")
      return {
        ...type,
        listBase64Decimals,
        fields: type.fields.map((field) => ({
          ...field,
          type: inner(field.type, (schema) => propertySchemas(schema, field.name)),
        })),
      };
    if (type.kind === "list") return { ...type, items: inner(type.items, itemSchemas) };
    if (type.kind === "map")
      return type.encoding === "entries"
        ? { kind: "list", items: inner(mapTypeToEntryStruct(type), itemSchemas) }
        : { ...type, values: inner(type.values, valueSchemas) };
    const isOpen = type.kind === "union" || type.encoding === "inline";
    if (!isOpen && (type.kind === "decimal" || !candidates.some(isBase64Decimal))) return type;
    return { ...type, listBase64Decimals };
  }

  /** Visits each scalar of a value with each time or decimal that it may be. Paths have no array indexes. */
  forEachEncoding(
    schemas: readonly unknown[],
    value: unknown,
    path: string,
    visit: (type: AnnotatedType, value: unknown, path: string, schema: JsonSchemaObject) => void,
  ): void {
    const candidates = [...this.#withParts(schemas.map((schema) => [schema, false])).keys()];
    if (candidates.length === 0) return;
    if (Array.isArray(value))
      for (const [index, item] of value.entries())
        this.forEachEncoding(
          candidates.map((schema) => itemSchemaAt(schema, index)),
          item,
          path,
          visit,
        );
    else if (isPlainObject(value) && !isRawJsonNumber(value))
      for (const [name, item] of Object.entries(value))
        this.forEachEncoding(
          candidates.flatMap((schema) => propertySchemas(schema, name)),
          item,
          `${path}.${name}`,
          visit,
        );
    else
      for (const schema of candidates) {
        const { title } = schema;
        const type =
          title === connectDecimalTitle
            ? decimalTypeOfJsonSchema(schema, "string")
            : typeOfConnectLogicalName(String(title));
        if (type !== undefined) visit(type, value, path, schema);
      }
  }

  #withParts(schemas: readonly Candidate[]): Candidates {
    const found = new Map<JsonSchemaObject, boolean>();
    const pending = [...schemas];
    for (const [schema, isCertain] of pending) {
      if (!isJsonSchemaObject(schema) || found.get(schema) === true || found.get(schema) === isCertain) continue;
      found.set(schema, isCertain);
      const target = typeof schema.$ref === "string" ? this.#documents.resolve(schema, schema.$ref) : undefined;
      for (const part of [target, this.#documents.resolveDynamic(schema), schema.allOf].flat())
        pending.push([part, isCertain]);
      const dependent = [schema.dependencies, schema.dependentSchemas].flatMap(entriesOf).map(([, each]) => each);
      for (const part of [schema.oneOf, schema.anyOf, schema.then, schema.else, dependent].flat())
        pending.push([part, false]);
    }
    return found;
  }

  /** Whether the schema only refers to others that say nothing about the type or the members of a value. */
  #hasOnlyUntypedParts(schema: unknown): boolean {
    const parts = [...this.#withParts([[schema, true]]).keys()];
    return parts.length > 1 && !parts.some((part) => Object.keys(part).some((key) => typingKeywords.test(key)));
  }

  #nested(type: AnnotatedType, candidates: Candidates, listed: Type): AnnotatedType {
    const members = (select: (schema: JsonSchemaObject) => unknown[]) =>
      [...candidates].flatMap(([schema, isCertain]) => {
        const all = select(schema);
        if (all.length === 1) return [[all[0], isCertain] as const];
        return all.map((each): Candidate => [this.#hasOnlyUntypedParts(each) ? anyScalar : each, false]);
      });
    const ofProperty = (field: AnnotatedField, column: Type) => {
      const schemas = members((schema) => propertySchemas(schema, field.name));
      return this.withEncodings(field.type, schemas, column);
    };
    if (type.kind === "union") {
      const columns = listed.kind === "struct" ? listed.fields : [];
      const indexes = matchFieldIndexes(columns, type.branches);
      const branches = withChangedTypes(type.branches, ({ name, type: branch }, index) => {
        const column = name === (listed.kind === "list" ? "array" : "object") ? listed : branch;
        const named = columns[indexes[index] ?? -1]?.type;
        return named === undefined && column === branch
          ? branch
          : this.withEncodings(branch, [...candidates], named ?? column);
      });
      return branches === undefined ? type : { ...type, branches };
    }
    if (listed.kind === "list") {
      const own = type.kind === "list" ? type.items : fallbackJsonType;
      const items = this.withEncodings(own, members(itemSchemas), listed.items);
      return items === own ? type : { kind: "list", items };
    }
    if (listed.kind === "map" && type.kind === "map" && type.encoding === "entries") {
      const entries = [...this.#withParts(members(itemSchemas))];
      const schemas = entries.flatMap(([entry, isCertain]) =>
        propertySchemas(entry, "value").map((each): Candidate => [each, isCertain]),
      );
      const values = this.withEncodings(type.values, schemas, listed.values);
      return values === type.values ? type : { ...type, values };
    }
    const known = type.kind === "struct" ? type.fields : [];
    const other = type.kind === "map" ? type.values : fallbackJsonType;
    if (listed.kind === "map") {
      const isListed =
        type.kind === "struct" && this.withEncodings(other, members(otherSchemas), listed.values) === other;
      const fields = isListed ? withChangedTypes(known, (field) => ofProperty(field, listed.values)) : undefined;
      if (isListed) return fields === undefined ? type : { ...type, fields };
      const values = this.withEncodings(other, members(valueSchemas), listed.values);
      return values === other ? type : { kind: "map", keys: { kind: "string" }, values };
    }
    if (listed.kind !== "struct") return type;
    const names = new Set(
      [...candidates.keys()].flatMap(({ properties }) => entriesOf(properties).map(([name]) => name)),
    );
    const declared = Array.from(names, (name) => ({ name, type: other }));
    const [knownAt, declaredAt] = [matchFieldIndexes(known, listed.fields), matchFieldIndexes(declared, listed.fields)];
    const columns = new Map(
      listed.fields.map(({ name, type: column }, index): [AnnotatedField, Type] => [
        known[knownAt[index] ?? -1] ?? {
          name: spellingOf(name, candidates),
          type: other,
          isNullable: false,
          ...declared[declaredAt[index] ?? -1],
        },
        column,
      ]),
    );
    const fields = withChangedTypes([...new Set([...known, ...columns.keys()])], (field) => {
      const column = columns.get(field);
      return column === undefined ? field.type : ofProperty(field, column);
    });
    return fields === undefined ? type : { kind: "struct", fields, ignoresCase: true };
  }
}

/** Undefined if no type changes. */
function withChangedTypes(
  fields: readonly AnnotatedField[],
  typeOf: (field: AnnotatedField, index: number) => AnnotatedType,
): AnnotatedField[] | undefined {
  const changed = fields.map((field, index) => ({ ...field, type: typeOf(field, index) }));
  return changed.some(({ type }, index) => type !== fields[index]?.type) ? changed : undefined;
}

/** Connect writes a decimal in base64, which can consist of digits. */
function numberOf(own: AnnotatedType, candidates: Candidates): AnnotatedType {
  const texts = [...candidates].filter(([{ type }]) => [type].flat().includes("string"));
  const decimals = texts.filter(([{ title }]) => title === connectDecimalTitle);
  const types = decimals.map(([schema]) => decimalTypeOfJsonSchema(schema, "string"));
  const [first] = types;
  if (first === undefined) return own;
  const isOnly = decimals.length === texts.length || decimals.some(([, isCertain]) => isCertain);
  if (!isOnly || new Set(types.map((type) => JSON.stringify(type))).size > 1)
    return { kind: "numeric", encoding: "ambiguous" };
  return branchTypesOf(own).some((type) => type.kind === "decimal" && type.encoding === "bytes") ? own : first;
}

function timeOf(own: AnnotatedType, candidates: Candidates, listed: Type): AnnotatedType {
  // A title beside alternatives applies to each of them.
  const outerTitles = new Map<unknown, unknown>();
  for (const { title, oneOf, anyOf } of candidates.keys())
    for (const alternative of [oneOf, anyOf].flat()) outerTitles.set(alternative, title);
  const all = Array.from(candidates, ([schema, isCertain]) => {
    const { title = outerTitles.get(schema), type } = schema;
    const named = typeOfConnectLogicalName(String(title));
    const time = isTime(named) && named !== undefined && !("encoding" in named && named.encoding === "text");
    const isNumber = [type].flat().some((name) => name === "integer" || name === "number");
    return { time: time && (isNumber || type === undefined) ? named : undefined, isCertain, isNumber };
  });
  const times = all.flatMap(({ time }) => time ?? []);
  const [first] = times;
  if (first === undefined) return own;
  if (times.every((time) => unitOf(time) === unitOf(first))) {
    if (branchTypesOf(own).some((type) => isTime(type) && type.base !== undefined)) return own;
    const isOnly = all.every(({ time, isNumber }) => time !== undefined || !isNumber);
    if (isOnly || all.some(({ time, isCertain }) => time !== undefined && isCertain)) return first;
    // A number without a unit is read in that of its column.
    if (unitOf(first) === unitOf(listed) && listed.kind !== "date") return own;
  }
  return { ...listed, encoding: "ambiguous" } as AnnotatedType;
}

/** SQL's names are in upper case, so a pattern decides the case of a property that the schema does not list. */
function spellingOf(name: string, candidates: Candidates): string {
  const patterns = [...candidates.keys()].flatMap(({ patternProperties }) => entriesOf(patternProperties));
  const matches = (text: string) => patterns.some(([pattern]) => compileRe2Pattern(pattern)?.test(text));
  return name === name.toUpperCase() && !matches(name) && matches(name.toLowerCase()) ? name.toLowerCase() : name;
}

/** A column's name may have another case than its property. A pattern that needs backtracking may match. */
function propertySchemas(schema: JsonSchemaObject, name: string): unknown[] {
  const own = entriesOf(schema.properties).filter(([each]) => each === name);
  const matching = entriesOf(schema.patternProperties).flatMap(([pattern, each]) => {
    const compiled = compileRe2Pattern(pattern);
    if (compiled?.test(name) === true) return [each];
    const mayMatch = compiled === undefined || (own.length === 0 && compileRe2Pattern(`(?i)${pattern}`)?.test(name));
    return mayMatch ? [each, anyScalar] : [];
  });
  const found = [...own.map(([, each]) => each), ...matching];
  return found.length > 0 ? found : restSchemas(schema, schema.additionalProperties, schema.unevaluatedProperties);
}

function otherSchemas(schema: JsonSchemaObject): unknown[] {
  const patterns = entriesOf(schema.patternProperties).map(([, each]) => each);
  return withRest(patterns, restSchemas(schema, schema.additionalProperties, schema.unevaluatedProperties));
}

function valueSchemas(schema: JsonSchemaObject): unknown[] {
  return [...entriesOf(schema.properties).map(([, each]) => orAnyScalar(each)), ...otherSchemas(schema)];
}

function itemSchemas(schema: JsonSchemaObject): unknown[] {
  const { prefixItems, items, additionalItems, unevaluatedItems, contains } = schema;
  const [tuple, rest] = Array.isArray(items) ? [items, additionalItems] : [prefixItems, items];
  const some = [tuple, rest === undefined ? contains : undefined].flat().filter((each) => each !== undefined);
  return withRest(some, restSchemas(schema, rest, unevaluatedItems));
}

function itemSchemaAt(
  { prefixItems, items, additionalItems, unevaluatedItems, contains }: JsonSchemaObject,
  index: number,
): unknown {
  const [tuple, rest] = Array.isArray(items) ? [items, additionalItems] : [prefixItems, items];
  return (Array.isArray(tuple) ? tuple[index] : undefined) ?? rest ?? contains ?? unevaluatedItems;
}

/** `unevaluated` does not describe the members that a subschema lists. */
function restSchemas(schema: JsonSchemaObject, additional: unknown, unevaluated: unknown): unknown[] {
  const isUncertain = additional === undefined && isJsonSchemaObject(unevaluated) && hasSubschemas(schema);
  return isUncertain ? [unevaluated, anyScalar] : [additional ?? unevaluated];
}

/** Beside patterns and tuples, members without a type can be values without a unit. */
const withRest = (schemas: readonly unknown[], rest: unknown[]): unknown[] =>
  schemas.length > 0 ? [...schemas, ...rest].map(orAnyScalar) : rest;

function orAnyScalar(schema: unknown): unknown {
  if (!isJsonSchemaObject(schema)) return schema === false ? schema : anyScalar;
  return schema.type !== undefined || hasSubschemas(schema) ? schema : { ...schema, ...anyScalar };
}
