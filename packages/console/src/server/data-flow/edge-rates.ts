/** Derives the rate of each edge from the growth of its counter during the last minute. */

const windowMs = 60_000;
/** The distance of the samples that are kept, which bounds their number. */
const sampleMs = 5000;

interface Sample {
  readonly atMs: number;
  readonly counters: ReadonlyMap<string, number>;
}

export class DataFlowRateTracker {
  #samples: Sample[] = [];

  /** Returns the rates per second. A counter has none if it is new, or if it was reset. */
  add(atMs: number, counters: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
    this.#samples = this.#samples.filter((sample) => sample.atMs >= atMs - windowMs && sample.atMs < atMs);
    const rates = new Map<string, number>();
    for (const [edge, count] of counters) {
      const oldest = this.#samples.find((sample) => (sample.counters.get(edge) ?? Number.POSITIVE_INFINITY) <= count);
      const before = oldest?.counters.get(edge);
      if (oldest !== undefined && before !== undefined)
        rates.set(edge, ((count - before) * 1000) / (atMs - oldest.atMs));
    }
    if (atMs - (this.#samples.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= sampleMs)
      this.#samples.push({ atMs, counters });
    return rates;
  }
}
