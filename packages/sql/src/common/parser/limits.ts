/** Limits on the text of statements. A text beyond one of them is refused, and the error names the limit. */

/**
 * Characters in one text of statements. That is more than any hand-written script has, and is parsed within a second.
 */
export const sqlTextLengthMax = 4 * 1024 * 1024;

/** Statements in one text. */
export const statementsPerTextMax = 10_000;

/** Nesting depth of parentheses, calls, types and the like. Each level takes some stack frames of the parser. */
export const nestingDepthMax = 200;

/** Chained operators in one statement, as in `a + b + c`. Each makes the tree one level deeper. */
export const chainedOperatorsMax = 2_000;

/** Joins, set operations and subqueries in one standard query. Each can make its plan one level deeper. */
export const relationsMax = 200;
