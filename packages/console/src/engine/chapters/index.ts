/** The chapters of the engine, by their name in the URL. */
import type { TutorialChapter } from "../chapter.ts";
import { clocksChapter } from "./clocks.ts";
import { consumersChapter } from "./consumers.ts";
import { copyChapter } from "./copy.ts";
import { diskChapter } from "./disk.ts";
import { groupsChapter } from "./groups.ts";
import { logChapter } from "./log.ts";
import { partitionsChapter } from "./partitions.ts";
import { producersChapter } from "./producers.ts";
import { replayChapter } from "./replay.ts";
import { replicasChapter } from "./replicas.ts";
import { segmentsChapter } from "./segments.ts";
import { tablesChapter } from "./tables.ts";

export const tutorialChapters: Readonly<Record<string, TutorialChapter<unknown>>> = {
  clocks: clocksChapter,
  consumers: consumersChapter,
  copy: copyChapter,
  disk: diskChapter,
  groups: groupsChapter,
  log: logChapter,
  partitions: partitionsChapter,
  producers: producersChapter,
  replay: replayChapter,
  replicas: replicasChapter,
  segments: segmentsChapter,
  tables: tablesChapter,
};
