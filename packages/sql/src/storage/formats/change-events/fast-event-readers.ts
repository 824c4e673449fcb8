/**
 * Fast paths for the change events that our connectors write in JSON. Each wraps the general reader of
 * `database-format.ts`, and leaves to it every record that is unusual or has a *loss*: a value that does not reach its
 * column unchanged. Both readers put what they learn about the current record into `notes`.
 *
 * Some losses follow from the types in the header `samsa.types` alone. So do the *fits*, which say for each column
 * whether the event has it with the expected type. A fast path therefore starts only after the general reader has read
 * one of its records without a loss, and it repeats the fits of that record.
 */
import type { ChangeOperation, RecordTypes } from "@samsa/values";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { ChangeEventMetadata } from "../database-format.ts";
import { patternOf, sharedCursor } from "../json-cursor.ts";
import type { FormatColumn, FormatReadOptions, RowFormat } from "../row-format.ts";
import { DeclaredFields, hasFieldsFor } from "./declared-fields.ts";
import { EnvelopeTail } from "./envelope-tail.ts";

type Decode = RowFormat["decode"];

export function withFastKeys(
  general: Decode,
  columns: readonly FormatColumn[],
  notes: ChangeEventMetadata,
  options: FormatReadOptions,
): Decode {
  const { written } = options;
  if (written?.kind !== "struct" || written.fields.length !== columns.length) return general;
  // Such a key can look like the `{ schema, payload }` of Kafka Connect.
  if (!hasFieldsFor(written, columns) || written.fields.some(({ name }) => name === "payload")) return general;
  const fields = new DeclaredFields(
    written,
    columns.map(({ name, type }, index) => ({ name, type, index })),
    options,
  );
  let hasStarted = false;
  return (bytes, row, from, origin) => {
    sharedCursor.begin(bytes);
    const isUsual = fields.read(sharedCursor, row, from) && sharedCursor.at === sharedCursor.end;
    if (isUsual && hasStarted) return;
    general(bytes, row, from, origin);
    hasStarted ||= isUsual && notes.losses.size === 0;
  };
}

interface EnvelopeOptions extends Readonly<Record<"keys" | "columns", readonly FormatColumn[]>> {
  readonly types: RecordTypes | undefined;
  readonly notes: ChangeEventMetadata;
  readonly keysAt: number;
  readonly watched?: readonly number[] | undefined;
}

/** The value columns of the rows must be NULL. */
export function withFastEnvelopes(general: Decode, options: EnvelopeOptions): Decode {
  const { columns, notes } = options;
  const readEnvelope = envelopeReader(options);
  if (readEnvelope === undefined) return general;
  let first: Pick<ChangeEventMetadata, "fits"> | undefined;
  return (bytes, row, from, origin) => {
    // A loss of the key can change the fits.
    const operation = notes.losses.size === 0 ? readEnvelope(bytes, row, from) : undefined;
    if (operation !== undefined && first !== undefined) {
      notes.operation = operation;
      notes.fits = operation === "d" ? undefined : first.fits;
      return;
    }
    general(bytes, row.fill(null, from, from + columns.length), from, origin);
    const { fits, losses } = notes;
    if (operation === undefined || operation === "d" || losses.size > 0) return;
    if (!fits?.some(({ state, isUnsupported }) => state === "unfit" || isUnsupported)) first = { fits };
  };
}

/** Returns undefined if the event needs the general path. */
type EnvelopeReader = (bytes: Buffer, row: SqlValue[], from: number) => ChangeOperation | undefined;

const beforeName = patternOf('{"before":');
const afterName = patternOf(',"after":');
const nullValue = patternOf("null");

function envelopeReader({ keys, columns, types, keysAt, watched }: EnvelopeOptions): EnvelopeReader | undefined {
  const written = types?.value;
  if (written?.kind !== "struct" || types?.placeholder !== undefined) return undefined;
  const all = [
    ...keys.map((key, index) => ({ ...key, index: keysAt + index, repeatsKey: true })),
    ...columns.flatMap((column, index) => (watched?.includes(index) === false ? [] : [{ ...column, index }])),
  ];
  const names = new Set([...keys, ...columns].map(({ name }) => name.toUpperCase()));
  if (names.size < keys.length + columns.length || !hasFieldsFor(written, all)) return undefined;
  const fields = new DeclaredFields(written, all, { check: { part: "value", hasAllFields: true } });
  const skipped = new DeclaredFields(written, []);
  const tail = new EnvelopeTail();
  return (bytes, row, from) => {
    const cursor = sharedCursor;
    cursor.begin(bytes);
    if (!cursor.skipPattern(beforeName)) return undefined;
    const beforeAt = cursor.at;
    if (!(cursor.skipPattern(nullValue) || skipped.read(cursor, row, from)) || !cursor.skipPattern(afterName))
      return undefined;
    const isDeletion = cursor.skipPattern(nullValue);
    const operation = isDeletion || fields.read(cursor, row, from) ? tail.readOperation(cursor) : undefined;
    if (isDeletion !== (operation === "d")) return undefined;
    cursor.at = beforeAt;
    return !isDeletion || fields.read(cursor, row, from) ? operation : undefined;
  };
}
