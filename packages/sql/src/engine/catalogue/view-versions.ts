/**
 * The state machine of CREATE OR REPLACE MATERIALIZED VIEW in the catalogue. While a view is replaced it has two
 * queries. The servers write each transition to the log of statements:
 *
 *                          switch                  seal                    complete
 *     next       building ───────▶ switching ──────────▶ publishes a step ─────────▶ current
 *     current    writes   ───────▶ requested ──────────▶ sealed           ─────────▶ ended
 *
 * Only a version that is building can be cancelled. The catalogue has the old columns until `complete`.
 */

import type { DataSource } from "../../language/sources/source.ts";
import { type Catalogue, withQuery } from "./catalogue.ts";
import type { StatementOutcome } from "./catalogue-statement.ts";
import { canHaveIndex, withIndexes } from "./indexes.ts";
import type { PersistentQuery } from "./persistent-query.ts";

export interface ViewTransition {
  readonly action: "switch" | "seal" | "complete" | "cancel";
  readonly view: string;
  /** The current version for `seal`, and otherwise the next one. */
  readonly queryId: string;
  /** The failure that cancels it. */
  readonly reason?: string | undefined;
}

export function versionsOfView(
  name: string,
  { queries }: Pick<Catalogue, "queries">,
): { readonly current: PersistentQuery | undefined; readonly next: PersistentQuery | undefined } {
  const own = [...queries.values()].filter(({ into, plan }) => into === name && "relation" in plan);
  return { current: own.find(({ replacement }) => !replacement), next: own.find(({ replacement }) => replacement) };
}

export function targetOfQuery(
  { into, replacement }: PersistentQuery,
  { sources }: Pick<Catalogue, "sources">,
): DataSource | undefined {
  return replacement?.target ?? sources.get(into);
}

/** The views whose plans assume that no row of this one changes. */
export function appendOnlyReadersOf(name: string, { queries }: Pick<Catalogue, "queries">): PersistentQuery[] {
  return [...queries.values()].filter(
    ({ plan }) =>
      "relation" in plan && plan.sources.some((source) => source.name === name && source.view?.isAppendOnly),
  );
}

/** Returns the same catalogue if the transition is done already, or is not possible now. */
export function applyTransition({ action, view, queryId, reason }: ViewTransition, catalogue: Catalogue): Catalogue {
  const { current, next } = versionsOfView(view, catalogue);
  if (current === undefined || next?.replacement === undefined) return catalogue;
  if (queryId !== (action === "seal" ? current : next).id) return catalogue;
  const { replacement } = next;
  const queries = new Map(catalogue.queries);
  switch (action) {
    case "cancel":
      if (replacement.stage === "building") return withoutQueries([next], catalogue);
      if (reason === undefined || replacement.failure !== undefined) return catalogue;
      return withQuery(catalogue, { ...next, replacement: { ...replacement, failure: reason } });
    case "switch":
      if (replacement.stage !== "building" || appendOnlyReadersOf(view, catalogue).length > 0) return catalogue;
      queries.set(next.id, { ...next, replacement: { ...replacement, stage: "switching" } });
      return { ...catalogue, queries: queries.set(current.id, { ...current, retirement: "requested" }) };
    case "seal":
      if (current.retirement !== "requested") return catalogue;
      return withQuery(catalogue, { ...current, retirement: "sealed" });
    case "complete":
      queries.delete(current.id);
      queries.set(next.id, { ...next, replacement: undefined });
      return withIndexes(
        { ...catalogue, queries },
        replacement.target,
        catalogue.sources.get(view)?.view?.indexes?.filter((index) => canHaveIndex(replacement.target, index)) ?? [],
      );
  }
}

/** The catalogue as it will be when the replacements that a statement has begun are complete. */
export function withCompletedReplacements({ catalogue, queryId }: StatementOutcome, before: Catalogue): Catalogue {
  return [...catalogue.queries.values()]
    .filter(({ id, replacement }) => replacement !== undefined && (id === queryId || !before.queries.has(id)))
    .reduce((all, { id, into }) => applyTransition({ action: "complete", view: into, queryId: id }, all), catalogue);
}

/** Also cancels the replacements that can no longer switch. */
export function withoutQueries(ended: readonly PersistentQuery[], catalogue: Catalogue): Catalogue {
  const rest = { ...catalogue, queries: new Map([...catalogue.queries].filter(([, query]) => !ended.includes(query))) };
  const stranded = [...rest.queries.values()].filter(
    ({ into, replacement }) =>
      replacement !== undefined &&
      (versionsOfView(into, rest).current === undefined ||
        appendOnlyReadersOf(into, rest).some((reader) => versionsOfView(reader.into, rest).next === undefined)),
  );
  return stranded.length === 0 ? rest : withoutQueries(stranded, rest);
}
