/** A source whose position is lost begins again, as after a reset of its offsets. */
import { createProblem } from "@samsa/health/problems";
import {
  ConfigurationRefused,
  type SourceBatch,
  type SourceContext,
  type SourcePartition,
} from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import {
  inheritedPositionKind,
  isExclusionList,
  knownTablesKind,
  tablesBeforeResetKind,
} from "../../connector/rows/table-lists.ts";
import { problemReporterOf, repairable } from "../../problems/problem-reporter.ts";
import { canonicalJson } from "../../storage/json-objects.ts";
import type { snapshotOnLostPositionSetting } from "./common-settings.ts";

/** The database no longer has the changes after the stored position. */
export class PositionLost extends ConfigurationRefused {}

/**
 * The database is the one that was read before, so a copy may take a snapshot without asking. Any other database can be a
 * mistake, and its snapshot would delete the rows that only the copy still has.
 */
export class PositionExpired extends PositionLost {}

/** Readers fail until the snapshots of all tables have ended it. */
export const expiredPositionProblem = repairable(
  createProblem("changes-missing", "", "The database no longer has the changes after the stored position."),
);

type Context = Pick<
  SourceContext<{ "snapshot.on.lost.position": typeof snapshotOnLostPositionSetting }>,
  "config" | "logger" | "offsetOf"
> &
  InternalSourceContext;

/** Whether the source is new, and has only the position of a deleted one. The user then expects a new copy. */
function isInherited({ offsetOf }: Context, position: SourcePartition): boolean {
  const inherited = offsetOf({ ...position, samsa: inheritedPositionKind });
  return inherited !== undefined && canonicalJson(inherited) === canonicalJson(offsetOf(position));
}

/** A second loss in one run is final, because a log that is too short for a snapshot would cause endless snapshots. */
export async function* readAgainIfPositionLost<Given extends Context>(
  context: Given,
  read: (context: Given) => AsyncIterable<SourceBatch>,
): AsyncGenerator<SourceBatch> {
  let position: SourcePartition | undefined;
  const notingOffsetOf: Context["offsetOf"] = (partition) => {
    if (partition.samsa === undefined) position = partition;
    return context.offsetOf(partition);
  };
  try {
    return yield* read({ ...context, offsetOf: notingOffsetOf });
  } catch (error) {
    if (!(error instanceof PositionLost)) throw error;
    if (!context.config["snapshot.on.lost.position"] && !(position && isInherited(context, position))) {
      if (!(error instanceof PositionExpired) || context.offerRepairs === undefined) throw error;
      // All tables wait for the new snapshot.
      context.offerRepairs(() => []);
      problemReporterOf(context).raise(expiredPositionProblem);
    }
  }
  context.logger.warn("The database no longer has the changes after the stored position, so a snapshot begins.");
  // The records that are still queued belong before the snapshot.
  await context.waitForCommits?.();
  const replaced = new Set<string>();
  const offsetOf: Context["offsetOf"] = (partition) => {
    if (partition.samsa === tablesBeforeResetKind) return context.offsetOf({ ...partition, samsa: knownTablesKind });
    return replaced.has(JSON.stringify(partition)) || isExclusionList(partition.samsa)
      ? context.offsetOf(partition)
      : undefined;
  };
  for await (const batch of read({ ...context, offsetOf })) {
    yield batch;
    const partition = JSON.stringify(batch.partition);
    // The lost position says that the snapshot is finished, so a new position must be stored before a lag is reported.
    if (batch.partition?.samsa === undefined && !replaced.has(partition)) await context.waitUntilCommitted?.();
    replaced.add(partition);
  }
}
