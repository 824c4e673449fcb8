/** All replicas of a partition have the same records at the same offsets. */
import assert from "node:assert";

export interface ReplicaContent {
  readonly nodeId: number;
  /** `partition@offset` → value, as a consumer reads them. */
  readonly records: ReadonlyMap<string, string>;
}

export function replicasAgree([first, ...others]: readonly ReplicaContent[]): void {
  for (const { nodeId, records } of others) {
    for (const [key, value] of records)
      assert.equal(value, first?.records.get(key), `replicas agree: ${key} on node ${nodeId} and ${first?.nodeId}`);
    assert.equal(records.size, first?.records.size, `replicas agree: node ${nodeId} and ${first?.nodeId}`);
  }
}
