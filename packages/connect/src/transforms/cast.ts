/** Kafka's `Cast`. */
import type { Data, Schema, SchemaType } from "../connector/index.ts";
import { castValue } from "./cast-values.ts";
import {
  getStructFieldData,
  type NamedFieldData,
  replaceNullSetting,
  requireChangeableValue,
  TransformedSchemaCache,
  withFields,
} from "./structs.ts";
import { defineTransformPlugin, kafkaTransformsPackage, parseColonPair, type TransformPlugin } from "./transform.ts";

const typesByName: ReadonlyMap<string, SchemaType> = new Map([
  ["int8", "int8"],
  ["int16", "int16"],
  ["int32", "int32"],
  ["int64", "int64"],
  ["float32", "float"],
  ["float64", "double"],
  ["boolean", "boolean"],
  ["string", "string"],
]);

function typeNamed(name: string): SchemaType {
  const type = typesByName.get(name.trim().toLowerCase());
  if (type !== undefined) return type;
  throw new Error(`${name} in the setting spec is not a type. Expected one of ${[...typesByName.keys()].join(", ")}.`);
}

/** Returns null if the default cannot be cast, which is no fault of a record that has another value. */
function castDefault(type: SchemaType, schema: Schema): unknown {
  try {
    return castValue(type, { schema, value: schema.default });
  } catch {
    return null;
  }
}

/** Returns the function that casts a value with its schema. */
function caster(type: SchemaType, isWhole: boolean): (data: Data) => Data {
  const schemas = new TransformedSchemaCache();
  const optional: Schema = { type, optional: true };
  const changed = (schema: Schema): Schema => {
    const defaultValue = castDefault(type, schema);
    return { type, optional: schema.optional === true, ...(defaultValue === null ? {} : { default: defaultValue }) };
  };
  return (data) => {
    const { schema } = data;
    const value = castValue(type, data);
    return { schema: isWhole || schema === undefined ? optional : schemas.of(schema, () => changed(schema)), value };
  };
}

export const castTransform: TransformPlugin = defineTransformPlugin({
  names: ["Cast", `${kafkaTransformsPackage}Cast`],
  doc: "Converts fields, or the whole key or value, to other types.",
  hasSides: true,
  config: {
    spec: { type: "list", importance: "high", doc: "field:type, or one type for the whole key or value." },
    ...replaceNullSetting,
  },
  create({ spec, "replace.null.with.default": replacesNull }, side) {
    const [whole = ""] = spec;
    if (spec.length === 1 && !whole.includes(":")) {
      const castWhole = caster(typeNamed(whole), true);
      return (record) => (record[side].value === null ? record : { ...record, [side]: castWhole(record[side]) });
    }
    const pairs = spec.map((each) => parseColonPair(each, "spec"));
    const casters = pairs.map(([name, type]) => [name, caster(typeNamed(type), false)] as const);
    const schemas = new TransformedSchemaCache();
    const names = pairs.map(([name]) => name);
    return (record, report) => {
      if (record[side].value === null) return record;
      const data = {
        ...record[side],
        value: requireChangeableValue(record[side], names, "Cast", replacesNull, report),
      };
      const changed = casters.flatMap(([name, castField]): NamedFieldData[] => {
        const field = getStructFieldData(data, name);
        return data.schema !== undefined && field.schema === undefined ? [] : [{ name, ...castField(field) }];
      });
      return { ...record, [side]: withFields(data, changed, schemas) };
    };
  },
});
