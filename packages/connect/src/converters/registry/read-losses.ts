/** Finds what `registryValueReader` leaves out of a value: properties that the schema does not name, parts of a millisecond, and the scale of decimals that the type lacks. */
import { type AnnotatedType, withoutDebeziumLogicalType } from "@samsa/registry/types";
import { decodeTextToBytes, getOwnField, isPlainObject } from "@samsa/values";
import { mapEntriesOf } from "../value-mappers.ts";
import { registryValueReader, selectByForm } from "./read-values.ts";

/** Returns the first loss, as the object of a sentence. */
type FindLoss = (plain: unknown) => string | undefined;

const nameLengthMax = 100;

/**
 * `isOpen`: values can have other properties than their type. `texts`: the schema and those that it refers to. Returns
 * undefined if no value of the type loses anything.
 */
export function createConversionLossCheck(
  type: AnnotatedType,
  isOpen: boolean,
  texts: readonly string[] = [],
  keepsProperties = false,
): FindLoss | undefined {
  const namesDecimals = texts.some((text) => decimalDeclaration.test(text));
  const checked = (namesDecimals && type.withDecimalListers?.()) || type;
  return lossCheck(
    checked,
    { isOpen, keepsProperties, hasDecimals: !isOpen && (namesDecimals || hasDecimals(type)) },
    "",
  );
}

const decimalDeclaration = /"logicalType"\s*:\s*"decimal"|"org\.apache\.kafka\.connect\.data\.Decimal"/;

interface SchemaTraits {
  readonly isOpen: boolean;
  /** As in `registryValueReader`. */
  readonly keepsProperties: boolean;
  /** Bytes in a part without a type may be a decimal. */
  readonly hasDecimals: boolean;
}

function hasDecimals(type: AnnotatedType): boolean {
  if (type.kind === "list") return hasDecimals(type.items);
  if (type.kind === "map") return hasDecimals(type.values);
  const fields = type.kind === "struct" ? type.fields : type.kind === "union" ? type.branches : [];
  return type.kind === "decimal" || fields.some((field) => hasDecimals(field.type));
}

const hasBytes = (plain: unknown): boolean =>
  ArrayBuffer.isView(plain) || (typeof plain === "object" && plain !== null && Object.values(plain).some(hasBytes));

const isBase64 = (plain: unknown): boolean =>
  typeof plain === "string" && decodeTextToBytes(plain, "base64") !== undefined;

function base64DecimalCheck(type: AnnotatedType, path: string): FindLoss | undefined {
  const { listBase64Decimals: list } = type;
  if (list === undefined) return undefined;
  const read = registryValueReader(type, true);
  const loss = `the type of any decimals within ${path || "their value"}, which stay base64 because its schema is recursive, a tuple or ambiguous`;
  return (plain) => {
    const written = list(plain);
    const results = written.length === 0 ? [] : list(read(plain));
    return written.some((each, index) => each === results[index] && isBase64(each)) ? loss : undefined;
  };
}

function lossCheck(given: AnnotatedType, traits: SchemaTraits, path: string): FindLoss | undefined {
  const { isOpen, keepsProperties } = traits;
  if (given.listBase64Decimals !== undefined && given.kind !== "struct") return base64DecimalCheck(given, path);
  const type = withoutDebeziumLogicalType(given);
  if (type.kind === "json" && type.encoding === "inline" && traits.hasDecimals) {
    const loss = `the type of any decimals within ${path}, which stay bytes because its schema is recursive or too large`;
    return (plain) => (hasBytes(plain) ? loss : undefined);
  }
  if (type.kind === "union" && traits.hasDecimals) {
    if (type.encoding !== "named") {
      const checkOf = selectByForm(type.branches, (branch) => lossCheck(branch, traits, path));
      return (plain) => checkOf(plain)?.(plain);
    }
    const branches = type.branches.map(({ name, property = name, type }) => ({
      property,
      find: lossCheck(type, traits, path),
    }));
    return (plain) =>
      isPlainObject(plain)
        ? firstOf(branches, ({ property, find }) => find?.(getOwnField(plain, property)))
        : undefined;
  }
  if (type.kind === "struct") {
    const prefix = path === "" ? "" : `${path}.`;
    const names = new Set(type.fields.map(({ name, property = name }) => property));
    const fields = type.fields.flatMap(({ name, property = name, type }) => {
      const find = lossCheck(type, traits, prefix + name);
      return find === undefined ? [] : [{ property, find }];
    });
    const findInOthers = keepsProperties ? base64DecimalCheck(given, path) : undefined;
    if (!isOpen && fields.length === 0) return undefined;
    return (plain) => {
      if (!isPlainObject(plain)) return undefined;
      const other = isOpen ? Object.keys(plain).find((name) => !names.has(name) && plain[name] !== null) : undefined;
      if (other !== undefined && !keepsProperties)
        return `properties that their schema does not name, such as ${prefix}${other.slice(0, nameLengthMax)}`;
      const loss = firstOf(fields, ({ property, find }) => find(getOwnField(plain, property)));
      return other === undefined ? loss : (loss ?? findInOthers?.(plain));
    };
  }
  if (type.kind === "list" || type.kind === "map") {
    const find = lossCheck(type.kind === "list" ? type.items : type.values, traits, path);
    const hasEntries = type.kind === "map" && type.encoding === "entries";
    if (find === undefined && !hasEntries) return undefined;
    const nullKey = `the null key of ${path || "their value"}, which becomes the text null`;
    return (plain) => {
      if (typeof plain !== "object" || plain === null) return undefined;
      if (!Array.isArray(plain)) return firstOf(mapEntriesOf(plain), ([, value]) => find?.(value));
      if (hasEntries) return firstOf(plain, ({ key, value }) => (key === null ? nullKey : find?.(value)));
      // JsonConverter writes pairs if the keys are not strings.
      return firstOf(plain, (item) => find?.(type.kind === "list" ? item : item?.[1]));
    };
  }
  if (type.kind === "date" && type.encoding === "message") {
    const loss = `the difference between a missing year and 1 BC in ${path || "their date"}, since Protobuf's year 0 is read as 1 BC`;
    return (plain) => (isPlainObject(plain) && (plain.year ?? 0) === 0 ? loss : undefined);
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
