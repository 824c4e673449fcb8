/** Finds the definitions of tables among the notes of the sources that publish them. */
import { publishesDefinitions } from "../configuration/copy-profile.ts";
import { type DefinitionReader, definitionNoteKind, parseDefinitionNote } from "../connector/rows/table-definition.ts";
import { noteKeys } from "./notes.ts";
import type { WorkerStorage } from "./storage.ts";

export function createDefinitionReader({ configurations, offsets, ofSources }: WorkerStorage): DefinitionReader {
  const sources = (): string[] =>
    configurations.names.filter((name) => publishesDefinitions(configurations.get(name)?.config ?? {}));
  return {
    of(topic) {
      const notes = sources().flatMap(
        (name) => parseDefinitionNote(offsets.get(name, noteKeys.definition(topic))) ?? [],
      );
      // Shards can share a topic, and the snapshot of one does not replace the rows of the others.
      return notes.length === 1 ? notes[0] : undefined;
    },
    topics: () =>
      sources()
        .flatMap((name) => offsets.of(name))
        .flatMap(({ partition }) => (partition.samsa === definitionNoteKind ? [String(partition.topic)] : [])),
    caughtUp: async () => (sources().length > 0 ? ofSources.caughtUp() : undefined),
  };
}

/** Returns the deleted sources that have left the definition of one of these topics, unless one of `sources` writes it now. */
export function findDeletedSources(
  { configurations, offsets, statuses }: WorkerStorage,
  sources: readonly string[],
  topics: readonly string[],
): string[] {
  const deleted = offsets.connectors.filter((name) => configurations.get(name) === undefined);
  if (deleted.length === 0) return [];
  const defines = (name: string, topic: string): boolean =>
    parseDefinitionNote(offsets.get(name, noteKeys.definition(topic))) !== undefined;
  const written = new Set(sources.flatMap((name) => statuses.topics(name)));
  const orphans = topics.filter((topic) => !written.has(topic) && !sources.some((name) => defines(name, topic)));
  return deleted.filter((name) => orphans.some((topic) => defines(name, topic)));
}
