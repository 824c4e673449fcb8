/**
 * The rows of the comparison: the metric, its required limit and its target (ratios are Samsa's result divided by
 * Apache Kafka's of the same round).
 */

interface Bound {
  readonly needed: number;
  readonly aim: number;
}

export interface BenchmarkRow {
  readonly work: string;
  readonly unit: string;
  /** The limit for the ratio to Kafka. Lower is better, except for throughput. */
  readonly ratio?: Bound;
  /** The limit for Samsa's own result. */
  readonly own?: Bound;
  readonly higherIsBetter?: boolean;
  /** Describes the machine during the broker's turn; it is not compared. */
  readonly isOfMachine?: boolean;
}
