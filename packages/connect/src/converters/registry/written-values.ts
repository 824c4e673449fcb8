/** Connect's values as the codecs of the registry take them. `shape` is that of the schema that was made for them. */
import { LocalDate } from "@js-joda/core";
import type { DataShape } from "@samsa/registry/shapes";
import type { Schema } from "../../connector/index.ts";
import { decimalNumber, decimalToBytes } from "../decimals.ts";
import type { DecimalFormat } from "../json-values.ts";

type Change = (value: unknown) => unknown;

export interface WritingRules {
  /** In JSON; undefined for formats that have bytes. */
  readonly decimals: DecimalFormat | undefined;
  /** Whether a field that is null gets its default, as those that are missing. */
  readonly replacesNull: boolean;
}

const same: Change = (value) => value;

/** Compiles the change once for each schema. */
export function writerOf(schema: Schema, shape: DataShape, rules: WritingRules): Change {
  const change = presentWriterOf(schema, shape, rules);
  const usual = schema.default;
  return (value) => {
    const given = value === undefined || (value === null && rules.replacesNull) ? (usual ?? null) : value;
    return given === null ? null : change(given);
  };
}

const secondMs = 1000;
const nanosecondsPerMs = 1e6;

function presentWriterOf(schema: Schema, shape: DataShape, rules: WritingRules): Change {
  switch (shape.kind) {
    case "decimal": {
      const { precision, scale, isMessage } = shape;
      if (isMessage) return (value) => ({ value: decimalToBytes(value, scale), precision, scale });
      if (rules.decimals === "NUMERIC") return decimalNumber;
      if (rules.decimals === "BASE64") return (value) => decimalToBytes(value, scale).toString("base64");
      return (value) => decimalToBytes(value, scale);
    }
    case "date":
      if (!shape.isMessage) return same;
      return (value) => {
        const date = LocalDate.ofEpochDay(Number(value));
        return { year: date.year(), month: date.monthValue(), day: date.dayOfMonth() };
      };
    case "time":
      if (!shape.isMessage) return same;
      return (value) => {
        const total = Math.floor(Number(value) / secondMs);
        const nanos = (Number(value) % secondMs) * nanosecondsPerMs;
        return { hours: Math.floor(total / 3600), minutes: Math.floor(total / 60) % 60, seconds: total % 60, nanos };
      };
    case "timestamp":
      if (!shape.isMessage) return same;
      return (value) => {
        const seconds = Math.floor(Number(value) / secondMs);
        return { seconds, nanos: (Number(value) - seconds * secondMs) * nanosecondsPerMs };
      };
    case "bytes":
      return rules.decimals === undefined ? same : (value) => Buffer.from(value as Uint8Array).toString("base64");
    case "list": {
      const item = writerOf(schema.items ?? { type: "string" }, shape.items, rules);
      return (value) => (value as readonly unknown[]).map(item);
    }
    case "map": {
      const change = writerOf(schema.values ?? { type: "string" }, shape.values, rules);
      return (value) => Object.fromEntries(Object.entries(value as object).map(([name, each]) => [name, change(each)]));
    }
    case "record": {
      const fields = (schema.fields ?? []).map((field, index) => {
        const written = shape.fields[index];
        if (written === undefined) throw new Error(`The schema has no field ${field.field}.`);
        return { from: field.field, to: written.property, change: writerOf(field, written.shape, rules) };
      });
      return (value) => {
        if (typeof value !== "object") throw new Error(`${schema.name ?? "A struct"} is not an object.`);
        const given = value as Readonly<Record<string, unknown>>;
        return Object.fromEntries(fields.map(({ from, to, change }) => [to, change(given[from])]));
      };
    }
    default:
      return same;
  }
}
