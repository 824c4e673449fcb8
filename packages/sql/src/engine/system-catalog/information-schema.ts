/**
 * Defines the relations of `information_schema`. Unlike PostgreSQL's, they also list the materialized views, as views.
 * Each `defineRelation` gets the columns as `name:type`, and a function that makes the rows from what the user may see.
 * A `Class` is a table (kind `r`), a materialized view (`m`), a plain view (`v`) or an index (`i`).
 */

import type { SqlType } from "../../common/values/sql-type.ts";
import { driverTypeOf, modifierOfType } from "../../common/values/type-oids.ts";
import { type Class, definitionOf } from "./classes.ts";
import { constraintsIn } from "./constraints.ts";
import { defineRelation, type SystemClass } from "./define-relation.ts";
import { databaseName, formatType, type SystemObjects } from "./system-objects.ts";

const yesIf = (isSo: boolean | undefined): string => (isSo ? "YES" : "NO");
const tablesIn = ({ classes }: SystemObjects): Class[] => [...classes.values()].filter(({ kind }) => kind !== "i");
/** Metabase adds the columns of materialized views from `pg_attribute`, and would have each twice. */
const hasColumnsIn = ({ kind }: Class, properties: ReadonlyMap<string, string>): boolean =>
  kind !== "m" || !properties.get("application_name")?.startsWith("Metabase");
const namesOf = ({ schema, name }: Class) => ({ table_catalog: databaseName, table_schema: schema, table_name: name });
export const isWritable = ({ source }: Class): boolean => source?.isReadOnly === false && source.envelope === undefined;

const keyColumns = "constraint_catalog constraint_schema constraint_name table_catalog table_schema table_name";
const namedConstraintsIn = (objects: SystemObjects) =>
  constraintsIn(objects).map((each) => {
    const own = { constraint_catalog: databaseName, constraint_schema: each.table.schema, constraint_name: each.name };
    return { ...each, names: { ...own, ...namesOf(each.table) } };
  });

export const informationSchema: readonly SystemClass[] = [
  defineRelation("information_schema.schemata", "catalog_name schema_name", ({ schemas }) =>
    [...schemas.keys()].map((name) => ({ catalog_name: databaseName, schema_name: name })),
  ),
  defineRelation(
    "information_schema.tables",
    "table_catalog table_schema table_name table_type is_insertable_into",
    (objects) =>
      tablesIn(objects).map((table) => ({
        ...namesOf(table),
        table_type: table.kind === "r" ? "BASE TABLE" : "VIEW",
        is_insertable_into: yesIf(isWritable(table)),
      })),
  ),
  defineRelation(
    "information_schema.columns",
    `table_catalog table_schema table_name column_name ordinal_position:int4 column_default is_nullable data_type
    character_maximum_length:int4 numeric_precision:int4 numeric_scale:int4 datetime_precision:int4 collation_name
    udt_catalog udt_schema udt_name is_identity identity_generation is_generated generation_expression is_updatable`,
    (objects, properties) =>
      tablesIn(objects)
        .filter((table) => hasColumnsIn(table, properties))
        .flatMap((table) =>
          table.attributes.map((column, at) => {
            const type = objects.typeOf(column.type);
            return {
              ...namesOf(table),
              ...sizesOf(column.type),
              column_name: column.name,
              ordinal_position: at + 1,
              [column.isComputed ? "generation_expression" : "column_default"]: column.expression,
              is_nullable: yesIf(!column.isNotNull),
              data_type: type.item ? "ARRAY" : type.labels ? "USER-DEFINED" : formatType(type),
              udt_catalog: databaseName,
              udt_schema: type.schema,
              udt_name: type.name,
              is_identity: yesIf(column.isIdentity),
              identity_generation: column.isAlways ? "ALWAYS" : column.isIdentity ? "BY DEFAULT" : null,
              is_generated: column.isComputed ? "ALWAYS" : "NEVER",
              is_updatable: yesIf(isWritable(table)),
            };
          }),
        ),
  ),
  defineRelation(
    "information_schema.views",
    "table_catalog table_schema table_name view_definition check_option is_updatable is_insertable_into",
    (objects) =>
      tablesIn(objects)
        .filter(({ kind }) => kind !== "r")
        .map((view) => ({
          ...namesOf(view),
          view_definition: definitionOf(view),
          check_option: "NONE",
          is_updatable: "NO",
          is_insertable_into: "NO",
        })),
  ),
  defineRelation("information_schema.table_constraints", `${keyColumns} constraint_type`, (objects) =>
    namedConstraintsIn(objects).map(({ names, type }) => ({ ...names, constraint_type: type })),
  ),
  defineRelation("information_schema.key_column_usage", `${keyColumns} column_name ordinal_position:int4`, (objects) =>
    namedConstraintsIn(objects).flatMap(({ names, type, columns }) =>
      type === "CHECK" ? [] : columns.map((name, at) => ({ ...names, column_name: name, ordinal_position: at + 1 })),
    ),
  ),
  defineRelation("information_schema.constraint_column_usage", `${keyColumns} column_name`, (objects) =>
    namedConstraintsIn(objects).flatMap(({ names, parent, ...own }) => {
      const { table, columns } = parent ?? own;
      return columns.map((name) => ({ ...names, ...namesOf(table), column_name: name }));
    }),
  ),
];

function sizesOf(type: SqlType): Record<string, number | undefined> {
  const { name, sizeBytes } = driverTypeOf(type);
  switch (type.kind) {
    case "VARCHAR":
      return { character_maximum_length: type.modifier };
    case "INT":
    case "BIGINT":
      return { numeric_precision: sizeBytes * 8, numeric_scale: 0 };
    case "DOUBLE":
      return { numeric_precision: name === "float4" ? 24 : 53 };
    case "DECIMAL":
      return modifierOfType(type) < 0 ? {} : { numeric_precision: type.precision, numeric_scale: type.scale };
    case "DATE":
      return { datetime_precision: 0 };
    default:
      return type.kind.startsWith("TIME") || type.variant === "interval"
        ? { datetime_precision: type.modifier ?? 6 }
        : {};
  }
}
