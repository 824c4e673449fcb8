/**
 * Detects that the set of tables which inherit from a database's table has changed since its import, as when a job
 * creates a child table each month. A query of the parent would miss the new child's rows. `boundaries` has what the
 * connectors currently report about their tables.
 */
import type { DataSource } from "../../language/sources/source.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import { statementNameOf } from "./remedies.ts";

/** Returns the reason and its remedy as whole sentences. Undefined if nothing has changed, or nothing is known. */
export function changedDescendantsReasonOf(
  source: DataSource,
  boundaries: ServiceEpochs["boundaries"],
): string | undefined {
  const { inheritedBy: imported, topic } = source;
  const current = imported && boundaries.descendantsOf(topic);
  if (imported === undefined || current === undefined) return undefined;
  const added = current.find((each) => !imported.includes(each));
  const changed = added ?? imported.find((each) => !current.includes(each));
  if (changed === undefined) return undefined;
  return `The table of ${changed} ${added ? "now" : "no longer"} inherits from ${statementNameOf(source)} in the database. Import the tables again.`;
}
