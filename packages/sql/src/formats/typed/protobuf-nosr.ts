/** PROTOBUF_NOSR: a Protobuf message without a schema id. Its fields are the columns, numbered from 1. */
import { typeOfSchema } from "@samsa/registry/types";
import { protobufDecoders, protobufEncoder, Slab } from "@samsa/registry/values";
import type { FormatColumn, ReadOptions, RowFormat } from "../row-format.ts";
import { generatedSchema, type NullableRepresentation } from "./generated-schema.ts";
import { valueLossCheck } from "./typed-check.ts";
import { typedColumnsReader, typedReader } from "./typed-readers.ts";
import { typedWriter } from "./typed-writers.ts";
import { findUnknownFieldNumber } from "./unknown-numbers.ts";
import { fieldMismatchReport } from "./unread-fields.ts";

const noPrefix = Buffer.alloc(0);

/** A single value that is not wrapped has the same bytes as a wrapped one, unless it is a STRUCT or NULL. */
export function protobufNosrFormat(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  nullable: NullableRepresentation | undefined,
  options: ReadOptions,
): RowFormat {
  const [single] = columns;
  const message = !isWrapped && single?.type.kind === "STRUCT" ? single : undefined;
  const source = generatedSchema("PROTOBUF", message?.type ?? { kind: "STRUCT", fields: columns }, { nullable });
  const type = typeOfSchema(source);
  const [decoder, encoder] = [protobufDecoders(source, undefined)([0]), protobufEncoder(source, undefined)];
  const readMessage = message && typedReader(type, message.type, message.name);
  const readColumns = typedColumnsReader(type, columns);
  const write = typedWriter(type, columns, message === undefined);
  const fields = message?.type.kind === "STRUCT" ? message.type.fields : columns;
  const primary = options.check?.part === "primaryKey" ? options.check : undefined;
  const checkTimes = primary && valueLossCheck(type, { kind: "STRUCT", fields }, "", options);
  const slab = new Slab();
  return {
    decode(bytes, row, from) {
      const plain = decoder.decode(bytes, 0);
      if (readMessage === undefined) readColumns(plain, row, from);
      else row[from] = readMessage(plain);
      if (primary === undefined) return;
      checkTimes?.(plain);
      const number = findUnknownFieldNumber(bytes, fields);
      const unread = number === undefined ? [] : [`a field with the number ${number}`];
      const misfit = fieldMismatchReport(primary, "", { missing: [], unread });
      if (misfit !== undefined) options.report?.(misfit);
    },
    encode: (row, from, report) =>
      !isWrapped && (row[from] ?? null) === null ? null : encoder.encode(write(row, from, report), noPrefix, slab),
  };
}
