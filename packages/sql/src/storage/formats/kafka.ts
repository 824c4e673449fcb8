/** KAFKA: a single column, in the bytes of Kafka's own serializers. */

import { bigint64, float64, int32 } from "@samsa/client";
import { normalizeInteger } from "@samsa/values";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { variantParser } from "../../common/values/variant-values.ts";
import type { FormatColumn, FormatReadOptions, RowFormat } from "./row-format.ts";
import { decodeUtf8, reportLoneSurrogates } from "./utf8-text.ts";

interface Serializer {
  /** Length in bytes; undefined if it varies. */
  readonly size?: number;
  read(bytes: Buffer, report: FormatReadOptions["report"]): SqlValue;
  write(value: never): string | Uint8Array;
}

const serializers: Partial<Record<SqlType["kind"], Serializer>> = {
  INT: { size: 4, read: (bytes) => int32.decode(bytes), write: int32.encode },
  BIGINT: {
    size: 8,
    read: (bytes) => normalizeInteger(bigint64.decode(bytes)),
    write: (value: number | bigint) => bigint64.encode(BigInt(value)),
  },
  DOUBLE: { size: 8, read: (bytes) => float64.decode(bytes), write: float64.encode },
  VARCHAR: { read: decodeUtf8, write: (value: string) => value },
  BYTES: { read: (bytes) => bytes, write: (value: Uint8Array) => value },
};

export function kafkaFormat(columns: readonly FormatColumn[], options: FormatReadOptions = {}): RowFormat {
  const [column, ...more] = columns;
  if (column === undefined || more.length > 0) {
    throw new Error(`The format KAFKA supports only a single column, not ${columns.length}.`);
  }
  const { name, type } = column;
  const serializer = serializers[type.kind];
  if (serializer === undefined) {
    throw new Error(`The format KAFKA does not support ${type.kind}, the type of \`${name}\`.`);
  }
  const { size, read, write } = serializer;
  const parseVariant = variantParser(type);
  return {
    decode(bytes, row, from) {
      if (size !== undefined && bytes.length !== size) {
        throw new Error(`\`${name}\` is ${type.kind} with ${size} bytes, but the record has ${bytes.length} bytes.`);
      }
      const value = read(bytes, options.report);
      row[from] = parseVariant === undefined ? value : parseVariant(String(value));
    },
    encode(row, from, report) {
      const value = row[from] ?? null;
      if (typeof value === "string") reportLoneSurrogates(value, name, report);
      return value === null ? null : write(value as never);
    },
  };
}
