/**
 * Plans SELECT … FOR UPDATE as a write. The query also selects the table's key columns, and each result row yields a
 * record with only that key. The caller locks the rows of these records, as for an UPDATE, but writes nothing.
 *
 * A new child takes a shared lock on the value of its parent. So the plan also names the locks on the values that
 * foreign keys refer to, which keep new children out.
 */

import { mapIncrementally } from "../../common/parser/incremental-work.ts";
import type { QueryItem } from "../../common/parser/query-tree.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { withoutTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { keyOfColumns } from "../../language/postgresql/constraints/row-keys.ts";
import { isGeneratedKey, type SourceColumn } from "../../language/sources/source.ts";
import type { LockAction } from "../../language/statements/postgresql/write-rows.ts";
import { planStandardSelect } from "../reads/select/plan-select.ts";
import { valueLockNamerOf } from "./constraints/changed-values.ts";
import { encodeKey } from "./insert-values.ts";
import type { PlannedWrite } from "./plan-write.ts";
import type { WriteTarget } from "./write-target.ts";

export function planLock(
  { query, locksKeys }: LockAction,
  { statement, source, keys, selectContext }: WriteTarget,
): PlannedWrite {
  const { alias, at, text } = statement;
  const { from } = query.body;
  // FROM can give the columns other names, in the order of `*`.
  const renamed = (from?.type === "named" && from.alias?.columns) || [];
  const visible = source.columns.filter(({ name }) => !isGeneratedKey(source, name));
  const references = (locksKeys && source.constraints?.references) || [];
  const referenced = references.map(({ key }) => keyOfColumns(source, key.parentColumns));
  const locked = [
    ...new Set([...keys, ...referenced.flatMap(({ parts }) => parts.flatMap(({ column }) => column ?? []))]),
  ];
  // These columns come last and have names of their own, so that ORDER BY keeps its meaning.
  const keyItems = locked.map(
    (key): QueryItem => ({
      type: "value",
      value: { type: "column", source: alias, name: renamed[visible.indexOf(key)] ?? { name: key.name, at }, at },
      alias: { name: `locked ${key.name}`, at },
      at,
    }),
  );
  const body = { ...query.body, items: [...query.body.items, ...keyItems] };
  const select = planStandardSelect(
    { type: "standard select", query: { ...query, body }, queryText: text, at },
    selectContext,
  );
  const count = select.fields.length - keyItems.length;
  const keyOf = (row: Row): Row => keys.map(({ type }, at) => withoutTrailingZeros(row[count + at] ?? null, type));
  const valueLockers = referenced.map((key) => {
    const lockOf = valueLockNamerOf(key);
    const columns = key.parts.map(({ column, type }) => ({ at: count + locked.indexOf(column as SourceColumn), type }));
    return (row: Row): string[] => {
      const values = columns.map(({ at, type }) => withoutTrailingZeros(row[at] ?? null, type));
      return values.includes(null) ? [] : [lockOf(key.textOf(values))];
    };
  });
  return {
    source,
    columns: select.fields.slice(0, count).map(({ written, type }) => ({ name: written, type })),
    isLock: true,
    *run() {
      return yield* mapIncrementally(yield { type: "select", select }, (row) => ({
        record: { key: encodeKey(keyOf(row), source), value: null, timestamp: undefined, losses: [] },
        row: row.slice(0, count),
        valueLocks: [...new Set(valueLockers.flatMap((locksOf) => locksOf(row)))],
      }));
    },
  };
}
