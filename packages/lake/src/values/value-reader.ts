/** Decodes keys and values whose schemas are in a registry. */
import type { RawRecord } from "@samsa/client/internals";
import type { AnnotatedType } from "@samsa/registry/types";
import { hasSchemaId } from "@samsa/registry/value-text";
import { readSchemaPrefix } from "@samsa/registry/values";
import { lastHeaderValue } from "./json-values.ts";

/** Where the schema and the data are. */
export type SchemaPrefix = ReturnType<typeof readSchemaPrefix>;

/** The data of a JSON Schema stays in its bytes. */
export type SchemaDecodedValue = {
  readonly type: AnnotatedType;
  /** Whether invalid UTF-8 in a string of `plain` has become U+FFFD. */
  readonly hasReplacedText?: boolean;
} & ({ readonly json: Buffer } | { readonly plain: unknown });

export interface ValueReader {
  /** Whether it decodes records whose schemas are in a registry. */
  readonly hasRegistry: boolean;
  /** Returns a promise if something must be fetched before `decode`. */
  load(reference: SchemaPrefix): Promise<void> | undefined;
  /** Returns undefined without a registry. Throws if the schema does not exist, or if the data does not match it. */
  decode(reference: SchemaPrefix): SchemaDecodedValue | undefined;
}

/** For nodes without a registry. */
export const jsonOnlyValueReader: ValueReader = { hasRegistry: false, load: () => undefined, decode: () => undefined };

/** Registries respond to larger ids with other errors than for a missing schema. */
const schemaIdMax = 2 ** 31 - 1;

/** Returns undefined if this part of the record has no schema. `bytes`: the part, or its beginning. */
export function schemaPrefixOf(
  record: RawRecord,
  part: "key" | "value",
  bytes: Buffer | null = record[part],
): SchemaPrefix | undefined {
  const origin = record.headers && { part, header: (name: string) => lastHeaderValue(record, name) ?? undefined };
  if (bytes === null || !hasSchemaId(bytes, origin)) return undefined;
  const reference = readSchemaPrefix(bytes, origin);
  return typeof reference.key === "number" && reference.key > schemaIdMax ? undefined : reference;
}
