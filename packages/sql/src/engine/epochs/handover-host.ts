/**
 * Gives a `Handover` what it needs from the server. When a view is replaced, the next version builds its rows beside
 * the old version, and then takes over the view's topic.
 *
 * Invariant: the next version writes the topic only when no old version can. An old version cannot write if it is
 * *sealed* (`retirement.ts`), or if its group is empty. An empty group suffices, because a task reads the log of
 * statements to its end before it works, and so learns of the replacement.
 */

import {
  coversEnds,
  Deadline,
  fetchAvailableEnds,
  fetchHighWatermarks,
  readLastProgress,
} from "@samsa/client/internals";
import { backoffMs } from "@samsa/env";
import { describeStreamsGroup } from "@samsa/streams/internals";
import type { Catalogue } from "../catalogue/catalogue.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { sharedTablesOf } from "../catalogue/view-sharing.ts";
import type { ViewTransition } from "../catalogue/view-versions.ts";
import { partitionRangesOf } from "../topics/topic-records.ts";
import type { HandoverHost, Inheritance } from "../views/task/handover.ts";
import type { ServiceEpochs } from "./service-epochs.ts";
import { StepRecords } from "./step-records.ts";
import type { TrackedView } from "./tracked-view.ts";

/** What the queries of views need from the log of statements. */
export interface ViewVersionLog {
  readonly catalogue: Catalogue;
  /** Resolves when the catalogue has all statements from before the call. */
  catchUp(deadline: Deadline): Promise<void>;
  /** Retries until the transition is logged or obsolete, and never rejects. */
  advance(query: PersistentQuery, action: ViewTransition["action"], reason?: string): Promise<void>;
  /** Rejects if this version would lose history without the user's consent. */
  requireHistory(query: PersistentQuery): Promise<void>;
}

const pollMs = { min: 10, max: 500 };
const attemptTimeoutMs = 10_000;

export function createHandoverHost(view: TrackedView, epochs: ServiceEpochs, log: ViewVersionLog): HandoverHost {
  const { kafka } = epochs;
  const { cluster } = kafka;
  const { topic, running } = view;
  const attempt = (signal: AbortSignal): Deadline => new Deadline(cluster.world.clock, attemptTimeoutMs, signal);

  async function tryInherit(deadline: Deadline): Promise<Inheritance | undefined> {
    for (const id of running.query.lineage?.predecessorIds ?? []) {
      const predecessor = log.catalogue.queries.get(id);
      if (predecessor?.retirement === "sealed") continue;
      // A view over stored tables uses the group of its table set, which never empties.
      if (predecessor && sharedTablesOf(predecessor).length > 0) return undefined;
      if ((await describeStreamsGroup(kafka, running.applicationIdOf(id), deadline))?.members.length) return undefined;
    }
    const topics = [topic, view.tail.topic];
    const written = await fetchHighWatermarks(cluster, topics, deadline);
    const stable = await fetchAvailableEnds(cluster, topics, { isReadCommitted: true, deadline });
    if (!topics.every((each) => coversEnds(stable.get(each), written.get(each)))) return undefined;
    const last = await readLastProgress(cluster, view.tail.topic, deadline);
    return (
      last && { ends: written.get(topic) ?? [], step: last.step?.step ?? 0, epoch: await epochs.sampleNow(deadline) }
    );
  }

  return {
    queryId: running.query.id,
    begin: () => log.requireHistory(running.query),
    async *readPublished(starts, given, signal) {
      const ranges = await partitionRangesOf(kafka, new Map([[topic, "earliest"]]));
      const ends = given ?? ranges.map(({ endOffset }) => endOffset);
      const records = new StepRecords(
        kafka,
        topic,
        ranges.map(({ partition, startOffset }) => Math.max(startOffset, starts[partition] ?? 0)),
      );
      try {
        for await (const batch of records.upTo(ends, signal))
          yield batch.flatMap(({ key, value, headers, partition, offset }) =>
            key?.length ? { key, value, partition, offset, headers: headers?.headers ?? [] } : [],
          );
      } finally {
        records.close();
      }
    },
    async takeOver(signal) {
      await log.advance(running.query, "switch");
      if (running.query.replacement?.stage === "building")
        return attempt(signal)
          .sleep(pollMs.max)
          .then(() => undefined);
      for (let tries = 0; ; tries++) {
        await attempt(signal).sleep(backoffMs(pollMs, tries));
        signal.throwIfAborted();
        const inheritance = await tryInherit(attempt(signal));
        if (inheritance !== undefined) return inheritance;
      }
    },
  };
}
