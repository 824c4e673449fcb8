/**
 * Lists the enforced constraints of tables, for `pg_constraint` and `information_schema`. `SystemObjects` has all
 * *classes*, which is PostgreSQL's word for tables, views and indexes, by their numbers (*OIDs*). A primary key comes
 * from its index, and any other constraint from its table's declaration. The *parent* of a foreign key is the table
 * that it references.
 */

import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { type Constraint, isUniqueIndex, type ReferentialAction } from "../../language/sources/constraints.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { printConstraintDefinition } from "../../language/statements/postgresql/constraints.ts";
import { columnsOfConstraint, constraintsOf, isEnforced } from "../catalogue/constraints/define-constraint.ts";
import type { Class } from "./classes.ts";
import { indexedColumnsOf, type SystemObjects } from "./system-objects.ts";

export interface SystemConstraint {
  readonly oid: number;
  readonly name: string;
  readonly type: "PRIMARY KEY" | "UNIQUE" | "CHECK" | "FOREIGN KEY";
  readonly table: Class;
  readonly columns: readonly string[];
  readonly definition: string;
  readonly indexOid?: number | undefined;
  /** Undefined for a PRIMARY KEY. */
  readonly declared?: Constraint;
  readonly parent?: { readonly table: Class; readonly columns: readonly string[] } | undefined;
}

const known = new WeakMap<SystemObjects, readonly SystemConstraint[]>();

export function constraintsIn(objects: SystemObjects): readonly SystemConstraint[] {
  const all = known.getOrInsertComputed(objects, () => listConstraints(objects));
  return all;
}

function listConstraints(objects: SystemObjects): SystemConstraint[] {
  const classes = [...objects.classes];
  const tables = new Map(
    classes.flatMap(([, each]) => (each.kind === "r" && each.source ? [[each.source.name, each]] : [])),
  );
  const indexOids = new Map(
    classes.flatMap(([oid, { index, name }]) => (index ? [[`${index.table.name} ${name}`, oid]] : [])),
  );
  const spelled = ({ source }: Class, names: readonly string[]): string[] =>
    names.map((name) => spellingOfColumn(source as DataSource, name));
  return classes.flatMap(([oid, each]): SystemConstraint[] => {
    const { name, index, attributes, source } = each;
    if (index?.kind === "primary") {
      const [columns, definition] = [attributes.map((column) => column.name), `PRIMARY KEY ${indexedColumnsOf(each)}`];
      return [{ oid, name, type: "PRIMARY KEY", table: index.table, columns, definition, indexOid: oid }];
    }
    return constraintsOf(each.kind === "r" ? source : undefined).flatMap((declared): SystemConstraint | [] => {
      if (declared.kind === "primary key" || isUniqueIndex(declared as Constraint) || !isEnforced(declared)) return [];
      const parent = declared.kind === "foreign key" ? tables.get(declared.parent) : undefined;
      return {
        oid: objects.oidOf("constraint", `${name} ${declared.name}`),
        name: declared.name,
        type: declared.kind.toUpperCase() as SystemConstraint["type"],
        table: each,
        columns: spelled(each, columnsOfConstraint(declared, source?.columns ?? [])),
        definition: printConstraintDefinition(declared),
        indexOid: indexOids.get(`${name} ${declared.name}`),
        declared,
        parent:
          parent && declared.kind === "foreign key"
            ? { table: parent, columns: spelled(parent, declared.parentColumns) }
            : undefined,
      };
    });
  });
}

const actionLetters: Readonly<Record<ReferentialAction, string>> = {
  "NO ACTION": "a",
  RESTRICT: "r",
  CASCADE: "c",
  "SET NULL": "n",
  "SET DEFAULT": "d",
};

/** The positions of the columns in their table, from 1. */
const numbersOf = ({ table, columns }: NonNullable<SystemConstraint["parent"]>): number[] =>
  columns.map((column) => table.attributes.findIndex(({ name }) => name === column) + 1);

export function pgConstraintRowOf(each: SystemConstraint, objects: SystemObjects) {
  const { oid, name, type, table, indexOid, declared, parent } = each;
  return {
    oid,
    conname: name,
    contype: type.charAt(0).toLowerCase(),
    connamespace: objects.schemas.get(table.schema),
    condeferrable: declared !== undefined && declared.timing !== "immediate",
    condeferred: declared?.timing === "deferred",
    convalidated: declared?.state !== "not valid",
    conrelid: objects.oidOfClass(table),
    conindid: indexOid,
    conislocal: true,
    conkey: numbersOf(each),
    ...(parent && { confrelid: objects.oidOfClass(parent.table), confkey: numbersOf(parent) }),
    ...(declared?.kind === "foreign key" && {
      confupdtype: actionLetters[declared.onUpdate],
      confdeltype: actionLetters[declared.onDelete],
      confmatchtype: declared.isMatchFull ? "f" : "s",
    }),
  };
}
