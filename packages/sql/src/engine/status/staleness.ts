/**
 * Builds the warnings of a SELECT whose rows are not known to be current, with their causes. A *fresh* read first waits
 * for the commits before it, and other reads return the rows as they are. A *fault* is a connector's report that it
 * does not read a table, or that its topic differs from the table.
 */
import { isUnread, type SourceFault } from "@samsa/client/internals";
import { defaultSpelling } from "../../common/parser/names.ts";
import { formatTimestamp } from "../../common/values/time-text.ts";
import { type DataSource, kindInWords } from "../../language/sources/source.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import type { ProcessingError } from "../records/graph-context.ts";

/** For a read that has not waited. */
export function findStaleness(sources: readonly DataSource[], epochs: ServiceEpochs): ProcessingError[] {
  const warnings: ProcessingError[] = [];
  for (const source of sources) {
    const { name, topic, view } = source;
    const running = view === undefined ? source.stored && epochs.viewOf(source)?.running : writerOf(topic, epochs);
    const reason = running === undefined ? tableFaultOf(topic, epochs) : viewStalenessOf(running, epochs);
    if (reason !== undefined) warnings.push({ doing: `reading ${defaultSpelling(name)}`, reason });
  }
  return warnings;
}

/** For a fresh read: the faults that its wait has found. */
export function warningsOfFaults(faults: readonly SourceFault[]): ProcessingError[] {
  const missing = [...new Set(faults.map(({ reason }) => reason))];
  if (missing.length === 0) return [];
  return [{ doing: "waiting for earlier commits", reason: `The rows may not be current. ${missing.join(" ")}` }];
}

/** Returns the causes as whole sentences. The list is empty if this server knows no cause. */
function causesOfStaleness({ completeness, query, target, failure }: TrackedQuery, epochs: ServiceEpochs): string[] {
  const { boundaries, problem } = epochs;
  const topics = completeness.upstreamTopics;
  const faults = new Set(topics.flatMap((topic) => boundaries.faultOf(topic)?.reason ?? []));
  if (query.isPaused) return ["It is paused."];
  if (target.stored && failure !== undefined) return [failure.reason];
  if (problem !== undefined) return [`This server cannot read its sources: ${problem}`];
  if (faults.size > 0) return [...faults];
  return [
    ...boundaries.silentConnectorsOf(topics).map((name) => `It waits for the connector ${name}.`),
    ...topics
      .filter((topic) => epochs.hasOpenTransaction(topic))
      .map((topic) => `The topic ${topic} has an open transaction, which samsa health names.`),
  ];
}

function viewStalenessOf(running: TrackedQuery, epochs: ServiceEpochs): string | undefined {
  const { completeness } = running;
  // A statement does not wait for the commits of a table that has failed.
  const hasFailed = running.target.stored !== undefined && running.failure !== undefined;
  if (!(completeness.isStale || hasFailed) || running.stopReason !== undefined) return undefined;
  const { lastCompleteMs } = completeness;
  const fact =
    lastCompleteMs === 0
      ? `The ${kindInWords(running.target)} is not known to be current.`
      : `The ${kindInWords(running.target)} is only complete up to ${formatTimestamp(lastCompleteMs)}Z.`;
  return [fact, ...causesOfStaleness(running, epochs)].join(" ");
}

/**
 * Warns if the connector no longer reads the table; other faults fail the read. A server without views of the table
 * looks for its connector only in a fresh read.
 */
function tableFaultOf(topic: string, { boundaries }: ServiceEpochs): string | undefined {
  const fault = boundaries.faultOf(topic);
  return fault && isUnread(fault) ? `It gets no more changes. ${fault.reason}` : undefined;
}

function writerOf(topic: string, { views, queries }: ServiceEpochs): TrackedQuery | undefined {
  return (
    views.get(topic)?.running ??
    [...queries].find(({ target, query }) => target.topic === topic && !query.isKeeper && !query.replacement)
  );
}
