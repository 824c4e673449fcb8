/** Values of Avro schemas. A long is a number if it is safe, and otherwise a bigint. */
import { parseAvro } from "../../schemas/avro/index.ts";
import { findSchemaIncompatibilities } from "../../schemas/index.ts";
import type { SchemaSource } from "../../schemas/schema.ts";
import { describeValue, isBytes, type LossPolicy, type SchemaValueDecoder, type SchemaValueEncoder } from "../codec.ts";
import { resetInvalidUtf8Text } from "../invalid-utf8.ts";
import { toAvscType } from "./library-types.ts";
import { createAvroValueResolver } from "./resolved-values.ts";
import { avscValueConverter } from "./written-values.ts";

export function avroEncoder(source: SchemaSource, losses: LossPolicy = "accept"): SchemaValueEncoder {
  const { type } = parseAvro(source, { isStored: true });
  if (type.kind === "bytes") return rawBytes;
  const library = toAvscType(type);
  const prepare = avscValueConverter(type, losses);
  return {
    encode(value, prefix, slab) {
      const prepared = prepare(value);
      return slab.write((bytes, at) => {
        const start = at + prefix.length;
        if (start > bytes.length) return bytes.length - start;
        prefix.copy(bytes, at);
        return library.write(prepared, bytes, start);
      });
    },
  };
}

/** If `reader` is undefined, values are returned as they were written. Throws if the schemas are incompatible. */
export function avroDecoder(writer: SchemaSource, reader: SchemaSource | undefined): SchemaValueDecoder {
  const written = parseAvro(writer, { isStored: true });
  const read = reader === undefined ? written : parseAvro(reader, { isStored: true });
  // The canonical text has only the names of referenced types.
  const isSame = reader === undefined || read.textAs?.("resolved") === written.textAs?.("resolved");
  const [problem] = isSame ? [] : findSchemaIncompatibilities(read, written);
  if (problem !== undefined) throw new Error(`the record cannot be read with this schema: ${problem.message}`);
  const library =
    written.type.kind === "bytes" ? { read: rawBytes.decode, isRenamed: false } : toAvscType(written.type);
  if (isSame && !library.isRenamed) return { decode: library.read };
  const resolve = createAvroValueResolver(isSame ? written.type : read.type, written.type);
  return { decode: (bytes, start) => resolve(library.read(bytes, start)) };
}

/** A schema that is only `bytes` is written without the length, like by other clients. */
const rawBytes: SchemaValueEncoder & SchemaValueDecoder = {
  encode(value, prefix) {
    if (!isBytes(value)) throw new Error(`the value is ${describeValue(value)}; the schema has bytes there`);
    return Buffer.concat([prefix, value]);
  },
  decode(bytes, start) {
    resetInvalidUtf8Text();
    return bytes.subarray(start);
  },
};
