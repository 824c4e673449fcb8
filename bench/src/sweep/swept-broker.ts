/** A broker of the sweep. It keeps running between its turns, so that it stays warm. */
import type { BrokerName } from "../broker-names.ts";
import type { PageCacheBallast } from "../page-cache-ballast.ts";
import type { Load } from "../prepared/loads.ts";
import { geometricMean } from "../report.ts";
import { LoadedBroker } from "../steady/loaded-broker.ts";
import { warmUp } from "../warm-up.ts";
import type { Figures } from "./summary.ts";

/** Over all loads. The JVM's compilers need longer than V8's. */
const warmUpStepMs = { samsa: 3000, "apache-kafka": 12_000 };

export class SweptBroker implements AsyncDisposable {
  readonly name: BrokerName;
  readonly #warmUpLoads: readonly Load[];
  readonly #ballast: PageCacheBallast;
  #node: LoadedBroker | undefined;

  constructor(name: BrokerName, warmUpLoads: readonly Load[], ballast: PageCacheBallast) {
    this.name = name;
    this.#warmUpLoads = warmUpLoads;
    this.#ballast = ballast;
  }

  /** Starts the broker and warms it up, unless it is running. */
  async start(): Promise<LoadedBroker> {
    if (this.#node !== undefined) return this.#node;
    const node = await LoadedBroker.startByName(this.name, {
      "log.segment.delete.delay.ms": "100",
      ...(this.name === "samsa" && { "samsa.cores": "auto" }),
    });
    this.#node = node;
    const loads = this.#warmUpLoads;
    await warmUp(this.name, async () => {
      const figures = await node.measureAtFullSpeed(
        loads,
        warmUpStepMs[node.broker.kind] / loads.length,
        this.#ballast,
      );
      return geometricMean(figures.map(({ cpu }) => cpu));
    });
    return node;
  }

  /** After a failure, the next call gets a new broker. */
  async measure(loads: readonly Load[], durationMs: number): Promise<Figures[]> {
    try {
      return await (await this.start()).measureAtFullSpeed(loads, durationMs, this.#ballast);
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const node = this.#node;
    this.#node = undefined;
    await node?.[Symbol.asyncDispose]();
  }
}
