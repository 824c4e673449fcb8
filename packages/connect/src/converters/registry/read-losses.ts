/** Finds what `registryValueReader` leaves out of a value: properties that the schema does not name, and parts of a millisecond. */
import type { AnnotatedType } from "@samsa/registry/types";
import { fieldOf, isPlainObject } from "@samsa/values";
import { mapEntriesOf } from "../value-changes.ts";
import { physicalTypeOf } from "./registry-types.ts";

/** Returns the first loss, as the object of a sentence. */
type FindLoss = (plain: unknown) => string | undefined;

const nameLengthMax = 100;

/** `isOpen`: values can have other properties than their type. Returns undefined if no value of the type loses anything. */
export function conversionLossCheck(given: AnnotatedType, isOpen: boolean, path = ""): FindLoss | undefined {
  const type = physicalTypeOf(given);
  if (type.kind === "struct") {
    const prefix = path === "" ? "" : `${path}.`;
    const names = new Set(type.fields.map(({ name, property = name }) => property));
    const fields = type.fields.flatMap(({ name, property = name, type }) => {
      const find = conversionLossCheck(type, isOpen, prefix + name);
      return find === undefined ? [] : [{ property, find }];
    });
    if (!isOpen && fields.length === 0) return undefined;
    return (plain) => {
      if (!isPlainObject(plain)) return undefined;
      const other = isOpen ? Object.keys(plain).find((name) => !names.has(name) && plain[name] !== null) : undefined;
      if (other === undefined) return firstOf(fields, ({ property, find }) => find(fieldOf(plain, property)));
      return `properties that their schema does not name, such as ${prefix}${other.slice(0, nameLengthMax)}`;
    };
  }
  if (type.kind === "list" || type.kind === "map") {
    const find = conversionLossCheck(type.kind === "list" ? type.items : type.values, isOpen, path);
    if (find === undefined) return undefined;
    return (plain) => {
      if (typeof plain !== "object" || plain === null) return undefined;
      if (!Array.isArray(plain)) return firstOf(mapEntriesOf(plain), ([, value]) => find(value));
      return firstOf(plain, (item) => find(type.kind === "list" ? item : item.value));
    };
  }
  if (type.encoding !== "message" || !("digits" in type)) return undefined;
  const loss = `the digits of ${path || "their time"} below a millisecond`;
  return (plain) => (isPlainObject(plain) && Number(plain.nanos ?? 0) % 1e6 !== 0 ? loss : undefined);
}

function firstOf<Item>(items: readonly Item[], find: (item: Item) => string | undefined): string | undefined {
  for (const item of items) {
    const loss = find(item);
    if (loss !== undefined) return loss;
  }
  return undefined;
}
