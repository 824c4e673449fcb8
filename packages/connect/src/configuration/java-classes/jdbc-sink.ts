// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** Confluent's and Debezium's `JdbcSinkConnector` as `postgresql-sink`. */
import { isPlainObject } from "@samsa/values";
import { type Data, RecordRefused, type SettingError, type SettingRules } from "../../connector/index.ts";
import type { StringMap } from "../../storage/configurations.ts";
import { isChangeEvent } from "../../transforms/debezium-unwrap.ts";
import type { ConnectRecord, Transform } from "../../transforms/index.ts";
import { type SettingsTranslation, withLogin } from "./translation.ts";

const names = {
  confluent: { user: "connection.user", keyMode: "pk.mode", keyFields: "pk.fields" },
  debezium: { user: "connection.username", keyMode: "primary.key.mode", keyFields: "primary.key.fields" },
} as const;

const selectFields = "All fields become columns. Select them with the transform ReplaceField.";
const rules: SettingRules = {
  refused: { "fields.whitelist": selectFields, "field.include.list": selectFields, "field.exclude.list": selectFields },
  refusedUnless: {
    "db.timezone": "UTC",
    "database.time_zone": "UTC",
    "use.time.zone": "UTC",
    "date.timezone": "UTC",
    "quote.sql.identifiers": "always",
  },
};

export function translateJdbcSink(texts: StringMap, vendor: keyof typeof names): SettingsTranslation {
  const { user, keyMode, keyFields } = names[vendor];
  const translated = ["connection.url", "connection.password", "collection.name.format", user, keyMode, keyFields];
  const errors: SettingError[] = [];
  const choice = (setting: string, ...supported: readonly [string, ...string[]]): string => {
    translated.push(setting);
    const value = texts[setting]?.trim().toLowerCase() || supported[0];
    if (!supported.includes(value)) errors.push({ setting, message: `Supported values are ${supported.join(", ")}.` });
    return value;
  };
  const isEnabled = (setting: string): boolean => choice(setting, "false", "true") === "true";
  const url = URL.parse(texts["connection.url"]?.trim().replace(/^jdbc:/, "") ?? "");
  if (url?.protocol !== "postgresql:")
    errors.push({
      setting: "connection.url",
      message:
        "postgresql-sink replaces this class, so the value must have the form jdbc:postgresql://host:port/database. There is no sink for other SQL databases.",
    });
  else if (url.searchParams.get("ssl") === "true" && !url.searchParams.has("sslmode"))
    url.search += "&sslmode=verify-full";
  choice("insert.mode", "insert", "upsert");
  const [creates, evolves] = [isEnabled("auto.create"), isEnabled("auto.evolve")];
  const transform = selectRecords({
    keyMode: choice(keyMode, "none", "record_key", "record_value"),
    keyFields: (texts[keyFields] ?? "").split(",").flatMap((name) => name.trim() || []),
    deletes: isEnabled("delete.enabled"),
    truncates: isEnabled("truncate.enabled"),
  });
  const settings = {
    url: url === null ? "" : withLogin(url, texts[user], texts["connection.password"]),
    "table.name.format": tableFormatOf(texts, vendor, url?.searchParams.get("currentSchema")?.split(",")[0]),
    "schema.evolution": texts["schema.evolution"] ?? (creates || evolves ? "basic" : "none"),
  };
  return { settings, translated, errors, rules, transform };
}

function tableFormatOf(texts: StringMap, vendor: keyof typeof names, schema: string | undefined): string {
  const format = (texts["collection.name.format"] ?? texts["table.name.format"] ?? "${topic}")
    .replaceAll("${topic}", vendor === "debezium" ? "${flatTopic}" : "${topic}")
    .replaceAll(/\$\{source\.(schema|table)\}/g, "${$1}");
  return schema === undefined || format.includes(".") ? format : `${schema}.${format}`;
}

interface RecordSelection {
  readonly keyMode: string;
  readonly keyFields: readonly string[];
  readonly deletes: boolean;
  readonly truncates: boolean;
}

/** The sink appends rows without a key, and replaces the others. */
function selectRecords({ keyMode, keyFields, deletes, truncates }: RecordSelection): Transform {
  const keyOf = ({ key, value }: ConnectRecord): Data => {
    if (keyMode === "none") return { value: null };
    if (keyMode === "record_key") return key.value === null ? key : pickFields(key, keyFields);
    return value.value === null ? { value: null } : pickFields(rowOf(value), keyFields);
  };
  return (record) => {
    const { key, value } = record;
    const op = isChangeEvent(value) ? (value.value as { readonly op: string }).op : undefined;
    if (op === "t" || (value.value === null && key.value === null)) return truncates ? record : undefined;
    if ((op === "d" || value.value === null) && !deletes) return undefined;
    return { ...record, key: keyOf(record) };
  };
}

function rowOf(data: Data): Data {
  if (!isChangeEvent(data)) return data;
  const { before, after } = data.value as { readonly before?: unknown; readonly after: unknown };
  return { value: after ?? before, schema: data.schema?.fields?.find(({ field }) => field === "after") };
}

/** A primitive value gets the first name. */
function pickFields(data: Data, fields: readonly string[]): Data {
  const { value, schema } = data;
  const [first] = fields;
  if (first === undefined) return data;
  if (!isPlainObject(value))
    return { value: { [first]: value }, schema: schema && { type: "struct", fields: [{ ...schema, field: first }] } };
  const missing = fields.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) throw new RecordRefused(undefined, `The record lacks the primary key field ${missing}.`);
  return {
    value: Object.fromEntries(fields.map((name) => [name, value[name]])),
    schema: schema && { type: "struct", fields: schema.fields?.filter(({ field }) => fields.includes(field)) ?? [] },
  };
}
