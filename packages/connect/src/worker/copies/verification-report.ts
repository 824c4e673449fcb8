/** The result of a verification, as the REST API returns it. */

export interface CopyResult {
  readonly table: string;
  readonly topic: string;
  /** The name of a sink, or `tables` for an Iceberg table. Empty if the result applies to all copies. */
  readonly copy: string;
  /** A copy is `skipped` if it cannot be compared, and `failed` after an error. */
  readonly state: "equal" | "different" | "repaired" | "skipped" | "failed";
  readonly reason?: string;
  /** Of the source. */
  readonly rows?: number;
  readonly differences?: readonly {
    readonly kind: "missing" | "changed" | "extra";
    /** The values of the key as the copy has them. Without a key, those of the row. */
    readonly key: readonly string[];
  }[];
  /** There can be more differences than those listed. */
  readonly has_more?: boolean;
  /** Rows that could not be compared, because they have changed during each attempt. */
  readonly changing?: number;
}

export interface VerificationReport {
  readonly id: string;
  readonly is_done: boolean;
  /** What it does at the moment. */
  readonly activity: string;
  /** Read from the source so far. */
  readonly rows: number;
  /** Empty until it is done. */
  readonly results: readonly CopyResult[];
  /** Why it has ended early. */
  readonly error?: string;
}
