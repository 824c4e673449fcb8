/**
 * Checks the WITH properties of a stream or table, such as `KAFKA_TOPIC = 'orders'`, and converts them to typed fields.
 */

import { printLiteral } from "../../common/parser/names.ts";
import { findClosestName } from "../../common/parser/nearest-name.ts";
import type { TextRange, WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { parseDurationMs } from "../../common/values/durations.ts";
import { parseFormatName } from "../../storage/formats/create-format.ts";
import type { ChangeEnvelopeKind } from "../../storage/formats/database-format.ts";
import type { FormatName } from "../../storage/formats/row-format.ts";
import type { ProtobufNullRepresentation } from "../../storage/formats/typed/generated-schema.ts";
import type { DatabaseSettings } from "../settings/database-settings.ts";
import type { KeyWindow } from "./source.ts";

interface ColumnCollation {
  readonly name: string;
  /** The labels of an ENUM of MySQL. */
  readonly labels?: readonly string[];
}

export interface SourceProperties {
  readonly topic?: string;
  readonly partitions?: number;
  readonly replicas?: number;
  readonly retentionMs?: number;
  readonly cleanupPolicy?: string;
  /** `min.compaction.lag.ms` of a new topic. No statement can set it. */
  readonly compactionLagMs?: number;
  readonly retentionBytes?: number;
  readonly keyFormat?: FormatName;
  readonly valueFormat?: FormatName;
  readonly keyDelimiter?: string;
  readonly valueDelimiter?: string;
  readonly isWrapped?: boolean;
  readonly keyFieldNames?: readonly string[];
  readonly valueFieldNames?: readonly string[];
  readonly keySchemaId?: number;
  readonly valueSchemaId?: number;
  readonly keyFullName?: string;
  readonly valueFullName?: string;
  readonly keyNullable?: ProtobufNullRepresentation;
  readonly valueNullable?: ProtobufNullRepresentation;
  readonly envelope?: ChangeEnvelopeKind;
  readonly timestampColumn?: string;
  readonly timestampFormat?: string;
  readonly window?: KeyWindow;
  readonly isStored?: boolean;
  readonly storedSet?: string;
  /** The columns of a database's table that the declaration leaves out, in upper case. */
  readonly omittedColumns?: readonly string[];
  readonly inheritedBy?: readonly string[];
  readonly keepsScales?: boolean;
  readonly ignoresRowSecurity?: boolean;
  readonly database?: DatabaseSettings;
  /** By column, the types that the connector has converted. */
  readonly databaseTypes?: Readonly<Record<string, string>>;
  readonly collations?: Readonly<Record<string, ColumnCollation>>;
  /** By the names of a database's columns in upper case. */
  readonly formerNames?: ReadonlyMap<string, readonly string[]>;
  /** By the names of a database's columns: the default that each has in the rows from before it was added. */
  readonly missingValues?: Readonly<Record<string, string>>;
}

type Reader = (property: WithClauseProperty) => Partial<SourceProperties>;

const readers: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ["KAFKA_TOPIC", (property) => ({ topic: textOf(property) })],
  ["PARTITIONS", (property) => ({ partitions: countOf(property) })],
  ["REPLICAS", (property) => ({ replicas: countOf(property) })],
  ["RETENTION_MS", (property) => ({ retentionMs: wholeNumberOf(property, -1) })],
  ["CLEANUP_POLICY", (property) => ({ cleanupPolicy: textOf(property).toLowerCase() })],
  ["FORMAT", (property) => ({ keyFormat: formatNameOf(property), valueFormat: formatNameOf(property) })],
  ["KEY_FORMAT", (property) => ({ keyFormat: formatNameOf(property) })],
  ["VALUE_FORMAT", (property) => ({ valueFormat: formatNameOf(property) })],
  ["KEY_DELIMITER", (property) => ({ keyDelimiter: textOf(property) })],
  ["VALUE_DELIMITER", (property) => ({ valueDelimiter: textOf(property) })],
  ["WRAP_SINGLE_VALUE", (property) => ({ isWrapped: booleanOf(property) })],
  ["KEY_FIELD_NAMES", (property) => ({ keyFieldNames: namesOf(property) })],
  ["VALUE_FIELD_NAMES", (property) => ({ valueFieldNames: namesOf(property) })],
  ["KEY_SCHEMA_ID", (property) => ({ keySchemaId: countOf(property) })],
  ["VALUE_SCHEMA_ID", (property) => ({ valueSchemaId: countOf(property) })],
  ["KEY_SCHEMA_FULL_NAME", (property) => ({ keyFullName: fullNameOf(property) })],
  ["VALUE_SCHEMA_FULL_NAME", (property) => ({ valueFullName: fullNameOf(property) })],
  ["VALUE_AVRO_SCHEMA_FULL_NAME", (property) => ({ valueFullName: fullNameOf(property) })],
  ["KEY_PROTOBUF_NULLABLE_REPRESENTATION", (property) => ({ keyNullable: wordOf(property, "OPTIONAL", "WRAPPER") })],
  [
    "VALUE_PROTOBUF_NULLABLE_REPRESENTATION",
    (property) => ({ valueNullable: wordOf(property, "OPTIONAL", "WRAPPER") }),
  ],
  ["ENVELOPE", (property) => ({ envelope: wordOf(property, "DEBEZIUM", "UNWRAPPED") })],
  ["TIMESTAMP", (property) => ({ timestampColumn: columnOf(property) })],
  ["TIMESTAMP_FORMAT", (property) => ({ timestampFormat: textOf(property) })],
  ["STORED", (property) => ({ isStored: booleanOf(property) })],
  ["STORED_SET", (property) => ({ storedSet: setNameOf(property) })],
  ["OMIT_COLUMNS", (property) => ({ omittedColumns: splitNames(textOf(property).toUpperCase()) })],
  ["KEEP_SCALES", (property) => ({ keepsScales: booleanOf(property) })],
  ["IGNORE_ROW_SECURITY", (property) => ({ ignoresRowSecurity: booleanOf(property) })],
  ["DATABASE_SETTINGS", (property) => ({ database: textsOf(property) })],
  ["DATABASE_TYPES", (property) => ({ databaseTypes: textsOf(property) })],
  ["COLLATIONS", (property) => ({ collations: collationsOf(property) })],
  ["FORMER_NAMES", (property) => ({ formerNames: formerNamesOf(property) })],
  ["MISSING_VALUES", (property) => ({ missingValues: textsOf(property) })],
  ["INHERITED_BY", (property) => ({ inheritedBy: splitNames(textOf(property)) })],
  // `readWindow` reads these two together, since the type determines whether a size is allowed.
  ["WINDOW_TYPE", () => ({})],
  ["WINDOW_SIZE", () => ({})],
]);

/** Throws StatementError for unknown or invalid properties. */
export function readSourceProperties(properties: readonly WithClauseProperty[]): SourceProperties {
  const given = new Map<string, WithClauseProperty>();
  for (const property of properties) {
    const name = nameOfProperty(property);
    if (given.has(name)) throw new StatementError(property, `${name} is specified twice.`);
    given.set(name, property);
  }
  refuseBoth(given, "FORMAT", "KEY_FORMAT");
  refuseBoth(given, "FORMAT", "VALUE_FORMAT");
  if (given.has("VALUE_AVRO_SCHEMA_FULL_NAME") && given.has("VALUE_SCHEMA_FULL_NAME"))
    throw new StatementError(
      properties[0] as WithClauseProperty,
      "VALUE_AVRO_SCHEMA_FULL_NAME is the old name of VALUE_SCHEMA_FULL_NAME. Use only one.",
    );
  const results = [...given].map(([name, property]) => readProperty(name, property));
  return Object.assign({}, ...results, readWindow(given)) as SourceProperties;
}

function readProperty(name: string, property: WithClauseProperty): Partial<SourceProperties> {
  const reader = readers.get(name);
  if (reader !== undefined) return reader(property);
  const nearest = findClosestName(name, readers.keys());
  const hint =
    nearest === undefined ? `Expected one of ${[...readers.keys()].join(", ")}.` : `Did you mean ${nearest}?`;
  throw new StatementError(property, `Unknown property ${name}. ${hint}`);
}

function refuseBoth(given: ReadonlyMap<string, WithClauseProperty>, one: string, other: string): void {
  const property = given.get(other);
  if (given.has(one) && property !== undefined)
    throw new StatementError(property, `Use either ${one}, which sets both key and value, or ${other}.`);
}

function readWindow(given: ReadonlyMap<string, WithClauseProperty>): Partial<SourceProperties> {
  const [type, size] = [given.get("WINDOW_TYPE"), given.get("WINDOW_SIZE")];
  if (type === undefined) {
    if (size !== undefined) throw new StatementError(size, "WINDOW_SIZE needs a WINDOW_TYPE, such as 'TUMBLING'.");
    return {};
  }
  const word = textOf(type).toUpperCase();
  if (word === "SESSION") {
    if (size !== undefined) throw new StatementError(size, "WINDOW_SIZE is not allowed for SESSION windows.");
    return { window: { type: "SESSION" } };
  }
  if (word !== "TUMBLING" && word !== "HOPPING")
    throw new StatementError(type, "WINDOW_TYPE must be 'TUMBLING', 'HOPPING' or 'SESSION'.");
  if (size === undefined) throw new StatementError(type, `${word} windows need a WINDOW_SIZE, such as '1 HOUR'.`);
  return { window: { type: word, sizeMs: parseDurationMs(textOf(size), size) } };
}

function textOf({ name, value }: WithClauseProperty): string {
  if (value.type === "text") return value.value;
  throw new StatementError(value, `${name.name} must be a quoted text, not ${printLiteral(value)}.`);
}

export function wordOf<const Word extends string>(property: WithClauseProperty, ...words: readonly Word[]): Word {
  const text = textOf(property).trim().toUpperCase();
  const word = words.find((each) => each === text);
  if (word !== undefined) return word;
  throw new StatementError(property.value, `${property.name.name} must be '${words.join("' or '")}'.`);
}

function fullNameOf(property: WithClauseProperty): string {
  const name = textOf(property).trim();
  if (name !== "") return name;
  throw new StatementError(property.value, `${property.name.name} must not be empty.`);
}

function setNameOf(property: WithClauseProperty): string {
  const name = textOf(property).toUpperCase();
  if (/^\w{1,64}$/.test(name)) return name;
  throw new StatementError(property.value, `${property.name.name} must have 1 to 64 letters, digits or underscores.`);
}

export const splitNames = (text: string): string[] => text.split(",").flatMap((name) => name.trim() || []);

/** Replaces the properties that have the names of the `changed` ones. */
export function withProperties(
  properties: readonly WithClauseProperty[],
  changed: readonly WithClauseProperty[],
): WithClauseProperty[] {
  const byName = new Map([...properties, ...changed].map((each) => [nameOfProperty(each), each]));
  return [...byName.values()];
}

/** Appends those of the `defaults` whose names the properties lack. FORMAT stands for KEY_FORMAT and VALUE_FORMAT. */
export function withDefaultProperties(
  properties: readonly WithClauseProperty[],
  defaults: readonly WithClauseProperty[],
): WithClauseProperty[] {
  const given = new Set(properties.map(nameOfProperty));
  if (given.has("FORMAT")) given.add("KEY_FORMAT").add("VALUE_FORMAT");
  return [...properties, ...defaults.filter((each) => !given.has(nameOfProperty(each)))];
}

function namesOf(property: WithClauseProperty): readonly string[] {
  const text = textOf(property);
  try {
    const names: unknown = JSON.parse(text);
    if (Array.isArray(names) && names.every((name) => typeof name === "string")) return names;
  } catch {
    // Refused below.
  }
  throw new StatementError(
    property.value,
    `${property.name.name} must be a JSON list of names, such as '["item","address.city"]'.`,
  );
}

function textsOf(property: WithClauseProperty): Readonly<Record<string, string>> {
  const text = textOf(property);
  try {
    const texts: Record<string, string> = JSON.parse(text);
    if (text.trim().startsWith("{") && Object.values(texts).every((each) => typeof each === "string")) return texts;
  } catch {
    // Refused below.
  }
  throw new StatementError(property.value, `${property.name.name} must be a JSON object whose values are texts.`);
}

/**
 * The text maps each former name to the current one, the oldest first, as in `{"total":"amount"}`. A table can declare a
 * column under a former name, and then needs the names before that one.
 */
function formerNamesOf(property: WithClauseProperty): ReadonlyMap<string, readonly string[]> {
  const byColumn = Map.groupBy(Object.entries(textsOf(property)), ([, column]) => column.toUpperCase());
  const namesBefore = new Map<string, readonly string[]>();
  for (const [column, entries] of byColumn) {
    const formers = entries.map(([former]) => former);
    for (const [at, name] of [...formers, column].entries())
      if (at > 0) namesBefore.set(name.toUpperCase(), formers.slice(0, at));
  }
  return namesBefore;
}

/** Labels follow the name, as in `utf8mb4_bin ["low","high"]`. */
function collationsOf(property: WithClauseProperty): Readonly<Record<string, ColumnCollation>> {
  const collationOf = (text: string): ColumnCollation => {
    const [, name = text, labels] = /^(\w+) (\[".*"\])$/s.exec(text) ?? [];
    try {
      return labels === undefined ? { name } : { name, labels: JSON.parse(labels) };
    } catch {
      throw new StatementError(property.value, `The labels after ${name} must be a JSON array of texts.`);
    }
  };
  return Object.fromEntries(Object.entries(textsOf(property)).map(([column, text]) => [column, collationOf(text)]));
}

/** Column names in strings are also case-insensitive unless they are in backticks. */
function columnOf(property: WithClauseProperty): string {
  const text = textOf(property).trim();
  const quoted = /^`(.+)`$/.exec(text)?.[1];
  return quoted?.replaceAll("``", "`") ?? text.toUpperCase();
}

function formatNameOf(property: WithClauseProperty): FormatName {
  try {
    return parseFormatName(textOf(property));
  } catch (error) {
    if (error instanceof StatementError || !Error.isError(error)) throw error;
    throw new StatementError(property.value, error.message);
  }
}

export function booleanOf({ name, value }: WithClauseProperty): boolean {
  if (value.type === "boolean") return value.value;
  const word = value.type === "text" ? value.value.trim().toLowerCase() : "";
  if (word === "true" || word === "false") return word === "true";
  throw new StatementError(value, `${name.name} must be true or false.`);
}

function countOf(property: WithClauseProperty): number {
  return wholeNumberOf(property, 1);
}

export function wholeNumberOf({ name, value }: WithClauseProperty, least: number): number {
  const digits = value.type === "number" ? value.digits : value.type === "text" ? value.value.trim() : "";
  const number = /^-?\d+$/.test(digits) ? Number(digits) : Number.NaN;
  if (Number.isSafeInteger(number) && number >= least) return number;
  throw new StatementError(value, `${name.name} must be a whole number of at least ${least}.`);
}

export const nameOfProperty = ({ name }: WithClauseProperty): string => name.name.toUpperCase();

/** The names are in upper case. That of the property can have any. */
export const isNamed = (property: WithClauseProperty, ...names: readonly string[]): boolean =>
  names.includes(nameOfProperty(property));

/** Returns a property for each value that is defined. */
export function textProperties(values: Record<string, string | undefined>, at: TextRange): WithClauseProperty[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : { name: { name, at }, value: { type: "text", value, at }, at },
  );
}

/** Throws StatementError if there are several with that name. */
export function findOnlyProperty(all: readonly WithClauseProperty[], name: string): WithClauseProperty | undefined {
  const [property, second] = all.filter((each) => isNamed(each, name));
  if (second !== undefined) throw new StatementError(second, `${name} is specified twice.`);
  return property;
}
