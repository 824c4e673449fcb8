/** Checks the columns of a new or changed stream or table against the registry, and registers its schemas. */
import type { SchemaSource } from "@samsa/registry/schemas";
import type { AnnotatedType } from "@samsa/registry/types";
import type { StoredSchema } from "@samsa/registry/values";
import { rowTypeOfEnvelope } from "@samsa/values";
import { isSameType, type SqlType } from "../../../common/values/sql-type.ts";
import { columnsWithRole, type DataSource } from "../../../language/sources/source.ts";
import { hasWrappedColumns, isRegistryFormat, type RecordPart } from "../../../storage/formats/create-format.ts";
import type { FormatSettings } from "../../../storage/formats/format-settings.ts";
import { formatOfSchema, schemaTypesByFormat } from "../../../storage/formats/registry/schema-documents.ts";
import type { RegistrySubject } from "../../../storage/formats/registry/subject.ts";
import type { FormatColumn, RegistryFormatName } from "../../../storage/formats/row-format.ts";
import { matchFieldsToColumns } from "../../../storage/formats/typed/aligned-types.ts";
import { generateSchema } from "../../../storage/formats/typed/generated-schema.ts";
import { sqlTypeOfValueType } from "../../../storage/formats/typed/sql-types.ts";
import { findColumnTypeMismatch } from "../../../storage/formats/typed/typed-readers.ts";

export interface SchemaRegistrationOptions {
  /** The same stream or table before the statement. */
  readonly old: DataSource | undefined;
  /** Whether a query writes the topic. */
  readonly isResult: boolean;
  /** A user who may only read the topic does not change its schemas. */
  readonly mayWrite: () => Promise<boolean>;
}

interface PartOfSource {
  readonly source: DataSource;
  readonly part: RecordPart;
  readonly format: FormatSettings & { readonly name: RegistryFormatName };
  readonly subject: RegistrySubject;
  readonly columns: readonly FormatColumn[];
}

/** Rejects with an Error whose message is shown to the user. Nothing is registered unless both parts are valid. */
export async function registerSchemas(source: DataSource, registration: SchemaRegistrationOptions): Promise<void> {
  const needed: (readonly [RegistrySubject, SchemaSource])[] = [];
  for (const part of ["key", "value"] as const) {
    const { name, ...format } = source[`${part}Format`];
    const [subject, columns] = [format.schemas, columnsWithRole(source, part)];
    if (subject === undefined || !isRegistryFormat(name) || (part === "key" && columns.length === 0)) continue;
    const schema = await schemaToRegister(
      { source, part, format: { ...format, name }, subject, columns },
      registration,
    );
    if (schema !== undefined) needed.push([subject, schema]);
  }
  if (needed.length === 0 || !(await registration.mayWrite())) return;
  for (const [{ registry, name }, schema] of needed) await registry.register(name, schema);
}

async function schemaToRegister(
  own: PartOfSource,
  { old, isResult }: SchemaRegistrationOptions,
): Promise<SchemaSource | undefined> {
  const { source, part, format, subject, columns } = own;
  const latest = await subject.registry.latest(subject.name);
  if (format.schemaId !== undefined) {
    const chosen = await subject.required();
    if (isResult) await subject.ready(columns, hasWrappedColumns(format, columns, part));
    else checkColumns(own, chosen);
    return isResult || latest === undefined ? chosen.source : undefined;
  }
  if (latest === undefined) return source.envelope === undefined ? schemaOf(own, latest) : undefined;
  // A schema that ksqlDB or Connect has registered for the same columns may differ from SQL's own in other ways.
  if (isResult) return hasColumns(own, latest) ? undefined : schemaOf(own, latest);
  checkColumns(own, latest);
  const before = old === undefined ? undefined : { ...own, columns: columnsWithRole(old, part) };
  const isExtended = before !== undefined && before.columns.length < columns.length;
  return isExtended && source.envelope === undefined && isGenerated(before, latest) ? schemaOf(own, latest) : undefined;
}

function wholeType({ format, columns, part }: PartOfSource): SqlType {
  const single = hasWrappedColumns(format, columns, part) ? undefined : columns[0]?.type;
  return single ?? { kind: "STRUCT", fields: columns };
}

const avroNamespace = "io.confluent.ksql.avro_schemas";

function schemaOf(own: PartOfSource, latest: StoredSchema | undefined): SchemaSource {
  const { source, part, format, columns } = own;
  // ksqlDB names an Avro key after its stream: PAGE_VIEWS has a PageViewsKey.
  const words = source.name.toLowerCase().split(/[^a-z0-9]+/);
  const keyName = `${avroNamespace}.${words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("")}Key`;
  return generateSchema(schemaTypesByFormat[format.name], wholeType(own), {
    fullName: format.fullName ?? (part === "key" && format.name === "AVRO" ? keyName : undefined),
    nullable: format.nullable ?? "OPTIONAL",
    // A subject that has Protobuf's own maps keeps them, because lists of entries are not compatible with them.
    hasOwnMaps: latest !== undefined && /\bmap\s*</.test(latest.source.schema),
    isNullable: format.name === "JSON_SR" && !hasWrappedColumns(format, columns, part),
  });
}

/** Whether the schema has exactly the names and types of the columns, and allows NULL in all of them. */
function hasColumns(own: PartOfSource, stored: StoredSchema): boolean {
  if (formatOfSchema(stored) !== own.format.name) return false;
  try {
    const type = own.subject.typeOf(stored);
    const hasRequired = type.kind === "struct" && type.fields.some(({ isRequired }) => isRequired === true);
    return !hasRequired && isSameType(sqlTypeOfValueType(type, { keepsCase: true }), wholeType(own));
  } catch {
    // It lacks the message of VALUE_SCHEMA_FULL_NAME.
    return false;
  }
}

/** Whether SQL or ksqlDB has registered the schema for these columns. No other producer depends on it then. */
function isGenerated(own: PartOfSource, stored: StoredSchema): boolean {
  if (!hasColumns(own, stored)) return false;
  const { name = avroNamespace } = own.subject.typeOf(stored).connect ?? {};
  return name === own.format.fullName || name.startsWith(avroNamespace);
}

/** Throws if no record of the schema could be read. */
function checkColumns(own: PartOfSource, stored: StoredSchema): void {
  const { source, part, format, subject, columns } = own;
  const refuse = (reason: string): never => {
    throw new Error(`The schema of ${subject.name} does not match. ${reason}`);
  };
  const isJson = stored.source.schemaType === "JSON";
  if (isJson !== (format.name === "JSON_SR"))
    refuse(`It is of the type ${stored.source.schemaType}, not ${format.name}.`);
  const whole = subject.typeOf(stored);
  const type = source.envelope === "DEBEZIUM" && part === "value" ? rowTypeOfEnvelope(whole) : whole;
  if (type === undefined) refuse("It is not Debezium's envelope.");
  else if (type.kind !== "json") {
    const isStruct = source.envelope === undefined ? hasWrappedColumns(format, columns, part) : type.kind === "struct";
    if (isStruct && type.kind !== "struct" && !(isJson && type.kind === "map"))
      refuse(
        `It has no fields, so it needs a single column${part === "value" ? " and WRAP_SINGLE_VALUE = FALSE" : ""}.`,
      );
    const fields = matchFieldsToColumns(type.kind === "struct" ? type.fields : [], columns);
    for (const [index, column] of columns.entries()) {
      const written = isStruct ? fields[index]?.type : type;
      const reason =
        written && !(isJson && readsAnyJson(written, column.type)) && findColumnTypeMismatch(written, column);
      if (reason) refuse(reason);
    }
  }
}

/** JSON does not distinguish a map from a struct, nor a number from a time, at any depth. */
function readsAnyJson(written: AnnotatedType, { kind }: SqlType): boolean {
  if (written.kind === "struct" || written.kind === "map") return kind === "STRUCT" || kind === "MAP";
  if (written.kind === "list") return kind === "ARRAY";
  if (written.kind === "json" || (written.kind === "decimal" && kind === "BYTES")) return true;
  return written.kind === "float64" && ["DATE", "TIME", "TIMESTAMP"].includes(kind);
}
