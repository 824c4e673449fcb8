/** Offsets as Debezium 3.7.1 wrote them, and ours. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  furthestLsnOf,
  type PostgresSourcePosition,
  rewindPosition,
  sourceOffsetToWalPosition,
  walPositionToSourceOffset,
} from "./position.ts";

test("a WAL position round-trips through its source offset", () => {
  const positions: PostgresSourcePosition[] = [
    { lsn: 26394264n, partial: undefined, unfinished: [] },
    { lsn: 26394264n, partial: { commitLsn: 26400000n, changes: 7 }, unfinished: ["shop.items"] },
    { lsn: 26394264n, partial: undefined, unfinished: ["shop.items"], outdatedColumns: { "shop.items": ["note"] } },
    { lsn: 26394264n, partial: undefined, unfinished: [], ahead: { heldTableId: 9, commitLsn: 26400000n, changes: 2 } },
  ];
  for (const position of positions)
    assert.deepEqual(sourceOffsetToWalPosition(walPositionToSourceOffset(position)), position);
});

test("the PostgreSQL source resumes from an offset stored by Debezium", () => {
  const fields = { lsn: 26412112, lsn_proc: 26412112, lsn_commit: 26409744, lsn_events_processed: 1, txId: 742 };
  assert.deepEqual(sourceOffsetToWalPosition(fields), {
    lsn: 26409744n,
    partial: { lsn: 26412112n, changesAtLsn: 1 },
    unfinished: [],
  });
  const snapshot = { lsn: 26394264, snapshot: "INITIAL", last_snapshot_record: true };
  assert.equal(sourceOffsetToWalPosition({ ...snapshot, snapshot_completed: true })?.lsn, 26394264n);
  assert.equal(sourceOffsetToWalPosition({ ...snapshot, snapshot_completed: false }), undefined);
});

test("a position that is rewound to a fork keeps what is before it, and skips nothing behind it", () => {
  const at = (rest: Partial<PostgresSourcePosition>): PostgresSourcePosition => ({
    lsn: 50n,
    partial: undefined,
    unfinished: ["shop.items"],
    ...rest,
  });
  const ahead = (commitLsn: bigint, changes: number) => ({ heldTableId: 9, commitLsn, changes });
  const before = [
    at({ lsn: 100n }),
    at({ partial: { commitLsn: 99n, changes: 7 }, ahead: ahead(100n, 0) }),
    at({ partial: { lsn: 100n, changesAtLsn: 1 } }),
  ];
  for (const position of before) {
    assert(furthestLsnOf(position) <= 100n);
    assert.deepEqual(rewindPosition(position, 100n), position);
  }
  const behind = [
    [at({ lsn: 101n }), at({ lsn: 100n })],
    [at({ partial: { commitLsn: 100n, changes: 7 } }), at({})],
    [at({ partial: { commitLsn: 100n, changes: 0 } }), at({})],
    [at({ partial: { lsn: 101n, changesAtLsn: 1 } }), at({})],
    [at({ ahead: ahead(100n, 2) }), at({ ahead: ahead(100n, 0) })],
  ] as const;
  for (const [position, rewound] of behind) {
    assert.equal(furthestLsnOf(position), 101n);
    assert.deepEqual(rewindPosition(position, 100n), rewound);
  }
});
