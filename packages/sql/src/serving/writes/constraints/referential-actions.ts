/**
 * Plans a foreign key's CASCADE, SET NULL or SET DEFAULT: the write to the referencing rows (children) after a
 * statement has deleted or changed referenced rows (parents). A `ChildrenClaim` has the values that the parents gave
 * up, and after an UPDATE also their `successors`.
 */

import { mapIncrementally } from "../../../common/parser/incremental-work.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { asAssigned } from "../../../language/postgresql/binding/row-expressions.ts";
import type { SourceColumn } from "../../../language/sources/source.ts";
import { deleteRow, retireSerials } from "../plan-change.ts";
import type { PlannedWrite } from "../plan-write.ts";
import { updateRow, type WriteTarget, writeTargetOf } from "../write-target.ts";
import { type ChildrenClaim, type Claim, textOfRow } from "./claims.ts";

export const hasAction = (claim: Claim): claim is ChildrenClaim =>
  claim.kind === "children" && claim.action !== "NO ACTION" && claim.action !== "RESTRICT";

/** Errors get the position of the statement that has changed the parents. */
export function planAction(
  claim: ChildrenClaim,
  { statement, selectContext }: Pick<WriteTarget, "statement" | "selectContext">,
): PlannedWrite {
  const { child: key, values, action, successors } = claim;
  const { source } = key;
  const target = writeTargetOf(source, statement, selectContext);
  const setters = action === "CASCADE" && successors === undefined ? undefined : settersOf(claim, target);
  return {
    source,
    columns: undefined,
    *run() {
      const rows = yield { type: "matches", key, values };
      yield* retireSerials(
        rows,
        source.columns.filter(({ name }) => setters?.has(name) ?? true),
        target,
      );
      return yield* mapIncrementally(rows, (row) =>
        setters ? updateRow(row, setters, target) : deleteRow(row, target),
      );
    },
  };
}

function settersOf(
  { constraint: { setColumns }, child, parent, action, successors }: ChildrenClaim,
  { statement, context }: WriteTarget,
): Map<string, ((row: Row) => SqlValue) | undefined> {
  const setters = child.parts.map((part, at) => {
    const { name, type } = part.column as SourceColumn;
    if (action !== "CASCADE") return [name, action === "SET NULL" ? () => null : undefined] as const;
    const evaluate = (row: Row): SqlValue => successors?.get(textOfRow(child, row) ?? "")?.[at] ?? null;
    return [
      name,
      asAssigned(statement, { type: parent.parts[at]?.type ?? null, evaluate }, type, context).evaluate,
    ] as const;
  });
  const setsAll = successors !== undefined || setColumns.length === 0;
  return new Map(setters.filter(([name]) => setsAll || setColumns.includes(name)));
}
