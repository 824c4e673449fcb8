/**
 * `npm run interop`: other languages' clients and Apache Kafka itself. Installs what it needs, then runs the suites.
 *   npm run interop                      the core of them, on Samsa: what must hold before a change lands
 *   npm run interop -- all               everything; broker tests run on Apache Kafka too, to check the tests
 *   npm run interop -- client-matrix     one suite
 *   SAMSA_INTEROP_BROKER=samsa npm run interop -- all     on one of the brokers only: samsa or apache-kafka
 *   npm run soak                         the long campaigns
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import { join } from "node:path";
import { install, mysqlVersions, type Prerequisite } from "./install.ts";

interface Suite {
  readonly name: string;
  readonly needs: readonly Prerequisite[];
  readonly brokers: readonly ("samsa" | "apache-kafka")[];
  /** Runs before each landing, so it must take minutes at most. */
  readonly core?: true;
  /** A long campaign, which only runs by name or with `npm run soak`. */
  readonly soak?: true;
  /** The name of its test file in one of `folders`, if it is not the suite's name. */
  readonly file?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

const tests = join(import.meta.dirname, "..", "..");
/** Some file names exist in several of these; the first folder has precedence. */
const folders = ["interop", "crash", "simulation", "../packages/connect", "../packages/samsa"];
const both = ["samsa", "apache-kafka"] as const;
const everyClient: readonly Prerequisite[] = ["kafka", "kcat", "python", "franz", "java-clients"];
const everyDatabase: Suite["needs"] = ["postgres-server", "mariadb", "mysql-8.4", "mongodb", "redis", "search"];
/** A suite of MariaDB for each version of MySQL, such as `mysql-8.4-kills`. */
const onMysql = (name: string, file: string, needs: readonly Prerequisite[] = []): Suite[] =>
  mysqlVersions.map((version) => ({
    ...{ name: `mysql-${version}-${name}`, file, needs: [...needs, `mysql-${version}`], brokers: ["samsa"] },
    environment: { SAMSA_MYSQL: version },
  }));
const suites: readonly Suite[] = [
  { name: "installed-package", needs: [], brokers: ["samsa"], core: true },
  {
    name: "installed-from-git",
    needs: [],
    brokers: ["samsa"],
    file: "installed-package",
    environment: { SAMSA_INSTALL_FROM_GIT: "true" },
  },
  { name: "client-matrix", needs: ["kafka", "kcat", "python", "franz"], brokers: both, core: true },
  { name: "kafkajs-scenarios", needs: ["kafka"], brokers: both },
  {
    name: "short-kafkajs-scenarios",
    needs: [],
    brokers: ["samsa"],
    file: "kafkajs-scenarios",
    environment: { SAMSA_SCENARIOS: "core" },
    core: true,
  },
  { name: "kafkajs-churn", needs: ["kafka"], brokers: both },
  { name: "kafkajs-deploy", needs: ["kafka"], brokers: both },
  { name: "kafkajs-package", needs: [], brokers: ["samsa"] },
  { name: "kafkajs-tracers", needs: [], brokers: ["samsa"] },
  { name: "fetch-sessions", needs: ["kafka", "franz"], brokers: both },
  { name: "fetch-waits", needs: ["kafka"], brokers: both },
  { name: "groups", needs: everyClient, brokers: both, core: true },
  { name: "sharing", needs: ["kafka", "python", "franz", "java-clients"], brokers: both },
  { name: "sharing-kills", needs: ["kafka", "python", "franz", "java-clients"], brokers: both },
  {
    name: "long-sharing-kills",
    needs: ["kafka", "python", "franz", "java-clients"],
    brokers: ["samsa"],
    file: "sharing-kills",
    environment: { SAMSA_SHARING_KILLS: "50" },
    soak: true,
  },
  { name: "transactional-clients", needs: everyClient, brokers: both, core: true },
  { name: "cluster-transactions", needs: ["java-clients", "python"], brokers: both },
  { name: "copy-job", needs: ["kafka", "kcat", "python", "franz"], brokers: both, core: true },
  { name: "kafka-tools", needs: ["kafka"], brokers: both, core: true },
  { name: "java-streams", needs: ["java-clients", "kcat"], brokers: both },
  {
    name: "java-streams-group",
    needs: ["java-clients", "kcat"],
    brokers: both,
    file: "java-streams",
    environment: { SAMSA_STREAMS_PROTOCOL: "streams" },
  },
  { name: "streams-groups", needs: ["java-clients", "kcat"], brokers: both },
  { name: "streams-kills", needs: ["java-clients"], brokers: both },
  {
    name: "long-streams-kills",
    needs: ["java-clients"],
    brokers: both,
    file: "streams-kills",
    environment: { SAMSA_STREAMS_KILLS: "50" },
    soak: true,
  },
  { name: "database-kills", needs: ["postgres-server", "redis", "search"], brokers: ["samsa"] },
  {
    name: "long-database-kills",
    needs: ["postgres-server", "redis", "search"],
    brokers: ["samsa"],
    file: "database-kills",
    environment: { SAMSA_CONNECT_KILLS: "50" },
    soak: true,
  },
  { name: "database-setups", needs: ["postgres-server", "redis", "search"], brokers: ["samsa"], core: true },
  { name: "database-events", needs: ["postgres-server"], brokers: ["samsa"], core: true },
  { name: "database-partitions", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-names", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-truncates", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-standbys", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-alters", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-starts", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "database-unseen-changes", needs: ["postgres-server"], brokers: ["samsa"] },
  {
    name: "long-database-setups",
    needs: ["postgres-server", "redis", "search"],
    brokers: ["samsa"],
    file: "database-setups",
    environment: { SAMSA_SETUPS: "40" },
    soak: true,
  },
  { name: "restored-logs", needs: [], brokers: ["samsa"] },
  { name: "worker-kills", needs: [], brokers: ["samsa"], core: true },
  {
    name: "long-worker-kills",
    needs: [],
    brokers: ["samsa"],
    file: "worker-kills",
    environment: { SAMSA_WORKER_KILLS: "20" },
  },
  { name: "mariadb-kills", needs: ["mariadb"], brokers: ["samsa"], core: true, file: "binlog-kills" },
  { name: "mariadb-setups", needs: ["mariadb"], brokers: ["samsa"], core: true, file: "binlog-setups" },
  ...onMysql("kills", "binlog-kills"),
  ...onMysql("setups", "binlog-setups"),
  { name: "sink-values", needs: ["postgres-server", "redis", "search", "mongodb"], brokers: ["samsa"] },
  { name: "mongodb-setups", needs: ["mongodb", "postgres-server", "redis"], brokers: ["samsa"] },
  { name: "mongodb-kills", needs: ["mongodb"], brokers: ["samsa"] },
  { name: "faulty-connectors", needs: [], brokers: ["samsa"] },
  { name: "built-in-connectors", needs: everyDatabase, brokers: ["samsa"] },
  { name: "postgresql-targets", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "postgresql-column-types", needs: ["postgres-server"], brokers: ["samsa"] },
  { name: "restored-directory", needs: ["postgres-server", "redis", "search"], brokers: ["samsa"] },
  { name: "restored-targets", needs: ["postgres-server", "redis"], brokers: ["samsa"] },
  { name: "emptied-targets", needs: ["redis", "search", "mongodb"], brokers: ["samsa"] },
  { name: "redis-cluster", needs: ["redis"], brokers: ["samsa"] },
  { name: "row-sinks", needs: ["redis", "search"], brokers: ["samsa"] },
  {
    name: "long-unknown-responses",
    needs: [],
    brokers: ["samsa"],
    file: "unknown-responses",
    environment: { SAMSA_SEEDS: "2000" },
    soak: true,
  },
  {
    name: "long-connect-limits",
    needs: [],
    brokers: ["samsa"],
    file: "connector-limits",
    environment: { SAMSA_MEGABYTES: "400" },
    soak: true,
  },
  {
    name: "long-route-guards",
    needs: [],
    brokers: ["samsa"],
    file: "route-guards",
    environment: { SAMSA_ROUNDS: "20" },
    soak: true,
  },
  {
    name: "long-planted-settings",
    needs: [],
    brokers: ["samsa"],
    file: "planted-settings",
    environment: { SAMSA_SEEDS: "30" },
    soak: true,
  },
  {
    name: "long-recreated-targets",
    needs: [],
    brokers: ["samsa"],
    file: "recreated-targets",
    environment: { SAMSA_ROUNDS: "30" },
    soak: true,
  },
  {
    name: "long-file-rotations",
    needs: [],
    brokers: ["samsa"],
    file: "file-rotations",
    environment: { SAMSA_SEEDS: "2000" },
    soak: true,
  },
  { name: "command-kills", needs: [], brokers: ["samsa"] },
  { name: "sql-kills", needs: ["kafka"], brokers: both },
  { name: "registry-kills", needs: ["kafka"], brokers: both },
  {
    name: "long-registry-kills",
    needs: [],
    brokers: ["samsa"],
    file: "registry-kills",
    environment: { SAMSA_REGISTRY_KILLS: "200" },
    soak: true,
  },
  { name: "streams-smoke", needs: ["streams-tests"], brokers: both },
  {
    name: "relational-smoke",
    needs: ["streams-tests"],
    brokers: both,
    file: "streams-smoke",
    environment: { SAMSA_SMOKE_TEST: "RelationalSmokeTest" },
  },
  { name: "streams-handover", needs: ["java-clients"], brokers: both },
  { name: "command-line", needs: ["java-clients"], brokers: both },
  { name: "cluster-commands", needs: ["java-clients"], brokers: both },
  { name: "nodes-come-and-go", needs: ["kafka"], brokers: both },
  { name: "sql-clients", needs: ["kafka", "python"], brokers: both, core: true },
  { name: "registry-clients", needs: ["registry-clients", "python"], brokers: ["samsa"], core: true },
  { name: "registry-extremes", needs: ["python"], brokers: ["samsa"] },
  { name: "tables", needs: ["tables"], brokers: ["samsa"], core: true },
  {
    name: "tables-in-bucket",
    needs: ["tables", "s3-server"],
    brokers: ["samsa"],
    file: "tables",
    environment: { SAMSA_TABLE_STORE: "bucket" },
  },
  { name: "table-outage", needs: ["s3-server"], brokers: ["samsa"], environment: { SAMSA_TABLE_STORE: "bucket" } },
  { name: "table-types", needs: ["tables", "postgres-server"], brokers: ["samsa"] },
  { name: "table-selects", needs: ["tables"], brokers: ["samsa"] },
  { name: "table-spark", needs: ["tables", "spark"], brokers: ["samsa"] },
  {
    name: "table-spark-in-bucket",
    needs: ["tables", "spark", "s3-server"],
    brokers: ["samsa"],
    file: "table-spark",
    environment: { SAMSA_TABLE_STORE: "bucket" },
  },
  { name: "table-logins", needs: ["tables"], brokers: ["samsa"] },
  { name: "table-controllers", needs: ["tables", "kafka"], brokers: ["samsa"] },
  { name: "table-catalogs", needs: ["tables", "s3-server", "iceberg-catalog"], brokers: ["samsa"] },
  { name: "table-kills", needs: ["tables"], brokers: ["samsa"], core: true },
  {
    name: "table-kills-in-bucket",
    needs: ["tables", "s3-server"],
    brokers: ["samsa"],
    file: "table-kills",
    environment: { SAMSA_TABLE_STORE: "bucket" },
  },
  {
    name: "long-table-kills",
    needs: ["tables", "s3-server"],
    brokers: ["samsa"],
    file: "table-kills",
    environment: { SAMSA_TABLE_KILLS: "100", SAMSA_TABLE_STORE: "bucket" },
    soak: true,
  },
  {
    name: "long-combinations",
    needs: [],
    brokers: ["samsa"],
    file: "combinations",
    environment: { SAMSA_SEEDS: "300" },
    soak: true,
  },
  { name: "connect-tools", needs: ["kafka", "python"], brokers: both, core: true },
  { name: "connect-vectors", needs: ["kafka-connect"], brokers: ["samsa"] },
  { name: "connect-handover", needs: ["kafka-connect"], brokers: both },
  { name: "mirror-handover", needs: ["kafka-connect"], brokers: both },
  { name: "debezium-mariadb", needs: ["debezium", "mariadb"], brokers: ["samsa"], file: "debezium-binlog" },
  ...onMysql("debezium", "debezium-binlog", ["debezium"]),
  { name: "debezium", needs: ["debezium", "postgres-server"], brokers: ["samsa"] },
  { name: "health", needs: ["kafka"], brokers: ["samsa"] },
  { name: "mixed-cluster", needs: ["kafka"], brokers: ["samsa"] },
  { name: "cluster-kills", needs: ["kafka"], brokers: both },
  { name: "node-by-node", needs: ["kafka"], brokers: ["samsa"] },
  { name: "live-takeover", needs: ["kafka"], brokers: ["samsa"] },
  { name: "group-tools", needs: ["java-clients"], brokers: both },
  { name: "cordoned-directories", needs: ["kafka"], brokers: both },
  { name: "connection-limits", needs: ["kafka"], brokers: both },
  { name: "raw-frames", needs: ["newer-kafka"], brokers: ["samsa"], core: true },
  { name: "controller-walks", needs: ["kafka"], brokers: ["samsa"] },
  { name: "group-walks", needs: ["kafka"], brokers: ["samsa"] },
  { name: "streams-walks", needs: ["kafka"], brokers: ["samsa"] },
  { name: "share-walks", needs: ["kafka"], brokers: ["samsa"] },
  { name: "transaction-walks", needs: ["kafka"], brokers: ["samsa"] },
  { name: "logins", needs: ["kafka", "python"], brokers: both },
  { name: "token-logins", needs: ["kafka", "python", "franz"], brokers: both },
  { name: "token-cluster", needs: ["kafka"], brokers: ["samsa"] },
  { name: "secured-cluster", needs: ["kafka"], brokers: ["samsa"] },
  { name: "delegation-tokens", needs: ["kafka"], brokers: ["samsa"] },
  { name: "client-security", needs: ["kafka"], brokers: ["apache-kafka"] },
  { name: "web-gateway", needs: ["kafka"], brokers: ["apache-kafka"] },
  { name: "share-client", needs: ["java-clients"], brokers: both },
  { name: "share-faults", needs: ["kafka"], brokers: both },
  { name: "client-access", needs: ["kafka"], brokers: ["apache-kafka"] },
  { name: "quotas", needs: ["kafka"], brokers: both },
  { name: "quota-rates", needs: ["kafka"], brokers: ["samsa"], soak: true },
  { name: "mixed-client-groups", needs: ["python", "franz", "java-clients"], brokers: both },
  { name: "client-faults", needs: ["kafka"], brokers: both },
  { name: "encrypted-listeners", needs: ["kafka", "python"], brokers: both },
  { name: "deploy-files", needs: ["prometheus", "systemd"], brokers: ["samsa"] },
  { name: "kubernetes", needs: ["kubernetes"], brokers: ["samsa"] },
  { name: "metrics", needs: ["prometheus"], brokers: ["samsa"] },
  { name: "both-kinds-secured", needs: ["kafka", "python"], brokers: ["samsa"] },
  { name: "secured-by-restarts", needs: ["kafka"], brokers: ["samsa"] },
  { name: "client-metrics", needs: ["prometheus", "java-clients", "python"], brokers: ["samsa"] },
  { name: "one-login", needs: [], brokers: ["samsa"] },
  { name: "broken-node", needs: [], brokers: ["samsa"] },
  { name: "unauthenticated-connections", needs: [], brokers: ["samsa"] },
  { name: "permissions", needs: ["java-clients"], brokers: ["samsa"] },
  { name: "client-keys", needs: ["java-clients", "python"], brokers: ["samsa"] },
  { name: "bulk", needs: ["kafka", "kcat"], brokers: both },
  { name: "disk-both-ways", needs: ["kafka", "python", "franz"], brokers: ["samsa"] },
  { name: "tiered-storage", needs: ["kafka", "tiered-plug-in", "s3-server"], brokers: ["samsa"] },
  { name: "lost-directories", needs: ["kafka"], brokers: ["samsa"], core: true },
  { name: "backups-under-load", needs: ["s3-server"], brokers: ["samsa"] },
  { name: "tiered-kills", needs: [], brokers: ["samsa"], core: true },
  { name: "diskless-kills", needs: [], brokers: ["samsa"], core: true },
  {
    name: "long-diskless-kills",
    needs: ["s3-server"],
    brokers: ["samsa"],
    file: "diskless-kills",
    environment: { SAMSA_DISKLESS_STORE: "bucket", SAMSA_DISKLESS_KILLS: "50", SAMSA_DISKLESS_TWINS: "10" },
    soak: true,
  },
  { name: "diskless-lifecycle", needs: ["kafka"], brokers: ["samsa"] },
  { name: "mixed-tiered-storage", needs: ["kafka", "tiered-plug-in"], brokers: ["samsa"] },
  { name: "groups-both-ways", needs: ["kafka", "kcat"], brokers: ["samsa"], core: true },
  { name: "sharing-both-ways", needs: ["kafka"], brokers: ["samsa"] },
  { name: "coordinator-records", needs: ["kafka"], brokers: ["samsa"] },
  { name: "histories-both-ways", needs: ["kafka", "kcat"], brokers: ["samsa"] },
  { name: "compaction", needs: ["kafka"], brokers: ["samsa"] },
  { name: "transactions", needs: ["kafka"], brokers: ["samsa"] },
  { name: "dump-log", needs: ["kafka"], brokers: ["samsa"] },
  { name: "log-directories", needs: ["kafka", "kcat"], brokers: both },
  { name: "taken-over-directories", needs: ["kafka", "kcat"], brokers: ["samsa"] },
  { name: "releases-both-ways", needs: ["kafka", "newer-kafka", "kcat"], brokers: ["samsa"] },
  { name: "directories-at-start", needs: ["kafka"], brokers: both },
  { name: "lock", needs: ["kafka"], brokers: ["samsa"] },
  { name: "kill-loop", needs: [], brokers: ["samsa"] },
  {
    name: "long-kill-loop",
    needs: [],
    brokers: ["samsa"],
    file: "kill-loop",
    environment: { SAMSA_CRASH_KILLS: "1000" },
    soak: true,
  },
  {
    name: "long-year",
    needs: [],
    brokers: ["samsa"],
    file: "year",
    environment: { SAMSA_SEEDS: "10" },
    soak: true,
  },
  {
    name: "long-returning-replicas",
    needs: [],
    brokers: ["samsa"],
    file: "returning-replicas",
    environment: { SAMSA_SEEDS: "50" },
    soak: true,
  },
  {
    name: "long-tiered-deletions",
    needs: [],
    brokers: ["samsa"],
    file: "tiered/deletions",
    environment: { SAMSA_SEEDS: "100" },
    soak: true,
  },
  { name: "transaction-kills", needs: [], brokers: ["samsa"] },
  { name: "mutants", needs: [], brokers: ["samsa"] },
  { name: "streams-mutants", needs: ["java-clients"], brokers: ["samsa"] },
  { name: "cluster-mutants", needs: [], brokers: ["samsa"] },
  { name: "fuzz-directories", needs: [], brokers: ["samsa"] },
  { name: "bundled-application", needs: [], brokers: ["samsa"] },
  { name: "typed-projects", needs: [], brokers: ["samsa"] },
  { name: "package-managers", needs: [], brokers: ["samsa"] },
  { name: "shop", needs: ["postgres-server", "redis", "tables", "chromium"], brokers: ["samsa"] },
  { name: "testcontainers", needs: [], brokers: ["samsa"] },
  { name: "container", needs: ["kafka"], brokers: ["samsa"] },
  { name: "sql-postgres", needs: ["postgres"], brokers: ["samsa"] },
  { name: "sql-streams", needs: ["streams-test-driver"], brokers: ["samsa"] },
  { name: "sql-damages", needs: [], brokers: ["samsa"] },
  { name: "browser-simulation", needs: ["chromium"], brokers: ["samsa"] },
];

const isSoak = process.argv[2] === "--soak";
const names = process.argv.slice(isSoak ? 3 : 2);
const isAll = names.length === 1 && names[0] === "all";
const isCore = names.length === 0 && !isSoak;
const chosen = suites.filter((suite) => {
  if (isCore) return suite.core === true;
  return names.length > 0 && !isAll ? names.includes(suite.name) : (suite.soak === true) === isSoak;
});
if (!isAll && names.some((name) => !suites.some((suite) => suite.name === name))) {
  console.error(`no such suite; there are all, ${suites.map((suite) => suite.name).join(", ")}`);
  process.exit(2);
}
install([...new Set(chosen.flatMap((suite) => suite.needs))]);

type BrokerKind = (typeof both)[number];

/**
 * Suites run on Apache Kafka to check the tests themselves, but it has races of its own (once in dozens of runs a
 * replica never finished moving). A wrong expectation fails every time, so a failed suite is repeated once, and the
 * table shows that. On Samsa a suite runs once, also if it starts with Apache Kafka's directories
 * (`taken-over-directories`).
 */
const runsMax: Readonly<Record<BrokerKind, number>> = { samsa: 1, "apache-kafka": 2 };

/** Suites mostly wait, so the core ones run in pairs. Each prints its output when it has finished. */
const atOnce = isCore ? 2 : 1;

function fileOf({ name, file = name }: Suite): string {
  for (const folder of folders) {
    const [found, other] = globSync(join(tests, folder, `src/**/${file}.test.ts`));
    if (other !== undefined) throw new Error(`suite ${name} has several files: ${found}, ${other}`);
    if (found !== undefined) return found;
  }
  throw new Error(`suite ${name} has no file ${file}.test.ts`);
}

/** The start of each failed suite's report, which the summary repeats: a long log is often read from its end. */
const failures: string[] = [];
const failureLinesMax = 12;

async function passes(suite: Suite, broker: BrokerKind): Promise<boolean> {
  const title = `\n── interop: ${suite.name} on ${broker}`;
  if (atOnce === 1) console.log(title);
  const file = fileOf(suite);
  // A failed test can leave a program running, which would keep its suite from ending.
  const child = spawn(process.execPath, ["--test", "--test-reporter=spec", "--test-force-exit", file], {
    stdio: atOnce === 1 ? "inherit" : ["inherit", "pipe", "pipe"],
    env: { ...process.env, ...suite.environment, SAMSA_INTEROP_BROKER: broker },
  });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (part: Buffer) => output.push(part));
  const [code] = await once(child, "close");
  if (atOnce > 1) console.log(`${title}\n${Buffer.concat(output)}`);
  const [, report] = Buffer.concat(output).toString().split("failing tests:");
  if (report !== undefined) failures.push(title, ...report.trim().split("\n", failureLinesMax));
  return code === 0;
}

const lines: string[] = [];
let failed = false;

async function runSuite(suite: Suite, broker: BrokerKind): Promise<void> {
  const startedMs = Date.now();
  let runs = 1;
  let isOk = await passes(suite, broker);
  for (; !isOk && runs < runsMax[broker]; runs++) isOk = await passes(suite, broker);
  if (!isOk) failed = true;
  const seconds = ((Date.now() - startedMs) / 1000).toFixed(1).padStart(7);
  const again = isOk && runs > 1 ? ` (run ${runs}; what failed before stands above)` : "";
  lines.push(`  ${isOk ? "ok    " : "FAILED"} ${seconds} s  ${suite.name} on ${broker}${again}`);
}

const onlyBroker = isCore ? "samsa" : process.env.SAMSA_INTEROP_BROKER;
const runs = chosen.flatMap((suite) =>
  suite.brokers.filter((each) => each === (onlyBroker ?? each)).map((each) => [suite, each] as const),
);
const inTurn = async () => {
  for (let next = runs.shift(); next !== undefined; next = runs.shift()) await runSuite(...next);
};
await Promise.all(Array.from({ length: atOnce }, inTurn));
console.log(`\nnpm run interop:\n${[...lines, ...failures].join("\n")}`);
process.exit(failed ? 1 : 0);
