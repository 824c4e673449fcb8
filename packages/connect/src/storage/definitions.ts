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
