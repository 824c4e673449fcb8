/** An index that is recreated or restored from a snapshot has another UUID or history UUID, so nothing is written. */
import type { Clock } from "@samsa/env";
import type { TargetMark, TargetMarks } from "../../connector/rows/target-mark.ts";
import { hasReplacedIndex } from "./define-index.ts";
import type { OpenSearchApi } from "./search-api.ts";
import type { OpenSearchIndex } from "./search-index.ts";

/** The batches and partitions of an index share a request within this time. */
const markAgeMsMax = 2000;

export function createIndexMarks(
  api: OpenSearchApi,
  clock: Clock,
  indexNamed: (name: string) => OpenSearchIndex,
): TargetMarks {
  const recent = new Map<string, { readonly mark: Promise<TargetMark>; readonly readMs: number }>();
  return {
    written: new Set(),
    hasReplaced: (name, id) => hasReplacedIndex(api, indexNamed(name), id),
    describeLoss: (index) =>
      `The index ${index} was deleted, replaced or restored. Unless it is a complete copy, it lacks changes that the sink has written, and its fields may have guessed types.`,
    async advance(name) {
      const readMs = clock.monotonicMs();
      const cached = recent.get(name);
      if (cached !== undefined && readMs - cached.readMs < markAgeMsMax && (await cached.mark).generation !== 0)
        return cached.mark;
      const mark = readMark(api, indexNamed(name));
      recent.set(name, { mark, readMs });
      return mark;
    },
  };
}

/** Of an alias with rollover only the newest index counts, since the others expire. */
async function readMark(api: OpenSearchApi, index: OpenSearchIndex): Promise<TargetMark> {
  const ids = await api.indexIds(index.name);
  const isUnidentified = ids.has(index.name) && ids.get(index.name) === undefined;
  if (isUnidentified && (await index.hasLostTopics())) return { generation: 0, id: undefined };
  const generationOf = (name: string): number => 1 + Number(/-(\d{6})$/.exec(name)?.[1] ?? 0);
  const generation = Math.max(0, ...Array.from(ids.keys(), generationOf));
  const newest = [...ids].filter(([name]) => generationOf(name) === generation);
  return { generation, id: newest.length === 1 ? newest[0]?.[1] : undefined };
}
