/**
 * The rules in which ksqlDB differs from PostgreSQL, and how to express them for PostgreSQL. The functions with the
 * prefix `java_` are defined in `postgres.ts`.
 */

import { call, type Term } from "./expressions/terms.ts";

export const ksqldbRules = {
  /** A comparison with NULL is false, not NULL; so are LIKE, IN and BETWEEN. */
  comparison: (condition: string): string => `COALESCE(${condition}, FALSE)`,
  /** If an operand is NULL or a division by zero occurs, the whole expression around it is NULL. */
  wholeExpression: (value: string, needs: readonly string[]): string =>
    needs.length === 0 ? value : `CASE WHEN ${needs.join(" AND ")} THEN ${value} END`,
  /** INT overflows like Java's int. */
  int: (value: string): string => `java_int(${value})`,
  /** BIGINT overflows like Java's long. */
  bigint: (value: string): string => `java_long(${value})`,
  /** Integer division truncates, also for numbers that a double cannot represent. */
  wholeDivision: (dividend: string, divisor: string): string => `div(${dividend}::numeric, ${divisor}::numeric)`,
  /**
   * The number of decimal places of a DECIMAL quotient depends on the types of both operands. It is rounded half away
   * from zero.
   */
  decimalDivision: (dividend: string, divisor: string, scale: number): string =>
    `java_divide(${dividend}, ${divisor}, ${scale})`,
  /** CAST to an integer truncates; PostgreSQL rounds. */
  castToWhole: (value: string): string => `trunc(${value})`,
  /** ROUND rounds half up, also for negative numbers. */
  round: (value: string): string => `floor(${value} + 0.5)`,
  /**
   * ROUND of a DECIMAL keeps the type even if the result has one digit more, and then other queries cannot read it. So
   * no value is that large.
   */
  roundable: (value: Term): Term =>
    call("LEAST($1, CAST(99999.995 AS DECIMAL(12, 3)))", "LEAST($1, 99999.995)", [value]),
  /** REDUCE of NULL returns the initial state. */
  reduced: (total: string): string => `COALESCE(${total}, 0)`,
  /** LIKE has no escape character by default. */
  like: (value: string, pattern: string): string => `${value} LIKE ${pattern} ESCAPE ''`,
  /** Rows in which a grouping value is NULL are ignored. */
  groupedRows: (groups: readonly string[]): string => groups.map((group) => `(${group}) IS NOT NULL`).join(" AND "),
  /** SUM and AVG of no values are 0. */
  ofNoValues: (total: string): string => `COALESCE(${total}, 0)`,
  /** AVG is the sum, which overflows like BIGINT, divided by the number of values. */
  average: (value: string): string => `COALESCE(SUM(${value})::float8 / NULLIF(COUNT(${value}), 0), 0)`,
  /** A table's group without rows remains with a count of 0, so all queries exclude such groups. */
  groupsWithRows: { ksqldb: "COUNT(*) > 0", postgres: "COUNT(*) > 0", power: 4, needs: [] },
  /** SUM has the type of its argument, and overflows like it. */
  sum: (value: string, type: "INT" | "BIGINT"): string => `java_${type === "INT" ? "int" : "long"}(SUM(${value}))`,
  /** SPLIT of an empty string returns an array with one empty string, not an empty array. */
  split: (text: string, delimiter: string): string =>
    `CASE WHEN ${text} = '' THEN ARRAY[''] ELSE string_to_array(${text}, ${delimiter}) END`,
  /** ARRAY_JOIN writes NULL as the text `null`. */
  arrayJoin: (items: string, delimiter: string): string => `array_to_string(${items}, ${delimiter}, 'null')`,
  /** Negative array indexes count from the end. */
  lastItem: (items: string): string => `(${items})[cardinality(${items})]`,
  /** ARRAY_CONTAINS is false if the array is NULL. */
  arrayContains: (items: string, item: string): string =>
    `COALESCE(array_position(${items}, ${item}) IS NOT NULL, FALSE)`,
  /** EXPLODE returns no rows for an empty array or NULL. */
  explode: (items: string): string => `unnest(${items})`,
} as const;
