/** The figures of the chapters, by the name in their address. */
import type { TutorialFigureDefinition } from "../figure/kind.ts";
import { clocksFigure } from "./clocks.ts";
import { consumersFigure } from "./consumers.ts";
import { copyFigure } from "./copy.ts";
import { diskFigure } from "./disk.ts";
import { groupsFigure } from "./groups.ts";
import { logFigure } from "./log.ts";
import { partitionsFigure } from "./partitions.ts";
import { producersFigure } from "./producers.ts";
import { replayFigure } from "./replay.ts";
import { replicasFigure } from "./replicas.ts";
import { segmentsFigure } from "./segments.ts";
import { tablesFigure } from "./tables.ts";

export const chapterFigures: Readonly<Record<string, TutorialFigureDefinition<never>>> = {
  clocks: clocksFigure,
  consumers: consumersFigure,
  copy: copyFigure,
  disk: diskFigure,
  groups: groupsFigure,
  log: logFigure,
  partitions: partitionsFigure,
  producers: producersFigure,
  replay: replayFigure,
  replicas: replicasFigure,
  segments: segmentsFigure,
  tables: tablesFigure,
};
