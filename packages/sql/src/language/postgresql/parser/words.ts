/**
 * The reserved words of PostgreSQL's grammar, the quoting of names, schema prefixes, and the refusal of unbuilt syntax.
 */
import { quoteIdentifier } from "@samsa/env";
import { readQualifiedName } from "../../../common/parser/qualified-names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier } from "../../../common/parser/tree.ts";

/** PostgreSQL's, as far as queries need them, so that a column may be named `user` or `table`; and EMIT. */
export const standardReservedWords: ReadonlySet<string> = new Set(
  `ALL AND ANY AS ASC CASE COLLATE CROSS DESC DISTINCT ELSE EMIT END EXCEPT FALSE FETCH FOR FROM FULL GROUP HAVING ILIKE
  IN INNER INTERSECT INTO IS ISNULL JOIN LATERAL LEFT LIKE LIMIT NATURAL NOT NOTNULL NULL OFFSET ON OR ORDER OUTER OVERLAPS
  RIGHT SELECT SIMILAR SOME TABLESAMPLE THEN TRUE UNION USING WHEN WHERE WINDOW WITH WITHIN`.split(/\s+/),
);

export function quoteName(name: string): string {
  const isBare = /^[a-z_][a-z\d_]*$/.test(name) && !standardReservedWords.has(name.toUpperCase());
  return isBare ? name : quoteIdentifier(name);
}

/** Prints the name of a table. The catalogue has `billing.invoices` as one name, but a database needs its two parts. */
export function quoteQualifiedName(name: string): string {
  const [, schema, table] = /^(?!public\.)([^.]+)\.(.+)$/s.exec(name) ?? [];
  return schema === undefined || table === undefined ? quoteName(name) : `${quoteName(schema)}.${quoteName(table)}`;
}

/** Throws if one of the phrases is next. */
export function refuseUnsupported(reader: TokenReader, phrases: readonly string[], detail = ""): void {
  const { start } = reader.next;
  const found = phrases.find((phrase) => reader.takePhrase(phrase));
  if (found !== undefined) reader.refuse(`${found}${detail} is not supported`, start, "feature_not_supported");
}

export const anySchema: RegExp = /^(?:public|pg_catalog|information_schema)$/i;

/** Skips `public.` or `pg_catalog.`, whose names have no prefix in the catalogue. */
export function takeSchema(reader: TokenReader, schemas: RegExp = /^(?:public|pg_catalog)$/i): boolean {
  if (!reader.dialect.hasSchemas || reader.symbolAhead(1) !== ".") return false;
  return schemas.test(reader.next.value) && reader.advance() && reader.advance();
}

/** Whether `schema.table.*` is next. */
export const isAtQualifiedStar = (reader: TokenReader): boolean =>
  reader.dialect.hasSchemas && [1, 3, 4].map((ahead) => reader.symbolAhead(ahead)).join("") === "..*";

/** The table in `table.column` or `table.*`, and the dot. `public.users` is never the table `auth.users`. */
export function readColumnSource(reader: TokenReader, hasKnownSchema: boolean): Identifier {
  const source = isAtQualifiedStar(reader) ? readQualifiedName(reader) : reader.readName();
  reader.advance();
  return hasKnownSchema ? { ...source, schema: "public" } : source;
}
