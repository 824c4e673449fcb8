/**
 * The topics of a subscription: those with the given names, or all topics whose whole name matches a pattern, including
 * new ones.
 */
import type { Logger } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterMetadata } from "../../cluster/cluster-metadata.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { resolvedTopicOf } from "../../offsets/resolved-topic.ts";
import { isRetriablePartitionError } from "../../offsets/retriable-errors.ts";
import type { ConsumerOptions } from "../consumer-options.ts";

export type TopicsOption = Exclude<ConsumerOptions<never, never>["topics"], undefined>;

const namesShownMax = 5;
const renewalMsMax = 30_000;

export class SubscribedTopics {
  readonly #logger: Logger;
  readonly #excluded: readonly string[];
  #topics: TopicsOption;
  /** The pattern for which the log already has an explanation. */
  #explained: RegExp | undefined;
  /** The number of changes of the subscription. */
  changes = 0;
  /** The topics that matched the pattern when all topics were last listed. */
  #matching: readonly string[] | undefined;
  #isRenewing = false;

  constructor(topics: TopicsOption, logger: Logger, deadLetterTopic?: string) {
    this.#excluded = deadLetterTopic === undefined ? [] : [deadLetterTopic, resolvedTopicOf(deadLetterTopic)];
    this.#topics = topics;
    this.#logger = logger;
  }

  change(topics: TopicsOption): void {
    this.#topics = topics;
    this.#matching = undefined;
    this.changes++;
  }

  get pattern(): RegExp | undefined {
    return isPattern(this.#topics) ? this.#topics : undefined;
  }

  /** Empty when the topics are chosen by a pattern. */
  get names(): readonly string[] {
    if (isPattern(this.#topics)) return [];
    return typeof this.#topics === "string" ? [this.#topics] : [...new Set(this.#topics)].toSorted();
  }

  /** The names, or a pattern that matches only whole names. */
  get subscription(): readonly string[] | RegExp {
    return isPattern(this.#topics) ? wholeName(this.#topics) : this.names;
  }

  /** A pattern leaves out the consumer's own dead letters, which would fail again without end. */
  excludes(topic: string): boolean {
    return this.pattern !== undefined && this.#excluded.includes(topic);
  }

  /** Returns the errors of named topics that are permanent. */
  refusals({ metadata }: Cluster): KafkaError[] {
    return this.names.flatMap((name) => refusalOf(metadata, name) ?? []);
  }

  /**
   * Returns the topics to read, sorted by name, according to the client's metadata; undefined if the pattern was not
   * compared with all topics yet. Named topics are included even if they do not exist yet, unless their error is
   * permanent. A pattern never matches internal topics.
   */
  known({ metadata }: Cluster): readonly string[] | undefined {
    if (this.pattern !== undefined) return this.#matching;
    return this.names.filter((name) => refusalOf(metadata, name) === undefined);
  }

  /** Like `known`, but a pattern is compared with all current topics of the cluster. */
  async now(cluster: Cluster, deadline: Deadline): Promise<readonly string[]> {
    const { pattern } = this;
    if (pattern === undefined) return this.known(cluster) ?? [];
    const { topics } = await cluster.allTopics(deadline);
    const names = Array.from(topics.values(), ({ name, isInternal }) =>
      isInternal || this.excludes(name) ? [] : name,
    ).flat();
    const whole = wholeName(pattern);
    const matching = names.filter((name) => whole.test(name)).toSorted();
    if (matching.length === 0) this.#explain(pattern, names);
    if (pattern === this.pattern) this.#matching = matching;
    return matching;
  }

  /**
   * Refreshes the metadata of the topics if it is old. Nobody has to wait for that: `done` is called at the end, even
   * after an error.
   */
  renew(cluster: Cluster, done: () => void = () => {}): void {
    const { pattern } = this;
    if (this.#isRenewing || !(pattern === undefined ? cluster.isOld : cluster.isListOld)) return;
    this.#isRenewing = true;
    const deadline = new Deadline(cluster.world.clock, renewalMsMax);
    const renewing = pattern === undefined ? cluster.refresh(deadline) : this.now(cluster, deadline);
    void Promise.allSettled([renewing]).then(() => {
      this.#isRenewing = false;
      done();
    });
  }

  /** Here a pattern must match the whole name, while a RegExp usually matches parts of a string. */
  #explain(pattern: RegExp, names: readonly string[]): void {
    if (this.#explained === pattern) return;
    const part = new RegExp(pattern.source, flagsOf(pattern));
    const near = names.filter((name) => part.test(name));
    if (near.length === 0) return;
    this.#explained = pattern;
    this.#logger.warn(
      `No topic matches ${pattern}, which must match the whole name. ${widened(pattern, near)} would match`,
      {
        topics: near.slice(0, namesShownMax).join(", "),
        count: near.length,
      },
    );
  }
}

function refusalOf({ errors }: ClusterMetadata, name: string): KafkaError | undefined {
  const code = errors.get(name);
  const refusal = code === undefined ? undefined : KafkaError.ofCode(code, `topic ${name}`, null, "READ");
  return refusal === undefined || isRetriablePartitionError(refusal) ? undefined : refusal;
}

function isPattern(topics: TopicsOption): topics is RegExp {
  return typeof topics === "object" && "source" in topics;
}

/** Removes `g` and `y`, which only affect repeated searches. */
function flagsOf({ flags }: RegExp): string {
  return flags.replace(/[gy]/g, "");
}

/** Returns a pattern that matches only whole names, as in Java's consumer. */
function wholeName(pattern: RegExp): RegExp {
  return new RegExp(`^(?:${pattern.source})$`, flagsOf(pattern));
}

/** Adds `.*` before or after the pattern, or both, so that it matches the whole names. */
function widened(pattern: RegExp, names: readonly string[]): RegExp {
  const source = pattern.source.includes("|") ? `(?:${pattern.source})` : pattern.source;
  const wider = [`${source}.*`, `.*${source}`].map((each) => new RegExp(each, flagsOf(pattern)));
  return (
    wider.find((each) => names.every((name) => wholeName(each).test(name))) ??
    new RegExp(`.*${source}.*`, flagsOf(pattern))
  );
}

/**
 * Converts the pattern to the brokers' syntax (RE2), with the flags at the start. Of JavaScript's flags only `i`
 * matters for topic names.
 */
export function toRe2Pattern({ source, flags }: RegExp): string {
  return flags.includes("i") ? `(?i)${source}` : source;
}
