/**
 * Resolves INSERT … ON CONFLICT for a table with unique constraints. The constraints that decide whether a new row
 * conflicts are the statement's *arbiters*. Rows are compared by a *text* that encodes their values of a constraint.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { mapIncrementally } from "../../../common/parser/incremental-work.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { keyNameOf } from "../../../engine/catalogue/constraints/define-constraint.ts";
import { describeKey, keyOfColumns, type RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import { parseExpression, shapeOf } from "../../../language/postgresql/constraints/stored-expressions.ts";
import { operandsOf } from "../../../language/postgresql/parser/nodes.ts";
import { haveSameNames, type UniqueConstraint } from "../../../language/sources/constraints.ts";
import { enforcesKey } from "../../../language/sources/source.ts";
import type { InsertAction } from "../../../language/statements/postgresql/write-rows.ts";
import { findTargetColumns, primaryKeyOf, type WriteTarget, type WriteWork, type WrittenRow } from "../write-target.ts";
import { uniqueKeysOf } from "./changed-values.ts";
import { textOfRow } from "./claims.ts";

type OnConflict = NonNullable<InsertAction["onConflict"]>;
type Arbiter = RowKey | "primary key";

const keyNamesOf = ({ keys }: WriteTarget): string[] => keys.map(({ name }) => name);

/** Returns undefined if only the PRIMARY KEY decides. Throws StatementError if no constraint fits. */
export function findArbiters(onConflict: OnConflict, target: WriteTarget): Arbiter[] | undefined {
  const { statement, source, context } = target;
  const { items, constraint: name, update } = onConflict;
  const all = [...uniqueKeysOf(source, context)];
  const isAny = items.length === 0 && name === undefined;
  if (isAny && (update !== undefined || all.length === 0)) {
    if (all.length === 0) return undefined;
    throw new StatementError(statement, "DO UPDATE needs the columns or the name of a constraint.", "syntax_error");
  }
  const textOf = (item: Expression): string =>
    item.type === "column" ? (findTargetColumns([item.name], target)[0]?.name ?? "") : shapeOf(item);
  const given = [...new Set(items.map(textOf))];
  if (name === keyNameOf(source) || haveSameNames(given, keyNamesOf(target))) return undefined;
  const found = all.filter(([unique]) =>
    name === undefined ? isAny || isInferred(unique, given, onConflict) : unique.name === name && !unique.isIndex,
  );
  if (found.length === 0)
    throw name === undefined
      ? new StatementError(
          items[0] ?? statement,
          "No PRIMARY KEY or unique constraint matches ON CONFLICT.",
          "invalid_column_reference",
        )
      : new StatementError(
          statement,
          `${defaultSpelling(source.name)} has no unique constraint ${name}.`,
          "undefined_object",
        );
  if (found.some(([{ timing }]) => timing !== "immediate"))
    throw new StatementError(
      statement,
      "ON CONFLICT cannot use a DEFERRABLE constraint.",
      "object_not_in_prerequisite_state",
    );
  return [...(isAny && enforcesKey(source) ? ["primary key" as const] : []), ...found.map(([, key]) => key)];
}

/** The statement must repeat each term of a partial index's condition. */
function isInferred(unique: UniqueConstraint, given: readonly string[], { condition }: OnConflict): boolean {
  const termsOf = (whole: Expression | undefined): string[] => (whole ? operandsOf(whole, "AND").map(shapeOf) : []);
  const own = unique.items.map((item) => ("column" in item ? item.column : shapeOf(parseExpression(item.expression))));
  const required = termsOf(unique.condition === undefined ? undefined : parseExpression(unique.condition));
  return haveSameNames([...new Set(own)], given) && required.every((term) => termsOf(condition).includes(term));
}

/**
 * Leaves out the rows with a conflict, or replaces them by the result of `update`. That function takes the existing row
 * followed by the proposed row (EXCLUDED). If another transaction writes a value meanwhile, the statement runs again.
 */
export function* resolveByArbiters(
  written: readonly WrittenRow[],
  arbiters: readonly Arbiter[],
  update: ((row: Row) => WrittenRow[]) | undefined,
  target: WriteTarget,
): WriteWork<WrittenRow[]> {
  const { source, statement } = target;
  /** For each arbiter, the row that has taken each text: an existing row, or `written` if this statement wrote it. */
  const takers = new Map<RowKey, Map<string | undefined, Row | "written">>();
  for (const arbiter of arbiters) {
    const key = arbiter === "primary key" ? keyOfColumns(source, keyNamesOf(target)) : arbiter;
    const all = (yield* mapIncrementally(written, ({ row }) => key.valuesOf(row))).filter((each) => each !== undefined);
    const rows = yield arbiter === "primary key"
      ? { type: "keys", keys: written.map(({ row }) => primaryKeyOf(row, target)) }
      : { type: "matches", key, values: new Map(all.map((values) => [key.textOf(values), values])) };
    takers.set(key, new Map(yield* mapIncrementally(rows, (row) => [textOfRow(key, row), row] as const)));
  }
  const setTaker = (row: Row, taker: "written" | undefined): void => {
    for (const [key, taken] of takers) {
      const text = textOfRow(key, row);
      if (text !== undefined && taker !== undefined) taken.set(text, taker);
      else taken.delete(text);
    }
  };
  const resolved = yield* mapIncrementally(written, (each) => {
    const [key, taken] = [...takers].find(([one, rows]) => rows.has(textOfRow(one, each.row))) ?? [];
    const old = key && taken?.get(textOfRow(key, each.row));
    if (key && old === "written" && update) {
      const subject = describeKey(key, key.valuesOf(each.row) as Row);
      throw new StatementError(statement, `${subject}: the statement has it twice.`, "cardinality_violation");
    }
    const results = old === undefined ? [each] : old === "written" ? [] : (update?.([...old, ...each.row]) ?? []);
    for (const { row } of results) {
      if (typeof old === "object") setTaker(old, undefined);
      setTaker(row, "written");
    }
    return results;
  });
  return resolved.flat();
}
