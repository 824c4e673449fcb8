/** The text format of values in PostgreSQL's protocol. */

import { conditionError } from "../../common/parser/sql-state.ts";
import { exactType, formatPostgresqlType, withZone } from "../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { scaleOfText, withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { isDriverArray } from "../../common/values/type-oids.ts";
import { memoizeLast } from "../../language/functions/collections/memoize-last.ts";
import { findStandardCast } from "../../language/postgresql/expressions/casts.ts";
import { withoutModifiers } from "../../language/postgresql/expressions/conversions.ts";
import { parseWithFarYears, resultTextOf } from "../../language/postgresql/expressions/far-years.ts";
import { jsonOf } from "../../language/postgresql/expressions/texts.ts";
import { findZone } from "../../language/postgresql/expressions/times.ts";

/** The protocol itself represents NULL. */
export interface ValueFormat {
  /** A string stands for its UTF-8. */
  readonly encode: (value: SqlValue) => string | Uint8Array;
  /** Set if `encode` returns the decimal digits of a number, which a caller can write without a string. */
  readonly isInteger?: boolean;
  /** Throws for invalid bytes. The result does not refer to them. `zone` applies to a time without one; UTC by default. A `numeric` keeps its trailing zeros. */
  readonly decode: (bytes: Buffer, zone?: string) => SqlValue;
}

export function textFormatOf(given: SqlType): ValueFormat {
  const type = exactType(given);
  // A cast to `varchar(3)` would cut the text.
  const parserIn = memoizeLast((zone: string) =>
    findStandardCast(varcharType, withZone(withoutModifiers(type), zone === "" ? undefined : findZone(zone))),
  );
  return {
    encode: encoderOf(type),
    isInteger: type.kind === "INT" || type.kind === "BIGINT",
    decode(bytes, zone) {
      const parse = parserIn(zone ?? "");
      if (parse === undefined) throw new Error(`A parameter cannot have the type ${formatPostgresqlType(type)}.`);
      const text = decodeText(bytes);
      const value = parseWithFarYears(text, type, parse);
      return type.variant === "numeric" ? withTrailingZeros(value, type, scaleOfText(text)) : value;
    },
  };
}

function encoderOf(type: SqlType): (value: SqlValue) => string {
  if (type.kind === "VARCHAR" || type.kind === "INT" || type.kind === "BIGINT") return String;
  const print = type.kind === "ARRAY" && !isDriverArray(type) ? jsonOf : resultTextOf;
  return (value) => print(value, type);
}

/** PostgreSQL has no text with a zero, so a sink could not write one. */
function decodeText(bytes: Buffer): string {
  const text = bytes.toString();
  if (text.includes("\0") || (text.includes("\ufffd") && !bytes.equals(Buffer.from(text))))
    throw conditionError("character_not_in_repertoire", "The value is not valid UTF-8, or has a zero byte.");
  return text;
}
