/** Compares values of the binlog with those of queries, which have other types and forms. */
import { backquoteIdentifier } from "@samsa/env";
import { withoutTrailingZeros } from "@samsa/values";
import type { MysqlDatabase } from "../database.ts";
import { uuidText } from "../records/column-codec.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";

const weighedPerQuery = 200;

/** Returns the value as SQL. It is the same text for a value of the binlog and of a query. */
export function literalOf({ type }: MysqlColumn, value: unknown): string {
  if (value === null || value === undefined) return "NULL";
  const [, base = "", length = "0"] = /^(\w+)(?:\((\d+))?/.exec(type.text) ?? [];
  if (Buffer.isBuffer(value)) {
    if (base === "uuid") return textLiteral(uuidText(value));
    if (base === "bit") return String(BigInt(`0x${value.toString("hex")}`));
    return `_binary X'${value.toString("hex").padEnd(base === "binary" ? Number(length) * 2 : 0, "0")}'`;
  }
  const text = String(value);
  if (base === "year") return String(Number(text) === 1900 ? 0 : Number(text));
  if (/^(?:tiny|small|medium|big)?int$/.test(base)) return String(BigInt(text));
  if (base === "float" || base === "double") return Number(text).toExponential();
  if (base === "decimal") return withoutTrailingZeros(text);
  return textLiteral(/^(?:date|time)/.test(base) ? withoutTrailingZeros(text) : text);
}

const textLiteral = (text: string): string => `_utf8mb4 X'${Buffer.from(text).toString("hex")}'`;

/**
 * Returns a text for each list of literals, which is the same for those that a foreign key of the columns takes as equal.
 * Only the server knows that of its collations.
 */
export async function matchKeysOf(
  server: Pick<MysqlDatabase, "query">,
  columns: readonly MysqlColumn[],
  lists: readonly (readonly string[])[],
): Promise<string[]> {
  const weights: Map<string, string>[] = [];
  for (const [at, { collation }] of columns.entries()) {
    const literals = collation === undefined ? [] : [...new Set(lists.map((list) => list[at] ?? "NULL"))];
    weights.push(await readWeights(server, collation ?? "", literals));
  }
  return lists.map((list) => list.map((literal, at) => weights[at]?.get(literal) ?? literal).join());
}

async function readWeights(
  server: Pick<MysqlDatabase, "query">,
  collation: string,
  literals: string[],
): Promise<Map<string, string>> {
  const weights = new Map<string, string>();
  while (literals.length > 0) {
    const some = literals.splice(-weighedPerQuery);
    const selected = some.map((literal, at) => {
      const text = `CONVERT(${literal} USING ${collation.split("_")[0]}) COLLATE ${backquoteIdentifier(collation)}`;
      // The weights include trailing spaces, even if the collation ignores them.
      return `HEX(WEIGHT_STRING(IF(${text} = RTRIM(${text}), RTRIM(${text}), ${text}))) AS w${at}`;
    });
    const [row] = await server.query(`SELECT ${selected.join(", ")}`);
    for (const [at, literal] of some.entries()) weights.set(literal, String(row?.[`w${at}`]));
  }
  return weights;
}
