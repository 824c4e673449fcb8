/** When a leader writes a marker for the verdicts of the coordinators. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { HangingTransactions, type HangingTransactionsOptions } from "./hanging-transactions.ts";
import type { MarkerWithCoordinatorEpoch } from "./marker-appender.ts";
import type { TransactionVerdict } from "./transaction-lookup.ts";

function createLeader() {
  const open = { producerId: 7, producerEpoch: 4, coordinatorEpoch: 2, currentTxnStartOffset: 5 };
  const offsets = { lastStableOffset: 5, highWatermark: 9, logEndOffset: 9 };
  const log = { ...offsets, config: { isBeingRestored: false }, openTransactions: [open] };
  const partition = { topic: "t", topicId: "id", index: 0, leaderEpoch: 0, isLeader: true, log };
  return { partition, coordinatorEpochs: "0" };
}

type Leader = ReturnType<typeof createLeader>;

/** Each lookup takes the next verdict, and calls `meanwhile` before it responds. */
async function markersAfter(
  verdicts: TransactionVerdict[],
  meanwhile: (leader: Leader) => void = () => {},
  leader: Leader = createLeader(),
): Promise<MarkerWithCoordinatorEpoch[]> {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("broker");
  const written: MarkerWithCoordinatorEpoch[] = [];
  const lookup = {
    get coordinatorEpochs(): string {
      return leader.coordinatorEpochs;
    },
    async verdicts(): Promise<TransactionVerdict[]> {
      meanwhile(leader);
      return [verdicts.shift() ?? "pending"];
    },
  };
  const append = async (marker: MarkerWithCoordinatorEpoch): Promise<number> => {
    written.push(marker);
    return errorCode.NONE;
  };
  const hanging = new HangingTransactions(world, {
    configuration: { current: { boolean: () => true } },
    partitions: { all: () => [leader.partition], get: () => leader.partition },
    transactions: { lookup, markers: { append } },
  } as unknown as HangingTransactionsOptions);
  await simulation.settle(sleep(world.clock, 120_000), { eventsMax: 1000 });
  hanging.close();
  return written;
}

test("two equal verdicts end a transaction, but not records that were appended during the second lookup", async () => {
  const markers = await markersAfter(["unknown", "unknown"], ({ partition }) => partition.log.logEndOffset++);
  assert.deepEqual(
    markers.map(({ isCommit, producerEpoch, endsTransactionBelow }) => [isCommit, producerEpoch, endsTransactionBelow]),
    [[false, 5, 10]],
  );
});

test("a transaction stays if no two consecutive verdicts are equal", async () => {
  assert.deepEqual(await markersAfter(["unknown", "pending", "unknown", "committed", "pending"]), []);
});

const changes: readonly (readonly [condition: string, change: (leader: Leader) => void])[] = [
  ["a coordinator changes", (leader) => (leader.coordinatorEpochs += "1")],
  ["the partition gets a new leader epoch", ({ partition }) => partition.leaderEpoch++],
];

for (const [condition, change] of changes)
  test(`a transaction stays if ${condition} during the second lookup`, async () => {
    const verdicts: TransactionVerdict[] = ["unknown", "unknown"];
    assert.deepEqual(await markersAfter(verdicts, (leader) => verdicts.length === 1 && change(leader)), []);
  });

test("a transaction stays in a standby topic, and in one that is being restored", async () => {
  const leader = createLeader();
  leader.partition.log.config.isBeingRestored = true;
  assert.deepEqual(await markersAfter(["unknown", "unknown"], undefined, leader), []);
});
