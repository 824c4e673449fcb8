/** Plans a SELECT again if one of its views is replaced before its first row, as while a fresh read waits. */

import { Deadline } from "@samsa/client/internals";
import { StatementError } from "../../../common/statement-error.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { type ServiceEpochs, viewReplacedError } from "../../../engine/epochs/service-epochs.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

/** The plan has columns by their positions, so it must never read another version. */
export function withCurrentVersions(plan: PlannedStandardSelect, { views }: ServiceEpochs): PlannedStandardSelect {
  const currentOf = (source: DataSource): DataSource =>
    (source.view && views.get(source.topic)?.running.target) ?? source;
  const replaced = plan.sources.find((source) => currentOf(source).columns !== source.columns);
  if (replaced === undefined) return plan;
  const current = tryReplan(plan, currentOf);
  if (current === undefined) throw viewReplacedError(replaced);
  return current;
}

/**
 * A SELECT waits until a view has switched to its new version, if the old version cannot serve meanwhile or the new
 * version lacks the SELECT's columns. The client has not yet received a description of the columns. Returns true if the
 * SELECT must be planned again.
 */
export async function awaitSwitches(
  plan: PlannedStandardSelect,
  { catalogue, epochs }: { readonly catalogue: Catalogue; readonly epochs: ServiceEpochs },
  properties: ReadonlyMap<string, string>,
  signal?: AbortSignal,
): Promise<boolean> {
  for (const { id, replacement } of catalogue.queries.values()) {
    if (replacement?.stage !== "switching") continue;
    const { target } = replacement;
    const old = plan.sources.find(({ name }) => name === target.name);
    if (old === undefined || (old.view?.hasEpochs && tryReplan(plan, (source) => (source === old ? target : source))))
      continue;
    const isSwitching = (): boolean =>
      [...epochs.versions].some(({ running: { query } }) => query.id === id && query.replacement);
    const deadline = new Deadline(epochs.kafka.cluster.world.clock, waitTimeoutOf(properties), signal);
    if (await epochs.until(() => !isSwitching() || undefined, deadline)) return true;
  }
  return false;
}

function tryReplan(
  plan: PlannedStandardSelect,
  versionOf: (source: DataSource) => DataSource,
): PlannedStandardSelect | undefined {
  try {
    return plan.replan(versionOf);
  } catch (error) {
    if (error instanceof StatementError) return undefined;
    throw error;
  }
}
