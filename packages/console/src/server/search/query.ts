/** What is searched for: a text, a filter, or both. */
import type { RawRecord } from "@samsa/client/internals";
import { type Static, Type } from "typebox";
import type { ConsoleContext } from "../context.ts";
import type { KeyPageReader, RandomAccessReader } from "../records/random-access-reader.ts";
import type { SchemalessNumberFallback } from "../records/record-schemas.ts";
import { parseJsonOrNull, parseJsonWithBigints } from "../records/record-value.ts";
import { compileJsonMemberPattern } from "./json-members.ts";
import { compileRecordFilter } from "./record-filter.ts";
import { compileTextPattern, type TextPattern } from "./text-pattern.ts";

export type RecordPart = "key" | "value" | "headers";

export const searchQuerySchema = {
  /** Without a text, only the filter applies. */
  text: Type.Optional(Type.String({ minLength: 1, maxLength: 1000 })),
  /** The parts that are searched for the text; all by default. */
  in: Type.Optional(Type.Array(Type.Enum(["key", "value", "headers"]), { minItems: 1 })),
  /** Conditions on fields, such as `total > 100 and city = "Oslo"`, or an expression in CEL. */
  filter: Type.Optional(Type.String({ minLength: 1, maxLength: 10_000 })),
  /** Only records with at least this timestamp. */
  sinceMs: Type.Optional(Type.Integer()),
  /** The search is case-insensitive by default. */
  matchCase: Type.Optional(Type.Boolean()),
};
const queryInput = Type.Object(searchQuerySchema);
export type SearchQueryInput = Static<typeof queryInput>;

export interface SearchQuery {
  /** All of them must occur. */
  readonly texts: readonly TextSearchQuery[];
  /** Finds the schemas of records, which are then searched as JSON. */
  readonly context: Pick<ConsoleContext, "schemas" | "clock"> | undefined;
  /** Saving and copying have none, because they cannot report that matches may be missing. */
  readonly numberFallback?: SchemalessNumberFallback;
  /** A further condition for records with all texts, in the form in which they are read. */
  readonly matches: ((partition: number, record: RawRecord) => boolean) | undefined;
  readonly sinceMs?: number | undefined;
  /** The bytes of the key that all matches have. */
  readonly key?: Buffer | undefined;
  /** Reads the records with that key from the topic's index, in place of a scan. */
  readonly readKey?: KeyPageReader | undefined;
}

export interface TextSearchQuery {
  readonly pattern: TextPattern;
  readonly parts: ReadonlySet<RecordPart>;
}

const allParts = ["key", "value", "headers"] as const;

export function hasSearchCriteria({ text, filter, sinceMs }: SearchQueryInput): boolean {
  return text !== undefined || filter !== undefined || sinceMs !== undefined;
}

/** Throws KafkaError if the filter is invalid. `context`: undefined if no record names a schema. */
export function compileSearchQuery(
  { text, in: parts = [...allParts], filter, sinceMs, matchCase = false }: SearchQueryInput,
  context?: SearchQuery["context"],
): SearchQuery {
  const expected = (texts: readonly string[], inParts: readonly RecordPart[], isExact: boolean): TextSearchQuery[] =>
    texts.map((each) => ({ pattern: compileTextPattern(each, { matchCase: isExact }), parts: new Set(inParts) }));
  const condition = filter === undefined ? undefined : compileRecordFilter(filter);
  const ofFilter = expected(condition?.texts ?? [], allParts, true);
  const members = text === undefined ? undefined : compileJsonMemberPattern(text, matchCase);
  const ofText = expected(members?.texts ?? (text === undefined ? [] : [text]), parts, matchCase);
  const hasMembers = (record: RawRecord): boolean =>
    members === undefined || partsOf(record, parts).some((bytes) => members.isIn(parseJsonOrNull(bytes)));
  return {
    context,
    sinceMs,
    texts: [...ofText, ...ofFilter],
    key: onlyBytesOf(condition?.key, context),
    matches:
      members === undefined
        ? condition?.matches
        : (partition, record) => hasMembers(record) && condition?.matches(partition, record) !== false,
  };
}

export async function withKeyIndex(query: SearchQuery, reader: RandomAccessReader): Promise<SearchQuery> {
  return { ...query, readKey: await reader.openKey(query.key) };
}

/** Other bytes can have the same text: invalid UTF-8 is read as U+FFFD, and a key with a schema is read as JSON. */
function onlyBytesOf(text: string | undefined, context: SearchQuery["context"]): Buffer | undefined {
  if (text === undefined || text.toWellFormed().includes("\ufffd")) return undefined;
  const mayHaveSchema = context?.schemas !== undefined && (text === "null" || parseJsonWithBigints(text) !== null);
  return mayHaveSchema ? undefined : Buffer.from(text);
}

function partsOf({ key, value, headers }: RawRecord, parts: readonly RecordPart[]): (Buffer | null)[] {
  const ofHeaders = parts.includes("headers") ? (headers?.headers ?? []).map((header) => header.value) : [];
  return [...(parts.includes("key") ? [key] : []), ...(parts.includes("value") ? [value] : []), ...ofHeaders];
}
