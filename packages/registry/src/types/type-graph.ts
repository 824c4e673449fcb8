/**
 * Builds the type of each node of a schema once. The result is finite and small even if it is expanded: a repetition,
 * and whatever exceeds a limit, is JSON.
 */
import { type AnnotatedField, type AnnotatedType, fallbackJsonType } from "./annotated-type.ts";

export const typeDepthMax = 50;
/** The maximum number of nested fields, if shared types are counted at each use. */
const fieldsMax = 10_000;

interface Extent {
  readonly depth: number;
  readonly fields: number;
}

export class SchemaTypeCache<Node> {
  readonly #types = new Map<Node, AnnotatedType>();
  readonly #extents = new Map<AnnotatedType, Extent>();
  #depth = 0;

  typeOf(node: Node, build: () => AnnotatedType): AnnotatedType {
    const known = this.#types.get(node);
    if (known !== undefined) return this.#depth + this.#extentOf(known).depth > typeDepthMax ? fallbackJsonType : known;
    if (this.#depth >= typeDepthMax) return fallbackJsonType;
    this.#types.set(node, fallbackJsonType);
    this.#depth++;
    const type = build();
    this.#depth--;
    this.#types.set(node, type);
    return type;
  }

  /** Like `typeOf`, but a type that becomes JSON can be expanded. `build` must use the cache that it gets. */
  expandableTypeOf(node: Node, build: (cache: SchemaTypeCache<Node>) => AnnotatedType): AnnotatedType {
    const type = this.typeOf(node, () => build(this));
    return type === fallbackJsonType ? { ...type, expand: () => build(new SchemaTypeCache()) } : type;
  }

  /** Returns the fields of a struct or the branches of a union. Nested types beyond the limit become JSON. */
  limited(fields: readonly AnnotatedField[]): readonly AnnotatedField[] {
    let count = fields.length;
    return fields.map((field) => {
      const nested = this.#extentOf(field.type).fields;
      if (nested > 0 && count + nested > fieldsMax)
        return { ...field, type: { ...fallbackJsonType, expand: () => field.type } };
      count += nested;
      return field;
    });
  }

  #extentOf(type: AnnotatedType): Extent {
    const known = this.#extents.get(type);
    if (known !== undefined) return known;
    let [depth, fields] = [0, 0];
    for (const child of childrenOf(type)) {
      const extent = this.#extentOf(child);
      depth = Math.max(depth, extent.depth + 1);
      fields += extent.fields + 1;
    }
    this.#extents.set(type, { depth, fields });
    return { depth, fields };
  }
}

function childrenOf(type: AnnotatedType): readonly AnnotatedType[] {
  if (type.kind === "list") return [type.items];
  if (type.kind === "map") return [type.keys, type.values];
  const fields = type.kind === "struct" ? type.fields : type.kind === "union" ? type.branches : [];
  return fields.map((field) => field.type);
}
