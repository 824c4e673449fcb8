/** Finds out before a record is sent whether it would count twice or not at all. */
import { type Kafka, KafkaError } from "@samsa/client";
import { type DeadLetter, Deadline } from "@samsa/client/internals";
import { fetchApplication, type RereadTimeOf, rereadTimesOf } from "@samsa/streams/admin";
import { StartError } from "../calling/start-error.ts";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { findReadingGroups } from "./reading-groups.ts";

export interface CheckOptions {
  readonly force?: true;
  readonly timeout: number;
}

/** A rebuild has read the letter's record again, so nothing is left to repair. */
export class OutdatedLetter extends StartError {}

interface Application {
  readonly topics: ReadonlySet<string>;
  readonly rereadTimeOf: RereadTimeOf;
  readonly hasWindows: boolean;
}

/** The effects with which a redrive gives a wrong result. */
const refusals: ReadonlyMap<string | undefined, string> = new Map([
  ["counted", "has aggregated its record before the failure, so it would count twice"],
  ["late", "has closed its window, so it would not count there"],
]);

export class RedriveCheck {
  readonly #terminal: Terminal;
  readonly #kafka: Kafka;
  readonly #options: CheckOptions;
  readonly #applications = new Map<string, Application>();
  /** By topic. */
  readonly #readers = new Map<string, readonly string[]>();
  readonly #warnings = new Set<string>();

  constructor(terminal: Terminal, kafka: Kafka, options: CheckOptions) {
    this.#terminal = terminal;
    this.#kafka = kafka;
    this.#options = options;
  }

  /** Rejects with `StartError` if the result would be wrong, and warns if it may be. */
  async check(topic: string, letter: DeadLetter, failedAtMs: number): Promise<void> {
    if (letter.writer === "streams") await this.#checkStream(topic, letter, failedAtMs);
    if (topic !== letter.origin.topic) return;
    const others = (await this.#readersOf(topic)).filter((group) => group !== letter.group);
    if (others.length > 0)
      this.#warn(
        `${others.join(", ")} will process these records of ${topic} twice, unless they have failed there too. --to sends them to another topic.`,
      );
  }

  async #checkStream(topic: string, { group, origin, effect }: DeadLetter, failedAtMs: number): Promise<void> {
    if (group === null)
      return this.#warn(
        "some letters do not name their streams application. Their records count twice if they failed after an aggregate, and not at all in a closed window. samsa streams rebuild corrects both.",
      );
    const application = this.#applications.get(group) ?? (await this.#readApplication(group));
    this.#applications.set(group, application);
    const isRead = topic === origin.topic || application.topics.has(topic);
    const rebuild = `samsa streams rebuild ${group}`;
    if (isRead && !this.#options.force) {
      const place = { topic: origin.topic, partition: origin.partition ?? -1, offset: origin.offset ?? -1 };
      if (failedAtMs < application.rereadTimeOf(place)) throw new OutdatedLetter(`${group} was rebuilt`);
      const refusal = refusals.get(effect);
      if (refusal !== undefined)
        throw new StartError(`${group} ${refusal}. Run ${rebuild} and discard the letter, or send it with --force`);
    }
    if (effect === "written" || effect === "counted")
      this.#warn(
        `some records have changed stores or outputs of ${group} before they failed, and will do so twice. If that harms its state, run ${rebuild}.`,
      );
    if (isRead && application.hasWindows)
      this.#warn(
        `a record whose window has closed in ${group} is late, and becomes a dead letter again. ${rebuild} counts it.`,
      );
  }

  /** A redrive needs no permission for the group. */
  async #readApplication(group: string): Promise<Application> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, this.#options.timeout);
    const [found, described] = await Promise.all([
      resultOrKafkaError(this.#kafka.admin().groups.offsets(group)),
      resultOrKafkaError(fetchApplication(this.#kafka, group, deadline)),
    ]);
    if (KafkaError.is(found))
      this.#warn(`records count twice if ${group} was rebuilt since they failed, which is unknown: ${found.message}`);
    const offsets = KafkaError.is(found) ? [] : found;
    return {
      topics: new Set(offsets.map(({ topic }) => topic)),
      rereadTimeOf: rereadTimesOf(offsets),
      hasWindows: !KafkaError.is(described) && described.windowedChangelogs.length > 0,
    };
  }

  /** The summary of the command reports it if the groups cannot be listed. */
  async #readersOf(topic: string): Promise<readonly string[]> {
    if (!this.#readers.has(topic)) {
      const found = await resultOrKafkaError(findReadingGroups(this.#kafka.admin(), [topic]));
      this.#readers.set(topic, KafkaError.is(found) ? [] : (found.get(topic) ?? []));
    }
    return this.#readers.get(topic) ?? [];
  }

  #warn(warning: string): void {
    if (!this.#warnings.has(warning)) this.#terminal.writeMessage(`Warning: ${warning}`);
    this.#warnings.add(warning);
  }
}
