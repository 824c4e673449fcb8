/**
 * A retried batch may only be refused as out of order if the log shows that it was there. The ledger of compacted
 * partitions must see the difference, which occurs in the kill loop only once in some hundred kills.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KeyedLedger } from "./keyed-ledger.ts";
import { LedgerError } from "./ledger.ts";
import { recordId } from "./records.ts";

const producer = 3;
const other = 4;
const producerId = 1003;
const otherId = 1004;
const repeated = { producer, first: 474, count: 5 };
const later = { producer, first: 479, count: 2 };

function ledgerWithTwoPending(): KeyedLedger {
  const ledger = new KeyedLedger("keyed-0");
  ledger.addProducer(producer, { producerId });
  ledger.addProducer(other, { producerId: otherId });
  ledger.sent(repeated);
  ledger.sent(later);
  ledger.sent({ producer: other, first: 0, count: 900 });
  return ledger;
}

test("the crash test's checker allows OUT_OF_ORDER_SEQUENCE_NUMBER for a retry if a later batch exists", () => {
  const ledger = ledgerWithTwoPending();
  ledger.walkedHead(producerId, 480, []);
  ledger.walked([], 0);
  ledger.refusedAsRepeated(repeated);
});

test("the crash test's checker rejects OUT_OF_ORDER_SEQUENCE_NUMBER for a retry of a batch not known to be written", () => {
  const ledger = ledgerWithTwoPending();
  ledger.walkedHead(otherId, 899, []);
  ledger.walked([], 0);
  assert.throws(() => ledger.refusedAsRepeated(repeated), LedgerError);
});

test("the crash test's checker rejects OUT_OF_ORDER_SEQUENCE_NUMBER for a retry of a producer's last batch", () => {
  const ledger = ledgerWithTwoPending();
  ledger.walkedHead(producerId, 478, []);
  ledger.walked([], 0);
  assert.throws(() => ledger.refusedAsRepeated(repeated), LedgerError);
});

test("the crash test's checker detects a batch with an unsent sequence, an unknown producer or mismatched records", () => {
  const ledger = ledgerWithTwoPending();
  assert.throws(() => ledger.walkedHead(producerId, 481, []), LedgerError);
  assert.throws(() => ledger.walkedHead(1005, 0, []), LedgerError);
  assert.throws(() => ledger.walkedHead(producerId, 475, [recordId(producer, 476)]), LedgerError);
  assert.throws(() => ledger.walkedHead(producerId, 475, [recordId(other, 475)]), LedgerError);
  ledger.walkedHead(producerId, 475, [recordId(producer, 474), recordId(producer, 475)]);
});
