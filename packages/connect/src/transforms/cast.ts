/** Kafka's `Cast`. */
import type { Data, Schema, SchemaType } from "../connector/index.ts";
import { castValue, isBlankText } from "./cast-values.ts";
import {
  convertedSchemaOf,
  createConvertedType,
  getStructFieldData,
  lacksField,
  type NamedFieldData,
  replaceNullSetting,
  requireChangeableValue,
  TransformedSchemaCache,
  withFields,
  withoutWrapper,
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

const floatSchema: Schema = { type: "float" };
const floatType = createConvertedType(floatSchema);

/** Converters would write the default of a required field for the null that an empty text becomes. */
const isBlankWithDefault = ({ schema, value }: Data): boolean =>
  schema?.default !== undefined && schema.optional !== true && isBlankText(value);

function withoutDefault(field: NamedFieldData): NamedFieldData {
  const { schema } = field;
  return { ...field, schema: schema && { type: schema.type, optional: schema.optional === true } };
}

/** Returns the function that casts a value with its schema. */
function caster(type: SchemaType, isWhole: boolean): (data: Data) => Data {
  const schemas = new TransformedSchemaCache();
  const optional: Schema = { type, optional: true };
  const changed = (schema: Schema): Schema => {
    const defaultValue = castDefault(type, schema);
    return { type, optional: schema.optional === true, ...(defaultValue === null ? {} : { default: defaultValue }) };
  };
  return (given) => {
    const data = withoutWrapper(given);
    const { schema } = data;
    const isFloat = type !== "string" && convertedSchemaOf(data) === floatSchema;
    const value = castValue(type, isFloat ? { ...data, schema: floatSchema } : data);
    if (type === "float" && !isWhole && schema === undefined) return { schema: optional, logical: floatType, value };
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
    const schemasWithoutDefaults = new TransformedSchemaCache();
    const names = pairs.map(([name]) => name);
    return (record, report) => {
      if (record[side].value === null) return record;
      const data = {
        ...record[side],
        value: requireChangeableValue(record[side], names, "Cast", replacesNull, report),
      };
      const changed = casters.flatMap(([name, castField]): NamedFieldData[] =>
        lacksField(data, name) ? [] : [{ name, ...castField(getStructFieldData(data, name)) }],
      );
      if (changed.some(({ name, value }) => value === null && isBlankWithDefault(getStructFieldData(data, name))))
        return { ...record, [side]: withFields(data, changed.map(withoutDefault), schemasWithoutDefaults) };
      return { ...record, [side]: withFields(data, changed, schemas) };
    };
  },
});
