/** Kafka's `MaskField`. */
import { isRawJsonNumber, type Type } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { valueTypeOfConnectData } from "../connector/values/types.ts";
import { hasToJson, isDate, toPlainForm } from "../converters/plain-forms.ts";
import { castValue } from "./cast-values.ts";
import { isEnvelope, refuseFieldsInRows } from "./hidden-fields.ts";
import {
  getStructFieldData,
  hasOwnField,
  lacksField,
  type NamedFieldData,
  replaceNullSetting,
  reportUnhiddenGetters,
  requireChangeableValue,
  TransformedSchemaCache,
  withFields,
  withoutWrapper,
} from "./structs.ts";
import { defineTransformPlugin, kafkaTransformsPackage, type TransformPlugin } from "./transform.ts";

export const maskFieldTransform: TransformPlugin = defineTransformPlugin({
  names: ["MaskField", `${kafkaTransformsPackage}MaskField`],
  doc: "Replaces fields with an empty value or a constant.",
  hasSides: true,
  config: {
    fields: { type: "list", importance: "high", doc: "The fields to mask." },
    replacement: {
      type: "string",
      optional: true,
      importance: "low",
      doc: "The replacement, instead of an empty value.",
    },
    ...replaceNullSetting,
  },
  create: ({ fields, replacement, "replace.null.with.default": replacesNull }, side) => {
    const schemas = new TransformedSchemaCache();
    const isJsonMask = isJsonText(replacement ?? "");
    const unmasked = `The transform MaskField has not masked ${fields.join(", ")}, because the values are Debezium's envelopes. Put unwrap before it.`;
    const mask = (data: Data, names: readonly string[]): Data => {
      const masked = names.flatMap((name): NamedFieldData[] => {
        if (lacksField(data, name)) return [];
        const field = getStructFieldData(data, name);
        return [{ name, ...maskedType(field, isJsonMask), value: maskOf(field, replacement) }];
      });
      return withFields(data, masked, schemas);
    };
    return (record, report) => {
      const data = record[side];
      if (data.value === null) return record;
      // A toJSON among the properties can copy them into other fields, so it must not read the old values.
      const given = data.schema === undefined && hasOwnField(data.value, "toJSON") ? mask(data, fields) : data;
      const value = requireChangeableValue(given, fields, "MaskField", replacesNull, report);
      refuseFieldsInRows(value, fields, "MaskField");
      const hasField = fields.some((name) => Object.hasOwn(value, name));
      if (!hasField && isEnvelope(value)) report?.(unmasked);
      reportUnhiddenGetters(data, fields, "MaskField", report);
      const names = given === data ? fields : fields.filter((name) => Object.hasOwn(value, name));
      return { ...record, [side]: mask({ ...given, value }, names) };
    };
  },
});

function isJsonText(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** A masked string is no longer a decimal, a time or a UUID. It is JSON only if its mask is. */
function maskedType(field: Data, isJsonMask: boolean): Omit<Data, "value"> {
  const { schema, logical } = field;
  // The type is kept for later records, so it must not depend on this value.
  if (schema === undefined) return { logical: logical && isText(logical) ? { kind: "string" } : logical };
  const kind = valueTypeOfConnectData(field)?.kind;
  if (schema.type !== "string" || kind === "string" || (kind === "json" && isJsonMask)) return { schema };
  return { schema: { ...schema, logical: { kind: "string" } } };
}

function isText(type: Type): boolean {
  const encoding = "encoding" in type ? type.encoding : undefined;
  return ["uuid", "json", "bytes"].includes(type.kind) || encoding === "text" || encoding === "bytes";
}

function maskOf(field: Data, replacement: string | undefined): unknown {
  const { schema, value: given } = field;
  const value = typeof given === "object" && given !== null && hasToJson(given) ? toPlainForm(given) : given;
  if (value === null) return null;
  if (schema?.name === logicalTypeNames.decimal) return replacement ?? "0";
  if (typeof value === "string") return replacement ?? "";
  if (typeof value === "number" || typeof value === "bigint" || isRawJsonNumber(value)) {
    if (replacement === undefined) return 0;
    const number = castValue(/^[+-]?\d+$/.test(replacement) ? "int64" : "double", { value: replacement });
    return schema === undefined ? number : castValue(schema.type, { value: number });
  }
  if (typeof value === "boolean") return false;
  // biome-ignore lint/style/noRestrictedGlobals: a constant, not the clock
  if (isDate(value)) return new Date(0);
  if (ArrayBuffer.isView(value)) return Buffer.alloc(0);
  const content = withoutWrapper(field);
  if (content !== field && replacement !== undefined) return { value: maskOf(content, replacement) };
  return Array.isArray(value) ? [] : {};
}
