/** Checks a value against its schema, and returns it as the library writes it: with defaults, and Maps as objects. */

import { isRawJsonNumber, setOwnField } from "@samsa/values";
import type {
  AvroField,
  AvroPrimitiveName,
  AvroRecordType,
  AvroType,
  AvroUnionType,
} from "../../schemas/avro/avro-type.ts";

import {
  avroFieldDefaultValue,
  isUnionWrapped,
  type JavaScriptKind,
  javaScriptKindsByAvroKind,
  unionBranchName,
} from "../../schemas/avro/plain-values.ts";
import {
  createPropertyReader,
  describeValue,
  fitsFloat32,
  floatRoundingOf,
  hasFieldsOf,
  isBytes,
  isObjectWithFields,
  type LossPolicy,
  mapOrObjectEntries,
} from "../codec.ts";
import { avscBranchName, toAvscName } from "./library-types.ts";

type Prepare = (value: unknown) => unknown;

/** The function throws if the value does not match the type. The message contains the position. */
export function avscValueConverter(type: AvroType, losses: LossPolicy): Prepare {
  const prepare = preparerOf(type, { records: new Map(), losses });
  return (value) => {
    try {
      return prepare(value);
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
      const position = error.path.length === 0 ? "the value" : error.path.toReversed().join(".");
      throw new Error(`${position} is ${error.description}`);
    }
  };
}

class Mismatch {
  /** From the inside out. */
  readonly path: (string | number)[] = [];
  /** Completes "… is". */
  readonly description: string;

  constructor(description: string) {
    this.description = description;
  }
}

function refuse(type: AvroType, value: unknown): never {
  throw new Mismatch(`${describeValue(value)}; the schema has ${nameOf(type)} there`);
}

function refuseUnknownField(): never {
  throw new Mismatch("not a field of the schema; add it there, or remove it from the value");
}

function within(key: string | number, prepare: Prepare, value: unknown): unknown {
  try {
    return prepare(value);
  } catch (error) {
    if (error instanceof Mismatch) error.path.push(key);
    throw error;
  }
}

function nameOf(type: AvroType): string {
  if (type.kind === "union") return type.branches.map(nameOf).join(" or ");
  if (type.kind === "fixed") return `fixed (a Buffer of ${type.size} bytes)`;
  return type.kind === "bytes" ? "bytes (a Buffer)" : type.kind;
}

const isString = (value: unknown): value is string => typeof value === "string" && value.isWellFormed();
const isLong = (value: unknown): boolean =>
  Number.isSafeInteger(value) || (typeof value === "bigint" && BigInt.asIntN(64, value) === value);

const primitives: Readonly<Record<Exclude<AvroPrimitiveName, "bytes">, (type: AvroType) => Prepare>> = {
  null: (type) => (value) => (value === null ? value : refuse(type, value)),
  boolean: (type) => (value) => (typeof value === "boolean" ? value : refuse(type, value)),
  int: (type) => (value) => (typeof value === "number" && value === (value | 0) ? value : refuse(type, value)),
  long: (type) => (value) => (isLong(value) ? value : refuse(type, value)),
  float: (type) => (value) => (fitsFloat32(value) ? value : refuse(type, value)),
  double: (type) => (value) => (typeof value === "number" ? value : refuse(type, value)),
  string: (type) => (value) => (isString(value) ? value : refuse(type, value)),
};

interface Context {
  readonly records: Map<AvroRecordType, Prepare>;
  readonly losses: LossPolicy;
}

function preparerOf(type: AvroType, context: Context): Prepare {
  switch (type.kind) {
    case "bytes":
    case "fixed":
      return (value) => {
        if (!isBytes(value) || (type.kind === "fixed" && value.length !== type.size)) refuse(type, value);
        return Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.length);
      };
    case "float": {
      const prepare = primitives.float(type);
      if (context.losses === "accept") return prepare;
      return (value) => {
        const rounding = floatRoundingOf(prepare(value) as number);
        if (rounding !== undefined) throw new Mismatch(rounding);
        return value;
      };
    }
    case "enum": {
      const symbols = new Map<unknown, string>(type.symbols.map((symbol) => [symbol, toAvscName(symbol)]));
      return (value) => symbols.get(value) ?? refuse(type, value);
    }
    case "array": {
      const prepare = preparerOf(type.items, context);
      return (value) => {
        if (!Array.isArray(value)) refuse(type, value);
        let copy: unknown[] | undefined;
        for (let index = 0; index < value.length; index++) {
          const prepared = within(index, prepare, value[index]);
          if (copy === undefined && Object.is(prepared, value[index])) continue;
          copy ??= [...value];
          copy[index] = prepared;
        }
        return copy ?? value;
      };
    }
    case "map": {
      const prepare = preparerOf(type.values, context);
      return (value) => {
        const result = {};
        for (const [key, item] of mapOrObjectEntries(value) ?? refuse(type, value)) {
          if (!isString(key)) refuse({ kind: "string", properties: {} }, key);
          setOwnField(result, key, within(key, prepare, item));
        }
        return result;
      };
    }
    case "union":
      return isUnionWrapped(type) ? ofWrappedUnion(type, context) : ofBareUnion(type, context);
    case "record":
      return context.records.get(type) ?? ofRecord(type, context);
    default:
      return primitives[type.kind](type);
  }
}

/** Most values need no change, and are not copied. */
function ofRecord(type: AvroRecordType, context: Context): Prepare {
  const isRenamed = type.fields.some(({ name }) => toAvscName(name) !== name);
  const names = new Set(type.fields.map(({ name }) => name));
  const prepare: Prepare = (value) => {
    if (!hasFieldsOf(value, fields)) refuse(type, value);
    if (context.losses === "refuse") refuseUnknownFields(value, names);
    let copy: Record<string, unknown> | undefined = isRenamed ? {} : undefined;
    for (const field of fields) {
      const given = isRenamed ? field.read(value) : value[field.name];
      const prepared = within(field.name, field.prepare, given === undefined ? field.default() : given);
      if (copy === undefined && Object.is(prepared, given)) continue;
      copy ??= copyOf(value, type);
      copy[field.libraryName] = prepared;
    }
    return copy ?? value;
  };
  context.records.set(type, prepare);
  const fields = type.fields.map((field) => ({
    name: field.name,
    libraryName: toAvscName(field.name),
    read: createPropertyReader(field.name),
    prepare: preparerOf(field.type, context),
    default: cachedDefault(field),
  }));
  return prepare;
}

/** For each field that an instance inherits, such as a getter, one unknown property may hold its value. */
function refuseUnknownFields(value: Readonly<Record<string, unknown>>, names: ReadonlySet<string>): void {
  let unknownLeft: number | undefined;
  for (const name of Object.keys(value)) {
    if (names.has(name) || value[name] === undefined) continue;
    unknownLeft ??= [...names].filter((each) => each in value && !(each in {}) && !Object.hasOwn(value, each)).length;
    if (unknownLeft-- <= 0) within(name, refuseUnknownField, undefined);
  }
}

/** Spreading would miss the getters of a class, and properties that are not enumerable. */
function copyOf(value: Readonly<Record<string, unknown>>, { fields }: AvroRecordType): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const { name } of fields) copy[name] = value[name];
  return copy;
}

function cachedDefault(field: AvroField): () => unknown {
  let value: unknown;
  return () => {
    if (value === undefined) value = avroFieldDefaultValue(field);
    return value;
  };
}

function ofBareUnion(type: AvroUnionType, context: Context): Prepare {
  const branches = new Map(
    type.branches.map((branch) => [javaScriptKindsByAvroKind[branch.kind], preparerOf(branch, context)]),
  );
  return (value) => {
    const prepare = branches.get(javaScriptKindOf(value));
    return prepare === undefined ? refuse(type, value) : prepare(value);
  };
}

export function javaScriptKindOf(value: unknown): JavaScriptKind {
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  if (typeof value === "object") return isBytes(value) ? "bytes" : isRawJsonNumber(value) ? "number" : "object";
  return typeof value === "bigint" ? "number" : (typeof value as JavaScriptKind);
}

function ofWrappedUnion(type: AvroUnionType, context: Context): Prepare {
  const branches = new Map(
    type.branches.map((each) => [unionBranchName(each), [avscBranchName(each), preparerOf(each, context)] as const]),
  );
  return (value) => {
    if (value === null && branches.has("null")) return null;
    const [[name, inner] = [], second] = isObjectWithFields(value) ? Object.entries(value) : [];
    const branch = name === undefined || second !== undefined ? undefined : branches.get(name);
    if (branch === undefined) refuse(type, value);
    return { [branch[0]]: within(name as string, branch[1], inner) };
  };
}
