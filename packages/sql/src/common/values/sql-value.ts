/**
 * The JavaScript representation of each SQL type. A value does not carry its type, since that is always known from the
 * context.
 *
 * | type | value |
 * |---|---|
 * | BOOLEAN | `boolean` |
 * | INT, DOUBLE | `number` |
 * | BIGINT | `number` up to 2^53, and `bigint` beyond: so equal numbers are `===` |
 * | DECIMAL | `bigint`: the unscaled digits. 1.10 of DECIMAL(4, 2) is `110n` |
 * | VARCHAR | `string` |
 * | BYTES | `Uint8Array` |
 * | DATE | `number` of days since 1970-01-01 |
 * | TIME | `number` of milliseconds since midnight |
 * | TIMESTAMP | `number` of milliseconds since 1970-01-01, UTC |
 * | ARRAY | an array |
 * | MAP | a `Map`, in insertion order |
 * | STRUCT | an array of the values of its fields, in their order |
 *
 * PostgreSQL's types have the values of their kinds: see variant-values.ts, microseconds.ts and intervals.ts.
 */
export type SqlValue =
  null | boolean | number | bigint | string | Uint8Array | readonly SqlValue[] | ReadonlyMap<SqlValue, SqlValue>;

/** The values of all columns, in order. */
export type Row = readonly SqlValue[];
