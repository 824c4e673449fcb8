/** Which records are admitted to a transaction when the coordinator responds slowly. */
import assert from "node:assert";
import { test } from "node:test";
import { toPartitionSet } from "@samsa/coordinator";
import { createSimulation } from "@samsa/env/simulated";
import { errorByCode, errorCode } from "@samsa/protocol";
import {
  type TransactionalWriteToVerify,
  TransactionVerifier,
  type VerificationErrorLookup,
} from "./transaction-verifier.ts";

const waitMsMax = 100;
const partitions = toPartitionSet([{ name: "t", partitions: [0] }]);
const producer = { transactionalId: "x", producerId: 7, producerEpoch: 0, partitions };
const newClient: TransactionalWriteToVerify = { ...producer, isAddedHere: true, knowsAbortable: true };
const oldClient: TransactionalWriteToVerify = { ...producer, isAddedHere: false, knowsAbortable: false };

/**
 * A coordinator that returns the next of `responses`, and the names of the errors that the writes got, in their order.
 * `requested` is called while a request is pending.
 */
function setUp(
  responses: unknown[],
  requested: (admission: TransactionVerifier, leader: { epoch: number }) => void = () => {},
) {
  const simulation = createSimulation({ seed: 1 });
  const leader = { epoch: 3 };
  const { clock } = simulation.world("broker");
  const next = (): Promise<never> => {
    requested(admission, leader);
    return new Promise((resolve) => clock.defer(() => resolve(responses.shift() as never)));
  };
  const admission = new TransactionVerifier({
    clock,
    coordinator: { add: next, verify: next },
    leaderEpochOf: () => leader.epoch,
    settings: () => ({ isVerified: true, waitMsMax, retryDelayMsMax: 20 }),
  });
  const reported: string[] = [];
  const write = (name: string, what: TransactionalWriteToVerify): void => {
    const notify = (admitted: VerificationErrorLookup): void =>
      void reported.push(`${name} ${errorByCode(admitted("t", 0)).name}`);
    void admission.admit(what).then(notify);
  };
  return {
    admission,
    write,
    reported: reported,
    pass: (forMs: number) => simulation.run({ forMs, eventsMax: 10_000 }),
  };
}

test("a transactional write waits while the producer's previous transaction ends, and later writes stay in order", async () => {
  const { CONCURRENT_TRANSACTIONS, NONE } = errorCode;
  const { write, reported, pass } = setUp([CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, NONE, NONE]);
  write("first", newClient);
  write("second", newClient);
  await pass(0.5);
  assert.deepEqual(reported, []);
  await pass(10);
  assert.deepEqual(reported, ["first NONE", "second NONE"]);
});

test("a transactional write waits for its producer's pending verification, and is not verified again", async () => {
  const { admission, write, reported, pass } = setUp([errorCode.NONE]);
  write("first", newClient);
  write("second", { ...newClient, isOpen: () => reported.length > 0 });
  assert.equal(admission.isAwaited(producer.producerId), true);
  await pass(1);
  assert.deepEqual(reported, ["first NONE", "second NONE"]);
  assert.equal(admission.isAwaited(producer.producerId), false);
});

test("a transactional write stops waiting for the producer's previous transaction after the configured time", async () => {
  const { write, reported, pass } = setUp(Array(100).fill(errorCode.CONCURRENT_TRANSACTIONS));
  write("first", newClient);
  await pass(waitMsMax / 2);
  assert.deepEqual(reported, []);
  await pass(waitMsMax);
  assert.deepEqual(reported, ["first CONCURRENT_TRANSACTIONS"]);
});

test("with transaction version 1, records that arrive after their transaction's end marker are rejected", async () => {
  const isIn = { errorCode: errorCode.NONE, absent: new Map() };
  const markers = [[], [producer.producerId + 1], [producer.producerId]];
  const { write, reported, pass } = setUp([isIn, isIn, isIn], (admission) => {
    for (const producerId of markers.shift() ?? []) admission.transactionEnds(producerId);
  });
  for (const name of ["undisturbed", "beside another's", "late"]) write(name, oldClient);
  await pass(1);
  assert.deepEqual(reported, ["undisturbed NONE", "beside another's NONE", "late INVALID_TXN_STATE"]);
});

test("with transaction version 1, records are rejected after an end marker that another leader wrote", async () => {
  const isIn = { errorCode: errorCode.NONE, absent: new Map() };
  const { write, reported, pass } = setUp([isIn], (_, leader) => {
    leader.epoch += 2;
  });
  write("late", oldClient);
  await pass(1);
  assert.deepEqual(reported, ["late NOT_LEADER_OR_FOLLOWER"]);
});
