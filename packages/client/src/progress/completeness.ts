/** Up to which time topics and their readers have everything that the original sources had committed. */
import type { Timer } from "@samsa/env";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import type { SourceBoundaries } from "./source-boundaries.ts";
import { isAtEnds } from "./topic-ends.ts";
import { isProgressTopicOf, type ViewProgress } from "./view-progress.ts";
import { readLastProgress } from "./view-steps.ts";

export interface Completeness {
  /** 0 if no such time is known, as during a first read. */
  readonly completeMs: number;
  /** The topics that count as the original sources. */
  readonly sources: readonly string[];
  /** The database sources on the way that publish no progress now. */
  readonly silentConnectors: readonly string[];
  /** The last step of each topic that a consistent view writes. */
  readonly steps: ReadonlyMap<string, ViewProgress | undefined>;
}

/** How long a request waits for a probe. A busy sink commits once a second. */
export const completenessWaitMs = { single: 1500, list: 200 } as const;

const requestsTimeoutMs = 3000;
const probeIntervalMs = 5000;
const probeTimeoutMs = 600_000;
/** Probes continue so long after a request, which covers the interval of a scrape. */
const keptCurrentMs = 120_000;

/** It looks through consistent views to their sources. The time holds for a reader that then reaches the high watermarks. */
export async function fetchCompleteness(
  kafka: Kafka,
  boundaries: SourceBoundaries,
  names: readonly string[],
): Promise<Completeness> {
  const { cluster } = kafka;
  const nowMs = Math.floor(cluster.world.clock.nowMs());
  const deadline = new Deadline(cluster.world.clock, requestsTimeoutMs);
  const { topics } = await cluster.uncachedMetadata(null, deadline);
  const candidates = [...topics.keys()].filter((each) => names.some((name) => isProgressTopicOf(each, name)));
  const steps = new Map<string, ViewProgress | undefined>();
  for (const progressTopic of await permittedTopics(kafka, candidates, "READ")) {
    const name = names.find((each) => isProgressTopicOf(progressTopic, each)) ?? "";
    const step = (await readLastProgress(cluster, progressTopic, deadline))?.step;
    steps.set(name, step?.topicId === topics.get(name)?.id ? step : steps.get(name));
  }
  const sources = new Set(names.flatMap((name) => [...(steps.get(name)?.sources.keys() ?? [name])]));
  const visible = [...sources].filter((name) => topics.has(name));
  const { ends: stable, heldMs } = await boundaries.stableEnds.sample(visible, nowMs, deadline);
  const bounded = await boundaries.latest(stable);
  const currentOf = (name: string) => (bounded.has(name) ? bounded.get(name)?.ends : stable.get(name));
  const ofSource = (name: string, importedFrom?: string): number =>
    boundaries.completenessOf(name, { ends: currentOf(name), sampledMs: nowMs }, importedFrom).completeMs;
  // An idle view writes no progress, so it is as current as the sources that it has read to their ends.
  const ofStep = ({ sources: read, completeMs, connectors }: ViewProgress): number[] =>
    Array.from(read, ([name, ends]) => {
      const current = currentOf(name);
      const isAtEnd = current !== undefined && isAtEnds(ends, current);
      const latestMs = bounded.has(name) ? nowMs : (heldMs.get(name) ?? nowMs);
      return isAtEnd ? Math.max(completeMs, Math.min(latestMs, ofSource(name, connectors?.get(name)))) : completeMs;
    });
  const times = boundaries.withoutRemoved(names).flatMap((name) => {
    const step = steps.get(name);
    if (step !== undefined) return step.hasPausedInput ? step.completeMs : ofStep(step);
    if (steps.has(name)) return 0;
    // A missing topic has nothing to read.
    return topics.has(name) ? ofSource(name) : nowMs;
  });
  return {
    completeMs: Math.floor(Math.min(nowMs, ...times)),
    sources: visible,
    silentConnectors: boundaries.silentConnectorsOf(visible),
    steps,
  };
}

/** Samples how complete a group's input is, and confirms that time when the group has caught up. It runs only on demand. */
export class CompletenessProbe {
  readonly #kafka: Kafka;
  readonly #sample: () => Promise<{ readonly groupId: string; readonly completeMs: number }>;
  readonly #signal: AbortSignal;
  #completeMs = 0;
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** When the confirmed time last advanced, or the probes began. */
  #advancedMs = 0;
  #running: { readonly sinceMs: number; readonly ended: Promise<void> } | undefined;
  #timer: Timer | undefined;

  constructor(
    kafka: Kafka,
    signal: AbortSignal,
    sample: () => Promise<{ readonly groupId: string; readonly completeMs: number }>,
  ) {
    this.#kafka = kafka;
    this.#signal = signal;
    this.#sample = sample;
  }

  /** Returns the last confirmed time, once the current probe has ended or has this age. It never rejects. */
  async read(waitMs: number): Promise<number | undefined> {
    const { clock } = this.#kafka.cluster.world;
    this.#noteRequest();
    const { sinceMs, ended } = this.#start();
    await new Deadline(clock, Math.max(0, Math.ceil(sinceMs + waitMs - this.#requestedMs))).wait(ended);
    return this.#completeMs || undefined;
  }

  /** Returns at once: the last confirmed time, and for how long probes have not advanced it. It keeps them running. */
  peek(): { readonly completeMs: number; readonly standstillMs: number } {
    if (this.#noteRequest() === "idle") this.#start();
    return {
      completeMs: this.#completeMs,
      standstillMs: Math.max(0, this.#requestedMs - this.#advancedMs - probeIntervalMs),
    };
  }

  /** Returns the state before it. */
  #noteRequest(): "idle" | "probing" {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    const isIdle = nowMs - this.#requestedMs >= keptCurrentMs && this.#running === undefined;
    if (isIdle) this.#advancedMs = nowMs;
    this.#requestedMs = nowMs;
    return isIdle ? "idle" : "probing";
  }

  #start(): { readonly sinceMs: number; readonly ended: Promise<void> } {
    this.#timer?.cancel();
    this.#running ??= { sinceMs: this.#kafka.cluster.world.clock.monotonicMs(), ended: this.#probe() };
    return this.#running;
  }

  async #probe(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    const signal = this.#signal;
    try {
      const { groupId, completeMs } = await this.#sample();
      if (completeMs > 0) await this.#kafka.admin().groups.caughtUp(groupId, { timeoutMs: probeTimeoutMs, signal });
      if (completeMs > this.#completeMs) this.#advancedMs = clock.monotonicMs();
      this.#completeMs = completeMs;
    } catch {
      // The last time stays true.
    }
    this.#running = undefined;
    if (clock.monotonicMs() - this.#requestedMs < keptCurrentMs)
      this.#timer = clock.setTimer(probeIntervalMs, () => void (signal.aborted || this.#start()), { background: true });
  }
}
