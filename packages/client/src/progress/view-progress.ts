/**
 * The progress topic of a consistent view has one compacted partition. The last transaction of each step writes a
 * record with the key `step`, in JSON. A step with several transactions begins with the key `pending`.
 */
import { murmur2 } from "@samsa/protocol";
import type { TopicEnds } from "./followed-source.ts";

/** The part of a view's result that an error can make wrong. */
export interface ErrorScope {
  /** The topic of the view. */
  readonly of: string;
  /** By column, the encoded value that each wrong or missing row has. */
  readonly where: Readonly<Record<string, string>>;
  /** Set if the view has all these rows, and only these columns of them are wrong. */
  readonly columns?: readonly string[] | undefined;
}

/** The rows of one scope for which one expression or source fails. The view has NULL for them, or lacks them. */
export interface FailedRows {
  /** What was attempted. */
  readonly doing: string;
  /** That of the last error, with the name of its SQLSTATE. */
  readonly reason: string;
  readonly condition: string;
  /** When the last of them failed. An acknowledgement covers the rows up to this time. */
  readonly raisedMs: number;
  /** Undefined if any row of the view can be wrong. */
  readonly scope?: ErrorScope | undefined;
  /** Set for the unreadable records of a stream: the offset of the last one in each partition. */
  readonly events?: { readonly topic: string; readonly offsets: Readonly<Record<string, number>> } | undefined;
}

export interface ViewProgress {
  /** It counts from 1. */
  readonly step: number;
  readonly epoch: number;
  /** The rows have everything that the original sources had committed at this time. */
  readonly completeMs: number;
  /** That of the view's topic. The offsets are invalid in a copy of it. */
  readonly topicId: string;
  /** The records before these offsets of the view's topic are its rows. Only a transaction marker may follow. */
  readonly ends: readonly number[];
  /** What the rows are computed from, also through other views. */
  readonly sources: TopicEnds;
  /** The `ends` of those other views. */
  readonly views: TopicEnds;
  /** By topic, the connectors from which its sources were imported. */
  readonly connectors?: ReadonlyMap<string, string> | undefined;
  /** Set if the rows depend on `now()`: its values for which they hold. */
  readonly clock?: readonly [fromMs: number, untilMs: number] | undefined;
  /** Set if the rows are computed from a paused view that lacks the epoch. `sources` leaves out those of that view. */
  readonly hasPausedInput?: true | undefined;
  readonly failedRows?: readonly FailedRows[] | undefined;
  /** Those of the views that the rows are computed from. */
  readonly failedInputs?: readonly (FailedRows & { readonly queryId: string })[] | undefined;
}

export const progressKeys = { step: "step", pending: "pending" } as const;

const version = 1;

/** It follows the id of the view's group. A reader knows only the view's topic, whose name could be too long here. */
export function progressTopicSuffix(viewTopic: string): string {
  return `-progress-${(murmur2(Buffer.from(viewTopic)) >>> 0).toString(16).padStart(8, "0")}`;
}

export function isProgressTopicOf(name: string, viewTopic: string): boolean {
  return name.startsWith("_samsa-sql-") && name.endsWith(progressTopicSuffix(viewTopic));
}

export function encodeViewProgress({ sources, views, connectors, ...others }: ViewProgress): string {
  return JSON.stringify({
    version,
    ...others,
    sources: Object.fromEntries(sources),
    views: Object.fromEntries(views),
    connectors: connectors?.size ? Object.fromEntries(connectors) : undefined,
  });
}

/** Returns undefined for any other record. */
export function decodeViewProgress(value: Buffer | string | null): ViewProgress | undefined {
  try {
    const json = JSON.parse(String(value));
    const { version: given, step, epoch, completeMs, topicId, ends, sources, views, clock, connectors } = json;
    if (
      given !== version ||
      typeof topicId !== "string" ||
      ![ends, clock ?? [], [step, epoch, completeMs]].every(areOffsets)
    )
      return undefined;
    return {
      step,
      epoch,
      completeMs,
      topicId,
      ends,
      sources: topicEndsOf(sources),
      views: topicEndsOf(views),
      clock,
      ...(connectors && { connectors: new Map(Object.entries(connectors)) }),
      ...(json.hasPausedInput === true && { hasPausedInput: true }),
      ...(Array.isArray(json.failedRows) && { failedRows: json.failedRows }),
      ...(Array.isArray(json.failedInputs) && { failedInputs: json.failedInputs }),
    };
  } catch {
    return undefined;
  }
}

/** Throws if the parsed JSON has another form. */
export function topicEndsOf(json: object): TopicEnds {
  if (!Object.values(json).every(areOffsets)) throw new TypeError("the offsets are invalid");
  return new Map(Object.entries(json));
}

function areOffsets(json: unknown): boolean {
  return Array.isArray(json) && json.every((offset) => Number.isSafeInteger(offset) && offset >= 0);
}
