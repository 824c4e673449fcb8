/**
 * SELECT … FOR UPDATE writes its rows unchanged. A lock alone would be lost with its owner, but the records make the
 * commit fail then.
 */

import { mapIncrementally } from "../../common/parser/incremental-work.ts";
import type { QueryItem } from "../../common/parser/query-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { LockAction } from "../../language/statements/postgresql/write-rows.ts";
import { planStandardSelect } from "../reads/select/plan-select.ts";
import type { PlannedWrite } from "./plan-write.ts";
import { updateRow, type WriteTarget } from "./write-target.ts";

export function planLock({ query }: LockAction, target: WriteTarget): PlannedWrite {
  const { statement, source, fields, selectContext } = target;
  const { into, alias, at, text } = statement;
  // Other records can have fields that the table does not declare.
  if (!source.ownsTopic)
    throw new StatementError(
      into,
      `FOR UPDATE is not supported for ${into.token}, because that does not own its topic.`,
      "feature_not_supported",
    );
  // They come last and have names of their own, so that ORDER BY keeps its meaning.
  const whole = fields.map(
    ({ name }): QueryItem => ({
      type: "value",
      value: { type: "column", source: alias, name: { name, at }, at },
      alias: { name: `locked ${name}`, at },
      at,
    }),
  );
  const body = { ...query.body, items: [...query.body.items, ...whole] };
  const select = planStandardSelect(
    { type: "standard select", query: { ...query, body }, queryText: text, at },
    selectContext,
  );
  const count = select.fields.length - whole.length;
  return {
    source,
    columns: select.fields.slice(0, count).map(({ written, type }) => ({ name: written, type })),
    *run() {
      return yield* mapIncrementally(yield { type: "select", select }, (row) => ({
        record: { ...updateRow(row.slice(count), new Map(), target).record, isLock: true },
        row: row.slice(0, count),
      }));
    },
  };
}
