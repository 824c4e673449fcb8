/** Removes nulls that a schema forbids from plain values: an Avro field gets its default, a JSON property is absent. */
import { isPlainObject } from "@samsa/values";
import { type AnnotatedField, type AnnotatedType, mapTypeToEntryStruct } from "./annotated-type.ts";

type Change = (plain: unknown) => unknown;

export function createNullFieldRemover(type: AnnotatedType): Change {
  return changeOf(type) ?? ((plain) => plain);
}

/** Undefined if no value of the type changes. */
function changeOf(type: AnnotatedType): Change | undefined {
  if (type.kind === "struct") return ofFields(type.fields);
  if (type.kind === "list") return ofItems(changeOf(type.items));
  if (type.kind === "union") {
    if (type.encoding === "named") return ofFields(type.branches);
    const changes = type.branches.map((branch) => changeOf(branch.type)).filter((change) => change !== undefined);
    return changes.length === 0 ? undefined : (plain) => changes.reduce((value, change) => change(value), plain);
  }
  if (type.kind !== "map") return undefined;
  if (type.encoding === "entries") return ofItems(changeOf(mapTypeToEntryStruct(type)));
  const change = changeOf(type.values);
  if (change === undefined) return undefined;
  return (plain) =>
    isPlainObject(plain)
      ? Object.fromEntries(Object.entries(plain).map(([key, value]) => [key, change(value)]))
      : plain;
}

function ofItems(change: Change | undefined): Change | undefined {
  return change && ((plain) => (Array.isArray(plain) ? plain.map(change) : plain));
}

function ofFields(fields: readonly AnnotatedField[]): Change | undefined {
  const affected = fields
    .map(({ name, property = name, type, isNullable, isRequired }) => ({
      property,
      isOmitted: isNullable === false && isRequired !== true,
      change: changeOf(type),
    }))
    .filter(({ isOmitted, change }) => isOmitted || change !== undefined);
  if (affected.length === 0) return undefined;
  return (plain) => {
    if (!isPlainObject(plain)) return plain;
    const result = { ...plain };
    for (const { property, isOmitted, change } of affected) {
      if (!Object.hasOwn(result, property)) continue;
      if (result[property] === null && isOmitted) delete result[property];
      else if (change !== undefined) result[property] = change(result[property]);
    }
    return result;
  };
}
