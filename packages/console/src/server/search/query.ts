/** What is searched for: a text, a filter, or both. */
import type { RawRecord } from "@samsa/client/internals";
import { type Static, Type } from "typebox";
import type { ConsoleContext } from "../context.ts";
import { jsonOf } from "../records/record-value.ts";
import { jsonMemberPattern } from "./json-members.ts";
import { recordFilter } from "./record-filter.ts";
import { type TextPattern, textPattern } from "./text-pattern.ts";

export type RecordPart = "key" | "value" | "headers";

export const querySchema = {
  /** Without a text, only the filter applies. */
  text: Type.Optional(Type.String({ minLength: 1, maxLength: 1000 })),
  /** The parts that are searched for the text; all by default. */
  in: Type.Optional(Type.Array(Type.Enum(["key", "value", "headers"]), { minItems: 1 })),
  /** Conditions on fields, such as `total > 100 and city = "Oslo"`, or an expression in CEL. */
  filter: Type.Optional(Type.String({ minLength: 1, maxLength: 10_000 })),
  /** The search is case-insensitive by default. */
  matchCase: Type.Optional(Type.Boolean()),
};
const queryInput = Type.Object(querySchema);
export type QueryInput = Static<typeof queryInput>;

export interface Query {
  /** All of them must occur. */
  readonly texts: readonly TextQuery[];
  /** Finds the schemas of records, which are then searched as JSON. */
  readonly context: Pick<ConsoleContext, "schemas" | "clock"> | undefined;
  /** A further condition for records with all texts, in the form in which they are read. */
  readonly matches: ((partition: number, record: RawRecord) => boolean) | undefined;
}

export interface TextQuery {
  readonly pattern: TextPattern;
  readonly parts: ReadonlySet<RecordPart>;
}

const allParts = ["key", "value", "headers"] as const;

export function isQuery({ text, filter }: QueryInput): boolean {
  return text !== undefined || filter !== undefined;
}

/** Throws KafkaError if the filter is invalid. `context`: undefined if no record names a schema. */
export function queryOf(
  { text, in: parts = [...allParts], filter, matchCase = false }: QueryInput,
  context?: Query["context"],
): Query {
  const expected = (texts: readonly string[], inParts: readonly RecordPart[], isExact: boolean): TextQuery[] =>
    texts.map((each) => ({ pattern: textPattern(each, { matchCase: isExact }), parts: new Set(inParts) }));
  const condition = filter === undefined ? undefined : recordFilter(filter);
  const ofFilter = expected(condition?.texts ?? [], allParts, true);
  const members = text === undefined ? undefined : jsonMemberPattern(text, matchCase);
  const ofText = expected(members?.texts ?? (text === undefined ? [] : [text]), parts, matchCase);
  const hasMembers = (record: RawRecord): boolean =>
    members === undefined || partsOf(record, parts).some((bytes) => members.isIn(jsonOf(bytes)));
  return {
    context,
    texts: [...ofText, ...ofFilter],
    matches:
      members === undefined
        ? condition?.matches
        : (partition, record) => hasMembers(record) && condition?.matches(partition, record) !== false,
  };
}

function partsOf({ key, value, headers }: RawRecord, parts: readonly RecordPart[]): (Buffer | null)[] {
  const ofHeaders = parts.includes("headers") ? (headers?.headers ?? []).map((header) => header.value) : [];
  return [...(parts.includes("key") ? [key] : []), ...(parts.includes("value") ? [value] : []), ...ofHeaders];
}
