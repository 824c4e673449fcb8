/**
 * Gives a SELECT a consistent read: finds the newest epoch at which all its views have published a step, and *pins*
 * these steps, which keeps their rows readable while the views advance.
 *
 * For example, `orders` has steps at the epochs 7, 8 and 9, and a slower view has a step at epoch 8 and is still
 * computing epoch 9. A join reads both at epoch 8. If all tasks run on this server and their leases are valid, pinning
 * needs no request. Otherwise the server first learns the steps that other servers have published (`last-steps.ts`).
 */

import { Deadline, type TopicEnds, type ViewProgress } from "@samsa/client/internals";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { SourceFailure } from "../../../engine/records/error-scopes.ts";
import { type EpochEnds, fitsEpoch } from "../../../engine/views/task/barriers.ts";
import { sessionDialectOf, waitTimeoutOf } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { StoreReader } from "../access/store-reader.ts";
import type { AcknowledgedCommits } from "../commits/acknowledged-commits.ts";
import type { RowBatches } from "../pull/execute-node.ts";
import type { NeededKeys } from "../pull/key-lookup.ts";
import { restorePollIntervalMs, restoreWaitMsMax } from "../pull/restoring-table.ts";
import type { SourceRowsOptions } from "../pull/source-rows.ts";
import { explainWait, queryTimeoutError } from "./fresh-reads.ts";
import { briefMs, learnLastSteps, within } from "./last-steps.ts";
import type { TransactionSnapshot } from "./transaction-snapshot.ts";
import type { ViewNeeds, ViewRead } from "./view-read.ts";

export interface EpochReadOptions extends SourceRowsOptions {
  /** Returns the rows of a stream or table if the session has its own way to them. */
  readonly readOwnRows?:
    | ((source: DataSource, keys: NeededKeys, options: EpochReadOptions) => RowBatches | undefined)
    | undefined;
  /** Set if the session needs the current rows of some stored tables, and not those of an epoch. */
  readonly ownTables?: OwnTables | undefined;
  /** How to read stored tables if a copy still lacks a new column. Without this option, the query waits. */
  readonly extendedReads?: (() => Pick<EpochReadOptions, "readOwnRows" | "ownTables">) | undefined;
  /** The offsets up to which the statement reads these tables. Otherwise each is read to its end. */
  readonly ownEnds?: TopicEnds | undefined;
  readonly epochs: ServiceEpochs;
  /** Set if the read must have the acknowledged commits to its stored tables. A live query follows them instead. */
  readonly commits?: AcknowledgedCommits | undefined;
  /** Set within a REPEATABLE READ transaction. */
  readonly snapshot?: TransactionSnapshot | undefined;
  /** Reads the last step even while the next step is being committed, which a busy view does much of the time. */
  readonly skipsCommitWait?: true;
  /** Gets the step of each view before its rows are read, and again if the query starts again. */
  readonly onPinned?: ((steps: Steps, views: readonly TrackedView[]) => void) | undefined;
  /** Returns steps of one epoch, which are read instead of the newest steps if the views still have them. */
  readonly preferredSteps?: ((views: readonly TrackedView[]) => Steps | undefined) | undefined;
  /** A live query only checks for failed rows here, and for all else with each result. */
  readonly checkResult?: ResultCheck | undefined;
  readonly properties: ReadonlyMap<string, string>;
}

/** Rejects if the sources, or the rows that are read, are known to be wrong. Returns undefined if all is well. */
export type ResultCheck = (pinned?: PinnedReads) => Promise<void> | undefined;

export interface PinnedReads {
  readonly reads: readonly Pick<ViewRead, "view" | "step">[];
  /** Returns one of these failures of the steps, unless the query needs none of them. */
  findNeeded<Failure extends SourceFailure>(failures: readonly Failure[]): Promise<Failure | undefined>;
}

export interface OwnTables {
  /** Returns the sources that the statement does not read at an epoch. */
  among(sources: readonly DataSource[]): readonly DataSource[];
  /** Returns undefined if the statement reads at most one of their rows. */
  fetchEnds(
    reads: readonly (readonly [DataSource, Pick<ViewNeeds, "keys">])[],
    options: EpochReadOptions,
  ): Promise<TopicEnds | undefined>;
  /** Returns undefined if the rows come from `readOwnRows` or from the topic. */
  open(source: DataSource, keys: NeededKeys, options: EpochReadOptions): Promise<OwnStore | undefined>;
}

export interface OwnStore extends StoreReader {
  close(): void;
}

/** One step for each view; undefined for a view that has published nothing. */
type Steps = readonly (ViewProgress | undefined)[];

export const firstReadTimeoutMs = 300_000;

/** Ends after `samsa.wait.timeout.ms`, or after `usualMs` if the session lacks that setting. */
export function waitDeadlineOf(
  { kafka, properties, signal }: Pick<EpochReadOptions, "kafka" | "properties" | "signal">,
  usualMs?: number,
): Deadline {
  return new Deadline(kafka.cluster.world.clock, waitTimeoutOf(properties, usualMs), signal);
}

/** Returns a promise only if the read may have to wait. */
export function pinCommonEpoch(reads: readonly ViewRead[], options: EpochReadOptions): Promise<void> | undefined {
  if (options.snapshot !== undefined) return options.snapshot.pin(reads, options);
  options.epochs.noteRead();
  const views = reads.map(({ view }) => view);
  const preferred = options.preferredSteps?.(views);
  if (preferred === undefined) return pinNewest(reads, views, options);
  return tryPin(reads, preferred).then((isPinned) =>
    isPinned ? options.onPinned?.(preferred, views) : pinNewest(reads, views, options),
  );
}

function pinNewest(
  reads: readonly ViewRead[],
  views: readonly TrackedView[],
  options: EpochReadOptions,
): Promise<void> | undefined {
  const areHere = views.every(
    (view) =>
      view.task !== undefined &&
      (options.skipsCommitWait || view.task.commitEnded === undefined) &&
      view.isKnown &&
      view.lease.check() &&
      !view.isCutOff,
  );
  const newest = areHere ? options.epochs.commonSteps(views) : undefined;
  if (!newest || !reads.every((read, index) => read.pin(newest[index]) && read.store))
    return awaitCommonEpoch(reads, options);
  options.onPinned?.(newest, views);
  return undefined;
}

async function awaitCommonEpoch(reads: readonly ViewRead[], options: EpochReadOptions): Promise<void> {
  const { epochs, isForwarded } = options;
  const views = reads.map(({ view }) => view);
  const choose = await chooserOf(views, await learnLastSteps(views, options), options);
  const fitting = (): Steps | undefined => {
    const steps = choose();
    return steps?.every((step, index) => reads[index]?.fits(step)) ? steps : undefined;
  };
  const pin = (steps: Steps | undefined): Steps | undefined =>
    steps && reads.map((read, index) => read.pin(steps[index])).every(Boolean) ? steps : undefined;
  for (const restoring = within(isForwarded ? 0 : restoreWaitMsMax, options); ;) {
    // If a store no longer has the step, waiting for the next common epoch is quicker than reading the topic.
    let steps = await epochs.until(() => pin(fitting()), within(briefMs, options));
    if (steps === undefined) {
      const deadline = waitDeadlineOf(options);
      steps = await epochs.until(fitting, deadline, views);
      if (steps === undefined) throw queryTimeoutError(deadline, explainLag(views, epochs));
      pin(steps);
    }
    let restore: Error | undefined;
    for (const read of reads) restore ??= await read.load();
    if (restore === undefined && steps.every((step, index) => reads[index]?.fits(step)))
      return options.onPinned?.(steps, views);
    if (restore !== undefined && restoring.isOver) throw restore;
    await restoring.sleep(restore === undefined ? 0 : restorePollIntervalMs);
  }
}

async function tryPin(reads: readonly ViewRead[], steps: Steps): Promise<boolean> {
  if (!reads.every((read, index) => read.pin(steps[index]))) return false;
  for (const [index, read] of reads.entries()) if ((await read.load()) || !read.fits(steps[index])) return false;
  return true;
}

/**
 * Returns the function that chooses the steps. The dialect `postgresql`, and any read of a stored table, waits for a
 * common epoch. Other reads wait briefly, and then take the newest step of each view with a warning.
 */
async function chooserOf(
  views: readonly TrackedView[],
  otherEpochs: readonly EpochEnds[],
  options: EpochReadOptions,
): Promise<() => Steps | undefined> {
  const { epochs, properties, log, checkResult } = options;
  const common = (): Steps | undefined => epochs.commonSteps(views, otherEpochs);
  const arePublished = (): boolean => views.every(({ steps }) => steps.length > 0);
  if (sessionDialectOf(properties).hasStrictReads || views.some(({ running }) => running.target.stored)) {
    const deadline = waitDeadlineOf(options, firstReadTimeoutMs);
    await epochs.until(() => arePublished() || views.some(({ isStopped }) => isStopped) || undefined, deadline, views);
    if (deadline.hasEnded && !arePublished()) throw queryTimeoutError(deadline, explainLag(views, epochs));
    // A stopped view would never reach the epoch of the others.
    if (views.some(({ stoppedViews }) => stoppedViews.length > 0)) await checkResult?.();
    return common;
  }
  if (arePublished() && (await epochs.until(common, within(briefMs, options)))) return common;
  const effect = arePublished()
    ? "The views are read at different epochs."
    : "A view has no rows before its first step.";
  log({ doing: "reading a view", reason: `${effect} ${explainLag(views, epochs)}` });
  return () => views.map(({ steps }) => steps.at(-1));
}

function explainLag(views: readonly TrackedView[], epochs: ServiceEpochs): string {
  const newest = epochs.log.recent.findLast(({ only }) => only === undefined);
  const lastEpochOf = ({ steps }: TrackedView): number => steps.at(-1)?.epoch ?? -1;
  const sorted = views.toSorted((one, other) => lastEpochOf(one) - lastEpochOf(other));
  return explainWait(sorted, epochs, ({ steps }) => !steps.slice(-1).some((step) => newest && fitsEpoch(step, newest)));
}
