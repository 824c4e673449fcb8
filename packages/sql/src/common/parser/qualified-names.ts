/**
 * Parses and builds names with a schema, such as `billing.invoices`. The catalogue has no schemas, so that is one name
 * there, the same as `"billing.invoices"`. A name in `public` has no prefix. Stored statements have the quoted form,
 * which a server without schemas can replay too.
 */
import { quoteIdentifier } from "@samsa/env";
import { foldName } from "./names.ts";
import type { TokenReader } from "./token-reader.ts";
import type { Identifier, TextRange } from "./tree.ts";

/** The name that is exactly `written`, as if it had double quotes. */
export function quotedName(written: string, at: TextRange): Identifier {
  return { ...foldName(written, quoteIdentifier(written)), at };
}

export function nameInSchema(schema: string, written: string, at: TextRange): Identifier {
  return schema === "public" ? quotedName(written, at) : { ...quotedName(`${schema}.${written}`, at), schema };
}

export function qualifiedName(schema: Identifier, name: Identifier): Identifier {
  const at = { start: schema.at.start, end: name.at.end };
  return nameInSchema(schema.written ?? schema.name, name.written ?? name.name, at);
}

export function withoutSchema(name: Identifier): Identifier {
  const { schema = "public", written = "", at } = name;
  return schema === "public" ? name : quotedName(written.slice(schema.length + 1), at);
}

/** `[schema.]name`. The caller has skipped the schemas that it knows. */
export function readQualifiedName(reader: TokenReader, what?: string): Identifier {
  const first = reader.readName(what);
  if (!reader.dialect.hasSchemas || reader.symbolAhead(0) !== ".") return first;
  reader.advance();
  return qualifiedName(first, reader.readLabel());
}
