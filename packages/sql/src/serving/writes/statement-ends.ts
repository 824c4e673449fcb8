/**
 * Chooses the offsets up to which a statement reads its stored tables, so that it sees each commit wholly or not at
 * all. It samples offsets between whole commits until they reach the high watermarks from the start of the call.
 */

import { KafkaError } from "@samsa/client";
import { coversEnds, fetchHighWatermarks, type TopicEnds } from "@samsa/client/internals";
import { awaitStable } from "../reads/views/fresh-reads.ts";
import type { CurrentRowsOptions } from "./current-copy.ts";

const retryMs = 2;

/** The returned offsets are after everything that was committed before the call. */
export async function fetchStatementEnds(
  topics: readonly string[],
  { kafka, epochs, deadline }: Pick<CurrentRowsOptions, "kafka" | "epochs" | "deadline">,
): Promise<TopicEnds> {
  const written = await fetchHighWatermarks(kafka.cluster, topics, deadline);
  for (;;) {
    const ends = await epochs.log.sampleWholeCommits(topics, deadline);
    const behind = topics.find((topic) => !ends.has(topic) || !coversEnds(ends.get(topic), written.get(topic)));
    if (behind === undefined) return ends;
    await awaitStable(written, kafka, deadline, "The statement");
    await deadline.sleep(retryMs);
    deadline.throwIfEnded("The statement", new KafkaError("TIMED_OUT", `A commit to ${behind} has not ended.`));
  }
}
