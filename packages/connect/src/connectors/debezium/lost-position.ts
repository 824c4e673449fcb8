/** Debezium's `snapshot.mode=when_needed`: a source whose position is lost begins again, as after a reset of its offsets. */
import { ConfigurationRefused, type SourceBatch, type SourceContext } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { isExclusionList, knownTablesKind, tablesBeforeResetKind } from "../../connector/rows/table-lists.ts";
import type { snapshotOnLostPositionSetting } from "./common-settings.ts";

/** The database no longer has the changes after the stored position. */
export class PositionLost extends ConfigurationRefused {}

type Context = Pick<
  SourceContext<{ "snapshot.on.lost.position": typeof snapshotOnLostPositionSetting }>,
  "config" | "logger" | "offsetOf"
> &
  InternalSourceContext;

export async function* readAgainIfPositionLost<Given extends Context>(
  context: Given,
  read: (context: Given) => AsyncIterable<SourceBatch>,
): AsyncGenerator<SourceBatch> {
  try {
    return yield* read(context);
  } catch (error) {
    if (!(error instanceof PositionLost && context.config["snapshot.on.lost.position"])) throw error;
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
    replaced.add(JSON.stringify(batch.partition));
  }
}
