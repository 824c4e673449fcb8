/** Generates the Avro, Protobuf or JSON schema for a source's columns, with the names and forms that ksqlDB uses. */
import type { SchemaSource, SchemaType } from "@samsa/registry/schemas";
import { type AnnotatedType, generateSchemaText } from "@samsa/registry/types";
import { plainType } from "../../../common/values/plain-types.ts";
import { mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { valueTypeOfSqlType } from "./sql-types.ts";
import { withVariantsAsText } from "./variant-texts.ts";

/** How Protobuf represents NULL: by an optional field, or by one of Google's wrapper messages. */
export type ProtobufNullRepresentation = "OPTIONAL" | "WRAPPER";

export interface SchemaGenerationOptions {
  readonly fullName?: string | undefined;
  /** Without one, Protobuf writes NULL as 0 or an empty text. */
  readonly nullable?: ProtobufNullRepresentation | undefined;
  /** Protobuf's own `map`, instead of ksqlDB's list of entries. */
  readonly hasOwnMaps?: boolean | undefined;
  /** Whether the whole value may be null. */
  readonly isNullable?: boolean | undefined;
}

/** Throws if the format does not support the type or its names. */
export function generateSchema(schemaType: SchemaType, type: SqlType, options: SchemaGenerationOptions): SchemaSource {
  const { fullName, isNullable, nullable, hasOwnMaps = false } = options;
  const isProtobuf = schemaType === "PROTOBUF";
  const isRequired = isProtobuf && nullable === undefined;
  const hasEntries = schemaType === "AVRO" || (isProtobuf && !hasOwnMaps);
  const typeOf = (each: SqlType): AnnotatedType => {
    switch (each.kind) {
      case "STRUCT":
        return {
          kind: "struct",
          fields: each.fields.map(({ name, type }) => ({ name, type: typeOf(type), isRequired })),
        };
      case "ARRAY":
        return { kind: "list", items: typeOf(each.items) };
      case "MAP": {
        const [keys, values] = [typeOf(each.keys), typeOf(each.values)];
        return {
          kind: "map",
          keys,
          values,
          encoding: hasEntries ? "entries" : undefined,
          areValuesRequired: isRequired,
        };
      }
      default: {
        const own = { ...valueTypeOfSqlType(each), ...(each.isExact && { encoding: undefined }) };
        const isWrapper = isProtobuf && nullable === "WRAPPER" && wrappedKinds.includes(each.kind);
        return isWrapper ? ({ ...own, encoding: "wrapper" } as AnnotatedType) : own;
      }
    }
  };
  // Avro and Protobuf have times with microseconds. PostgreSQL's other types are strings.
  const inSchema = (each: SqlType): SqlType =>
    each.kind.startsWith("TIME") && schemaType !== "JSON" ? each : plainType(withVariantsAsText(each));
  const schema = generateSchemaText(schemaType, typeOf(mapScalarSqlTypes(type, inSchema)), {
    dialect: "ksqldb",
    fullName,
    isNullable,
  });
  return { schemaType, schema, references: [], dependencies: new Map() };
}

const wrappedKinds: readonly SqlType["kind"][] = ["BOOLEAN", "INT", "BIGINT", "DOUBLE", "VARCHAR", "BYTES"];
