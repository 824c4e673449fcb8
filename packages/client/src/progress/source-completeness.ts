/** Decides up to when a reader of a topic has everything that the topic's origin had committed. Without evidence, that is unknown. */
import type { PartialBoundary, TableFault } from "./source-progress.ts";
import { coversEnds } from "./topic-ends.ts";

/** `unknown`: the topic is a database's table, but no connector accounts for it. */
export type SourceFault = TableFault | { readonly kind: "unknown"; readonly reason: string };

/** What one connector has published about a topic. */
export interface ConnectorEvidence {
  readonly connector: string;
  /** Undefined if its last boundary does not cover the topic. */
  readonly ends: readonly number[] | undefined;
  readonly completeMs: number;
  readonly fault?: SourceFault | undefined;
  /** When the reader learnt that the connector has ended. From then on the topic's own end is the evidence. */
  readonly endedMs?: number;
  /** It replaces `ends` and `completeMs` for a reader that ignores its outdated columns. */
  readonly partial?: (PartialBoundary & { readonly completeMs: number }) | undefined;
}

/** Whether a reader of the topic uses none of these columns. */
export type IgnoresColumns = (topic: string, columns: readonly string[]) => boolean;

/** Returns the part of the evidence that holds for a reader. By default that uses all columns. */
export function evidenceFor(
  topic: string,
  evidence: ConnectorEvidence,
  ignoresColumns?: IgnoresColumns,
): Pick<ConnectorEvidence, "ends" | "completeMs"> {
  return evidence.partial && ignoresColumns?.(topic, evidence.partial.outdatedColumns) ? evidence.partial : evidence;
}

export interface SourceEvidence {
  readonly topic: string;
  readonly ofConnectors: readonly ConnectorEvidence[];
  /** Set if the topic was imported as a table of this connector. */
  readonly importedFrom: string | undefined;
}

/** What a reader has of the topic. These were its ends, or its connector's, at `sampledMs`. */
export interface SampledEnds {
  readonly ends: readonly number[] | undefined;
  readonly sampledMs: number;
  readonly ignoresColumns?: IgnoresColumns;
}

export interface SourceCompleteness {
  /** 0 if no such time is known. */
  readonly completeMs: number;
  readonly fault: SourceFault | undefined;
}

const worstFirst: readonly SourceFault["kind"][] = ["removed", "unread", "differs", "unknown"];

export function decideCompleteness(
  { topic, ofConnectors, importedFrom }: SourceEvidence,
  { ends, sampledMs, ignoresColumns }: SampledEnds,
): SourceCompleteness {
  if (ofConnectors.length === 0) {
    // The log of any other topic is the original, so its end is the evidence.
    if (importedFrom === undefined) return { completeMs: ends === undefined ? 0 : sampledMs, fault: undefined };
    const reason = `The connector ${importedFrom} publishes no progress for ${topic}. It was removed, has not started, or does not read that table.`;
    return { completeMs: 0, fault: { kind: "unknown", reason } };
  }
  const times = ofConnectors.map((evidence) => {
    if (evidence.endedMs !== undefined) return ends !== undefined && sampledMs > evidence.endedMs ? sampledMs : 0;
    const own = evidenceFor(topic, evidence, ignoresColumns);
    return coversEnds(ends, own.ends) ? own.completeMs : 0;
  });
  const faults = ofConnectors.flatMap(({ fault }) => fault ?? []);
  const [fault] = faults.sort((one, other) => worstFirst.indexOf(one.kind) - worstFirst.indexOf(other.kind));
  return { completeMs: Math.min(...times), fault };
}

/** Whether the table's later changes do not reach the topic. */
export const isUnread = (fault: SourceFault | undefined): boolean =>
  fault?.kind === "removed" || fault?.kind === "unread";
