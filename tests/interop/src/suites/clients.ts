/** The suites of the clients, streams, SQL, the registry and tables. */
import { both, covering, type Suite } from "./suite.ts";

export const clientSuites: readonly Suite[] = [
  ...covering(
    ["packages/kafkajs"],
    [
      {
        name: "kafkajs-scenarios",
        needs: ["kafka"],
        brokers: both,
        short: { needs: [], environment: { SAMSA_SCENARIOS: "core" } },
      },
      { name: "kafkajs-churn", needs: ["kafka"], brokers: both },
      { name: "kafkajs-deploy", needs: ["kafka"], brokers: both },
      { name: "kafkajs-package" },
      { name: "kafkajs-tracers" },
    ],
  ),
  ...covering(
    ["packages/client/src/queue", "packages/client/src/share-consumer"],
    [
      { name: "queue-kills", needs: ["kafka"], brokers: both, core: true },
      { name: "queue-deploy", needs: ["kafka"], brokers: both },
      { name: "scheduled-jobs", needs: ["kafka"], brokers: both },
    ],
  ),
  ...covering(
    ["packages/client/src/share-consumer"],
    [
      { name: "share-client", needs: ["java-clients"], brokers: both },
      { name: "share-faults", needs: ["kafka"], brokers: both },
    ],
  ),
  ...covering(["packages/client/src/keys"], [{ name: "keyed-topics", needs: ["kafka", "kcat"], brokers: both }]),
  ...covering(
    ["packages/servers/src/web-gateway"],
    [{ name: "web-gateway", needs: ["kafka"], brokers: ["apache-kafka"] }],
  ),
  ...covering(
    ["packages/client"],
    [
      { name: "client-security", needs: ["kafka"], brokers: ["apache-kafka"] },
      { name: "client-access", needs: ["kafka"], brokers: ["apache-kafka"] },
      { name: "mixed-client-groups", needs: ["python", "franz", "java-clients"], brokers: both },
      { name: "client-faults", needs: ["kafka"], brokers: both },
      { name: "client-keys", needs: ["java-clients", "python"] },
    ],
  ),
  ...covering(
    ["packages/streams"],
    [
      {
        name: "streams-kills",
        needs: ["java-clients"],
        brokers: both,
        short: { environment: { SAMSA_STREAMS_KILLS: "3" } },
      },
      {
        name: "long-streams-kills",
        needs: ["java-clients"],
        brokers: both,
        file: "streams-kills",
        environment: { SAMSA_STREAMS_KILLS: "50" },
        soak: true,
      },
      { name: "command-kills", core: true },
      { name: "streams-smoke", needs: ["streams-tests"], brokers: both },
      {
        name: "relational-smoke",
        needs: ["streams-tests"],
        brokers: both,
        file: "streams-smoke",
        environment: { SAMSA_SMOKE_TEST: "RelationalSmokeTest" },
      },
      { name: "streams-handover", needs: ["java-clients"], brokers: both },
      { name: "streams-mutants", needs: ["java-clients"] },
    ],
  ),
  ...covering(
    ["examples/orders", "packages/streams", "packages/client/src/table"],
    [{ name: "orders", needs: ["kafka"], brokers: both }],
  ),
  ...covering(
    ["packages/sql", "packages/servers/src/sql-server"],
    [
      { name: "sql-kills", needs: ["kafka"], brokers: both },
      { name: "sql-clients", needs: ["kafka", "python"], brokers: both, core: true },
      { name: "sql-drivers", needs: ["postgres-server", "psql", "postgres-drivers"] },
      { name: "exact-values", needs: ["postgres-server", "builders"] },
      { name: "extreme-values", needs: ["postgres-server"], core: true },
      { name: "sql-orms", needs: ["postgres-server", "psql", "orms"], core: true },
      { name: "embedded-sql" },
      { name: "sql-tools", needs: ["postgres-server", "psql", "postgres-tools"] },
      { name: "sql-postgres", needs: ["postgres"] },
      {
        name: "sql-expressions",
        needs: ["postgres"],
        short: { environment: { SAMSA_SEED: "1", SAMSA_QUERIES: "1000" } },
      },
      {
        name: "views-postgres",
        needs: ["postgres"],
        short: { environment: { SAMSA_SEED: "1000", SAMSA_QUERIES: "100" }, only: /random views|live queries/ },
      },
      {
        name: "views-kills",
        needs: ["kafka", "postgres"],
        brokers: both,
        short: { needs: ["postgres"], environment: { SAMSA_SEED: "1", SAMSA_SQL_KILLS: "3" } },
      },
      { name: "views-tpch", needs: ["postgres", "tpch"] },
      { name: "views-nexmark", needs: ["tables"] },
      { name: "views-large" },
      { name: "sql-streams", needs: ["streams-test-driver"] },
      { name: "sql-damages" },
    ],
  ),
  ...covering(
    [
      "packages/sql/src/engine/views/task",
      "packages/sql/src/engine/epochs",
      "packages/sql/src/serving/reads/views",
      "packages/streams/src/application/whole",
      "packages/client/src/progress",
      "packages/connect/src/tasks/boundaries",
    ],
    [
      { name: "views-bank", needs: ["postgres-server"] },
      {
        name: "views-small-bank",
        file: "views-bank",
        needs: ["kafka", "postgres-server"],
        brokers: both,
        environment: { SAMSA_SMALL_BANK: "1" },
        core: true,
      },
      { name: "views-large-transaction", needs: ["postgres-server"] },
      { name: "stored-reads", needs: ["postgres-server"], short: { environment: { SAMSA_ROUNDS: "2" } } },
      { name: "bad-rows", needs: ["postgres-server"], short: { environment: { SAMSA_ROUNDS: "3" } } },
      { name: "application-schemas", needs: ["postgres-server"], core: true },
      { name: "search-indexes", needs: ["postgres-server"] },
    ],
  ),
  ...covering(
    ["packages/registry", "packages/values", "packages/servers/src/registry-server"],
    [
      { name: "registry-kills", needs: ["kafka"], brokers: both, core: true },
      { name: "long-registry-kills", file: "registry-kills", environment: { SAMSA_REGISTRY_KILLS: "200" }, soak: true },
      { name: "registry-clients", needs: ["registry-clients", "python"], core: true },
      { name: "registry-extremes", needs: ["python"] },
    ],
  ),
  ...covering(
    ["packages/lake", "packages/servers/src/tables-server"],
    [
      { name: "tables", needs: ["tables"], core: true },
      {
        name: "tables-in-bucket",
        needs: ["tables", "s3-server"],
        file: "tables",
        environment: { SAMSA_TABLE_STORE: "bucket" },
      },
      { name: "table-outage", needs: ["s3-server"], environment: { SAMSA_TABLE_STORE: "bucket" } },
      { name: "table-types", needs: ["tables", "postgres-server"] },
      { name: "table-selects", needs: ["tables"] },
      { name: "table-spark", needs: ["tables", "spark"] },
      {
        name: "table-spark-in-bucket",
        needs: ["tables", "spark", "s3-server"],
        file: "table-spark",
        environment: { SAMSA_TABLE_STORE: "bucket" },
      },
      { name: "table-logins", needs: ["tables"] },
      { name: "table-controllers", needs: ["tables", "kafka"] },
      { name: "table-catalogs", needs: ["tables", "s3-server", "iceberg-catalog"] },
      { name: "table-kills", needs: ["tables"] },
      {
        name: "table-kills-in-bucket",
        needs: ["tables", "s3-server"],
        file: "table-kills",
        environment: { SAMSA_TABLE_STORE: "bucket" },
      },
      {
        name: "long-table-kills",
        needs: ["tables", "s3-server"],
        file: "table-kills",
        environment: { SAMSA_TABLE_KILLS: "100", SAMSA_TABLE_STORE: "bucket" },
        soak: true,
      },
    ],
  ),
];
