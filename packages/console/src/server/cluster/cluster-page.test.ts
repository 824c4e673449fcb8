/** The operations of the cluster page, with a real node: their figures match those of the client. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { abortTransaction } from "../operations/cluster/abort-transaction.ts";
import { describeDirectories } from "../operations/cluster/describe-directories.ts";
import { describeQuorum } from "../operations/cluster/describe-quorum.ts";
import { describeReplicas } from "../operations/cluster/describe-replicas.ts";
import { findHangingTransactions } from "../operations/cluster/find-hanging-transactions.ts";
import { listOpenTransactions } from "../operations/cluster/list-open-transactions.ts";
import { listReassignments } from "../operations/cluster/list-reassignments.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import {
  hangingProducerId,
  leaveTransactionOpen,
  noTransactionVerificationConfig,
} from "../testing/forgotten-transaction.ts";

const hourMs = 3_600_000;
let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { orders: 2, hung: 1 }, properties: noTransactionVerificationConfig });
});

after(() => running?.[Symbol.asyncDispose]());

test("the cluster page describes a single node with its controller, replicas and log directories", async () => {
  const { context, node } = running;
  const { leaderId, replicas } = await describeQuorum.handle(context, {});
  assert.equal(leaderId, 1);
  assert.deepEqual(
    replicas.map(({ id, role, lag }) => ({ id, role, lag })),
    [{ id: 1, role: "leader", lag: 0 }],
  );
  const [orders, ...others] = await describeReplicas.handle(context, { topics: ["orders", "gone"] });
  assert.deepEqual(others, []);
  assert.deepEqual(orders?.partitions[1], { partition: 1, leader: 1, replicas: [1], inSyncReplicas: [1] });
  const { directories, missing } = await describeDirectories.handle(context, {});
  assert.deepEqual(missing, []);
  assert.deepEqual(
    directories.map(({ node, path }) => ({ node, path })),
    [{ node: 1, path: node.directory }],
  );
  assert((directories[0]?.volume?.totalBytes ?? 0) > (directories[0]?.volume?.usableBytes ?? 0));
  assert.deepEqual(await listReassignments.handle(context, {}), []);
});

test("the cluster page lists an open transaction until the transaction ends", async () => {
  const { context } = running;
  const producer = context.kafka.producer({ transactionalId: "billing" });
  await producer.transaction(async (transaction) => {
    await transaction.send("orders", { value: "paid", partition: 1 });
    const { open, transactions } = await listOpenTransactions.handle(context, {});
    assert.equal(open, 1);
    const [billing] = transactions;
    assert.deepEqual([billing?.transactionalId, billing?.state], ["billing", "Ongoing"]);
    assert.deepEqual(billing?.partitions, [{ topic: "orders", partition: 1 }]);
  });
  await producer.close();
  assert.deepEqual((await listOpenTransactions.handle(context, {})).transactions, []);
});

test("the cluster page finds and aborts a hanging transaction, but not a healthy transaction", async () => {
  const { context, node } = running;
  await leaveTransactionOpen(node.port, "hung", Date.now() - hourMs);
  const { hanging, missing } = await findHangingTransactions.handle(context, {});
  assert.deepEqual(missing, []);
  const target = { topic: "hung", partition: 0, startOffset: 0 };
  assert.deepEqual(
    hanging.map(({ topic, partition, startOffset, producerId }) => ({ topic, partition, startOffset, producerId })),
    [{ ...target, producerId: hangingProducerId }],
  );
  assert.deepEqual(await abortTransaction.handle(context, target), []);
  assert.deepEqual((await findHangingTransactions.handle(context, {})).hanging, []);
  assert.match((await abortTransaction.handle(context, target))[0]?.message ?? "", /any more/);

  const producer = context.kafka.producer({ transactionalId: "slow" });
  await producer.transaction(async (transaction) => {
    const { offset } = await transaction.send("hung", { value: "in order", partition: 0, timestamp: 0 });
    assert.deepEqual((await findHangingTransactions.handle(context, {})).hanging, []);
    const refused = await abortTransaction.handle(context, { ...target, startOffset: Number(offset) });
    assert.match(refused[0]?.message ?? "", /is not hanging/);
  });
  await producer.close();
});
