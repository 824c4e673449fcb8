/** A consumer on its own host that follows the commands in a log, and has the resulting value V. */
import { type Kafka, text } from "@samsa/client";
import type { SimulationEnvironment } from "./stage.ts";
import { applyArithmeticCommand } from "./value-commands.ts";

export interface ArithmeticConsumerOptions {
  readonly host: string;
  readonly topic: string;
  /** The first offset to read; 0 by default. */
  readonly from?: number;
  /** The initial value; 0 by default. */
  readonly value?: number;
  /** Virtual time for each entry, so that the user can watch. */
  readonly entryMs?: number;
  readonly follow?: (value: number, command: string) => number;
}

export class ArithmeticConsumer {
  /** The initial value, and the value after each entry. */
  readonly values: number[];
  readonly #from: number;
  readonly #kafka: Kafka;
  #waiting: { readonly end: number; readonly resolve: () => void }[] = [];

  constructor(stage: SimulationEnvironment, options: ArithmeticConsumerOptions) {
    this.#from = options.from ?? 0;
    this.values = [options.value ?? 0];
    this.#kafka = stage.client(options.host);
    void this.#read(stage, options);
  }

  get value(): number {
    return this.values.at(-1) ?? 0;
  }

  /** The next offset to read. */
  get next(): number {
    return this.#from + this.values.length - 1;
  }

  /** Resolves when all entries before `end` have been read. */
  hasRead(end: number): Promise<void> {
    if (this.next >= end) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push({ end, resolve }));
  }

  close(): Promise<void> {
    return this.#kafka.close();
  }

  async #read(stage: SimulationEnvironment, options: ArithmeticConsumerOptions): Promise<void> {
    const { topic, entryMs = 0, follow: obey = applyArithmeticCommand } = options;
    const partitions = [{ topic, partition: 0, offset: this.#from }];
    for await (const { value } of this.#kafka.consumer({ partitions, value: text })) {
      if (entryMs > 0) await stage.sleep(entryMs);
      this.values.push(obey(this.value, value));
      const [ready, waiting] = [this.#waiting.filter(({ end }) => end <= this.next), this.#waiting];
      this.#waiting = waiting.filter((each) => !ready.includes(each));
      for (const { resolve } of ready) resolve();
    }
  }
}
