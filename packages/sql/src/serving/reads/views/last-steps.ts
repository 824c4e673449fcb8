/**
 * Keeps reads from going back: before a SELECT chooses its steps, this server learns every step that any server has
 * published, and the epochs of these steps. Otherwise a client could read step 42 on server A, and then step 41 here.
 *
 * The server already knows the steps of its own tasks. For any other view, it reads the progress topic to its end, and
 * asks the view's owner if that fails. If neither responds, the read waits for a failover, and then continues with a
 * warning.
 */

import { Deadline, fetchAvailableEnds, type TopicEnds } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { fetchOffsetOf, isLoaded } from "../../../engine/epochs/log-tails.ts";
import { type ServiceEpochs, viewReplacedError } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { EpochEnds } from "../../../engine/views/task/barriers.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import { restorePollIntervalMs, restoreWaitMsMax } from "../pull/restoring-table.ts";
import type { EpochReadOptions } from "./common-epoch.ts";
import { explainWait, queryTimeoutError } from "./fresh-reads.ts";
import { RemoteView } from "./remote-view.ts";

interface Findings {
  /** The epochs that owners have sent. This server's log can lack them. */
  readonly epochs: readonly EpochEnds[];
  /** The views of which another server can have published later steps. */
  readonly unconfirmed: readonly TrackedView[];
  /** The views whose owners respond, but cannot reach the brokers. The read warns, and does not wait. */
  readonly cutOff: readonly TrackedView[];
}

/** The wait for something that is on its way, and that the query can do without. */
export const briefMs = 1000;
/** A crashed owner keeps its task for a session, which lasts 45 seconds on Apache Kafka. */
const replayWaitMsMax = 45_000;

/** Returns the epochs that the read needs besides the epochs in this server's log. */
export async function learnLastSteps(
  views: readonly TrackedView[],
  options: EpochReadOptions,
): Promise<readonly EpochEnds[]> {
  const deadline = within(options.isForwarded ? 0 : waitTimeoutOf(options.properties), options);
  for (; ; await within(restorePollIntervalMs, options).sleep(restorePollIntervalMs)) {
    await awaitReadable(views, options);
    const { epochs, unconfirmed, cutOff } = await confirmSteps(views, options);
    // The steps that have arrived can have switched the reads to a table's next copy.
    const replaced = views.find(({ running, isRead }) => running.target.stored && !isRead);
    if (replaced !== undefined) throw viewReplacedError(replaced.running.target);
    for (const view of views)
      if (unconfirmed.includes(view)) view.confirmationWait.start();
      else view.confirmationWait.reset();
    if (!views.every((view) => isReadable(view, options))) continue;
    if (!deadline.hasEnded && unconfirmed.some(({ confirmationWait }) => !confirmationWait.isOver)) continue;
    for (const view of views)
      if (view.mayLackPublishedSteps && view.steps.at(-1)?.hasUnlistedSteps)
        warn(view, "This server cannot repeat the steps after the last checkpoint", options);
      else if (unconfirmed.includes(view) || cutOff.includes(view) || view.isCutOff)
        warn(view, "The brokers do not respond", options);
    return epochs;
  }
}

function warn({ running }: TrackedView, cause: string, { log }: EpochReadOptions): void {
  const reason = `${cause}, so the rows can be older than those of earlier reads.`;
  log({ doing: `finding the last step of ${defaultSpelling(running.target.name)}`, reason });
}

export function within(timeoutMs: number, { kafka, signal }: EpochReadOptions): Deadline {
  return new Deadline(kafka.cluster.world.clock, timeoutMs, signal);
}

/** Only a live query sets `onPinned`. A live query must never go back, so it waits for the end of a replay. */
function isReadable(view: TrackedView, { onPinned }: EpochReadOptions): boolean {
  return onPinned === undefined ? view.isReadable : view.isKnown;
}

async function awaitReadable(views: readonly TrackedView[], options: EpochReadOptions): Promise<void> {
  const { epochs } = options;
  const areReadable = (): true | undefined => views.every((view) => isReadable(view, options)) || undefined;
  if (areReadable()) return;
  const [loading, replaying] = [within(restoreWaitMsMax, options), within(restoreWaitMsMax + replayWaitMsMax, options)];
  // No change of a step or an epoch marks the end of a limited wait.
  while (!(await epochs.until(areReadable, within(briefMs, options), views))) {
    const unreadable = views.filter((view) => !isReadable(view, options));
    const deadline = unreadable.every(({ mayLackPublishedSteps }) => mayLackPublishedSteps) ? replaying : loading;
    if (!deadline.hasEnded && !epochs.isClosed) continue;
    const reason = explainWait(views, epochs, (view) => unreadable.includes(view));
    throw queryTimeoutError(deadline, reason);
  }
}

async function confirmSteps(views: readonly TrackedView[], options: EpochReadOptions): Promise<Findings> {
  const { epochs } = options;
  const brief = within(briefMs, options);
  await Promise.all(views.map(({ task, lease }) => task && lease.wait()));
  for (const view of views) if (view.task?.commitEnded !== undefined) await awaitCommit(view, brief);
  const others = views.filter(({ hasLastSteps }) => !hasLastSteps);
  if (others.length === 0) return { epochs: [], unconfirmed: [], cutOff: [] };
  // The high watermark also covers a transaction whose marker is not written yet.
  const ends = await fetchEnds(others, false, epochs, brief);
  const lacksEpoch = (view: TrackedView): boolean => lacksEpochOf(view, views, epochs);
  const isAhead = (view: TrackedView): boolean =>
    (view.steps.at(-1)?.epoch ?? -1) > (epochs.log.recent.at(-1)?.number ?? -1) && lacksEpoch(view);
  const isComing = (view: TrackedView): boolean => (ends.has(view.tail.topic) && !hasRead(view, ends)) || isAhead(view);
  await epochs.until(() => !others.some(isComing) || undefined, brief);
  const findings = { epochs: [] as EpochEnds[], unconfirmed: [] as TrackedView[], cutOff: [] as TrackedView[] };
  const askOwner = async (view: TrackedView): Promise<void> => {
    const published = await RemoteView.fetchPublishedSteps(view, views, options.forwardQuery, options.signal);
    if (published !== undefined) {
      for (const step of published.steps) view.add(step, step.offset);
      findings.epochs.push(...published.epochs);
      if (published.isCutOff) findings.cutOff.push(view);
      return epochs.notify();
    }
    const isRead = hasRead(view, ends) || (ends.has(view.tail.topic) && (await hasReadCommitted(view, options)));
    if (!isRead || isAhead(view)) findings.unconfirmed.push(view);
  };
  await Promise.all(others.filter((view) => !hasRead(view, ends) || lacksEpoch(view)).map(askOwner));
  return findings;
}

/** Other servers can have the step before the response to its commit has arrived here. */
async function awaitCommit(view: TrackedView, deadline: Deadline): Promise<void> {
  const { task } = view;
  await deadline.wait(task?.commitEnded ?? Promise.resolve());
  const last = view.steps.at(-1);
  if (last !== undefined) task?.publishIfCommitted(last);
}

async function fetchEnds(
  views: readonly TrackedView[],
  isReadCommitted: boolean,
  { kafka }: ServiceEpochs,
  deadline: Deadline,
): Promise<TopicEnds> {
  const topics = [...new Set(views.map(({ tail }) => tail.topic))];
  return fetchAvailableEnds(kafka.cluster, topics, { isReadCommitted, deadline }).catch(() => new Map());
}

function hasRead({ tail }: TrackedView, ends: TopicEnds): boolean {
  return isLoaded(tail) && (fetchOffsetOf(tail) ?? 0) >= (ends.get(tail.topic)?.[0] ?? Number.POSITIVE_INFINITY);
}

/** Whether only an undecided transaction is unread in the progress topic, as from a long step or a dead owner. */
async function hasReadCommitted(view: TrackedView, options: EpochReadOptions): Promise<boolean> {
  const { epochs } = options;
  const { applicationId } = view.running.tableSet ?? view.running;
  const deadline = within(briefMs, options);
  const decided = await epochs.kafka
    .admin()
    .transactions.list({ states: ["PrepareCommit"], ...deadline.remaining })
    .catch(() => undefined);
  if (decided?.some(({ transactionalId }) => transactionalId.startsWith(applicationId)) !== false) return false;
  return hasRead(view, await fetchEnds([view], true, epochs, deadline));
}

/** Whether the read would skip the view's last step, because this server does not know that step's epoch. */
function lacksEpochOf(view: TrackedView, views: readonly TrackedView[], epochs: ServiceEpochs): boolean {
  const last = view.steps.at(-1);
  if (views.length === 1 || last === undefined || view.isStopped) return false;
  if (epochs.log.recent.findLast(({ number }) => number === last.epoch) !== undefined) return false;
  return epochs.commonSteps(views)?.[views.indexOf(view)] !== last;
}
