/** Parses `GROUP BY [DISTINCT] element, …`: values, `(value, …)`, `()`, `ROLLUP (…)`, `CUBE (…)` and `GROUPING SETS (element, …)`. */
import type { Expression } from "../../../common/parser/expression-tree.ts";
import type { QuerySelect } from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { readStandardExpression } from "./expressions.ts";
import { rowItems } from "./nodes.ts";
import { refuseUnsupported } from "./words.ts";

type Sets = readonly (readonly Expression[])[];

/** As in PostgreSQL. Each row is aggregated once for each set. */
const setsMax = 4096;
/** The values in all sets together. */
const setValuesMax = 100_000;

export function readGroupBy(reader: TokenReader): Pick<QuerySelect, "groupBy" | "groupingSets"> {
  if (!reader.takeWord("GROUP", "BY")) return { groupBy: [] };
  if (!reader.dialect.hasGroupingSets) return { groupBy: reader.list(() => readPlainElement(reader)).flat() };
  const isDistinct = !reader.takePhrase("ALL") && reader.takePhrase("DISTINCT");
  let sets = readElement(reader);
  while (reader.takeSymbol(",")) sets = product(reader, sets, readElement(reader));
  const groupBy = [...new Set(sets.flat())];
  return sets.length === 1 && groupBy.length > 0 ? { groupBy } : { groupBy, groupingSets: { sets, isDistinct } };
}

function readPlainElement(reader: TokenReader): readonly Expression[] {
  refuseUnsupported(reader, reader.symbolAhead(1) === "(" ? ["ROLLUP", "CUBE"] : ["GROUPING SETS"]);
  return readValues(reader);
}

function readValues(reader: TokenReader): readonly Expression[] {
  return rowItems(readStandardExpression(reader));
}

function readElement(reader: TokenReader): Sets {
  if (reader.symbolAhead(0) === "(" && reader.symbolAhead(1) === ")") return reader.inParentheses(() => [[]]);
  if (reader.takePhrase("GROUPING SETS")) return reader.nested(() => reader.inParentheses(() => readUnion(reader)));
  const kind = reader.symbolAhead(1) === "(" && ["ROLLUP", "CUBE"].find((word) => reader.takePhrase(word));
  if (!kind) return [readValues(reader)];
  const units = reader.inParentheses(() => reader.list(() => readValues(reader)));
  if (kind === "CUBE") return units.reduce<Sets>((sets, unit) => product(reader, sets, [unit, []]), [[]]);
  return units.reduceRight<Sets>((sets, unit) => [...product(reader, [unit], sets), []], [[]]);
}

function readUnion(reader: TokenReader): Sets {
  let sets = readElement(reader);
  while (reader.takeSymbol(",")) {
    sets = sets.concat(readElement(reader));
    requireFewSets(reader, sets.length, countValues(sets));
  }
  return sets;
}

function product(reader: TokenReader, one: Sets, other: Sets): Sets {
  requireFewSets(reader, one.length * other.length, countValues(one) * other.length + countValues(other) * one.length);
  return one.flatMap((first) => other.map((second) => first.concat(second)));
}

function countValues(sets: Sets): number {
  return sets.reduce((count, { length }) => count + length, 0);
}

function requireFewSets(reader: TokenReader, sets: number, values: number): void {
  if (sets > setsMax || values > setValuesMax)
    reader.refuse(`GROUP BY can have at most ${setsMax} grouping sets, with ${setValuesMax} values in all`);
}
