/** Decodes the requests of clients, and encodes the response to a read. */
import { requestLengthMax } from "./known-rows.ts";
import { LiveError, type LiveRequest, type ResultRows } from "./protocol.ts";
import { inPieces, withRows } from "./text-pieces.ts";

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

const isListOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isItem);

function isQuery(query: unknown): boolean {
  if (!isObject(query)) return false;
  if (!("sql" in query)) return typeof query.name === "string";
  if (![undefined, "template", "pg", "drizzle"].includes(query.exact as string)) return false;
  if (query.timeZone !== undefined && typeof query.timeZone !== "string") return false;
  return isListOf(query.sql, (piece) => typeof piece === "string") && Array.isArray(query.values);
}

function isKnownRows(known: unknown): boolean {
  if (!isObject(known) || typeof known.hashes !== "string" || known.hashes.length > requestLengthMax) return false;
  return Number.isSafeInteger(known.blockRows) && Number(known.blockRows) > 0;
}

/** Throws LiveError if the JSON has another form. */
export function decodeRequest(body: unknown): LiveRequest {
  const request = isObject(body) ? body : {};
  const { read, fresh, freshEpochs } = request;
  if (isListOf(freshEpochs, isQuery)) return { freshEpochs } as LiveRequest;
  if (isQuery(read)) return { read, fresh: fresh === true } as LiveRequest;
  const { add, streams = {}, epochs, together, poll, short, known } = request;
  if (
    isListOf(add, (each) => isObject(each) && Number.isSafeInteger(each.id) && isQuery(each.query)) &&
    (together === undefined || Number.isSafeInteger(together)) &&
    (known === undefined || isKnownRows(known)) &&
    isObject(streams) &&
    Object.values(streams).every((ids) => isListOf(ids, Number.isSafeInteger))
  )
    return { add, streams, epochs, together, poll, short, known } as LiveRequest;
  throw new LiveError("invalid", "The body is not a request of samsa/live.");
}

export function encodeRowsInPieces({ columns, rows, warning }: ResultRows): Iterable<string> {
  return inPieces(withRows(JSON.stringify({ columns, warning }), rows));
}
