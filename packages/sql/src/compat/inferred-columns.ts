/** The columns that 0.4 inferred from a schema, for `samsa.compatibility=0.4`. */
import type { AnnotatedType } from "@samsa/registry/types";
import { isNestedType, mapTypeMembers, type Type } from "@samsa/values";

/** 0.4 knew Connect's own logical types in JSON Schema, and otherwise only those of the schema's format. */
export function typeAsInRelease04(declared: AnnotatedType, isJson: boolean): Type {
  const isKnown = isJson && declared.connect?.name?.startsWith("org.apache.kafka.connect.data.") === true;
  const type = isKnown ? declared : (declared.base ?? declared);
  if (isNestedType(type)) return mapTypeMembers(type, (member) => typeAsInRelease04(member, isJson));
  if (type.encoding === "wrapper") {
    const value = typeAsInRelease04({ kind: type.kind }, isJson);
    return { kind: "struct", fields: [{ name: "value", type: value }] };
  }
  if (isKnown) return type;
  if (type.encoding === "text") return { kind: "string" };
  switch (type.kind) {
    case "uint64":
    case "timestamp":
      return { kind: "int64" };
    case "timestamptz":
      return type.digits === 9 && type.encoding === undefined ? { kind: "int64" } : type;
    case "uuid":
      return { kind: type.encoding === "bytes" ? "bytes" : "string" };
    default:
      return type;
  }
}
