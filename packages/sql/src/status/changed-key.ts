/** A database's table with another key than its declaration. Its new records would merge rows here, or match none. */
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import { haveSameNames } from "../records/row-reader.ts";
import { columnsWithRole, type DataSource } from "../sources/source.ts";
import { statementNameOf } from "./remedies.ts";

/** Whole sentences with the remedy. Fields are read by their names, so another order is no change. */
export function changedKeyReasonOf(source: DataSource, boundaries: ServiceEpochs["boundaries"]): string | undefined {
  const key = source.kind === "TABLE" && source.envelope ? boundaries.newKeyOf(source.topic) : undefined;
  if (key === undefined) return undefined;
  const fields = key.map((name) => ({ name }));
  if (haveSameNames(fields, columnsWithRole(source, "key"))) return undefined;
  const name = statementNameOf(source);
  return key.length === 0
    ? `The table ${name} has lost its primary key in the database. Give it one, and import it again.`
    : `The key of ${name} has changed to (${key.join(", ")}) in the database. Import the table again.`;
}
