/** The suites of Connect and its connectors. */
import { mysqlVersions, type Prerequisite } from "../install.ts";
import { both, covering, type Suite, type SuiteRow } from "./suite.ts";

/** A suite of MariaDB for each version of MySQL, such as `mysql-8.4-kills`. */
const onMysql = (name: string, file: string, needs: readonly Prerequisite[] = []): SuiteRow[] =>
  mysqlVersions.map((version) => ({
    name: `mysql-${version}-${name}`,
    file,
    needs: [...needs, `mysql-${version}`],
    environment: { SAMSA_MYSQL: version },
  }));

export const connectSuites: readonly Suite[] = [
  ...covering(
    ["packages/connect", "packages/commands/src/connect", "packages/health/src/problems"],
    [
      { name: "ordinary-week", needs: ["postgres-server", "mysql-8.4", "mongodb", "tables"] },
      { name: "followed-tables", needs: ["postgres-server", "mariadb", "mongodb", "redis", "search", "tables"] },
      { name: "source-boundaries", needs: ["postgres-server"], brokers: both, core: true },
      { name: "mariadb-boundaries", needs: ["mariadb"], file: "source-boundaries", environment: { SAMSA_BINLOG: "1" } },
      ...onMysql("boundaries", "source-boundaries"),
      { name: "mariadb-view-migrations", needs: ["mariadb"], file: "binlog-view-migrations" },
      ...onMysql("view-migrations", "binlog-view-migrations"),
      { name: "followed-postgresql", needs: ["postgres-server"] },
      {
        name: "followed-tables-mysql",
        file: "followed-tables",
        needs: ["postgres-server", "mysql-8.4", "mongodb", "redis", "search", "tables"],
        environment: { SAMSA_MYSQL: "8.4" },
      },
      {
        name: "verified-copies",
        needs: ["postgres-server", "mysql-8.4", "mongodb", "redis", "search", "tables"],
        short: { only: /fills every kind of target/ },
      },
      {
        name: "hosted-migrations",
        file: "verified-copies",
        needs: ["postgres-server", "pgbouncer", "mysql-8.4", "mongodb", "redis", "search", "tables"],
        environment: { SAMSA_HOSTED: "true" },
        only: /copies of postgres follow random migrations/,
      },
      {
        name: "hosted-databases",
        needs: ["postgres-server", "pgbouncer", "mysql-8.4"],
        environment: { SAMSA_MYSQL: "8.4" },
        short: { needs: ["postgres-server", "pgbouncer"], only: /behind a pooler|through proxies and a pooler/ },
      },
      { name: "interrupted-sinks", needs: ["mongodb", "redis", "search"] },
      { name: "managed-databases", needs: ["postgres-server"] },
      { name: "lost-positions", needs: ["postgres-server", "mariadb", "mongodb"] },
      ...onMysql("lost-positions", "lost-positions", ["postgres-server", "mongodb"]),
      { name: "reset-copies", needs: ["postgres-server", "mysql-8.4", "mongodb"], environment: { SAMSA_MYSQL: "8.4" } },
    ],
  ),
  ...covering(
    ["packages/samsa/src/dev", "packages/samsa/src/commands/dev.ts", "packages/connect/src/connectors/postgresql"],
    [
      {
        name: "dev-command",
        needs: ["postgres-server"],
        short: { only: /a project goes live|keeps its rows|another account/ },
      },
      { name: "dev-mariadb", file: "dev-mysql", needs: ["mariadb"] },
      ...onMysql("dev", "dev-mysql"),
    ],
  ),
  ...covering(
    [
      "packages/sql/src/common/values/collations",
      "packages/sql/src/language/postgresql",
      "packages/sql/src/serving/service/schemas",
    ],
    [{ name: "database-settings", needs: ["postgres-server"], core: true }],
  ),
  ...covering(
    ["packages/connect/src/connectors/mysql", "packages/connect/src/connectors/debezium"],
    [
      { name: "mariadb-kills", needs: ["mariadb"], file: "binlog-kills" },
      { name: "mariadb-setups", needs: ["mariadb"], file: "binlog-setups" },
      { name: "mariadb-secrets", needs: ["mariadb"], file: "binlog-secrets" },
      { name: "mariadb-cascades", needs: ["mariadb"], file: "binlog-cascades" },
      ...onMysql("cascades", "binlog-cascades"),
      ...onMysql("secrets", "binlog-secrets"),
      { name: "mariadb-renames", needs: ["mariadb"], file: "binlog-renames" },
      ...onMysql("renames", "binlog-renames"),
      { name: "debezium-mariadb", needs: ["debezium", "mariadb"], file: "debezium-binlog" },
      ...onMysql("kills", "binlog-kills"),
      ...onMysql("setups", "binlog-setups"),
      ...onMysql("debezium", "debezium-binlog", ["debezium"]),
    ],
  ),
  ...covering(
    ["packages/connect/src/connectors/mongodb"],
    [
      { name: "mongodb-setups", needs: ["mongodb", "postgres-server", "redis"] },
      { name: "mongodb-kills", needs: ["mongodb"] },
    ],
  ),
  ...covering(
    ["packages/connect/src/connectors/postgresql-sink"],
    [
      { name: "postgresql-targets", needs: ["postgres-server"] },
      { name: "postgresql-column-types", needs: ["postgres-server"] },
    ],
  ),
  ...covering(["packages/connect/src/compat"], [{ name: "upgraded-connectors", needs: ["postgres-server", "redis"] }]),
  ...covering(
    ["packages/connect/src/connectors/postgresql", "packages/connect/src/connectors/debezium"],
    [
      {
        name: "database-kills",
        needs: ["postgres-server", "redis", "search"],
        short: { environment: { SAMSA_CONNECT_KILLS: "3" } },
      },
      {
        name: "long-database-kills",
        needs: ["postgres-server", "redis", "search"],
        file: "database-kills",
        environment: { SAMSA_CONNECT_KILLS: "50" },
        soak: true,
      },
      { name: "database-setups", needs: ["postgres-server", "redis", "search"] },
      { name: "database-events", needs: ["postgres-server"] },
      { name: "database-partitions", needs: ["postgres-server"] },
      { name: "removed-sources", needs: ["postgres-server"], core: true },
      { name: "database-repairs", needs: ["postgres-server"], core: true },
      { name: "outbox", needs: ["postgres-server", "builders", "orms", "prisma"] },
      {
        name: "outbox-kills",
        needs: ["postgres-server", "builders"],
        short: { environment: { SAMSA_CONNECT_KILLS: "1" } },
      },
      { name: "database-names", needs: ["postgres-server"] },
      { name: "database-truncates", needs: ["postgres-server"] },
      { name: "database-standbys", needs: ["postgres-server"] },
      { name: "database-failovers", needs: ["postgres-server"] },
      { name: "database-secrets", needs: ["postgres-server"], short: { environment: { SAMSA_CASES: "^(?!slowly)" } } },
      { name: "database-alters", needs: ["postgres-server"] },
      { name: "database-starts", needs: ["postgres-server"] },
      { name: "database-snapshots", needs: ["postgres-server"] },
      { name: "database-unseen-changes", needs: ["postgres-server"] },
      {
        name: "long-database-setups",
        needs: ["postgres-server", "redis", "search"],
        file: "database-setups",
        environment: { SAMSA_SETUPS: "40" },
        soak: true,
      },
      { name: "debezium", needs: ["debezium", "postgres-server"] },
    ],
  ),
  ...covering(
    [
      "packages/sql/src/engine/views/stages",
      "packages/connect/src/connectors/postgresql-sink",
      "packages/lake/src/values",
    ],
    [{ name: "view-readers", needs: ["postgres-server", "tables"] }],
  ),
  ...covering(
    ["packages/client/src/progress", "packages/connect/src/connectors/postgresql-sink", "packages/connect/src/tasks"],
    [
      { name: "view-steps", needs: ["postgres-server"], core: true },
      { name: "view-waits", needs: ["postgres-server"] },
    ],
  ),
  ...covering(
    ["packages/connect/src/worker/copies"],
    [{ name: "rewritten-sinks", needs: ["postgres-server", "mongodb", "redis", "search"] }],
  ),
  ...covering(
    ["packages/sql/src/engine/status", "packages/sql/src/serving/service/schemas"],
    [
      {
        name: "column-renames",
        needs: ["postgres-server"],
        short: { only: /no page fails|written again, also|directly after|defaults of many types|all three names/ },
      },
      { name: "view-migrations", needs: ["postgres-server"] },
    ],
  ),
  ...covering(
    ["packages/commands/src/connect", "packages/connect/src/connectors/postgresql/reading"],
    [{ name: "database-resets", needs: ["postgres-server"], short: { only: /owner's role|DROP DATABASE/ } }],
  ),
  ...covering(
    ["packages/client/src/progress", "packages/connect/src/tasks/boundaries", "packages/sql/src/engine/status"],
    [
      {
        name: "view-evidence",
        needs: ["postgres-server"],
        short: { environment: { SAMSA_ROUNDS: "4", SAMSA_SEEDS: "1" }, only: /a read that claims/ },
      },
    ],
  ),
  ...covering(
    ["packages/sql/src/serving/service/apply", "packages/sql/src/engine/system-catalog", "packages/commands/src/sql"],
    [{ name: "sql-apply", needs: ["postgres-server"] }],
  ),
  ...covering(
    [
      "packages/sql/src/language/postgresql/expressions",
      "packages/sql/src/common/values",
      "packages/sql/src/storage/formats",
    ],
    [
      {
        name: "view-types",
        needs: ["postgres-server", "tables"],
        short: {
          needs: ["postgres-server"],
          only: /random/,
          environment: { SAMSA_SEED: "1", SAMSA_QUERIES: "60", SAMSA_VIEWS: "3" },
        },
      },
    ],
  ),
  ...covering(
    ["packages/connect/src/connectors/mirror"],
    [{ name: "mirror-handover", needs: ["kafka-connect"], brokers: both }],
  ),
  ...covering(
    [
      "packages/connect/src/connectors/postgresql-sink",
      "packages/connect/src/connectors/redis",
      "packages/connect/src/connectors/opensearch",
      "packages/connect/src/connectors/row-changes",
      "packages/connect/src/connectors/row-names",
      "packages/connect/src/rows",
    ],
    [
      { name: "sink-values", needs: ["postgres-server", "redis", "search", "mongodb"] },
      { name: "restored-targets", needs: ["postgres-server", "redis"] },
      { name: "emptied-targets", needs: ["redis", "search", "mongodb"] },
      { name: "redis-cluster", needs: ["redis"] },
      { name: "row-sinks", needs: ["redis", "search"] },
      { name: "long-recreated-targets", file: "recreated-targets", environment: { SAMSA_ROUNDS: "30" }, soak: true },
    ],
  ),
  ...covering(
    ["packages/connect/src/converters", "packages/connect/src/transforms"],
    [{ name: "connect-vectors", needs: ["kafka-connect"] }],
  ),
  ...covering(
    ["packages/connect/src/connector", "packages/connect/src/connectors", "packages/connect/src/test-kit"],
    [
      { name: "faulty-connectors" },
      { name: "built-in-connectors", needs: ["postgres-server", "mariadb", "mysql-8.4", "mongodb", "redis", "search"] },
      { name: "long-unknown-responses", file: "unknown-responses", environment: { SAMSA_SEEDS: "2000" }, soak: true },
      { name: "long-file-rotations", file: "file-rotations", environment: { SAMSA_SEEDS: "2000" }, soak: true },
    ],
  ),
  ...covering(
    [
      "packages/connect/src/group",
      "packages/connect/src/storage",
      "packages/connect/src/tasks",
      "packages/connect/src/worker",
      "packages/servers/src/connect-server",
    ],
    [
      { name: "restored-logs" },
      { name: "worker-kills", core: true },
      { name: "long-worker-kills", file: "worker-kills", environment: { SAMSA_WORKER_KILLS: "20" } },
      { name: "restored-directory", needs: ["postgres-server", "redis", "search"] },
      { name: "long-connect-limits", file: "connector-limits", environment: { SAMSA_MEGABYTES: "400" }, soak: true },
      { name: "connect-tools", needs: ["kafka", "python"] },
      { name: "connect-handover", needs: ["kafka-connect"], brokers: both },
    ],
  ),
];
