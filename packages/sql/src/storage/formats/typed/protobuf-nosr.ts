/** PROTOBUF_NOSR: a Protobuf message without a schema id. Its fields are the columns, numbered from 1. */
import { schemaToAnnotatedType } from "@samsa/registry/types";
import { protobufDecoders, protobufEncoder, SlabAllocator } from "@samsa/registry/values";
import { mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import { bigintType, type SqlType } from "../../../common/values/sql-type.ts";
import type { FormatColumn, FormatReadOptions, RowFormat } from "../row-format.ts";
import { generateSchema, type ProtobufNullRepresentation } from "./generated-schema.ts";
import { createValueLossCheck } from "./typed-check.ts";
import { typedColumnsReader, typedValueReader } from "./typed-readers.ts";
import { typedRowWriter } from "./typed-writers.ts";
import { fieldMismatchReport } from "./unread-fields.ts";

const noPrefix = Buffer.alloc(0);

/** A single value that is not wrapped has the same bytes as a wrapped one, unless it is a STRUCT or NULL. */
export function protobufNosrFormat(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  nullable: ProtobufNullRepresentation | undefined,
  options: FormatReadOptions,
): RowFormat {
  const [single] = columns;
  const message = !isWrapped && single?.type.kind === "STRUCT" ? single : undefined;
  const whole: SqlType = message?.type ?? { kind: "STRUCT", fields: columns };
  const source = generateSchema("PROTOBUF", whole, { nullable });
  const encoder = protobufEncoder(source, undefined);
  const readSource = generateSchema("PROTOBUF", withWideIntegers(whole), { nullable });
  const type = schemaToAnnotatedType(readSource);
  const decoder = protobufDecoders(readSource, undefined, skippedFieldReporter(options))([0]);
  const readMessage = message && typedValueReader(type, message.type, message.name);
  const readColumns = typedColumnsReader(type, columns);
  const write = typedRowWriter(schemaToAnnotatedType(source), columns, message === undefined);
  const check = createValueLossCheck(type, whole, "", options);
  const slab = new SlabAllocator();
  return {
    decode(bytes, row, from) {
      const plain = decoder.decode(bytes, 0);
      if (readMessage === undefined) readColumns(plain, row, from);
      else row[from] = readMessage(plain);
      check?.(plain, row.slice(from, from + columns.length));
    },
    encode: (row, from, report) =>
      !isWrapped && (row[from] ?? null) === null ? null : encoder.encode(write(row, from, report), noPrefix, slab),
  };
}

/** Integers of 32 and 64 bits have the same wire type, and a field of 32 bits would read only the low ones. */
function withWideIntegers(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => (each.kind === "INT" ? bigintType : each));
}

function skippedFieldReporter({
  check,
  report,
}: FormatReadOptions): (number: number, name: string | undefined) => void {
  return (number, name) => {
    const loss =
      name === undefined
        ? check && fieldMismatchReport(check, "", { missing: [], unread: [`a field with the number ${number}`] })
        : `The field ${name} has another type than its column, so it is not read.`;
    if (loss !== undefined) report?.(loss);
  };
}
