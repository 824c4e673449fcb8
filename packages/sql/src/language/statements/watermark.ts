/**
 * Parses and prints `WATERMARK FOR column AS column [- INTERVAL '5' SECOND]` among the columns of a stream. The clause
 * names the column with a row's time, and how long windows wait for late rows.
 */
import { printIdentifier } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { parseIntervalText } from "../../common/values/interval-text.ts";
import { readStandardExpression, standardGrammar } from "../postgresql/parser/expressions.ts";
import type { WatermarkClause } from "../sources/declaration.ts";

export function tryReadWatermark(reader: TokenReader): WatermarkClause | undefined {
  const { start } = reader.next;
  // Without AS it is a column WATERMARK of a type FOR.
  if (reader.wordAhead(0) !== "WATERMARK" || reader.wordAhead(1) !== "FOR" || reader.wordAhead(3) !== "AS")
    return undefined;
  reader.expectWord("WATERMARK", "FOR");
  const column = reader.readName();
  reader.expectWord("AS");
  const { name, at } = reader.readName();
  const hint = reader.dialect.hasStandardDdl
    ? ". An expression needs a computed column, as in (at AS to_timestamp(seconds), WATERMARK FOR at AS at)"
    : "";
  if (name !== column.name)
    reader.refuse(`expected ${printIdentifier(column)}, the column of the WATERMARK${hint}`, at.start);
  const delayMs = reader.takeSymbol("-") ? reader.firstOf({ grammar: standardGrammar, read: readDelayMs }) : 0;
  return { column, delayMs, at: reader.since(start) };
}

function readDelayMs(reader: TokenReader): number {
  if (!reader.isWord("INTERVAL")) reader.fail();
  const node = readStandardExpression(reader);
  const delay = node.type === "cast" && node.value.type === "text" ? parseIntervalText(node.value.value) : undefined;
  const ms = delay?.months === 0 ? delay.days * 86_400_000 + delay.ms : -1;
  if (ms >= 0 && Number.isSafeInteger(ms)) return ms;
  return reader.refuse(
    "the delay must be an interval of fixed length that is not negative, such as INTERVAL '5' SECOND",
    node.at.start,
  );
}

export function printWatermark({ column, delayMs }: { column: Pick<Identifier, "name">; delayMs: number }): string {
  const name = printIdentifier(column);
  return `WATERMARK FOR ${name} AS ${name}${delayMs === 0 ? "" : ` - INTERVAL '${delayMs / 1000}' SECOND`}`;
}
