/**
 * Explains that ksqlDB's dialect has no DISTINCT. The word is a valid name there, so `SELECT DISTINCT a` would
 * otherwise fail with a puzzling syntax error, or for an unknown column.
 */
import type { Token } from "./lexer.ts";

export const distinctErrorText =
  "DISTINCT is not supported here, but in CREATE MATERIALIZED VIEW. For each value once, use SELECT value, COUNT(*) … GROUP BY value. To count different values, use COUNT_DISTINCT(value)";

/** Returns the DISTINCT of `SELECT DISTINCT` or `COUNT(DISTINCT` among the tokens. */
export function findDistinct(tokens: readonly Token[]): Token | undefined {
  return tokens.find(
    ({ kind, value }, index) =>
      kind === "word" && value === "DISTINCT" && ["SELECT", "("].includes(tokens[index - 1]?.value ?? ""),
  );
}
