/**
 * The settings that `samsa standby` writes, and what they mean.
 *
 * A follower stores one report for all its topics, so that its progress costs one metadata record. A topic names the
 * report only after a complete round, so a new copy never counts as complete.
 */

/** A topic setting: `CLUSTER_ID/TOPIC_ID` of the source. The promotion removes it. */
export const standbySourceKey = "samsa.standby.source";
/** A topic setting: `StandbyTopicState` as JSON. */
export const standbyStateKey = "samsa.standby.state";
/** With a follower's id, a cluster-wide broker setting: `FollowerReport` as JSON. */
export const followerReportKeyPrefix = "samsa.standby.follower.";

export interface StandbyTopicState {
  readonly createdMs?: number | undefined;
  /** The id of the follower whose report has the time up to which the topic is complete. */
  readonly follower?: string | undefined;
  /** That time, for a topic that is stopped or promoted. */
  readonly completeMs?: number | undefined;
  /** Why the topic is not followed, as a sentence. */
  readonly stopped?: string | undefined;
  /** The copy cannot continue, even if the source changes. */
  readonly isStoppedForGood?: boolean | undefined;
  readonly promotedMs?: number | undefined;
  /** It was promoted without the source. SQL servers then doubt their views. */
  readonly isForced?: true | undefined;
  /** The value that `samsa.standby.source` had before the promotion. */
  readonly promotedFrom?: string | undefined;
  /** The sum of the end offsets that the source has as long as nobody writes to it after the promotion. */
  readonly sourceEndOffsetSum?: number | undefined;
}

export interface FollowerReport {
  readonly id: string;
  /** The address of the source. */
  readonly from: string;
  readonly reportedMs: number;
  /** The start of the last complete round. */
  readonly completeMs: number | undefined;
  readonly recordsBehind: number;
  /** What the last round could not copy, as sentences. */
  readonly problems: readonly string[];
  /** The promoted topics that have got more records in the source. */
  readonly grownTopics: readonly string[];
  /** The names and patterns of --exclude. */
  readonly excluded: readonly string[];
}

export interface StandbyTopic extends StandbyTopicState {
  /** The value of `samsa.standby.source`; undefined after the promotion. */
  readonly source: string | undefined;
}

type Properties = ReadonlyMap<string, string>;

export function followerReportsOf(clusterConfigs: Properties): FollowerReport[] {
  return [...clusterConfigs]
    .filter(([key]) => key.startsWith(followerReportKeyPrefix))
    .map(([key, value]) => {
      const { from, reportedMs, completeMs, recordsBehind, problems, grownTopics, excluded } = fieldsOf(value);
      return {
        id: key.slice(followerReportKeyPrefix.length),
        from: textOf(from) ?? "",
        reportedMs: numberOf(reportedMs) ?? 0,
        completeMs: numberOf(completeMs),
        recordsBehind: numberOf(recordsBehind) ?? 0,
        problems: textsOf(problems),
        grownTopics: textsOf(grownTopics),
        excluded: textsOf(excluded),
      };
    });
}

/** A follower reports every ten seconds, and a leader election can take as long. */
export const followerSilenceMsMax = 60_000;

export function isFollowerRunning({ reportedMs }: FollowerReport, nowMs: number): boolean {
  return nowMs - reportedMs <= followerSilenceMsMax;
}

/** Returns undefined if the topic has never been a standby topic. `completeMs` includes the follower's report. */
export function standbyTopicOf(
  topicConfigs: { readonly get: (key: typeof standbySourceKey | typeof standbyStateKey) => string | undefined },
  reports: readonly FollowerReport[],
): StandbyTopic | undefined {
  const source = topicConfigs.get(standbySourceKey) || undefined;
  const state = topicConfigs.get(standbyStateKey) || undefined;
  if (source === undefined && state === undefined) return undefined;
  const { createdMs, follower, completeMs, stopped, isStoppedForGood, promotedMs, promotedFrom, sourceEndOffsetSum } =
    fieldsOf(state ?? "");
  return {
    source,
    createdMs: numberOf(createdMs),
    follower: textOf(follower),
    completeMs: reports.find(({ id }) => id === follower)?.completeMs ?? numberOf(completeMs),
    stopped: textOf(stopped),
    isStoppedForGood: isStoppedForGood === true,
    promotedMs: numberOf(promotedMs),
    promotedFrom: textOf(promotedFrom),
    sourceEndOffsetSum: numberOf(sourceEndOffsetSum),
  };
}

/** The time up to which all these topics are complete; undefined if one has never been complete, or there is none. */
export function completeMsOfAll(topics: readonly StandbyTopicState[]): number | undefined {
  const oldestMs = topics.reduce((oldest, { completeMs = 0 }) => Math.min(oldest, completeMs), Infinity);
  return oldestMs > 0 && Number.isFinite(oldestMs) ? oldestMs : undefined;
}

/** Anybody who may alter settings can store any text. */
function fieldsOf(json: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(json) };
  } catch {
    return {};
  }
}

function numberOf(value: unknown): number | undefined {
  return Number.isSafeInteger(value) ? (value as number) : undefined;
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

function textsOf(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
