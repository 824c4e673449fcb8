/** Members of a group with a protocol of its own agree on what each of them gets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import { Kafka } from "../../../kafka.ts";
import type { GroupMember } from "./group-member.ts";

test("with a custom group protocol, the leader computes a new assignment when a member joins or leaves", async () => {
  await using node = await startNode({ properties: { "group.min.session.timeout.ms": "100" } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const assigned = new Map<string, string>();
  let changed = () => {};
  const member = (name: string): GroupMember => {
    const made = kafka.groupMember({
      groupId: "chores",
      sessionTimeoutMs: 800,
      protocol: {
        type: "chores",
        name: "v0",
        metadata: Buffer.from(name),
        assign: (members) => {
          const names = Array.from(members.values(), String).toSorted().join();
          return new Map(Array.from(members.keys(), (id) => [id, Buffer.from(names)]));
        },
      },
      assigned(assignment) {
        assigned.set(name, String(assignment));
        changed();
      },
      lost() {
        assigned.delete(name);
      },
      failed: (error) => assert.fail(String(error)),
    });
    made.start();
    return made;
  };
  const until = async (expected: Record<string, string>) => {
    while (JSON.stringify(Object.fromEntries([...assigned].toSorted())) !== JSON.stringify(expected))
      await new Promise<void>((resolve) => {
        changed = resolve;
      });
  };
  const anna = member("anna");
  await until({ anna: "anna" });
  assert(anna.heldUntilMs > kafka.cluster.world.clock.monotonicMs());
  const ben = member("ben");
  await until({ anna: "anna,ben", ben: "anna,ben" });
  await anna.leave();
  assert(anna.heldUntilMs < 0);
  await until({ ben: "ben" });
  await ben.leave();
});
