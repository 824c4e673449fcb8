/** Seeded random faults for a simulated quorum: crashes, network partitions, snapshots. */
import assert from "node:assert";
import { SimulatedQuorum } from "./simulated-quorum.ts";

/**
 * Injects faults for half a minute, then lets the quorum recover: there must be a leader, and all replicas must have
 * the same records. Returns how many were committed.
 */
export async function runQuorumWithRandomFaults(seed: number): Promise<number> {
  const quorum = new SimulatedQuorum({ seed, voters: seed % 2 === 0 ? 3 : 5, observers: 1 });
  const { random } = quorum;
  const anyone = () => quorum.members[random.integer(quorum.members.length)] ?? assert.fail();
  await quorum.start();
  for (let event = 0; event < 60; event++) {
    await quorum.pass(random.integer(1000));
    for (let count = random.integer(4); count > 0; count--) quorum.append(`${event}.${count}`);
    const what = random.integer(10);
    const member = anyone();
    if (what === 0 && member.client !== undefined) quorum.crash(member);
    else if (what <= 2) for (const each of quorum.members) if (each.client === undefined) quorum.begin(each);
    if (what === 3) quorum.cut(member, anyone());
    if (what === 4) for (const other of quorum.members) quorum.cut(member, other);
    if (what === 5) quorum.heal();
    if (what === 6 && member.client !== undefined && member.nextOffset > 0) {
      const epoch = Number(quorum.committed[member.nextOffset - 1]?.split(":")[0]);
      await quorum.settle(member.client.createSnapshot({ offset: member.nextOffset, epoch }, 1, []));
    }
  }
  quorum.heal();
  for (const each of quorum.members) if (each.client === undefined) quorum.begin(each);
  await quorum.until("somebody leads", () => quorum.leader !== undefined);
  await quorum.until("the last record is appended", () => quorum.append("last"));
  await quorum.until("all members have all records", () => {
    const end = quorum.leader?.client?.logEndOffset;
    return quorum.members.every(({ nextOffset }) => nextOffset === end);
  });
  return quorum.committed.length;
}
