/** Turns the values of the registry's codecs into Connect's. Throws MisfitError. */
import type { AnnotatedType } from "@samsa/registry/types";
import { decoder, isExactNumber, orThrow, printUnquoted, shortestFloat32 } from "@samsa/values";
import { decimalAtScale, decimalOfBytes } from "../decimals.ts";
import { listMapper, mapEntriesOf, structMapper, toBytes, type ValueMapper } from "../value-changes.ts";
import { physicalTypeOf, typeOfValues } from "./registry-types.ts";

export function registryValueReader(type: AnnotatedType): ValueMapper {
  const change = presentReaderOf(physicalTypeOf(type));
  return (value) => (value === null || value === undefined ? null : change(value));
}

const same: ValueMapper = (value) => value;

function presentReaderOf(type: AnnotatedType): ValueMapper {
  switch (type.kind) {
    case "struct":
      return structMapper(
        type.fields.map(({ name, property = name, type }) => ({
          from: property,
          to: name,
          change: registryValueReader(type),
        })),
      );
    case "list":
      return listMapper(registryValueReader(type.items));
    case "map": {
      const read = registryValueReader(type.values);
      const entriesOf = (value: unknown): (readonly [unknown, unknown])[] =>
        Array.isArray(value) ? value.map((entry) => [entry.key, entry.value]) : mapEntriesOf(value);
      return (value) => Object.fromEntries(entriesOf(value).map(([key, item]) => [printUnquoted(key), read(item)]));
    }
    case "decimal": {
      // The declared precision is not checked, because the text has room for all digits.
      const { scale, encoding } = type;
      if (encoding === "message") return presentReaderOf({ kind: "numeric", encoding });
      return (value) => (encoding === "bytes" ? decimalOfBytes(toBytes(value), scale) : decimalAtScale(value, scale));
    }
    case "bytes":
      return type.encoding === "wrapper" ? same : toBytes;
    case "float32":
    case "float64":
      return (value) => {
        if (typeof value === "bigint" || isExactNumber(value)) return floatOrExact(value);
        return type.kind === "float32" && typeof value === "number" ? shortestFloat32(value) : value;
      };
    default: {
      if (type.encoding !== "message") return same;
      const decode = decoder(type, typeOfValues(type));
      return (value) => orThrow(decode(value));
    }
  }
}

const decodeFloat = decoder({ kind: "float64" });

/** A `number` of JSON Schema can have more digits than a double. */
function floatOrExact(value: unknown): unknown {
  const float = decodeFloat(value);
  return typeof float === "number" ? float : value;
}
