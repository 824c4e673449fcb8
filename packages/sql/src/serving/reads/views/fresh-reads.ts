/**
 * Implements `samsa.fresh`: waits until a SELECT's sources contain everything that was committed before the SELECT
 * began. The wait has three stages:
 *
 * 1. Each persistent query that writes a source topic catches up with its own sources, recursively.
 * 2. The brokers name the end of each topic. For a database's table, the connector names a current boundary instead.
 * 3. The views publish steps of a common epoch that reaches these ends.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import {
  coversEnds,
  type Deadline,
  fetchAvailableEnds,
  fetchHighWatermarks,
  type SourceFault,
  type TopicEnds,
  type ViewProgress,
} from "@samsa/client/internals";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import { type ServiceEpochs, viewReplacedError } from "../../../engine/epochs/service-epochs.ts";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import { ViewTaskMoved } from "../../../engine/views/task/result-snapshot.ts";
import { type DataSource, kindInWords } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";

export interface FreshContext {
  readonly epochs: ServiceEpochs;
  readonly queries: ReadonlyMap<string, TrackedQuery>;
  readonly deadline: Deadline;
  /** The sources are all topics of a sink. */
  readonly isOfSink?: boolean;
  /** Limits the wait to these source topics. By default, all topics are awaited. */
  readonly isAwaited?: (topic: string) => boolean;
}

const pollMs = { min: 2, max: 100 };

/**
 * Returns the reasons why the sources may still lack commits. `path` has the queries that wait for these sources, which
 * ends the recursion if a query writes to a topic that it reads.
 */
export async function awaitFresh(
  sources: readonly Pick<DataSource, "topic">[],
  context: FreshContext,
  path: readonly TrackedQuery[] = [],
): Promise<SourceFault[]> {
  for (;;)
    try {
      return await awaitCurrentVersions(sources, context, path);
    } catch (error) {
      if (!(error instanceof ViewTaskMoved)) throw error;
    }
}

/** Rejects with ViewTaskMoved if a view on the way is replaced meanwhile. */
async function awaitCurrentVersions(
  sources: readonly Pick<DataSource, "topic">[],
  context: FreshContext,
  path: readonly TrackedQuery[],
): Promise<SourceFault[]> {
  const { epochs, queries, deadline } = context;
  const nowMs = epochs.nowMs();
  // A query on the way reads the topic of a stored table.
  const viewOf = (source: Pick<DataSource, "topic">) =>
    epochs.viewOf(path.length === 0 ? source : { topic: source.topic });
  const views = [...new Set(sources.flatMap((source) => viewOf(source) ?? []))];
  const upstream = new Set(views);
  for (const view of upstream) for (const input of view.inputViews) upstream.add(input);
  const all = [...new Set(sources.flatMap(({ topic }) => epochs.views.get(topic)?.allSourceTopics ?? [topic]))];
  const topics = all.filter((topic) => !isUncommitted({ topic }) && (context.isAwaited?.(topic) ?? true));
  if (topics.length === 0) return [];
  const faults: SourceFault[] = [];
  const writers = [...queries.values()].filter(
    (query) => topics.includes(query.target.topic) && !path.includes(query) && !query.query.replacement,
  );
  await Promise.all(
    writers.map(async (writer) => {
      throwIfStopped(writer);
      faults.push(...(await awaitFresh(sourcesReadByPlan(writer.query.plan), context, [...path, writer])));
      await awaitCaughtUp(writer, context);
      throwIfStopped(writer);
    }),
  );
  const earlier: readonly ViewProgress[] = views.flatMap(({ steps }) => steps);
  const ignoresColumns = (topic: string, columns: readonly string[]): boolean =>
    !sources.some((source) => source.topic === topic && viewOf(source) === undefined) &&
    !views.some((view) => view.readsColumns(topic, columns));
  const [written, bounded] = await Promise.all([
    fetchHighWatermarks(epochs.kafka.cluster, topics, deadline, epochs.sourceIds.check),
    epochs.boundaries.fresh(topics, deadline, ignoresColumns).then((ends) => {
      // A fault that ends later still holds for these ends.
      if (context.isAwaited === undefined)
        faults.push(...requireReadSources(sources, epochs, context.isOfSink === true && path.length === 0));
      return ends;
    }),
  ]);
  const needed: TopicEnds = new Map([...written, ...bounded]);
  // An earlier step is beyond the end of a topic only if that was created again or has lost records.
  const isOutdated = (step: ViewProgress): boolean =>
    earlier.includes(step) && [...step.sources].some(([topic, ends]) => !coversEnds(written.get(topic) ?? ends, ends));
  const isFresh = (step: ViewProgress | undefined): boolean =>
    step !== undefined &&
    !isOutdated(step) &&
    !step.hasPausedInput &&
    [...step.views].every(([topic, ends]) => hasVersion(epochs.views.get(topic), ends)) &&
    (step.clock === undefined || nowMs < step.clock[1]) &&
    [...step.sources].every(([topic, ends]) => coversEnds(ends, needed.get(topic)));
  const areFresh = (): true | undefined => {
    // Another version can have sources that `needed` lacks.
    for (const view of upstream) if (epochs.views.get(view.topic) !== view) return undefined;
    for (const { running } of views) throwIfStopped(running);
    return epochs.commonSteps(views)?.every(isFresh) || undefined;
  };
  if (views.length === sources.length && areFresh()) return faults;
  await awaitStable(needed, epochs.kafka, deadline, "The fresh read");
  const release = epochs.pacing.hurry(views);
  epochs.request(0);
  if (await epochs.until(areFresh, deadline, [...upstream]).finally(release)) return faults;
  const reason = explainWait(views, epochs, ({ steps }) => !isFresh(steps.at(-1)));
  throw deadline.endError("The fresh read", new KafkaError("TIMED_OUT", reason));
}

function requireReadSources(
  sources: readonly Pick<DataSource, "topic">[],
  { boundaries, views }: ServiceEpochs,
  isOfSink: boolean,
): SourceFault[] {
  const direct = sources.map(({ topic }) => topic);
  const counted = isOfSink ? boundaries.withoutRemoved(direct) : direct;
  return boundaries.requireRead(counted.flatMap((topic) => views.get(topic)?.allSourceTopics ?? topic));
}

function throwIfStopped({ stopReason, target, view }: TrackedQuery): void {
  if (stopReason !== undefined)
    throw conditionError(
      "object_not_in_prerequisite_state",
      `The ${kindInWords(target)} ${target.name} cannot advance: ${stopReason}`,
    );
  for (const { running } of view?.inputViews ?? []) throwIfStopped(running);
}

/**
 * Whether a reader with these ends of the view includes the first step of the view's new version. A replacement changes
 * the rows although no source has changed.
 */
function hasVersion(view: TrackedView | undefined, ends: readonly number[]): boolean {
  return view?.running.query.lineage === undefined || (view.isKnown && coversEnds(ends, view.steps[0]?.ends));
}

async function awaitCaughtUp(writer: TrackedQuery, { epochs, deadline }: FreshContext): Promise<void> {
  const { remaining } = deadline;
  const signal = AbortSignal.any([writer.replaced.signal, remaining.signal ?? []].flat());
  try {
    await epochs.kafka.admin().groups.caughtUp(writer.applicationId, { ...remaining, signal });
  } catch (error) {
    throw writer.replaced.signal.aborted ? viewReplacedError(writer.target) : error;
  }
}

export function queryTimeoutError(deadline: Deadline, reason: string): KafkaError {
  return deadline.endError("The query", new KafkaError("TIMED_OUT", reason));
}

/** Explains a wait by the view that is behind and nearest to the sources. */
export function explainWait(
  views: readonly TrackedView[],
  epochs: ServiceEpochs,
  isBehind: (view: TrackedView) => boolean,
): string {
  const view = views.find(isBehind);
  if (view === undefined)
    return `The views ${views.map(({ running }) => running.target.name).join(", ")} have no epoch in common.`;
  if (view.inputViews.some(isBehind)) return explainWait(view.inputViews, epochs, isBehind);
  const { target, failure, query } = view.running;
  const subject = `The ${kindInWords(target)} ${target.name}`;
  const problem = view.running.stopReason ?? failure?.reason ?? view.tail.problem ?? epochs.problem;
  if (problem !== undefined) return `${subject} cannot advance: ${problem}`;
  if (query.retirement) return `${subject} is switching to its new version.`;
  if (query.isPaused) return `${subject} is paused.`;
  for (const topic of view.sourceTopics) {
    const boundary = epochs.log.sample?.boundaries.get(topic);
    const isAwaited = boundary?.partial === undefined || view.readsColumns(topic, boundary.partial.outdatedColumns);
    if (boundary !== undefined && boundary.ends === undefined && isAwaited)
      return `${subject} waits for the snapshot of ${topic} by the connector ${boundary.connector}.`;
  }
  return `${subject} ${view.steps.length === 0 ? "has not finished its first read" : "is behind its sources"}. DESCRIBE shows its progress.`;
}

/** Waits until `needed` can be read, because a committed record can lie behind another producer's open transaction. */
export async function awaitStable(needed: TopicEnds, kafka: Kafka, deadline: Deadline, subject: string): Promise<void> {
  const topics = [...needed.keys()];
  let reason = "is not available";
  for (let waitMs = pollMs.min; ; waitMs = Math.min(pollMs.max, 2 * waitMs)) {
    const stable = await fetchAvailableEnds(kafka.cluster, topics, { isReadCommitted: true, deadline });
    const open = topics.find((topic) => !coversEnds(stable.get(topic), needed.get(topic)));
    if (open === undefined) return;
    // The deadline can cut the last request short.
    if (stable.has(open)) reason = "has an open transaction";
    await deadline.sleep(waitMs);
    deadline.throwIfEnded(subject, new KafkaError("TIMED_OUT", `The topic ${open} ${reason}.`));
  }
}
