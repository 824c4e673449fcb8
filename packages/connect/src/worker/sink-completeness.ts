/** Up to which time the sinks have everything that the original sources had committed. */
import type { Kafka } from "@samsa/client";
import {
  CompletenessProbe,
  completenessWaitMs,
  Deadline,
  fetchCompleteness,
  SourceBoundaries,
  shareCalls,
} from "@samsa/client/internals";
import { BoundedMap, type Logger } from "@samsa/env";
import { createProblem, type OwnedProblem, ownedBy, silentSourceProblem } from "@samsa/health/problems";
import type { StringMap } from "../storage/configurations.ts";
import { sinkGroupId } from "../tasks/sink-task.ts";
import { partitionsOf, topicNamesOf } from "./sink-lag.ts";

interface Reader {
  readonly groupId: string;
  readonly inputs: readonly string[];
}

type Query = Reader & { readonly outputs: readonly string[] };

/** Returns SQL's persistent queries, which can be between a sink and its original sources. */
export type QueryLister = (kafka: Kafka) => Promise<readonly Query[]>;

interface SinkCompletenessOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly storageTopics: readonly string[];
  readonly listQueries: QueryLister | undefined;
  /** Returns the settings for the sink's group and topics. */
  readonly subscriptionOf: (name: string) => Promise<StringMap>;
  /** Returns the deleted connectors that have copied tables to these topics, unless another one does that now. */
  readonly deletedSourcesOf: (topics: readonly string[]) => readonly string[];
}

const problemsTimeoutMs = 2000;
const probesMax = 10_000;

export class SinkCompleteness {
  readonly #options: SinkCompletenessOptions;
  readonly #boundaries: SourceBoundaries;
  readonly #probes = new BoundedMap<string, CompletenessProbe>(probesMax);
  readonly #closing = new AbortController();
  readonly #listQueries = shareCalls(async () => this.#options.listQueries?.(this.#options.kafka) ?? []);

  constructor(options: SinkCompletenessOptions) {
    this.#options = options;
    this.#boundaries = new SourceBoundaries(options.kafka, { logger: options.logger, changed() {} });
  }

  /** Returns an earlier time, or none, if the sink does not catch up within `waitMs`. */
  completeMs(name: string, waitMs: number): Promise<number | undefined> {
    return this.#probeOf(`sink ${name}`, () => this.#describe(name)).read(waitMs);
  }

  /** The time up to which a database source has written its database's changes; undefined for other connectors. */
  sourceCompleteMs(name: string): number | undefined {
    return this.#boundaries.progressOfConnector(name)?.completeMs || undefined;
  }

  /** An outage must not delay or hide the other problems. */
  async problems(name: string): Promise<OwnedProblem[]> {
    const deadline = new Deadline(this.#options.kafka.cluster.world.clock, problemsTimeoutMs);
    const [silent, deleted, missing] = await Promise.all([
      deadline.within(this.#silentConnectors(name), "no boundary was read").catch(() => []),
      deadline.within(this.#deletedSources(name), "no topic was described").catch(() => []),
      deadline.within(this.#missingTopics(name), "no topic was described").catch(() => []),
    ]);
    return ownedBy({ kind: "connector", name }, [
      ...silent.map(silentSourceProblem),
      ...deleted.map((source) =>
        createProblem(
          "source-silent",
          source,
          `The connector ${source} was deleted, so its topics no longer follow their tables.`,
        ),
      ),
      ...missing.map((topic) => createProblem("topic-missing", topic, `The sink's topic ${topic} does not exist.`)),
    ]);
  }

  close(): void {
    this.#closing.abort();
    this.#boundaries.close();
  }

  async #deletedSources(name: string): Promise<readonly string[]> {
    return this.#options.deletedSourcesOf((await this.#describe(name)).inputs);
  }

  async #missingTopics(name: string): Promise<string[]> {
    const [config, { inputs }] = await Promise.all([this.#options.subscriptionOf(name), this.#describe(name)]);
    return topicNamesOf(config).filter((topic) => !inputs.includes(topic));
  }

  async #silentConnectors(name: string): Promise<readonly string[]> {
    const [{ inputs }, queries] = await Promise.all([this.#describe(name), this.#listQueries()]);
    const topics = new Set(inputs);
    for (;;) {
      const { sources, silentConnectors } = await fetchCompleteness(this.#options.kafka, this.#boundaries, [...topics]);
      const { size } = topics;
      for (const input of writersOf(sources, queries).flatMap((each) => each.inputs)) topics.add(input);
      if (topics.size === size) return silentConnectors;
    }
  }

  #probeOf(key: string, describe: () => Promise<Reader>): CompletenessProbe {
    const sample = async () => {
      const [{ groupId, inputs }, queries] = await Promise.all([describe(), this.#listQueries()]);
      const { completeMs, sources } = await fetchCompleteness(this.#options.kafka, this.#boundaries, inputs);
      const writers = writersOf(sources, queries).filter((each) => each.groupId !== groupId);
      const times = await Promise.all(
        writers.map((each) => this.#probeOf(JSON.stringify(each), async () => each).read(completenessWaitMs.single)),
      );
      return { groupId, completeMs: Math.min(completeMs, ...times.map((each) => each ?? 0)) };
    };
    const probe = this.#probes.getOrInsertComputed(
      key,
      () => new CompletenessProbe(this.#options.kafka, this.#closing.signal, sample),
    );
    return probe;
  }

  async #describe(name: string): Promise<Reader> {
    const config = await this.#options.subscriptionOf(name);
    const partitions = await partitionsOf(this.#options.kafka, config, this.#options.storageTopics);
    return { groupId: sinkGroupId(name, config), inputs: [...new Set(partitions.map(({ topic }) => topic))] };
  }
}

function writersOf(topics: readonly string[], queries: readonly Query[]): Query[] {
  return queries.filter(({ outputs }) => outputs.some((topic) => topics.includes(topic)));
}
