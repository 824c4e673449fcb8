/**
 * What a clause of ksqlDB's SELECT can refer to: rows with named columns, and the key of their records. Each node of a
 * plan has such a `Relation` for the next node. This file also finds the column that a name such as `o.price` means. A
 * *canonical text* is the text of an expression with column indexes instead of names.
 */

import { distinctErrorText } from "../../common/parser/distinct.ts";
import type { ColumnReference, Expression } from "../../common/parser/expression-tree.ts";
import { formatDidYouMeanHint } from "../../common/parser/nearest-name.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { ColumnIndexAndType } from "../expressions/scope.ts";
import type { SourceKind } from "../sources/declaration.ts";
import type { KeyWindow } from "../sources/source.ts";

export interface Relation {
  readonly kind: SourceKind;
  /** In the order of the row. */
  readonly columns: readonly RelationColumn[];
  /** Empty if the records have no key. */
  readonly keys: readonly KeyColumn[];
  readonly window?: KeyWindow | undefined;
  /** PARTITION BY has changed the key. */
  readonly isRekeyed?: boolean;
}

export interface RelationColumn {
  /** The alias or name of the source. */
  readonly source: string;
  /** The original name of the source, if it has an alias. */
  readonly sourceName?: string;
  readonly name: string;
  readonly type: SqlType;
  /** A pseudocolumn such as ROWTIME, which `*` omits except in joins. */
  readonly isPseudo: boolean;
  /** Part of the key of its source. */
  readonly isKey: boolean;
}

export interface KeyColumn {
  readonly type: SqlType;
  /** The name of the result column if the query gives none. Undefined for a numbered name. */
  readonly name: string | undefined;
  /** The canonical texts of the expressions that can be selected for the key, the best one first. */
  readonly texts: readonly string[];
  /** Other expressions with the same value. A join on one of them needs no repartitioning. */
  readonly equalTexts?: readonly string[];
  /** What `*` selects for the key if no column has it. */
  readonly expression?: Expression;
}

/** The canonical texts of all expressions that have the key's value. */
export function textsOfKey({ texts, equalTexts = [] }: KeyColumn): readonly string[] {
  return [...texts, ...equalTexts];
}

/** An index by name, because a query may name thousands of columns. */
const indexesByName = new WeakMap<readonly RelationColumn[], ReadonlyMap<string, readonly number[]>>();

/** The indexes of all columns with that name. */
export function columnIndexesNamed(columns: readonly RelationColumn[], name: string): readonly number[] {
  let indexes = indexesByName.get(columns);
  if (indexes === undefined) {
    const all = columns.map((_, index) => index);
    indexes = Map.groupBy(all, (index) => columns[index]?.name ?? "");
    indexesByName.set(columns, indexes);
  }
  return indexes.get(name) ?? [];
}

/** The indexes of the columns that the name may refer to. */
function columnIndexesOf({ columns }: Pick<Relation, "columns">, { source, name }: ColumnReference): readonly number[] {
  const indexes = columnIndexesNamed(columns, name.name);
  if (source === undefined) return indexes;
  const called = sourceColumnFilter(columns, source.name);
  return indexes.filter((index) => called(columns[index]));
}

/**
 * Returns whether a column belongs to the source with that name or alias. An alias takes precedence over an original
 * name.
 */
export function sourceColumnFilter(
  columns: readonly RelationColumn[],
  name: string,
): (column: RelationColumn | undefined) => boolean {
  const isAlias = columns.some(({ source }) => source === name);
  return (column) => (isAlias ? column?.source : column?.sourceName) === name;
}

/** Returns undefined if there is no such column, or if the name is ambiguous. */
export function findColumnIndex(relation: Pick<Relation, "columns">, node: ColumnReference): number | undefined {
  const [first, ...others] = columnIndexesOf(relation, node);
  return others.length === 0 ? first : undefined;
}

/** Throws StatementError that lists the possible names. */
export function requireColumnIndex({ columns }: Pick<Relation, "columns">, node: ColumnReference): number {
  const { source, name } = node;
  const written = source === undefined ? name.name : `${source.name}.${name.name}`;
  const found = columnIndexesOf({ columns }, node);
  const [first, second] = found;
  if (first === undefined) {
    const sources = new Set(columns.map((column) => column.source));
    if (source !== undefined && !columns.some(sourceColumnFilter(columns, source.name)))
      throw new StatementError(
        node,
        `${source.name} is not a stream or table of this query.${formatDidYouMeanHint(source.name, sources)}`,
      );
    if (written === "DISTINCT") throw new StatementError(node, `${distinctErrorText}.`);
    const names = columns.map((column) => column.name);
    throw new StatementError(node, `Column ${written} does not exist.${formatDidYouMeanHint(name.name, names)}`);
  }
  if (second !== undefined) {
    const all = found.map((index) => `${columns[index]?.source}.${written}`);
    throw new StatementError(node, `${written} is ambiguous: it could be ${all.join(" or ")}.`);
  }
  return first;
}

export function resolveColumnReference(relation: Pick<Relation, "columns">, node: ColumnReference): ColumnIndexAndType {
  const index = requireColumnIndex(relation, node);
  return { index, type: (relation.columns[index] as RelationColumn).type };
}
