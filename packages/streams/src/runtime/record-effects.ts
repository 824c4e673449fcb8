/** Notes on each record what it has done so far. A failure does not undo that, so its dead letter must tell. */
import { findDownstreamSteps, storesOf } from "../graph/downstream-stores.ts";
import { parentStepNames, type Topology, type TopologyStep } from "../graph/topology.ts";
import type { RecordEffect, TopicRecord } from "../records/topic-record.ts";

const aggregations: ReadonlySet<string | undefined> = new Set(["count", "reduce", "aggregate"]);

export class RecordEffects {
  readonly #topology: Topology;
  readonly #task: { readonly record: TopicRecord | undefined };

  constructor(topology: Topology, task: { readonly record: TopicRecord | undefined }) {
    this.#topology = topology;
    this.#task = task;
  }

  /** Returns the function to call after each change of the store. */
  ofStore(store: string): () => void {
    return this.#noting(this.#topology.steps.filter((step) => storesOf(step).includes(store)));
  }

  /** Returns the function to call after each result. A repartition topic can lead to an aggregate. */
  ofSink(sink: string): () => void {
    const { regroupSteps, steps, repartitionTopics } = this.#topology;
    // A regrouped table subtracts a row before it adds it again.
    const others = steps.filter((step) => !parentStepNames(step).some((name) => regroupSteps.has(name)));
    return this.#noting(findDownstreamSteps({ steps: others, repartitionTopics }, sink));
  }

  #noting(reached: readonly TopologyStep[]): () => void {
    const { calls } = this.#topology.labels;
    const effect: RecordEffect = reached.some(({ name }) => aggregations.has(calls.get(name)?.method))
      ? "counted"
      : "written";
    return () => {
      const { record } = this.#task;
      if (record !== undefined && record.effect !== "counted") record.effect = effect;
    };
  }
}
