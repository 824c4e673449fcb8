/**
 * For READ COMMITTED: lets a statement wait until its stored tables contain each commit that was acknowledged before
 * the statement began. If a table is behind, the statement requests an epoch, and waits for the table's step.
 */

import { coversEnds, fetchAvailableEnds, type TopicEnds, type ViewProgress } from "@samsa/client/internals";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import { waitsForCommits } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { type EpochReadOptions, firstReadTimeoutMs, waitDeadlineOf } from "../views/common-epoch.ts";
import { awaitStable, explainWait, queryTimeoutError } from "../views/fresh-reads.ts";
import { within } from "../views/last-steps.ts";
import type { ViewRead } from "../views/view-read.ts";
import type { AcknowledgedCommits } from "./acknowledged-commits.ts";

/** A step usually takes less, so a longer wait is worth the requests that look for its reason. */
const usualWaitMs = 250;
const loadOffsetsMin = 10_000;
const unconfirmedReason = "The brokers cannot be reached, so the rows can lack the commits of other servers.";

/**
 * `reads` are the statement's reads at one epoch. Returns a promise only if there is something to wait for. The promise
 * rejects with ViewTaskMoved if a table gets another copy meanwhile.
 */
export function awaitCommits(
  reads: ReadonlyMap<DataSource, ViewRead>,
  options: EpochReadOptions,
): Promise<void> | undefined {
  const { commits, epochs, properties, snapshot } = options;
  if (commits === undefined || snapshot !== undefined) return undefined;
  const [tables, views]: [DataSource[], TrackedView[]] = [[], []];
  for (const [source, { view }] of reads) {
    views.push(view);
    if (source.stored !== undefined && commits.follows(source.topic)) tables.push(source);
  }
  if (tables.length === 0) return undefined;
  // The setting is read last, because reading it costs more than the usual case.
  const known = commits.knownEnds(tables);
  if ((known && haveEnds(views, known, epochs)) || !waitsForCommits(properties)) return undefined;
  return wait(tables, views, commits, options).then((needed) => {
    if (!views.some(({ isStopped }) => isStopped) || haveEnds(views, needed, epochs)) return;
    const cause = explainWait(views, epochs, ({ isStopped }) => isStopped);
    options.log({ doing: "reading a stored table", reason: `The rows lack the latest commits. ${cause}` });
  });
}

/** Returns the needed ends. A paused or failed view would never reach them, so only the other views are awaited. */
async function wait(
  tables: readonly DataSource[],
  views: readonly TrackedView[],
  commits: AcknowledgedCommits,
  options: EpochReadOptions,
): Promise<TopicEnds> {
  const { epochs, log } = options;
  const { kafka } = epochs;
  let deadline = waitDeadlineOf(options);
  // A read after a pause must also renew the leases of its views, so both requests are sent at once.
  for (const { task, lease } of views) if (task !== undefined) lease.check();
  const neededEnds = async (): Promise<TopicEnds> => {
    const known = commits.knownEnds(tables);
    const { ends, isConfirmed } = known
      ? { ends: known, isConfirmed: true }
      : await commits.fetchEnds(tables, deadline);
    if (!isConfirmed) log({ doing: "reading a stored table", reason: unconfirmedReason });
    return ends;
  };
  let needed = await neededEnds();
  const advancing = (): TrackedView[] => views.filter(({ isStopped }) => !isStopped);
  const areRead = (): true | undefined =>
    haveEnds(views, needed, epochs) || haveEnds(advancing(), needed, epochs) || undefined;
  if (areRead()) return needed;
  if (advancing().some((view) => isLoading(view, needed))) deadline = waitDeadlineOf(options, firstReadTimeoutMs);
  const release = epochs.pacing.hurry(views);
  try {
    epochs.request(0);
    if (await epochs.until(areRead, within(Math.min(usualWaitMs, deadline.leftMs), options), views)) return needed;
    const listing = { isReadCommitted: false, deadline };
    const written = await fetchAvailableEnds(kafka.cluster, [...needed.keys()], listing).catch(() => new Map());
    const shorter = [...needed].filter(([topic, ends]) => !coversEnds(written.get(topic) ?? ends, ends));
    for (const [topic] of shorter) commits.forget(topic);
    if (shorter.length > 0) needed = await neededEnds();
    if (areRead()) return needed;
    await awaitStable(needed, kafka, deadline, "The query");
    epochs.request(0);
    if (await epochs.until(areRead, deadline, views)) return needed;
  } finally {
    release();
  }
  const isBehind = (view: TrackedView): boolean => !hasEnds(view, view.steps.at(-1), needed);
  const reason = `${explainWait(views, epochs, isBehind)} With samsa.wait.commits = off, the query reads its older rows.`;
  throw queryTimeoutError(deadline, reason);
}

/** Whether the steps that a read would take now reach these ends. A stopped view passes, and is read with a warning. */
function haveEnds(views: readonly TrackedView[], needed: TopicEnds, epochs: ServiceEpochs): boolean {
  if (needed.size === 0) return true;
  const takesLast = views.length === 1 || views.some(({ stoppedViews }) => stoppedViews.length > 0);
  const steps = takesLast ? views.map((view) => view.steps.at(-1)) : epochs.commonSteps(views);
  return views.every((view, index) => hasEnds(view, steps?.[index], needed) || view.isStopped);
}

/** A large commit takes as long as a first read of its rows. */
function isLoading({ steps, running: { target } }: TrackedView, needed: TopicEnds): boolean {
  const read = steps.at(-1)?.ends;
  const ends = (target.stored && needed.get(target.topic)) ?? [];
  return read === undefined || ends.reduce((sum, end, at) => sum + end - (read[at] ?? 0), 0) > loadOffsetsMin;
}

function hasEnds({ running: { target } }: TrackedView, step: ViewProgress | undefined, needed: TopicEnds): boolean {
  return target.stored === undefined || coversEnds(step?.ends, needed.get(target.topic));
}
