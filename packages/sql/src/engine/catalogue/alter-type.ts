/**
 * Applies ALTER TYPE, which gives an enum a new label or a new name. A column has its own copy of its type, so each
 * table that uses the enum is defined again from its *declaration*, the stored CREATE statement. In a declaration, a
 * type from CREATE TYPE has the kind `own`.
 */

import type { DataType } from "../../common/parser/data-types.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { resolveType } from "../../common/values/resolve-type.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import type { AddedLabel, AlterType } from "../../language/statements/custom-types.ts";
import { redefineSource, requireUnused } from "./alter-table.ts";
import { type Catalogue, queriesUsingSource, withoutMapEntry } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { withFormerColumns } from "./database-columns.ts";
import { readersOfColumn } from "./replacement-checks.ts";

export function alterType({ name, change }: AlterType, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const old = context.resolveType({ type: "own", name, at: name.at });
  if (old.labels === undefined) throw new StatementError(name, `${name.token} is not an enum.`);
  const [next, labels] = "label" in change ? [name, withLabel(old.labels, change)] : [change, old.labels];
  const message = "ALTER TYPE";
  if (next === name && labels === old.labels) return { catalogue, message };
  if (next !== name && catalogue.types.has(next.name))
    throw new StatementError(next, `Type ${next.token} already exists.`, "duplicate_object");
  const types = withoutMapEntry(catalogue.types, name.name).set(next.name, {
    ...old,
    name: next.written ?? next.name,
    labels,
  });
  const changed: PlanContext = { ...context, resolveType: (each) => resolveType(each, types) };
  const renamed = (type: DataType): DataType => {
    if (type.type === "ARRAY") return { ...type, items: renamed(type.items) };
    return type.type === "own" && type.name.name === name.name ? { ...type, name: next } : type;
  };
  const sources = new Map(catalogue.sources);
  const readers = new Set<string>();
  for (const source of sourcesDeclaredWith(name, catalogue)) {
    const declaration = source.declaration as CreateSource;
    for (const column of declaration.columns.filter(({ dataType }) => usesType(dataType, name)))
      for (const reader of readersOfColumn(source, column.name.name, catalogue)) readers.add(reader);
    if (next !== name && (readers.size > 0 || queriesUsingSource(source, catalogue).writers.length > 0))
      requireUnused(source, catalogue, name);
    const columns = declaration.columns.map((column) => ({ ...column, dataType: renamed(column.dataType) }));
    const redefined = redefineSource(source, { ...declaration, columns }, name, { ...scope, context: changed });
    sources.set(source.name, withFormerColumns(redefined, source));
  }
  // The state of a view is sorted by the old labels.
  const warning = `These pass the new label on, but need REFRESH MATERIALIZED VIEW to know its order: ${[...readers].join(", ")}.`;
  return { catalogue: { ...catalogue, types, sources }, message, warnings: readers.size > 0 ? [warning] : [] };
}

function withLabel(labels: readonly string[], { label, isIfNotExists, before, after }: AddedLabel): readonly string[] {
  if (labels.includes(label.value)) {
    if (isIfNotExists) return labels;
    throw new StatementError(label, `The enum already has the label '${label.value}'.`);
  }
  const neighbour = before ?? after;
  if (neighbour === undefined) return [...labels, label.value];
  const index = labels.indexOf(neighbour.value);
  if (index === -1) throw new StatementError(neighbour, `The enum has no label '${neighbour.value}'.`);
  return labels.toSpliced(after ? index + 1 : index, 0, label.value);
}

export function sourcesDeclaredWith(name: Identifier, { sources }: Catalogue): DataSource[] {
  return [...sources.values()].filter(({ declaration }) =>
    declaration?.columns.some(({ dataType }) => usesType(dataType, name)),
  );
}

export function usesType(type: DataType, own: Pick<Identifier, "name">): boolean {
  if (type.type === "ARRAY") return usesType(type.items, own);
  if (type.type === "MAP") return usesType(type.keys, own) || usesType(type.values, own);
  return type.type === "STRUCT"
    ? type.fields.some(({ dataType }) => usesType(dataType, own))
    : type.type === "own" && type.name.name === own.name;
}
