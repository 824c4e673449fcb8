/** A change event of a database as the row that it inserts, updates or deletes. */
import { defaultUnavailablePlaceholder, isPlainObject, type PlainObject, printJson } from "@samsa/values";
import { parseJsonWithBigints } from "./record-value.ts";

export interface RowFieldDto {
  readonly name: string;
  /** JSON; long values are cut. */
  readonly value: string;
  /** The earlier value, if an update has changed it. */
  readonly before?: string;
}

export interface RowChangeDto {
  readonly operation: "insert" | "update" | "delete" | "snapshot" | "truncate";
  readonly fields: readonly RowFieldDto[];
  /** False for an update or a deletion whose old row is unknown. */
  readonly isCompared: boolean;
}

const operations: ReadonlyMap<unknown, RowChangeDto["operation"]> = new Map([
  ["c", "insert"],
  ["u", "update"],
  ["d", "delete"],
  ["r", "snapshot"],
  ["t", "truncate"],
]);
const eventBytesMax = 256 * 1024;
export const fieldsMax = 200;
const valueLengthMax = 200;
/** PostgreSQL does not send a large value that an update leaves unchanged. */
const unavailableValue = printJson(defaultUnavailablePlaceholder);

interface ChangeEvent {
  readonly operation: RowChangeDto["operation"];
  readonly before: PlainObject | undefined;
  readonly after: PlainObject | undefined;
  readonly connector: unknown;
}

const payloadOf = (json: PlainObject): PlainObject =>
  "schema" in json && isPlainObject(json.payload) ? json.payload : json;

function changeEventOf(json: unknown): ChangeEvent | undefined {
  if (!isPlainObject(json)) return undefined;
  const event = payloadOf(json);
  const operation = operations.get(event.op);
  if (operation === undefined || !isPlainObject(event.source)) return undefined;
  const rowOf = event.source.connector === "mongodb" ? documentOf : objectOf;
  return { operation, before: rowOf(event.before), after: rowOf(event.after), connector: event.source.connector };
}

const objectOf = (value: unknown): PlainObject | undefined => (isPlainObject(value) ? value : undefined);

/** A document of MongoDB is JSON in a string, alone or in the column `document`. */
function documentOf(row: unknown): PlainObject | undefined {
  const text = isPlainObject(row) ? row.document : row;
  return objectOf(typeof text === "string" ? parseJsonWithBigints(text) : row);
}

/** Lets a filter name the columns of a change event without `after.`. The event's own fields have precedence. */
export function withRowFields(json: unknown): unknown {
  const event = changeEventOf(json);
  return event === undefined ? json : { ...(event.after ?? event.before), ...(json as PlainObject) };
}

export const shortened = (text: string): string =>
  text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;

function formatRowFields(row: PlainObject, before?: PlainObject): RowFieldDto[] {
  return Object.entries(row)
    .slice(0, fieldsMax)
    .map(([name, field]) => {
      const value = printJson(field);
      const old = before !== undefined && Object.hasOwn(before, name) ? printJson(before[name]) : value;
      const isChanged = old !== value && old !== unavailableValue && value !== unavailableValue;
      return { name: shortened(name), value: shortened(value), ...(isChanged && { before: shortened(old) }) };
    });
}

export function parseChangeEvent(value: Buffer | string | null): ChangeEvent | undefined {
  if (value === null || value.length > eventBytesMax || !value.includes('"op"')) return undefined;
  return changeEventOf(parseJsonWithBigints(value.toString()));
}

/** Returns undefined unless the value is a change event in JSON. `previous`: the value of its key's previous record. */
export function toRowChangeDto(
  { key, value }: Readonly<Record<"key" | "value", Buffer | string | null>>,
  previous: Buffer | null = null,
): RowChangeDto | undefined {
  const event = parseChangeEvent(value);
  if (event === undefined) return undefined;
  // By default PostgreSQL sends only the key of a deleted row, and sources fill the other columns with defaults. The
  // event does not say so. A table without a key always sends whole rows.
  if (event.operation === "delete" && key !== null && (event.connector === "postgresql" || !event.before)) {
    const row = parseChangeEvent(previous)?.after;
    const ofKey = key.length > eventBytesMax ? undefined : objectOf(parseJsonWithBigints(key.toString()));
    return {
      operation: "delete",
      fields: formatRowFields(row ?? payloadOf(ofKey ?? {})),
      isCompared: row !== undefined,
    };
  }
  const { operation, after, before = parseChangeEvent(previous)?.after } = event;
  const fields = formatRowFields(after ?? before ?? {}, after && before);
  return { operation, fields, isCompared: operation !== "update" || before !== undefined };
}
