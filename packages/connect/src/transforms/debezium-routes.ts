/** Debezium's ByLogicalTableRouter, which joins the topics of several tables, and its outbox. */
import { isPlainObject, parseIsoTimestamp, parseLosslessJson, printUnquotedJson, type Type } from "@samsa/values";
import type { Data, Header, Schema } from "../connector/index.ts";
import { physicalTableFieldName } from "../connector/rows/source-table.ts";
import { encodedTypeOfConnectSchema, valueTypeOfConnectData } from "../connector/values/types.ts";
import { toJsonValue } from "../converters/json-values.ts";
import { isBlankText } from "./cast-values.ts";
import { dayMs } from "./date-patterns/calendar.ts";
import { isChangeEvent } from "./debezium-unwrap.ts";
import { compileRegex, regexSyntaxError } from "./patterns.ts";
import {
  fieldDataAtPath,
  type NamedFieldData,
  plainValueOf,
  TransformedSchemaCache,
  withFields,
  withoutWrapper,
} from "./structs.ts";
import { defineTransformPlugin } from "./transform.ts";

const sameKeys = "so rows of different tables with the same key replace each other";
const keyWithoutFields = `The transform route cannot add the table's name to a key without fields, ${sameKeys}. Put it before the transform that extracts the key, or set key.enforce.uniqueness=false if the keys are unique.`;
const emptyTableName = `The transform route adds an empty name to the keys, ${sameKeys}. Set key.field.replacement.`;
const replacedKeyField =
  "The transform route replaces a field that the keys already have, so different rows can get the same key. Set another key.field.name.";

export const logicalTableRouter = defineTransformPlugin({
  names: ["route", "io.debezium.transforms.ByLogicalTableRouter"],
  doc: "Routes the changes of several tables to one topic.",
  config: {
    "topic.regex": {
      type: "string",
      importance: "low",
      doc: "A regular expression for the whole topic name.",
      check: regexSyntaxError,
    },
    "topic.replacement": { type: "string", importance: "low", doc: "The new topic; $1 is the first group." },
    "key.enforce.uniqueness": {
      type: "boolean",
      default: true,
      importance: "low",
      doc: "Whether the old topic becomes a field of the key, since two tables may have the same keys.",
    },
    "key.field.name": {
      type: "string",
      default: physicalTableFieldName,
      importance: "low",
      doc: "The name of that field.",
    },
    "key.field.regex": {
      type: "string",
      optional: true,
      importance: "low",
      doc: "A regular expression for the value of the added key field.",
      check: regexSyntaxError,
    },
    "key.field.replacement": { type: "string", default: "", importance: "low", doc: "The replacement for that value." },
  },
  create(config) {
    const topics = compileRegex(config["topic.regex"]);
    const keys = config["key.field.regex"] ? compileRegex(config["key.field.regex"]) : undefined;
    const schemas = new TransformedSchemaCache();
    return (record, report) => {
      const topic = topics.replaced(record.topic, config["topic.replacement"]);
      if (topic === undefined || topic === "") return record;
      if (!config["key.enforce.uniqueness"] || (record.key.value ?? null) === null) return { ...record, topic };
      const key = { ...record.key, value: plainValueOf(record.key) };
      if (!isPlainObject(key.value)) {
        report?.(keyWithoutFields);
        return { ...record, topic };
      }
      const table = keys?.replaced(record.topic, config["key.field.replacement"]) ?? record.topic;
      if (table === "") report?.(emptyTableName);
      const field: NamedFieldData = { name: config["key.field.name"], schema: { type: "string" }, value: table };
      if (Object.hasOwn(key.value, field.name) && key.value[field.name] !== table) report?.(replacedKeyField);
      return { ...record, topic, key: withFields(key, [field], schemas) };
    };
  },
});

const skippedUpdate =
  "The transform outbox has skipped an update of the outbox table. Only inserted rows become events, so insert a new row instead.";

type Placement = "envelope" | "header" | "partition";

interface Additional {
  readonly field: string;
  readonly placement: Placement;
  readonly alias: string;
}

function additionalOf(text: string): Additional {
  const [field = "", written = "", alias = field] = text.split(":").map((part) => part.trim());
  const placement = (["envelope", "header", "partition"] as const).find((each) => each === written.toLowerCase());
  if (field === "" || placement === undefined)
    throw new Error(
      `${text} in table.fields.additional.placement is not FIELD:header, FIELD:envelope or FIELD:partition.`,
    );
  return { field, placement, alias };
}

export const outboxEventRouter = defineTransformPlugin({
  names: ["outbox", "io.debezium.transforms.outbox.EventRouter"],
  doc: "Turns the rows of an outbox table into events, with a topic for each aggregate type.",
  config: {
    "table.field.event.id": { type: "string", default: "id", importance: "low", doc: "The column for the header id." },
    "table.field.event.key": {
      type: "string",
      default: "aggregateid",
      importance: "low",
      doc: "The column for the record key.",
    },
    "table.field.event.payload": {
      type: "string",
      default: "payload",
      importance: "low",
      doc: "The column for the record value.",
    },
    "table.field.event.timestamp": {
      type: "string",
      default: "",
      importance: "low",
      doc: "The column for the record timestamp.",
    },
    "table.fields.additional.placement": {
      type: "list",
      default: [],
      importance: "low",
      doc: "More columns, as FIELD:header:NAME, FIELD:envelope:NAME or FIELD:partition.",
    },
    "table.fields.additional.error.on.missing": {
      type: "boolean",
      default: true,
      importance: "low",
      doc: "Whether a missing additional field is an error.",
    },
    "table.expand.json.payload": { type: "boolean", default: false, importance: "low", doc: "Parses a JSON text." },
    "table.op.invalid.behavior": {
      type: "string",
      default: "warn",
      values: ["warn", "error", "fatal"],
      importance: "low",
      doc: "fatal: the task stops when a row is updated; otherwise updates are skipped, which the status says.",
    },
    "route.by.field": {
      type: "string",
      default: "aggregatetype",
      importance: "low",
      doc: "The column that selects the topic.",
    },
    "route.topic.regex": {
      type: "string",
      default: "(?<routedByValue>.*)",
      importance: "low",
      doc: "A regular expression for the value of that column.",
      check: regexSyntaxError,
    },
    "route.topic.replacement": {
      type: "string",
      // biome-ignore lint/suspicious/noTemplateCurlyInString: Debezium's placeholder.
      default: "outbox.event.${routedByValue}",
      importance: "low",
      doc: "The topic.",
    },
    "route.tombstone.on.empty.payload": {
      type: "boolean",
      default: false,
      importance: "low",
      doc: "Whether an empty payload becomes a tombstone.",
    },
  },
  create(config) {
    const topics = compileRegex(config["route.topic.regex"]);
    const additional = config["table.fields.additional.placement"].map(additionalOf);
    const enveloped = additional.filter(({ placement }) => placement === "envelope");
    const isEnveloped = enveloped.length > 0;
    const named = [{ field: config["table.field.event.payload"], alias: "payload" }, ...enveloped];
    for (const { field, alias } of enveloped)
      if (named.some((other) => other.alias === alias && other.field !== field))
        throw new Error(`In table.fields.additional.placement, ${field} needs a name of its own instead of ${alias}.`);
    const [schemas, expandedTypes] = [new TransformedSchemaCache(), new TransformedSchemaCache()];
    return (record, report) => {
      if (record.value.value === null) return undefined;
      if (!isChangeEvent(record.value)) return record;
      const op = fieldDataAtPath(record.value, ["op"])?.value;
      if (op === "d" || op === "t") return undefined;
      if (op === "u") {
        if (config["table.op.invalid.behavior"].toLowerCase() === "fatal")
          throw new Error(
            "A row of the outbox table was updated, but only inserts are expected (table.op.invalid.behavior=fatal).",
          );
        report?.(skippedUpdate);
        return undefined;
      }
      const row = fieldDataAtPath(record.value, ["after"]) ?? { value: null };
      const column = (name: string): Data => {
        const found = fieldDataAtPath(row, [name]);
        if (found !== undefined) return found;
        throw new Error(
          `The outbox table has no column ${name}. Add it, or name another column in the transform's settings.`,
        );
      };
      const headers: Header[] = [...record.headers, { key: "id", ...column(config["table.field.event.id"]) }];
      const envelope: NamedFieldData[] = [];
      let { partition } = record;
      for (const { field, placement, alias } of additional) {
        if (!config["table.fields.additional.error.on.missing"] && fieldDataAtPath(row, [field]) === undefined)
          continue;
        const data = column(field);
        if (placement === "header") headers.push({ key: alias, ...data });
        else if (placement === "envelope") envelope.push({ name: alias, ...data });
        else if (data.value !== null) partition = partitionOf(withoutWrapper(data).value, field);
      }
      const payload = payloadOf(column(config["table.field.event.payload"]), config["table.expand.json.payload"]);
      const isEmpty = payload.value === null || isBlankText(withoutWrapper(payload).value);
      const value = (): Data => {
        if (isEmpty && config["route.tombstone.on.empty.payload"]) return { value: null };
        if (!isEnveloped) return payload;
        const parts = [{ name: "payload", ...payload }, ...envelope];
        // An expanded payload has no schema, so its envelope cannot have one.
        if (payload.schema === undefined) {
          const fields = envelope.map(({ name, schema, value }) => [
            name,
            schema ? toJsonValue(schema, value, "NUMERIC") : value,
          ]);
          const rowType = valueTypeOfConnectData(row);
          const cache = payload.logical === undefined ? expandedTypes : schemas;
          const logical = rowType && cache.of(rowType, () => structTypeOf(parts));
          return { value: { payload: payload.value, ...Object.fromEntries(fields) }, ...(logical && { logical }) };
        }
        const schema = row.schema && schemas.of(row.schema, () => structOf(parts));
        return { schema, value: Object.fromEntries(parts.map((part) => [part.name, part.value])) };
      };
      const { "route.by.field": routeColumn, "table.field.event.timestamp": timeColumn } = config;
      const route = withoutWrapper(column(routeColumn)).value;
      if (route === null)
        throw new Error(`The column ${routeColumn} of the outbox is null, so the event has no topic.`);
      const by = String(route);
      const ownTimeMs = timeColumn === "" ? undefined : timeMsOf(column(timeColumn), timeColumn);
      return {
        ...record,
        topic: topics.replaced(by, config["route.topic.replacement"]) ?? by,
        partition,
        key: column(config["table.field.event.key"]),
        value: value(),
        headers,
        timestampMs: ownTimeMs ?? timeMsOf(fieldDataAtPath(record.value, ["ts_ms"]) ?? { value: null }, "ts_ms"),
      };
    };
  },
});

function partitionOf(value: unknown, column: string): number {
  const text = printUnquotedJson(value);
  if (/^\s*\d+(?:\.0*)?\s*$/.test(text)) return Number(text);
  throw new Error(
    `The column ${column} of the outbox has ${JSON.stringify(text.slice(0, 100))}, which is not a partition.`,
  );
}

function structOf(parts: readonly NamedFieldData[]): Schema {
  return { type: "struct", fields: parts.map(({ name, schema }) => ({ type: "string", ...schema, field: name })) };
}

/** The type of an envelope without a schema, whose decimals are numbers. */
function structTypeOf(parts: readonly NamedFieldData[]): Type {
  const fields = parts.map(({ name, schema, logical }) => ({
    name,
    type: logical ?? encodedTypeOfConnectSchema(schema, { decimals: "number" }),
  }));
  return { kind: "struct", fields };
}

function payloadOf(payload: Data, isExpanded: boolean): Data {
  const { value } = withoutWrapper(payload);
  if (!isExpanded || typeof value !== "string" || !/^\s*[[{]/.test(value)) return payload;
  try {
    return { value: parseLosslessJson(value) };
  } catch {
    return payload;
  }
}

/** Returns undefined for null. A number without a type has milliseconds. */
function timeMsOf(data: Data, column: string): number | undefined {
  const { value } = withoutWrapper(data);
  if (value === null) return undefined;
  const type = valueTypeOfConnectData(data);
  if (type?.kind === "date" && typeof value === "number") return value * dayMs;
  const digits = typeof value === "string" ? 9 : type !== undefined && "digits" in type ? type.digits : 3;
  const units = typeof value === "string" ? parseIsoTimestamp(value, digits) : value;
  const isCounted = typeof units === "bigint" || (typeof units === "number" && Number.isFinite(units));
  if (isCounted) {
    const whole = typeof units === "bigint" ? units : BigInt(Math.floor(units));
    const unitsPerSecond = 10n ** BigInt(digits);
    // Rounding towards 1970 could move an earlier time into the next day.
    const timeMs = Number((whole * 1000n - (whole < 0n ? unitsPerSecond - 1n : 0n)) / unitsPerSecond);
    if (Number.isSafeInteger(timeMs)) return timeMs;
  }
  throw new Error(
    `The column ${column} of the outbox has ${printUnquotedJson(value).slice(0, 100)}, which is not a timestamp.`,
  );
}
