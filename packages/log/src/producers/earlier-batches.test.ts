/** A producer that retries an earlier batch after a clean restart of its broker. */
import assert from "node:assert";
import { test } from "node:test";
import { buildTestBatch, TestLog } from "../test-log.ts";

for (const ageMs of [0, 7_200_000])
  test(`duplicates of a producer's last five batches are detected after a restart, with timestamps ${ageMs} ms old`, async () => {
    const test = await TestLog.open();
    const timestamp = test.world.clock.nowMs() - ageMs;
    const batch = (number: number) =>
      buildTestBatch({ values: [`${number}`], producerId: 7, producerEpoch: 0, baseSequence: number, timestamp });
    for (let number = 0; number < 8; number++) assert.equal((await test.append(batch(number))).baseOffset, number);
    await test.restart();
    for (const number of [3, 7, 5]) {
      const { error, baseOffset } = await test.append(batch(number));
      assert.deepEqual([error, baseOffset], [0, number], `batch ${number} is there already`);
    }
    assert.equal(test.log.logEndOffset, 8);
    assert.equal((await test.append(batch(8))).baseOffset, 8);
  });
