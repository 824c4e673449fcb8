/** Decides which tables and streams in JSON keep the scales of their numbers. See `scaledColumnsOf`. */

import { versionOf } from "../../language/settings/statement-version.ts";
import { type Catalogue, withSource } from "./catalogue.ts";
import type { ApplyStatementOptions, StatementOutcome } from "./catalogue-statement.ts";

/** The statement that creates a table decides for good, so that a table of an earlier release keeps its copy. */
export function withKeptScales(
  outcome: StatementOutcome,
  before: Catalogue,
  options: Pick<ApplyStatementOptions, "version">,
): StatementOutcome {
  let { catalogue } = outcome;
  for (const source of outcome.catalogue.sources.values()) {
    const old = before.sources.get(source.name);
    // A connector's table has KEEP_SCALES instead.
    if (source === old || source.keepsScales || source.declaration === undefined || source.envelope) continue;
    const hasFields = source.valueFormat.name === "JSON" && source.valueFormat.isWrapped !== false;
    if (hasFields && (old === undefined ? versionOf(options).keepsScales : old.keepsScales))
      catalogue = withSource(catalogue, { ...source, keepsScales: true });
  }
  return catalogue === outcome.catalogue ? outcome : { ...outcome, catalogue };
}
