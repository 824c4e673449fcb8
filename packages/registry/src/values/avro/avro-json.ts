/**
 * Converts JSON that users write to a value of an Avro schema. It accepts what `samsa consume` prints, with bytes in
 * base64, and the unions of Avro's own JSON encoding, such as `{"string": "Oslo"}`.
 */
import { isPlainObject, type PlainObject } from "@samsa/values";

import {
  type AvroRecordType,
  type AvroType,
  type AvroUnionType,
  isAvroNamedType,
} from "../../schemas/avro/avro-type.ts";
import { parseAvro } from "../../schemas/avro/index.ts";
import { isUnionWrapped, javaScriptKindsByAvroKind, unionBranchName } from "../../schemas/avro/plain-values.ts";
import type { SchemaSource } from "../../schemas/schema.ts";
import { describeValue, isBytes, type SchemaValueDecoder } from "../codec.ts";
import { isIntegerText, jsonToBytes, jsonToFloat, mapObjectValues } from "../json-forms.ts";

import { javaScriptKindOf } from "./written-values.ts";

/** Gets the text of a decimal that is read as base64 but may be a number, or undefined for an ambiguous union. */
export type AmbiguousJsonListener = (decimalText: string | undefined, problem: string) => void;

/** Throws for unknown fields and invalid base64. The encoder refuses all other mismatches. */
export function jsonToAvroValue(
  type: AvroType,
  json: unknown,
  path: string,
  onAmbiguous: AmbiguousJsonListener,
): unknown {
  if (json === null) return null;
  switch (type.kind) {
    case "union":
      return ofUnion(type, json, path, onAmbiguous);
    case "bytes":
    case "fixed":
      if (type.properties.logicalType === "decimal") checkDecimalText(json, path, onAmbiguous);
      return jsonToBytes(json);
    case "long":
      // Smaller ones are never printed as strings.
      return isIntegerText(json) && !Number.isSafeInteger(Number(json)) ? BigInt(json) : json;
    case "float":
    case "double":
      return jsonToFloat(json, type.kind);
    case "array":
      return Array.isArray(json)
        ? json.map((item, index) => jsonToAvroValue(type.items, item, `${path}${index}.`, onAmbiguous))
        : json;
    case "map":
      return isPlainObject(json)
        ? mapObjectValues(json, (key, item) => jsonToAvroValue(type.values, item, `${path}${key}.`, onAmbiguous))
        : json;
    case "record":
      return isPlainObject(json) ? ofRecord(type, json, path, onAmbiguous) : json;
    default:
      return json;
  }
}

function checkDecimalText(json: unknown, path: string, onAmbiguous: AmbiguousJsonListener): void {
  if (typeof json !== "string" || !/^-?\d+$/.test(json)) return;
  const problem = `${path.slice(0, -1) || "the value"} is the text of a number, but a decimal is read as the base64 of its unscaled value`;
  // Other texts are never printed for bytes.
  if (!/^(?:\d{4})+$/.test(json)) throw new Error(problem);
  onAmbiguous(json, problem);
}

function ofRecord(
  { fields }: AvroRecordType,
  json: PlainObject,
  path: string,
  onAmbiguous: AmbiguousJsonListener,
): unknown {
  const types = new Map(fields.map((field) => [field.name, field.type]));
  return mapObjectValues(json, (name, item) => {
    const type = types.get(name);
    if (type === undefined) throw new Error(`the schema has no field ${path}${name}`);
    return jsonToAvroValue(type, item, `${path}${name}.`, onAmbiguous);
  });
}

function ofUnion(union: AvroUnionType, json: unknown, path: string, onAmbiguous: AmbiguousJsonListener): unknown {
  const [[name, inner] = []] = isPlainObject(json) ? Object.entries(json) : [];
  const named = namedBranchOf(union, json);
  if (isUnionWrapped(union))
    return named === undefined ? json : { [unionBranchName(named)]: jsonToAvroValue(named, inner, path, onAmbiguous) };
  const bare = bareBranchOf(union, json);
  const position = path.slice(0, -1) || "the value";
  if (named !== undefined && !isBareValue(bare, name, inner)) {
    const value = jsonToAvroValue(named, inner, path, onAmbiguous);
    // The encoder selects the branch by the value alone.
    if (javaScriptKindOf(value) === javaScriptKindsByAvroKind[named.kind]) return value;
    throw new Error(`${position} is ${describeValue(value)}, but names the branch ${name}`);
  }
  if (named !== undefined && bareBranchOf(asUnion(named), inner) !== undefined) {
    const problem = `is read as a ${bare?.kind} that contains "${name}", not as the union branch of that name`;
    onAmbiguous(undefined, `${position} ${problem}`);
  }
  return bare === undefined ? json : jsonToAvroValue(bare, json, path, onAmbiguous);
}

/** The branch that an object with one property names. A short name counts if it is that of only one branch. */
function namedBranchOf({ branches }: AvroUnionType, json: unknown): AvroType | undefined {
  const [name, second] = isPlainObject(json) ? Object.keys(json) : [];
  if (second !== undefined) return undefined;
  const [short, other] = branches.filter((each) => isAvroNamedType(each) && each.name === name);
  return branches.find((each) => unionBranchName(each) === name) ?? (other === undefined ? short : undefined);
}

/** Text is also base64, or a float such as "NaN". */
function bareBranchOf({ branches }: AvroUnionType, json: unknown): AvroType | undefined {
  const kinds = typeof json === "string" ? ["string", "bytes", "number"] : [javaScriptKindOf(json)];
  return kinds.flatMap((kind) => branches.filter((each) => javaScriptKindsByAvroKind[each.kind] === kind))[0];
}

/** Whether `{ name: inner }` is itself a value of the branch. That reading has precedence. */
function isBareValue(branch: AvroType | undefined, name: string | undefined, inner: unknown): boolean {
  if (branch?.kind === "map") return hasPrintedForm(asUnion(branch.values), inner);
  const field = branch?.kind === "record" ? branch.fields.find((each) => each.name === name) : undefined;
  return field !== undefined && hasPrintedForm(asUnion(field.type), inner);
}

const asUnion = (type: AvroType): AvroUnionType => (type.kind === "union" ? type : { kind: "union", branches: [type] });

/** True for all that `samsa consume` prints for the type. Only the members of objects are compared. */
function hasPrintedForm(union: AvroUnionType, json: unknown): boolean {
  const bare = bareBranchOf(union, json);
  if (!isPlainObject(json)) return bare !== undefined;
  const named = namedBranchOf(union, json);
  if (isUnionWrapped(union)) return named !== undefined;
  const members = Object.entries(json);
  // Only these values are printed with the name of their branch.
  if (named !== undefined && typeof members[0]?.[1] === "string" && named !== bareBranchOf(union, "")) return true;
  if (bare?.kind === "record" && members.length === 0) return bare.fields.length === 0;
  return bare !== undefined && members.every(([name, inner]) => isBareValue(bare, name, inner));
}

export interface PrintedJsonForm {
  /** Whether longs beyond 2^53 are printed as strings. */
  readonly hasLongsAsStrings: boolean;
}

/** Bytes, NaN and infinities are printed as strings. They name their branch if a string would belong to another one. */
export function withNamedUnionBranches(
  decoder: SchemaValueDecoder,
  source: SchemaSource,
  form: PrintedJsonForm,
): SchemaValueDecoder {
  const { type } = parseAvro(source, { isStored: true });
  return { decode: (bytes, start) => nameBranches(type, decoder.decode(bytes, start), form) };
}

function nameBranches(type: AvroType, value: unknown, form: PrintedJsonForm): unknown {
  if (value === null) return null;
  switch (type.kind) {
    case "union":
      return nameBranch(type, value, form);
    case "array":
      return (value as readonly unknown[]).map((item) => nameBranches(type.items, item, form));
    case "map":
      return mapObjectValues(value as PlainObject, (_, item) => nameBranches(type.values, item, form));
    case "record":
      return Object.fromEntries(
        type.fields.map((field) => [field.name, nameBranches(field.type, (value as PlainObject)[field.name], form)]),
      );
    default:
      return value;
  }
}

function nameBranch(union: AvroUnionType, value: unknown, form: PrintedJsonForm): unknown {
  const { branches } = union;
  if (isUnionWrapped(union))
    return mapObjectValues(value as PlainObject, (name, inner) =>
      nameBranches(branches.find((each) => unionBranchName(each) === name) as AvroType, inner, form),
    );
  const branch = bareBranchOf(union, value) as AvroType;
  const isText =
    isBytes(value) ||
    (typeof value === "number" && !Number.isFinite(value)) ||
    (typeof value === "bigint" && form.hasLongsAsStrings);
  if (!isText || bareBranchOf(union, "") === branch) return nameBranches(branch, value, form);
  const name = unionBranchName(branch);
  if (isBareValue(bareBranchOf(union, {}), name, ""))
    throw new Error(`the value cannot be shown as JSON, where the union branch ${name} would be ambiguous`);
  return { [name]: value };
}
