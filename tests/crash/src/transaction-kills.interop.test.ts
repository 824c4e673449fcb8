/**
 * `kill -9` while a coordinator ends transactions over several partitions. Acknowledged results hold, each transaction
 * is in all of its partitions or in none, and none stays open. Producers restart after each kill, as clients do.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { testSeed } from "@samsa/env/seeds";
import { createTopics } from "@samsa/interop-tests/admin";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { TransactionalProducer } from "@samsa/interop-tests/raw-transactions";
import { removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { batchesOf, fetch } from "./calls.ts";
import { createRandom, type Random } from "./random.ts";

const kills = 12;
const producers = 6;
/** The minimum number of acknowledged transactions between two kills. */
const transactionsMin = 50;
const topic = "moves";
const partitions = [0, 1, 2];
const fetchBytes = 4 << 20;

/**
 * Whether each transaction was committed, by its name, which is also the content of its records; only those whose end
 * was acknowledged.
 */
type Outcomes = Map<string, boolean>;

/**
 * Runs transactions one after the other until `isOver`; after a kill another producer with the same transactional id
 * continues.
 */
async function transact(bootstrap: string, id: number, outcomes: Outcomes, random: Random, isOver: () => boolean) {
  for (let next = 0; !isOver();) {
    const connection = await openRawConnection(bootstrap).catch(() => undefined);
    const isGone = { current: connection === undefined };
    void connection?.closed.then(() => {
      isGone.current = true;
    });
    try {
      if (connection === undefined) continue;
      const producer = new TransactionalProducer(connection, `mover-${id}`);
      await producer.begin();
      while (!isOver()) {
        const name = `${id}/${next++}`;
        const isCommit = random.chance(0.7);
        for (const partition of partitions) await producer.send(topic, partition, [name]);
        await producer.end(isCommit);
        outcomes.set(name, isCommit);
      }
    } catch (error) {
      if (!isGone.current) throw error;
    } finally {
      connection?.close();
      if (isGone.current) await sleep(20);
    }
  }
}

/** Returns the records that a read_committed consumer gets, once no transaction is open. */
async function committed(connection: RawConnection, partition: number): Promise<string[]> {
  const names: string[] = [];
  for (let offset = 0; ;) {
    const response = await fetch(connection, { topic, partition }, offset, fetchBytes, { readCommitted: true });
    if (offset === response.highWatermark) return names;
    const aborted = response.aborted.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
    for (const { baseOffset, lastOffset, producerId, marker, records } of batchesOf(response.records)) {
      const own = aborted.findIndex((each) => each.producerId === producerId && each.firstOffset <= baseOffset);
      if (marker === undefined && own < 0) names.push(...records.map(({ value }) => `${value}`));
      // The producer's next transaction is separate.
      if (marker === "ABORT" && own >= 0) aborted.splice(own, 1);
      offset = lastOffset + 1;
    }
  }
}

test("a transaction is atomic across its partitions whenever the node is killed", {
  timeout: 600_000,
}, async (t) => {
  const seed = testSeed;
  t.diagnostic(`SAMSA_SEED=${seed}`);
  const random = createRandom(seed);
  const setup = await setUpNode({ formatBy: "samsa" });
  let broker = await startBroker("samsa", setup);
  try {
    await createTopics(setup.bootstrap, [{ name: topic, partitions: partitions.length }]);
    const outcomes: Outcomes = new Map();
    let isOver = false;
    const load = Promise.all(
      Array.from({ length: producers }, (_, id) => transact(setup.bootstrap, id, outcomes, random, () => isOver)),
    );
    for (let kill = 0; kill < kills; kill++) {
      const before = outcomes.size;
      // Waits until enough transactions are done, and then for a random moment.
      while (outcomes.size < before + transactionsMin) await Promise.race([load, sleep(5)]);
      await sleep(random.integer(50));
      await broker.kill();
      broker = await startBroker("samsa", setup);
    }
    isOver = true;
    await load;
    const connection = await openRawConnection(setup.bootstrap);
    const [first = [], ...others] = await Promise.all(partitions.map((partition) => committed(connection, partition)));
    connection.close();
    for (const other of others) assert.deepEqual(other.toSorted(), first.toSorted(), "in all partitions or in none");
    const shown = new Set(first);
    assert.equal(shown.size, first.length, "once");
    for (const [name, isCommit] of outcomes) assert.equal(shown.has(name), isCommit, name);
    t.diagnostic(`${kills} kills, ${outcomes.size} transactions answered`);
  } finally {
    await broker.kill();
    removeSetup(setup);
  }
});
