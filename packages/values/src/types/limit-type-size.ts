/** Bounds a type for those who must expand it, such as SQL and Iceberg. Shared types can double at each level. */
import { isNestedType, type NestedType, type Type } from "../type.ts";

const jsonText: Type = { kind: "json", encoding: "inline" };

/**
 * Returns the type with at most `membersMax` nested members and `depthMax` levels. Deeper members become JSON text, and
 * the outermost level always stays. The result is a target for decoders and converters.
 */
export function limitTypeSize(type: Type, membersMax: number, depthMax: number): Type {
  if (!isNestedType(type)) return type;
  let levels = 1;
  let count = 0;
  for (let level = membersOf(type).filter(isNestedType); level.length > 0 && levels < depthMax; levels++) {
    for (const each of level) count += membersOf(each).length;
    if (count > membersMax) break;
    level = level.flatMap(membersOf).filter(isNestedType);
  }
  return cut(type, levels);
}

function cut(type: Type, levels: number): Type {
  if (!isNestedType(type)) return type;
  return levels === 0 ? jsonText : mapTypeMembers(type, (member) => cut(member, levels - 1));
}

function membersOf(type: NestedType): readonly Type[] {
  if (type.kind === "list") return [type.items];
  if (type.kind === "map") return [type.keys, type.values];
  return (type.kind === "struct" ? type.fields : type.branches).map((field) => field.type);
}

/** The same type with other members. */
export function mapTypeMembers(type: NestedType, change: (member: Type) => Type): NestedType {
  switch (type.kind) {
    case "list":
      return { ...type, items: change(type.items) };
    case "map":
      return { ...type, keys: change(type.keys), values: change(type.values) };
    case "struct":
      return { ...type, fields: type.fields.map((field) => ({ ...field, type: change(field.type) })) };
    case "union":
      return { ...type, branches: type.branches.map((field) => ({ ...field, type: change(field.type) })) };
  }
}
