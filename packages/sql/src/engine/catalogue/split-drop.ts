/** Splits a DROP of several names into one statement for each, which is the form that the log has. */

import { StatementError } from "../../common/statement-error.ts";
import type { DropSource } from "../../language/statements/change-source.ts";
import { applyStatement } from "./apply-statement.ts";
import type { Catalogue } from "./catalogue.ts";
import type { ApplyStatementOptions } from "./catalogue-statement.ts";

const has = ({ sources, plainViews }: Catalogue, { name: { name } }: DropSource): boolean =>
  sources.has(name) || plainViews?.has(name) === true;

/** Views come before what they read. Throws StatementError unless all of them can be dropped. */
export function splitDrop(drop: DropSource, before: Catalogue, options: ApplyStatementOptions): DropSource[] {
  const { others, ...first } = drop;
  if (others === undefined) return [drop];
  const ordered: DropSource[] = [];
  let catalogue = before;
  for (let open = [first.name, ...others].map((name): DropSource => ({ ...first, name })); open.length > 0;) {
    const refused = new Map<DropSource, StatementError>();
    for (const each of open) {
      // CASCADE has dropped it, or the statement names it twice.
      if (has(before, each) && !has(catalogue, each)) continue;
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
