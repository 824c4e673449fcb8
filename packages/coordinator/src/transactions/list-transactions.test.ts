/** ListTransactions filters by state, producer, duration and transactional id. */
import assert from "node:assert";
import { test } from "node:test";
import type { ListTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import { compileTransactionFilter, unknownStateFilters } from "./list-transactions.ts";
import { toPartitionSet } from "./partition-set.ts";
import { newTransaction, withAddedPartitions } from "./transaction.ts";

const everything = { stateFilters: [], producerIdFilters: [], durationFilter: -1, transactionalIdPattern: null };
const idle = newTransaction("idle-1", 1);
const partitions = toPartitionSet([{ name: "t", partitions: [0] }]);
const open = withAddedPartitions(newTransaction("open-1", 2), partitions, { version: 2, nowMs: 1000 });

async function listed(request: Partial<ListTransactionsRequest>, nowMs = 2000): Promise<string[]> {
  const filter = await compileTransactionFilter({ ...everything, ...request });
  assert(filter !== undefined);
  return [idle, open].filter((each) => filter.matches(each, nowMs)).map(({ transactionalId }) => transactionalId);
}

test("ListTransactions filters by state, producer id, duration and pattern, alone and combined", async () => {
  assert.deepEqual(await listed({}), ["idle-1", "open-1"]);
  assert.deepEqual(await listed({ stateFilters: ["Ongoing"] }), ["open-1"]);
  assert.deepEqual(await listed({ stateFilters: ["NoSuchState"] }), []);
  assert.deepEqual(await listed({ producerIdFilters: [1, 7] }), ["idle-1"]);
  assert.deepEqual(await listed({ durationFilter: 1000 }), ["idle-1"]);
  assert.deepEqual(await listed({ durationFilter: 999 }), ["idle-1", "open-1"]);
  assert.deepEqual(await listed({ transactionalIdPattern: "open-[0-9]" }), ["open-1"]);
  assert.deepEqual(await listed({ transactionalIdPattern: "open" }), [], "the whole id has to match");
  assert.deepEqual(await listed({ transactionalIdPattern: "" }), ["idle-1", "open-1"]);
  assert.deepEqual(await listed({ stateFilters: ["Ongoing"], producerIdFilters: [1] }), []);
});

test("ListTransactions reports unknown states and an invalid pattern", async () => {
  assert.deepEqual(unknownStateFilters({ ...everything, stateFilters: ["Dead", "ongoing", "x"] }), ["ongoing", "x"]);
  assert.equal(await compileTransactionFilter({ ...everything, transactionalIdPattern: "(" }), undefined);
});
