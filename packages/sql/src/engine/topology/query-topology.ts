/** What a persistent query is built into: its streams topology, and how the rows of its result are looked up. */
import type { Builder, ValueAndTimestamp, View } from "@samsa/streams";
import type { Row } from "../../common/values/sql-value.ts";
import type { MaterializedStore, SerializedKey } from "../records/flow.ts";
import type { PartitionSample } from "../records/partition-samples.ts";

export interface QueryTopology {
  readonly builder: Builder;
  /** Where the rows of the resulting table can be looked up. */
  readonly rows: MaterializedRows | undefined;
  /**
   * The topics whose keys a join expects in the partition of their hash. The query's start sets their partition counts.
   */
  readonly hashedTopics: Map<string, number | undefined>;
  /** Where a stream begins in a topic that is read whole for a table. The query removes a topic that was recreated. */
  readonly firstOffsets: Map<string, readonly number[]>;
  /**
   * Samples of keys by topic, which show whether topics that are joined without repartitioning are partitioned alike.
   */
  readonly partitionSamples: ReadonlyMap<string, PartitionSample>;
}

/** The stored rows of a query's table, with the same layout as rows that are decoded from its topic. */
export interface MaterializedRows extends Omit<MaterializedStore, "rowOf"> {
  readonly view: View<SerializedKey, Row>;
  /** Returns null if there is no such row. */
  readonly rowOf: (key: SerializedKey, stored: ValueAndTimestamp<Row>) => Row | null;
  /**
   * Serializes the values of the key columns; returns null if no row can have that key. Undefined if rows cannot be
   * looked up by key.
   */
  readonly keyOf: ((values: Row) => Uint8Array | null) | undefined;
}

/** A view repartitions all its input, so it has no expectations about the partitions of its topics. */
export function viewTopologyOf(builder: Builder, rows?: MaterializedRows): QueryTopology {
  return { builder, rows, hashedTopics: new Map(), firstOffsets: new Map(), partitionSamples: new Map() };
}
