/** Why the rows that a reader gets are not known to be current. */
import { defaultSpelling } from "../../parser/names.ts";
import type { ProcessingError } from "../../records/graph-context.ts";
import type { DataSource } from "../../sources/source.ts";
import { formatTimestamp } from "../../values/time-text.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { RunningQuery } from "../running/running-query.ts";

/** `isFresh`: a fresh read has just waited for these sources, so only missing evidence counts. */
export function findStaleness(
  sources: readonly DataSource[],
  epochs: ServiceEpochs,
  isFresh: boolean,
): ProcessingError[] {
  return sources.flatMap(({ name, topic, view }) => {
    const running = view === undefined ? undefined : writerOf(topic, epochs);
    const reason =
      running === undefined ? tableFaultOf(topic, epochs, isFresh) : viewStalenessOf(running, epochs, isFresh);
    return reason === undefined ? [] : { doing: `reading ${defaultSpelling(name)}`, reason };
  });
}

/** The reasons why these topics, or those that they are computed from, may lack commits. */
export function findSourceFaults(topics: readonly string[], epochs: ServiceEpochs): string[] {
  const upstream = topics.flatMap((topic) => writerOf(topic, epochs)?.completeness.upstreamTopics ?? topic);
  return [...new Set(upstream.flatMap((topic) => epochs.boundaries.faultOf(topic)?.reason ?? []))];
}

/** Whole sentences; none if this server knows no cause. */
export function causesOfStaleness({ completeness, query }: RunningQuery, epochs: ServiceEpochs): string[] {
  const topics = completeness.upstreamTopics;
  const unknown = unknownSourcesOf(topics, epochs);
  if (query.isPaused) return ["It is paused."];
  if (epochs.problem !== undefined) return [`This server cannot read its sources: ${epochs.problem}`];
  if (unknown.length > 0) return unknown;
  return epochs.boundaries.silentConnectorsOf(topics).map((name) => `It waits for the connector ${name}.`);
}

export function unknownSourcesOf(topics: readonly string[], { boundaries }: ServiceEpochs): string[] {
  const faults = topics.flatMap((topic) => boundaries.faultOf(topic) ?? []);
  return [...new Set(faults.flatMap(({ kind, reason }) => (kind === "unknown" ? reason : [])))];
}

function viewStalenessOf(running: RunningQuery, epochs: ServiceEpochs, isFresh: boolean): string | undefined {
  const { completeness } = running;
  if (isFresh) {
    const [unknown] = unknownSourcesOf(completeness.upstreamTopics, epochs);
    return unknown && `The view may not be current. ${unknown}`;
  }
  if (!completeness.isStale || running.stopReason !== undefined) return undefined;
  const { lastCompleteMs } = completeness;
  const fact =
    lastCompleteMs === 0
      ? "The view is not known to be current."
      : `The view is only complete up to ${formatTimestamp(lastCompleteMs)}Z.`;
  return [fact, ...causesOfStaleness(running, epochs)].join(" ");
}

/** A server without views of the table looks for its connector only in a fresh read. */
function tableFaultOf(topic: string, { boundaries }: ServiceEpochs, isFresh: boolean): string | undefined {
  const fault = boundaries.faultOf(topic);
  return fault && (isFresh || fault.kind !== "unknown")
    ? `It may differ from its database. ${fault.reason}`
    : undefined;
}

function writerOf(topic: string, { views, queries }: ServiceEpochs): RunningQuery | undefined {
  return (
    views.get(topic)?.running ??
    [...queries].find(({ target, query }) => target.topic === topic && !query.isKeeper && !query.replacement)
  );
}
