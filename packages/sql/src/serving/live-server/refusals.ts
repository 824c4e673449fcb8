/**
 * The errors that say why a query cannot be live, and what would help. A *run* is one execution of a live query's
 * SELECT. A query that reads too much in a run gets a *temporary view* instead, which keeps its state in memory.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { quoteName } from "../../language/postgresql/parser/words.ts";
import { type DataSource, isLogOfRows } from "../../language/sources/source.ts";
import { LiveError } from "../../live-client/protocol.ts";
import { adviseIndexes } from "../reads/access/index-advice.ts";
import { adviseSearchIndexes } from "../reads/search/search-advice.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import type { LastResult } from "./group-query.ts";
import { type ReadLimitExceeded, readLimitText } from "./read-set.ts";
import { liveRowsMax } from "./subscription.ts";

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

export function rowLimitRefusal(): LiveError {
  return new LiveError("invalid", `A live query can have ${liveRowsMax} rows. Add a condition or a LIMIT.`);
}

/** A run has read too much, so its subscribers continue with a temporary view. */
export class ReadLimitRefusal extends Error {
  /** The last result that the subscribers have received. */
  readonly last: LastResult | undefined;
  readonly lacksIndexes: boolean;
  readonly #remedy: string;

  constructor(name: string, indexes: readonly string[], last: LastResult | undefined) {
    super(`${readLimitText()} This one reads more, most of them from ${name}.`);
    this.last = last;
    this.lacksIndexes = indexes.length > 0;
    this.#remedy = this.lacksIndexes
      ? `It would read fewer after: ${indexes.join(" ")}`
      : `No index would help. Compute the part that reads ${name} in a materialized view, and follow that.`;
  }

  /** Returns the error of a query that can have no temporary view either. */
  because(reason: string): LiveError {
    const message = `${this.message} A temporary view cannot replace its runs, because ${reason}. ${this.#remedy}`;
    return new CostlyQueryError("invalid", message);
  }
}

export function readLimitRefusal(
  { sources }: ReadLimitExceeded,
  select: PlannedStandardSelect,
  last: LastResult | undefined,
): Error {
  const largest = [...sources.values()].reduce((most, each) => (each.count > most.count ? each : most));
  if (largest.store === undefined) return refusalWithoutStore(largest.source);
  const indexesOf = (source: DataSource) => sources.get(source.name)?.store?.indexes;
  const indexes = [...adviseSearchIndexes(select, indexesOf), ...adviseIndexes(select, indexesOf)];
  return new ReadLimitRefusal(defaultSpelling(largest.source.name), indexes, last);
}

/** For a query that reads too much, and has no store for this source. */
export function refusalWithoutStore(source: DataSource): LiveError {
  const [message, name] = [readLimitText(), defaultSpelling(source.name)];
  return isLogOfRows(source)
    ? new CostlyQueryError(
        "invalid",
        `${message} This one reads all of ${name}, which has no store. Replace that view with one that has STORED = true, and index it.`,
      )
    : new CostlyQueryError(
        "unavailable",
        `${message} This server must read all of ${name} from its topic, because it cannot reach the server with its store.`,
      );
}
