/**
 * Tests the checkers of clusters and clients: each mutant is detected by one of its seeds, all of which pass with the
 * original sources (`quorum.slow.test.ts`, `cluster.browser.test.ts`, `refusals.slow.test.ts`).
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { bundle, type SourceChange } from "./bundle.ts";

interface ClusterMutant {
  readonly name: string;
  readonly changes: readonly SourceChange[];
  /** The module that runs a seed, and the name of its function. */
  readonly scenario: readonly [file: string, run: string];
  readonly seeds: number;
}

const quorum = ["packages/raft/src/quorum/random-faults.ts", "runQuorumWithRandomFaults"] as const;
const refusedClients = ["tests/simulation/src/refusals/clients-scenario.ts", "runRefusedClients"] as const;
const refusedGroups = ["tests/simulation/src/refusals/groups-scenario.ts", "runRefusedGroups"] as const;
const cluster = ["tests/simulation/src/cluster/cluster-scenario.ts", "runClusterScenario"] as const;
const allReplicas = ["tests/simulation/src/power/all-replicas-scenario.ts", "runAllReplicasScenario"] as const;
const sqlPower = ["tests/simulation/src/power/sql-scenario.ts", "runSqlPowerScenario"] as const;
const checkpoints = ["tests/simulation/src/views/checkpoint-scenario.ts", "runCrashBetweenCheckpoints"] as const;

/** The controller must ignore the reports too: they have arrived by the time that an operator starts an election. */
const withoutLogReports = {
  file: "packages/metadata/src/partitions/partition-elections.ts",
  from: 'if (log !== undefined) return { id, state: "reported", log };',
  to: 'if (log !== null) return { id, state: "unknown" };',
};

const withoutReplay = [
  {
    file: "packages/sql/src/engine/epochs/tracked-view.ts",
    from: "if (last === undefined || !this.#isTable) return false;",
    to: "return false;",
  },
  {
    file: "packages/sql/src/engine/views/task/view-task.ts",
    from: "Math.max(step, this.#reservation.end)",
    to: "step",
  },
];

const mutants: readonly ClusterMutant[] = [
  {
    name: "vote twice in an epoch",
    changes: [
      {
        file: "packages/raft/src/core/elections.ts",
        from: "if (role.votedKey !== undefined) return isSameReplica(role.votedKey, request.candidate);",
        to: "if (role.votedKey !== undefined) return true;",
      },
    ],
    scenario: quorum,
    seeds: 200,
  },
  {
    name: "acknowledge before replicating",
    changes: [
      {
        file: "packages/broker/src/partitions/partition.ts",
        from: "const late = this.#lateWait(endOffset, this.log.highWatermark, done);",
        to: "const late = this.#lateWait(endOffset, this.log.logEndOffset, done);",
      },
    ],
    scenario: cluster,
    seeds: 20,
  },
  {
    name: "skip the truncation of a diverging log",
    changes: [
      {
        file: "packages/broker/src/fetching/fetch-reader.ts",
        from: "return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : undefined;",
        to: "return undefined;",
      },
    ],
    scenario: cluster,
    seeds: 20,
  },
  {
    name: "keep a crashed broker in the ISR, and let it lead with an empty disk",
    changes: [
      {
        file: "packages/metadata/src/brokers/broker-heartbeats.ts",
        from: "const { backSinceMs = Number.POSITIVE_INFINITY } = this.#tracked(brokerId);",
        to: "const backSinceMs = Number.NEGATIVE_INFINITY;",
      },
      {
        file: "packages/broker/src/partitions/partitions.ts",
        from: "if (!isDirectoryAssignmentDeferred(partition, image, { nodeId, directoryId }))",
        to: "if (isDirectoryAssignmentDeferred !== undefined)",
      },
      withoutLogReports,
    ],
    scenario: cluster,
    seeds: 40,
  },
  {
    name: "elect the last known leader without comparing logs",
    changes: [withoutLogReports],
    scenario: allReplicas,
    seeds: 10,
  },
  {
    name: "retry a batch with new sequence numbers",
    changes: [
      {
        file: "packages/client/src/producer/sending/partition-queue.ts",
        from: "const order = batch.order ?? 0;",
        to: "batch.identity = undefined; const order = batch.order ?? 0;",
      },
    ],
    scenario: refusedClients,
    seeds: 20,
  },
  {
    name: "send requests without a backoff",
    changes: [
      {
        file: "packages/client/src/cluster/metadata-source.ts",
        from: "if (!this.#hasNewTopics) await this.#pause.pause();",
        to: "",
      },
      {
        file: "packages/client/src/cluster/metadata-source.ts",
        from: "const requestsPerSecondMax = 8;",
        to: "const requestsPerSecondMax = 800;",
      },
    ],
    scenario: refusedClients,
    seeds: 20,
  },
  {
    name: "stop the loop after one partition's error",
    changes: [
      {
        file: "packages/client/src/consumer/reading/fetcher.ts",
        from: "if (!isRetriablePartitionError(refusal)) {",
        to: 'if (refusal.code === "UNKNOWN_SERVER_ERROR") {',
      },
    ],
    scenario: refusedGroups,
    seeds: 20,
  },
  {
    name: "serve a stored table before its replay has ended",
    changes: withoutReplay,
    scenario: checkpoints,
    seeds: 1,
  },
  {
    name: "serve a stored table's checkpoint after a power failure",
    changes: withoutReplay,
    scenario: sqlPower,
    seeds: 1,
  },
];

for (const { name, changes, scenario, seeds } of mutants) {
  test(`the cluster tests detect the injected bug: ${name}`, async () => {
    const [file, run] = scenario;
    const entry = join(import.meta.dirname, "..", "..", "..", file);
    const module: Record<string, (seed: number) => Promise<unknown>> = await import(
      await bundle(`cluster-mutant-${name.replaceAll(" ", "-")}`, entry, changes)
    );
    const live = module[run];
    assert(live !== undefined, `${file} has ${run}`);
    for (let seed = 1; seed <= seeds; seed++) {
      const caught = await live(seed).then(
        () => undefined,
        (error: unknown) => String(error).split("\n")[0],
      );
      if (caught === undefined) continue;
      console.log(`  ${name}: seed ${seed}, ${caught}`);
      return;
    }
    assert.fail(`none of ${seeds} seeds has seen it`);
  });
}
