/**
 * Converts Protobuf messages to plain objects and back: enums are names, and 64-bit integers are numbers, or bigints
 * beyond 2^53. Fields without presence have their defaults if they are missing, as in all languages.
 */

import { setOwnField } from "@samsa/values";
import protobuf from "protobufjs";
import { isMapEntry, protoFieldNameOf } from "../../schemas/protobuf/index.ts";
import {
  createPropertyReader,
  describeValue,
  fitsFloat32,
  hasFieldsOf,
  isBytes,
  mapOrObjectEntries,
} from "../codec.ts";
import { isIntegerText } from "../json-forms.ts";
import type { SkippedFieldListener } from "./skipped-fields.ts";

/** The library's representation of a 64-bit integer. */
interface Halves {
  readonly low: number;
  readonly high: number;
  readonly unsigned: boolean;
}

type Values = { readonly [name: string]: unknown };

interface FieldShape {
  readonly field: protobuf.Field;
  readonly name: string;
  readonly read: (value: Values) => unknown;
  readonly toMessage: (value: unknown, path: string) => unknown;
  readonly fromMessage: (value: never, onSkipped: SkippedFieldListener) => unknown;
  /** The value of a missing field; undefined if the property is omitted. */
  readonly missing: () => unknown;
}

const shapes = new WeakMap<protobuf.Type, readonly FieldShape[]>();

/** Must be called before the library encodes or decodes the type. */
export function protobufFieldShapes(type: protobuf.Type): readonly FieldShape[] {
  const known = shapes.get(type);
  if (known !== undefined) return known;
  const made = type.fieldsArray.map((field): FieldShape => {
    const { toMessage, fromMessage } = conversionOf(field);
    return {
      field,
      name: field.name,
      read: createFieldReader(type, field),
      toMessage,
      fromMessage,
      missing: missingOf(field),
    };
  });
  // proto3 has no defaults, but the registry accepts them. The library would drop a zero, which then reads as the default.
  for (const field of type.fieldsArray)
    if ((field.options?.default || Number.isNaN(field.options?.default)) && !field.bytes && field.resolvedType === null)
      Object.defineProperty(field, "hasPresence", { value: true });
  shapes.set(type, made);
  return made;
}

/** Enumerable own properties with another name of the field are not read: `withCanonicalNames` renames them. */
function createFieldReader(type: protobuf.Type, field: protobuf.Field): FieldShape["read"] {
  const readers = namesOf(field)
    .filter((name) => findProtobufField(type, name) === field)
    .map((name) => ({ name, read: createPropertyReader(name) }));
  return (value) => {
    for (const { name, read } of readers) {
      const each = read(value);
      if (each === undefined) continue;
      if (name !== field.name && (typeof each === "function" || isEnumerable(value, name))) continue;
      const isUnset = !Object.hasOwn(value, name) && isLibraryMessage(value) && hasDataProperty(value, name);
      if (!isUnset || field.required) return each;
    }
    return undefined;
  };
}

const namesOf = (field: protobuf.Field): readonly string[] => [
  ...new Set([field.name, protoFieldNameOf(field), field.jsonName ?? field.name]),
];

const isEnumerable = (value: object, name: string): boolean => Object.prototype.propertyIsEnumerable.call(value, name);

/** The library would write an inherited method, such as `constructor`, as the list with that name. */
const emptyPrototype: object = Object.create(null);

/** Throws if the value does not match the type. The message contains the position. */
export function toProtobufMessage(type: protobuf.Type, value: unknown, path: string): Values {
  if (!hasFieldsOf(value, type.fieldsArray)) throw wrong(path, value, type.name);
  const isCanonical = Object.keys(value).every((name) => Object.hasOwn(type.fields, name));
  const values = isCanonical ? value : withCanonicalNames(type, value, path);
  const message: { [name: string]: unknown } = Object.create(emptyPrototype);
  for (const { field, name, read, toMessage } of protobufFieldShapes(type)) {
    const each = read(values);
    if (each === undefined || each === null) continue;
    const at = `${path}${name}`;
    if (field.repeated) message[name] = listOf(field, each, at).map((item, index) => toMessage(item, `${at}.${index}`));
    else if (field.map) message[name] = mapOf(field, each, at, toMessage);
    else message[name] = toMessage(each, at);
  }
  checkPresence(type, message, path);
  return message;
}

function checkPresence(type: protobuf.Type, message: Values, path: string): void {
  for (const { required, name } of type.fieldsArray)
    if (required && !Object.hasOwn(message, name))
      throw new Error(`${path}${name} is missing, and the schema requires it`);
  for (const { name, oneof } of type.oneofsArray) {
    const [first, second] = oneof.length > 1 ? oneof.filter((each) => Object.hasOwn(message, each)) : [];
    if (second !== undefined)
      throw new Error(`${path}${first} and ${second} are both set, but the oneof ${name} allows only one`);
  }
}

function mapOf(field: protobuf.Field, value: unknown, path: string, toMessage: FieldShape["toMessage"]): Values {
  const entries = mapOrObjectEntries(value);
  if (entries === undefined) throw wrong(path, value, "a map");
  const { keyType } = field as unknown as protobuf.MapField;
  const map = {};
  for (const [key, item] of entries) {
    if (!isKey(keyType, key)) throw wrong(`a key of ${path}`, key, keyType);
    // A Map can have both 1 and 1n.
    if (Object.hasOwn(map, String(key))) throw new Error(`${path}.${key} is given twice`);
    setOwnField(map, String(key), toMessage(item, `${path}.${key}`));
  }
  return map;
}

/** Keys of objects are text. The library would write 0 or false for an invalid one. */
function isKey(keyType: string, key: unknown): boolean {
  if (keyType === "string") return checkOf(keyType)(key);
  if (keyType === "bool") return /^(true|false)$/.test(String(key));
  if (!/^(0|-?[1-9]\d{0,19})$/.test(String(key)) || (typeof key === "number" && !Number.isSafeInteger(key)))
    return false;
  const [bits, number] = [Number(keyType.slice(-2)), BigInt(String(key))];
  return (/^(u|fixed)/.test(keyType) ? BigInt.asUintN(bits, number) : BigInt.asIntN(bits, number)) === number;
}

/** Also by its name in the schema, or that of the option `json_name`. */
export function findProtobufField(type: protobuf.Type, name: string): protobuf.Field | undefined {
  const own = [name, protobuf.util.camelCase(name)].find((each) => Object.hasOwn(type.fields, each));
  return own === undefined ? type.fieldsArray.find(({ jsonName }) => jsonName === name) : type.fields[own];
}

/**
 * Fields may also have the names of the schema: `unit_price` in place of `unitPrice`. For each getter of a field, an
 * instance may have one unknown property, which holds its value.
 */
function withCanonicalNames(type: protobuf.Type, given: Values, path: string): Values {
  const values = new Map<string, unknown>();
  const names = Object.keys(given);
  const hidden = protobufFieldShapes(type).filter(
    ({ name, read }) => !names.includes(name) && read(given) !== undefined,
  );
  const getters = hidden.filter(({ field }) =>
    namesOf(field).some((name) => given[name] !== undefined && !hasDataProperty(given, name)),
  );
  let unknownLeft = getters.length;
  for (const [name, each] of Object.entries(given)) {
    const own = findProtobufField(type, name)?.name;
    if (own === undefined && isMetadata(given, name)) continue;
    if (own === undefined && unknownLeft-- > 0) continue;
    if (own === undefined) throw new Error(`the schema has no field ${path}${name}`);
    if (values.has(own)) throw new Error(`${path}${own} is given twice`);
    values.set(own, each);
  }
  for (const shape of hidden) {
    const each = shape.read(given);
    if (!values.has(shape.name) || (each !== null && getters.includes(shape))) values.set(shape.name, each);
  }
  return Object.fromEntries(values);
}

/** Own or inherited. False for a getter, and for what a Proxy computes. */
function hasDataProperty(value: object | null, name: string): boolean {
  if (value === null) return false;
  const property = Object.getOwnPropertyDescriptor(value, name);
  return property === undefined ? hasDataProperty(Object.getPrototypeOf(value), name) : "value" in property;
}

/** The messages of protobufjs and protobuf-es inherit the defaults of the fields that are not set. */
function isLibraryMessage(value: Values): boolean {
  if (Object.getPrototypeOf(value) === Object.prototype) return false;
  return "$typeName" in value || (typeof value.constructor === "function" && "encodeDelimited" in value.constructor);
}

/** The name of an Error is that of its class. In a library's message, lists and maps that are not set are empty. */
function isMetadata(value: Values, name: string): boolean {
  if (!isLibraryMessage(value)) return name === "name" && Error.isError(value);
  const each = value[name];
  return (
    name.startsWith("$") || ((Array.isArray(each) || each?.constructor === Object) && Object.keys(each).length === 0)
  );
}

export function fromProtobufMessage(
  type: protobuf.Type,
  message: protobuf.Message | Values,
  onSkipped: SkippedFieldListener,
): Values {
  const skipped = (message as Values).$unknowns as readonly Uint8Array[] | undefined;
  if (skipped !== undefined)
    for (const bytes of skipped) {
      const number = protobuf.Reader.create(bytes).uint32() >>> 3;
      onSkipped(number, type.fieldsById[number]?.name);
    }
  const value: { [name: string]: unknown } = {};
  for (const { field, name, fromMessage, missing } of protobufFieldShapes(type)) {
    if (!Object.hasOwn(message, name)) {
      const standIn = missing();
      if (standIn !== undefined) value[name] = standIn;
      continue;
    }
    const each = (message as Values)[name];
    if (field.repeated) value[name] = (each as never[]).map((item) => fromMessage(item, onSkipped));
    else if (field.map)
      value[name] = Object.fromEntries(
        Object.entries(each as { [key: string]: never }).map(([key, item]) => [
          keyOf(field, key),
          fromMessage(item, onSkipped),
        ]),
      );
    else value[name] = fromMessage(each as never, onSkipped);
  }
  return value;
}

/** In the library, 64-bit map keys are strings of eight bytes. Its `longFromKey` takes some of them for digits. */
function keyOf(field: protobuf.Field, key: string): string {
  const { keyType } = field as unknown as protobuf.MapField;
  if (!keyType.endsWith("64") || key.length !== 8) return key;
  return String(numberOf(protobuf.util.longFromHash(key, /^(u|fixed)/.test(keyType))));
}

function listOf(field: protobuf.Field, value: unknown, path: string): readonly unknown[] {
  if (Array.isArray(value)) return Array.from(value);
  const entries = isMapEntry(field.resolvedType) ? mapOrObjectEntries(value) : undefined;
  if (entries === undefined) throw wrong(path, value, "a list");
  return Array.from(entries, ([key, item]) => ({ key, value: item }));
}

const same = (value: unknown) => value;

function conversionOf(field: protobuf.Field): Pick<FieldShape, "toMessage" | "fromMessage"> {
  const { type, resolvedType } = field.resolve();
  if (resolvedType instanceof protobuf.Type)
    return {
      toMessage: (value, path) => toProtobufMessage(resolvedType, value, `${path}.`),
      fromMessage: (value: protobuf.Message, onSkipped) => fromProtobufMessage(resolvedType, value ?? {}, onSkipped),
    };
  if (resolvedType instanceof protobuf.Enum) return enumConversion(resolvedType);
  if (/64$/.test(type)) return { toMessage: halvesOf(/^(u|fixed)/.test(type)), fromMessage: numberOf };
  if (type === "bytes")
    return {
      toMessage: (value, path) => {
        if (!isBytes(value)) throw wrong(path, value, "bytes");
        return value;
      },
      // A map entry without its value has an empty array.
      fromMessage: (value: Uint8Array) => Buffer.from(value.buffer ?? value, value.byteOffset, value.byteLength),
    };
  const isValid = checkOf(type);
  return {
    toMessage: (value, path) => {
      if (!isValid(value)) throw wrong(path, value, type);
      return value;
    },
    fromMessage: same,
  };
}

function checkOf(type: string): (value: unknown) => boolean {
  if (type === "string") return (value) => typeof value === "string" && value.isWellFormed();
  if (type === "float") return fitsFloat32;
  if (type === "bool") return (value) => typeof value === "boolean";
  if (type === "double") return (value) => typeof value === "number";
  const [min, max] = /^(u|fixed)/.test(type) ? [0, 2 ** 32] : [-(2 ** 31), 2 ** 31];
  return (value) => Number.isInteger(value) && Number(value) >= min && Number(value) < max;
}

/** An unknown enum value remains a number, because a newer schema may define it. SQL has it as text. */
function enumConversion({ name, values, valuesById }: protobuf.Enum): Pick<FieldShape, "toMessage" | "fromMessage"> {
  return {
    toMessage: (value, path) => {
      const named = typeof value === "string" && Object.hasOwn(values, value) ? values[value] : value;
      const number = isIntegerText(named) ? Number(named) : named;
      if (typeof number !== "number" || number !== (number | 0)) throw wrong(path, value, `a value of ${name}`);
      return number;
    },
    fromMessage: (value: number) => valuesById[value] ?? value,
  };
}

function halvesOf(unsigned: boolean): (value: unknown, path: string) => unknown {
  const [min, max] = unsigned ? [0n, 2n ** 64n] : [-(2n ** 63n), 2n ** 63n];
  return (value, path) => {
    if (Number.isSafeInteger(value) && (!unsigned || Number(value) >= 0)) return value;
    if (typeof value !== "bigint" || value < min || value >= max) throw wrong(path, value, "a 64-bit number");
    return { low: Number(BigInt.asIntN(32, value)), high: Number(BigInt.asIntN(32, value >> 32n)), unsigned };
  };
}

const twoTo32 = 2 ** 32;

function numberOf(value: number | Halves): number | bigint {
  if (typeof value === "number") return value;
  const { low, high, unsigned } = value;
  const number = (unsigned ? high >>> 0 : high) * twoTo32 + (low >>> 0);
  if (Number.isSafeInteger(number)) return number;
  return (BigInt(unsigned ? high >>> 0 : high) << 32n) | BigInt(low >>> 0);
}

function missingOf(field: protobuf.Field): () => unknown {
  if (field.repeated) return () => [];
  if (field.map) return () => ({});
  if (field.hasPresence || field.resolvedType instanceof protobuf.Type) return () => undefined;
  const { fromMessage } = conversionOf(field);
  const value = field.bytes ? Buffer.alloc(0) : fromMessage(field.defaultValue as never, () => {});
  return () => value;
}

function wrong(path: string, value: unknown, expected: string): Error {
  return new Error(
    `${path.replace(/\.$/, "") || "the value"} is ${describeValue(value)}; the schema has ${expected} there`,
  );
}
