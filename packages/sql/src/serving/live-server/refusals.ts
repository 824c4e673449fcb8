/** Why a query cannot be live, and what would help. */

import { defaultSpelling } from "../../common/parser/names.ts";
import { quoteName } from "../../language/postgresql/parser/words.ts";
import { type DataSource, isLogOfRows } from "../../language/sources/source.ts";
import { LiveError } from "../../live-client/protocol.ts";
import { adviseIndexes } from "../reads/access/index-advice.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import type { ReadLimitExceeded } from "./read-set.ts";

export const runMsMax = 30_000;

/** The query has used up a limit, so it is not tried again soon. */
export class CostlyQueryError extends LiveError {}

/** Returns undefined if a live query can read the source. */
export function refusalOfSource({ name, kind, view, stored }: DataSource): string | undefined {
  if (view?.hasEpochs || stored) return undefined;
  if (view !== undefined)
    return `A live query needs a consistent view, and ${name} runs in stages. Replace it with one that has TASKS = 1.`;
  const remedy =
    kind === "TABLE"
      ? `Store it with ALTER TABLE ${quoteName(defaultSpelling(name))} SET (STORED = true), or create a materialized view.`
      : "Create a view with CREATE MATERIALIZED VIEW.";
  return `A live query reads stored tables and views, and ${name} is none. ${remedy}`;
}

export function runTimeRefusal(): LiveError {
  return new CostlyQueryError(
    "invalid",
    `A run of a live query can take ${runMsMax / 1000} seconds. Compute the result in a materialized view, and follow that.`,
  );
}

export function readLimitRefusal(
  { message, largest, sources }: ReadLimitExceeded,
  select: PlannedStandardSelect,
): LiveError {
  const name = defaultSpelling(largest.source.name);
  if (isLogOfRows(largest.source))
    return new CostlyQueryError(
      "invalid",
      `${message} This one reads all of ${name}, which has no store. Replace that view with one that has STORED = true, and index it.`,
    );
  if (largest.store === undefined)
    return new CostlyQueryError(
      "unavailable",
      `${message} This server must read all of ${name} from its topic, because it cannot reach the server with its store.`,
    );
  const indexes = adviseIndexes(select, (source) => sources.get(source.name)?.store?.indexes);
  const remedy =
    indexes.length > 0
      ? `It would read fewer after: ${indexes.join(" ")}`
      : `No index would help. Compute the part that reads ${name} in a materialized view, and follow that.`;
  return new CostlyQueryError("invalid", `${message} This one reads more, most of them from ${name}. ${remedy}`);
}
