/**
 * Splits `DROP TABLE a, b` into one statement for each name, because the log of statements has only that form. The
 * order is found by trial: a name that is still in use is tried again after the others.
 */

import { StatementError } from "../../common/statement-error.ts";
import type { DropSource } from "../../language/statements/change-source.ts";
import { applyStatement } from "./apply-statement.ts";
import { type Catalogue, hasSourceOrPlainView } from "./catalogue.ts";
import type { ApplyStatementOptions } from "./catalogue-statement.ts";

/** Views come before what they read. Throws StatementError unless all of them can be dropped. */
export function splitDrop(drop: DropSource, before: Catalogue, options: ApplyStatementOptions): DropSource[] {
  const { others, ...first } = drop;
  if (others === undefined) return [drop];
  const ordered: DropSource[] = [];
  let catalogue = before;
  for (let open = [first.name, ...others].map((name): DropSource => ({ ...first, name })); open.length > 0;) {
    const refused = new Map<DropSource, StatementError>();
    for (const each of open) {
      const { name } = each.name;
      // CASCADE has dropped it, or the statement names it twice.
      if (hasSourceOrPlainView(before, name) && !hasSourceOrPlainView(catalogue, name)) continue;
      try {
        ({ catalogue } = applyStatement(each, catalogue, options));
        ordered.push(each);
      } catch (error) {
        if (!(error instanceof StatementError)) throw error;
        refused.set(each, error);
      }
    }
    if (refused.size === open.length) throw refused.values().next().value;
    open = [...refused.keys()];
  }
  return ordered;
}
