/** Finds the paused and terminated views that other views read, and words the warnings about them. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";

/** The names of the views that have no current query, so that their rows no longer change. */
export function terminatedViewNames({ sources, queries }: Catalogue): Set<string> {
  const names = new Set([...sources.values()].flatMap(({ name, view }) => (view ? name : [])));
  for (const { into, plan, replacement } of queries.values())
    if ("relation" in plan && !replacement) names.delete(into);
  return names;
}

export function terminatedViewTopics({ sources, queries }: Catalogue): Set<string> {
  const written = new Set(Array.from(queries.values(), ({ into }) => into));
  return new Set(
    [...sources.values()].flatMap(({ name, topic, view }) => (view?.hasEpochs && !written.has(name) ? [topic] : [])),
  );
}

/** Returns a sentence for each such input, also an indirect one that a query waits for. It names only what the user's catalogue has. */
export function describePausedInputs(
  readers: readonly PersistentQuery[],
  { catalogue, queries }: { readonly catalogue: Catalogue; readonly queries: ReadonlyMap<string, RunningQuery> },
): string[] {
  const nameOf = (name: string): string | undefined =>
    catalogue.sources.has(name) ? defaultSpelling(name) : undefined;
  const sentences = readers.flatMap(({ plan, into, isPaused, waitsForInputs }) => {
    if (!("relation" in plan) || isPaused) return [];
    const keepsEpochs = waitsForInputs && plan.isOneTask;
    const inputs = new Set(plan.sources);
    const found: string[] = [];
    for (const input of inputs) {
      const { name, view } = input;
      const waits = keepsEpochs && view?.hasEpochs === true;
      if (view === undefined || !(waits || plan.sources.includes(input))) continue;
      const writers = [...queries.values()].flatMap(({ query }) => (query.into === name ? [query] : []));
      const active = writers.find((query) => !query.isPaused && query.replacement?.stage !== "building");
      if (active === undefined) {
        const subject = nameOf(name) === undefined ? "An input" : `The view ${nameOf(name)}`;
        const effect = `${nameOf(into) ?? "its reader"} ${waits ? "waits for it" : "goes on with its last rows"}`;
        found.push(`${subject} is ${writers.length === 0 ? "terminated" : "paused"}, so ${effect}.`);
      } else if (waits && "relation" in active.plan) for (const source of active.plan.sources) inputs.add(source);
    }
    return found;
  });
  return [...new Set(sentences)];
}
