/**
 * The slow files that `.ci/run` leaves out or shortens. `npm run release` runs them whole.
 *
 * Invariant: each feature keeps a test in CI, and no test of docs/reference/guarantees.md is left out.
 */
const slow = (folder: string, ...names: string[]): string[] => names.map((name) => `${folder}/${name}.slow.test.ts`);
const simulation = "tests/simulation/src";
const connect = "packages/connect/src";

/** By the test file or the suite of CI that covers their feature. */
export const leftOutOfCi: Readonly<Record<string, readonly string[]>> = {
  [`${connect}/connectors/mirror/mirror.slow.test.ts`]: slow(
    `${connect}/connectors/mirror`,
    "mirror-status",
    "incomplete-copies",
    "groups/group-mirror",
    "groups/missing-syncs",
  ),
  [`${connect}/worker/others-continue.slow.test.ts`]: slow(`${connect}/worker`, "offline-partitions"),
  [`${connect}/tasks/tasks.slow.test.ts`]: slow(`${connect}/worker`, "connector-limits"),
  [`${simulation}/connect/connect.slow.test.ts`]: slow(`${connect}/worker`, "frozen-workers"),
  "packages/broker/src/remote-storage/remote-storage.slow.test.ts": slow(`${simulation}/tiered`, "log-kinds"),
  "packages/broker/src/remote-storage/cluster.slow.test.ts": slow(
    `${simulation}/tiered`,
    "tiered",
    "unclean-elections",
  ),
  "packages/samsa/src/cores/cores.slow.test.ts": slow("packages/broker/src/node", "many-cores"),
  "tiered-kills": slow(`${simulation}/tiered`, "deletions"),
  "packages/servers/src/tables-server/tables.slow.test.ts": [
    ...slow(simulation, "combinations/combinations"),
    ...slow("packages/servers/src/tables-server", "resumed-tables"),
  ],
  [`${simulation}/cluster/cluster.slow.test.ts`]: slow(simulation, "simulation", "year/year", "cluster/silent-network"),
  "packages/broker/src/coordinators/transactions/exactly-once.slow.test.ts": slow(simulation, "copying/copying"),
  "packages/log/src/checking/verify-directory.slow.test.ts": slow("packages/log/src/checking", "directory-fuzz"),
  "packages/protocol/src/fuzz.slow.test.ts": slow("packages/protocol/tools", "decoder-coverage"),
  "packages/console/src/engine/chapters/replicas.slow.test.ts": slow(
    "packages/console/src/engine/chapters",
    "any-order",
  ),
  "packages/commands/src/records/consume.slow.test.ts": slow("packages/samsa/src/commands", "consume"),
  "packages/samsa/src/security/route-guards.slow.test.ts": slow("packages/servers/src/registry-server", "sidecar"),
  "installed-package": slow("packages/servers/src/sql-server", "sidecar"),
  "short-streams-kills": [
    ...slow(simulation, "streams/streams", "streams/backlogs", "refusals/refusals"),
    ...slow("packages/streams/src/application", "recovery"),
  ],
  "packages/streams/src/application/run.slow.test.ts": slow("packages/streams/src/application", "much-data"),
  "packages/client/src/consumer/running/run.slow.test.ts": slow("packages/client/src/consumer", "handler-pacer"),
  [`${simulation}/client/queues.slow.test.ts`]: slow(`${simulation}/client`, "queue-reconnects", "clock-steps"),
  "browser topics on samsa": slow("packages/console/src/server/live", "topic-log"),
  "packages/sql/src/engine/running/query-problems.slow.test.ts": slow("packages/sql/src/testing", "joined-partitions"),
  "source-boundaries": slow(`${connect}/tasks/boundaries`, "boundaries"),
  "worker-kills": slow(`${connect}/worker`, "worker"),
  "short-views-postgres": slow("packages/sql/src/testing/views", "consistent-views"),
  "application-schemas": slow("packages/sql/src/serving/service", "schemas/schemas", "apply/apply-statements"),
  "sql-orms": [
    ...slow("packages/samsa/src/commands", "psql"),
    ...slow("packages/servers/src/sql-server/pg", "plain-views"),
    ...slow("packages/sql/src/serving/service/selects", "prepared-select"),
  ],
  "short-stored-reads": slow("packages/sql/src/serving/reads", "large-tables"),
  "short-standby": slow("packages/commands/src/standby", "standby"),
  "packages/commands/src/backup/backup.slow.test.ts": slow("packages/commands/src/backup", "restore"),
  "packages/broker/src/audit/audit-trail.slow.test.ts": slow("packages/servers/src/audit", "team-changes"),
  "packages/log/src/appending/large-batch-validation.slow.test.ts": slow(
    "packages/log/src/appending",
    "waiting-appends",
  ),
  [`${simulation}/views/live-queries.slow.test.ts`]: slow(`${simulation}/views`, "temporary-views"),
  "extreme-values": slow("packages/servers/src/sql-server/pg", "trailing-zeros"),
  "view-steps": slow(`${simulation}/views`, "pacing"),
  "short-database-resets": slow(`${simulation}/views`, "table-resets"),
  [`${simulation}/views/write-owner.slow.test.ts`]: slow(`${simulation}/views`, "shared-writes"),
  "packages/samsa/src/command-line.slow.test.ts": slow("packages/samsa/src/help", "examples"),
  "packages/commands/src/groups/group-waits.slow.test.ts": slow("packages/commands/src/groups", "offset-gaps"),
  "packages/client/src/consumer/consumer.slow.test.ts": slow(
    "packages/client/src/consumer",
    "group/joining-again",
    "consumer-options",
  ),
  logins: slow("packages/samsa/src/security", "several-nodes"),
  "tests/interop/src/manual/programs.slow.test.ts": slow("tests/interop/src/manual", "streams-examples"),
};

/** CI runs only the tests with these titles. */
export const titlesInCi: Readonly<Record<string, RegExp>> = {
  [`${simulation}/views/stored-tables.slow.test.ts`]:
    /share one|any server|a migration|a bad value|a deleted topic|delay no other|starts late|ten times|rebuilds a copy/,
  [`${simulation}/cluster/cluster.slow.test.ts`]: /^seed [13]:/,
  [`${connect}/connectors/s3/s3-sink.slow.test.ts`]:
    /object names contain|rotates objects|exactly once despite|path segment/,
  [`${connect}/connectors/mirror/cycle-guard.slow.test.ts`]: /that it copies back/,
  "packages/samsa/src/local-cluster/local-cluster.slow.test.ts": /^a local cluster|runs three nodes|adds a second node/,
  "packages/streams/src/application/recreated-input.slow.test.ts":
    /as long as the deleted one|truncated during a stop|still waits/,
  "packages/streams/src/event-sourcing/deploys.slow.test.ts": /adopts or changes|have expired|fails alone/,
};
