/** Several replicas with faults. `SAMSA_SEEDS=500` runs that many seeds, `SAMSA_SEED=7` a single one. */

import assert from "node:assert";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { runQuorumWithRandomFaults } from "./random-faults.ts";
import { SimulatedQuorum } from "./simulated-quorum.ts";

const seeds = seedsOf(20);

test("three voters elect a leader and replicate all committed records", async () => {
  const quorum = new SimulatedQuorum({ seed: 1, voters: 3, observers: 1 });
  await quorum.start();
  await quorum.until("somebody leads", () => quorum.leader !== undefined);
  assert(quorum.append("a"));
  await quorum.until("all know", () => quorum.members.every(({ nextOffset }) => nextOffset === 2));
  assert.deepEqual(quorum.committed, ["1: control", "1: a"]);
});

test("an observer that needs several fetches knows the leader's high watermark from the first one", async () => {
  const quorum = new SimulatedQuorum({ seed: 1, voters: 1, observers: 1 });
  await quorum.start();
  await quorum.until("the epoch has begun", () => quorum.committed.length === 1);
  const observer = quorum.members[1] ?? assert.fail();
  quorum.crash(observer);
  for (let count = 0; count < 3; count++) assert(quorum.append("x".repeat(5_000_000)));
  await quorum.until("all is committed", () => quorum.committed.length === 4);
  quorum.begin(observer);
  await quorum.until("it has fetched", () => observer.client?.highWatermark !== undefined);
  assert((observer.client?.highWatermark ?? 4) < 4);
  assert.equal(observer.client?.quorumHighWatermark, 4);
});

test("a new leader describes the high watermark as unknown until it has committed a record", async () => {
  const quorum = new SimulatedQuorum({ seed: 1, voters: 3 });
  await quorum.start();
  await quorum.until("all have the first record", () => quorum.members.every(({ nextOffset }) => nextOffset === 1));
  quorum.crash(quorum.leader ?? assert.fail());
  await quorum.until("another voter leads", () => quorum.leader !== undefined);
  const described = () => quorum.leader?.client?.describeQuorum()?.highWatermark;
  assert.equal(described(), -1);
  await quorum.until("its record is committed", () => described() === 2);
});

test("another voter becomes leader immediately when the leader shuts down", async () => {
  const quorum = new SimulatedQuorum({ seed: 2, voters: 3 });
  await quorum.start();
  await quorum.until("somebody leads", () => quorum.leader !== undefined);
  const { leader } = quorum;
  assert(leader !== undefined);
  await quorum.stop(leader);
  await quorum.until("another leads", () => quorum.leader !== undefined, 1000);
});

test("Raft voters are added and removed one at a time, including the leader", async () => {
  const quorum = new SimulatedQuorum({ seed: 3, voters: 3, isDynamic: true });
  await quorum.start();
  await quorum.until("the first leads", () => quorum.leader?.id === 1);
  const [first, ...others] = quorum.members;
  for (const { id, directoryId, endpoint } of others) {
    const request = { clusterId: "cluster", timeoutMs: 1000, voterId: id, voterDirectoryId: directoryId };
    const whole = { ...request, listeners: [endpoint], ackWhenCommitted: true };
    await quorum.until("it has caught up", () => quorum.members[id - 1]?.nextOffset === first?.nextOffset);
    await quorum.pass(1000);
    const response = await quorum.settle(first?.client?.requests.addRaftVoter(whole) ?? assert.fail());
    assert.equal(response.errorCode, 0, String(response.errorMessage));
  }
  assert.equal(first?.client?.describeQuorum()?.voters.length, 3);
  const request = { clusterId: null, voterId: 1, voterDirectoryId: first?.directoryId ?? "" };
  await quorum.settle(first?.client?.requests.removeRaftVoter(request) ?? assert.fail());
  await quorum.until("another leads", () => (quorum.leader?.id ?? 1) !== 1);
  assert.equal(quorum.leader?.client?.describeQuorum()?.voters.length, 2);
});

test("controllers join the quorum automatically, one at a time", async () => {
  const quorum = new SimulatedQuorum({ seed: 5, voters: 3, isDynamic: true, joins: true });
  await quorum.start();
  await quorum.until("three vote", () => quorum.leader?.client?.describeQuorum()?.voters.length === 3);
});

test("a static quorum is upgraded to a dynamic quorum with the same voters", async () => {
  const quorum = new SimulatedQuorum({ seed: 4, voters: 3 });
  await quorum.start();
  await quorum.until("all follow", () => quorum.members.every(({ nextOffset }) => nextOffset > 0));
  const upgraded = quorum.leader?.client?.requests.upgradeKraftVersion(1, { validateOnly: false }) ?? assert.fail();
  assert.deepEqual(await quorum.settle(upgraded), { errorCode: 0, errorMessage: null });
  await quorum.until("all know", () => quorum.members.every(({ client }) => client?.kraftVersion === 1));
  const voters = quorum.leader?.client?.describeQuorum()?.voters.map(({ directoryId }) => directoryId);
  assert.deepEqual(
    voters,
    quorum.members.map(({ directoryId }) => directoryId),
  );
});

for (const isDynamic of [false, true])
  test(`a ${isDynamic ? "dynamic" : "static"} quorum moves to another listener in rolling restarts`, async () => {
    const quorum = new SimulatedQuorum({ seed: 6, voters: 3, observers: 1, isDynamic, joins: isDynamic });
    await quorum.start();
    const votersOf = () => quorum.leader?.client?.describeQuorum()?.voters.length;
    await quorum.until("three vote", () => votersOf() === 3);
    let appended = 0;
    for (const [names, listenerName] of [
      [["CONTROLLER", "SECURED"], "CONTROLLER"],
      [["CONTROLLER", "SECURED"], "SECURED"],
      [["SECURED"], "SECURED"],
    ] as const)
      for (const member of quorum.members) {
        await quorum.stop(member);
        quorum.crash(member);
        member.endpoints = names.map((name) => ({ name, host: member.host, port: name === "SECURED" ? 9094 : 9093 }));
        member.listenerName = listenerName;
        quorum.begin(member);
        await quorum.until("somebody leads", () => quorum.append(`${appended}`));
        const offset = () => quorum.committed.findLastIndex((text) => text.endsWith(`: ${appended}`));
        await quorum.until(
          `all know ${appended}, with ${listenerName} at ${member.host}`,
          () => offset() >= 0 && quorum.members.every(({ nextOffset }) => nextOffset > offset()),
        );
        appended++;
      }
  });

test("all quorum members end with the same log after random faults", async () => {
  let committed = 0;
  for (const seed of seeds) {
    try {
      committed += await runQuorumWithRandomFaults(seed);
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
  }
  assert(isOneSeed || committed > 30 * seeds.length, `much must be committed, not ${committed} records`);
});
