/** Commits during a rebalance: the coordinator may begin the next generation before the member knows of it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import type { GroupOffsetCommit } from "./group-identity.ts";
import { commitOffsets } from "./group-offsets.ts";

const { clock } = createRealWorld({ logger: silentLogger });
const offsets = [{ topic: "orders", partition: 0, offset: 5 }];

/** Commits to a coordinator at generation 2, as a member that learns of this generation after its first try. */
async function commit(
  { isAwaited }: Pick<GroupOffsetCommit, "isAwaited">,
  refusal: number = errorCode.ILLEGAL_GENERATION,
): Promise<number> {
  let generation = 1;
  let tries = 0;
  const cluster = {
    async persist(_what: string, _deadline: unknown, attempt: () => Promise<unknown>) {
      for (;;) {
        try {
          return await attempt();
        } catch (error) {
          if (!KafkaError.is(error) || !error.retriable) throw error;
          generation = 2;
        }
      }
    },
    async send() {
      tries++;
      const code = generation === 2 ? errorCode.NONE : refusal;
      return { topics: [{ name: "orders", partitions: [{ partitionIndex: 0, errorCode: code }] }] };
    },
  };
  const now = () => ({
    group: { groupId: "g", memberId: "m", instanceId: null, generation },
    offsets,
    isAwaited,
  });
  await commitOffsets(cluster as unknown as Cluster, now, new Deadline(clock, 1000));
  return tries;
}

test("an offset commit during a rebalance is retried once the member knows the new generation", async () => {
  assert.equal(await commit({ isAwaited: false }), 2);
});

test("an offset commit of a member whose group is lost is retried once the member has rejoined", async () => {
  assert.equal(await commit({ isAwaited: false }, errorCode.GROUP_ID_NOT_FOUND), 2);
});

test("an offset commit that blocks a rebalance fails with ILLEGAL_GENERATION instead of being retried", async () => {
  await assert.rejects(commit({ isAwaited: true }), { code: "ILLEGAL_GENERATION" });
});
