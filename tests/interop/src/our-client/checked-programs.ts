/**
 * A writer and a reader with Samsa's client that run continuously, and their results. At the end every
 * acknowledged record must be in the log once, in order, at the reported offset, and committed records must not be
 * delivered again.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type Kafka, type KafkaOptions, text } from "@samsa/client";
import { RestartedProgram } from "./restarted-program.ts";

interface Position {
  readonly partition: number;
  readonly offset: number;
}

export interface CheckedProgramsOptions {
  readonly brokers: string;
  readonly topic: string;
  readonly partitions: number;
  readonly requestTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** How the programs authenticate, if the brokers require it. */
  readonly security?: Pick<KafkaOptions, "tls" | "sasl">;
}

export class CheckedPrograms {
  readonly #topic: string;
  readonly #partitions: number;
  /** Value → partition and offset of the acknowledged record. */
  readonly #sent = new Map<string, Position>();
  /** The offsets that the reader has received, by partition. */
  readonly #taken: readonly Set<number>[];
  readonly #doneOffsets: number[];
  readonly #cameAgain: string[] = [];
  readonly writer: RestartedProgram;
  readonly reader: RestartedProgram;

  constructor(options: CheckedProgramsOptions) {
    const { brokers, topic, partitions, requestTimeoutMs, sessionTimeoutMs, security = {} } = options;
    this.#topic = topic;
    this.#partitions = partitions;
    this.#taken = Array.from({ length: partitions }, () => new Set<number>());
    this.#doneOffsets = Array.from({ length: partitions }, () => 0);
    // An environment variable, because other users can see a process's arguments.
    const env = { SAMSA_CLIENT_SECURITY: JSON.stringify(security) };
    const common = [brokers, topic, String(partitions), String(requestTimeoutMs)];
    this.writer = new RestartedProgram(
      join(import.meta.dirname, "samsa-writer.ts"),
      (life) => [...common, String(life)],
      ([what, value = "", partition, offset]) => {
        if (what === "sent") this.#sent.set(value, { partition: Number(partition), offset: Number(offset) });
      },
      env,
    );
    this.reader = new RestartedProgram(
      join(import.meta.dirname, "samsa-reader.ts"),
      () => [brokers, "readers", topic, String(requestTimeoutMs), String(sessionTimeoutMs)],
      ([what, partition, offset]) => this.#read(what, Number(partition), Number(offset)),
      env,
    );
  }

  #read(what: string | undefined, partition: number, offset: number): void {
    const doneOffset = this.#doneOffsets[partition] ?? 0;
    if (what === "committed") this.#doneOffsets[partition] = offset + 1;
    if (what !== "took") return;
    this.#taken[partition]?.add(offset);
    if (offset < doneOffset) this.#cameAgain.push(`${partition}: ${offset} after ${doneOffset} was committed`);
  }

  get #takenCount(): number {
    return this.#taken.reduce((sum, { size }) => sum + size, 0);
  }

  /** Waits until both programs make progress again. */
  async goOn(): Promise<void> {
    const [sentBefore, takenBefore] = [this.#sent.size, this.#takenCount];
    await this.writer.until("records are acknowledged", () => this.#sent.size > sentBefore);
    await this.reader.until("records are taken", () => this.#takenCount > takenBefore);
    assert.equal(this.#cameAgain.length, 0, this.#cameAgain.slice(0, 10).join("\n"));
  }

  /** Stops both programs and compares the log with their output. Returns a summary. */
  async endAndCompare(kafka: Kafka): Promise<string> {
    await this.writer.end();
    const total = await this.#compare(kafka);
    await this.reader.until("every record is taken", () => this.#takenCount === total);
    await this.reader.end();
    return `${total} records, ${this.#sent.size} of them acknowledged`;
  }

  /**
   * Checks that every acknowledged record is in the log once, and every other one at most once: a writer can be killed
   * before it gets the response. Returns the number of records.
   */
  async #compare(kafka: Kafka): Promise<number> {
    const topic = this.#topic;
    const all = Array.from({ length: this.#partitions }, (_, partition) => ({ topic, partition }));
    const ends = await kafka.admin().records.offsets(all, "latest");
    const total = ends.reduce((sum, end) => sum + (end.error === undefined ? end.offset : 0), 0);
    const last = new Map<string, number>();
    const missing = new Set(this.#sent.keys());
    let count = 0;
    for await (const { value, partition, offset } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
      const sent = this.#sent.get(value) ?? { partition, offset };
      assert.equal(sent.partition, partition, value);
      assert(sent.offset === offset || sent.offset === -1, `${value} is at ${offset}, not at ${sent.offset}`);
      const [writer, number] = value.split(".");
      const before = last.get(`${writer} ${partition}`) ?? -1;
      assert(Number(number) > before, `${value} after ${before}`);
      last.set(`${writer} ${partition}`, Number(number));
      missing.delete(value);
      if (++count === total) break;
    }
    const lost = Array.from(missing, (value) => ({ value, ...this.#sent.get(value) }));
    assert.deepEqual(lost, [], "what was acknowledged is there");
    return total;
  }

  async kill(): Promise<void> {
    await Promise.all([this.writer.kill(), this.reader.kill()]);
  }
}
