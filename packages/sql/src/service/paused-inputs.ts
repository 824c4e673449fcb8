/** The paused and terminated views that other views read. */
import type { Catalogue } from "../catalogue/catalogue.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { defaultSpelling } from "../parser/names.ts";
import { isPostgresql } from "../settings/statement-version.ts";
import type { IntrospectionContext } from "./introspection/introspection-context.ts";

export function terminatedViewTopics({ sources, queries }: Catalogue): Set<string> {
  const written = new Set(Array.from(queries.values(), ({ into }) => into));
  return new Set([...sources.values()].flatMap(({ name, topic, view }) => (view && !written.has(name) ? [topic] : [])));
}

/** Returns a sentence for each such input of these queries. It names only what the user's catalogue has. */
export function describePausedInputs(
  readers: readonly PersistentQuery[],
  { catalogue, queries }: IntrospectionContext["state"],
): string[] {
  const nameOf = (name: string): string | undefined =>
    catalogue.sources.has(name) ? defaultSpelling(name) : undefined;
  return readers.flatMap(({ plan, into, isPaused, version }) => {
    if (!("relation" in plan) || isPaused) return [];
    return plan.sources.flatMap(({ name, view }) => {
      if (view === undefined) return [];
      const writers = [...queries.values()].filter(({ query }) => query?.into === name);
      if (writers.some(({ query }) => !query?.isPaused && query?.replacement?.stage !== "building")) return [];
      const subject = nameOf(name) === undefined ? "An input" : `The view ${nameOf(name)}`;
      const waits = isPostgresql({ version }) && plan.isOneTask && view.hasEpochs;
      const effect = `${nameOf(into) ?? "its reader"} ${waits ? "waits for it" : "goes on with its last rows"}`;
      return `${subject} is ${writers.length === 0 ? "terminated" : "paused"}, so ${effect}.`;
    });
  });
}
