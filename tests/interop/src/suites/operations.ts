/** The suites of backups, commands, monitoring and security. */
import { both, covering, type Suite } from "./suite.ts";

export const operationsSuites: readonly Suite[] = [
  ...covering(
    ["packages/commands/src/standby", "packages/broker/src/handlers/backup"],
    [
      {
        name: "standby",
        needs: ["kafka", "older-kafka", "kcat", "java-clients"],
        short: { needs: ["kafka", "kcat", "java-clients"], only: /planned promotion/ },
      },
    ],
  ),
  ...covering(
    ["packages/commands/src/backup", "packages/broker/src/handlers/backup", "packages/stores"],
    [
      { name: "lost-directories", needs: ["kafka"] },
      // Compiling the S3 server takes minutes.
      { name: "backups-under-load", needs: ["s3-server"], short: { needs: [], only: /continue after a restore/ } },
    ],
  ),
  ...covering(
    [
      "docs/operate",
      "packages/commands/src/backup",
      "packages/commands/src/standby",
      "packages/broker/src/balancer",
      "packages/samsa/src/start",
    ],
    [{ name: "drills", needs: ["s3-server"] }],
  ),
  ...covering(["packages/health", "packages/commands/src/health"], [{ name: "health", needs: ["kafka"] }]),
  ...covering(
    ["packages/commands"],
    [
      { name: "command-line", needs: ["java-clients"], brokers: both },
      { name: "cluster-commands", needs: ["java-clients"], brokers: both },
    ],
  ),
  ...covering(["packages/samsa/src/dump-log"], [{ name: "dump-log", needs: ["kafka"] }]),
  ...covering(
    ["packages/broker/src/metrics", "packages/broker/src/telemetry", "packages/servers/src/watching"],
    [
      { name: "metrics", needs: ["prometheus"] },
      { name: "client-metrics", needs: ["prometheus", "java-clients", "python"] },
    ],
  ),
  ...covering(
    ["packages/servers/src/http-security", "packages/servers/src/console"],
    [
      { name: "long-route-guards", file: "route-guards", environment: { SAMSA_ROUNDS: "20" }, soak: true },
      { name: "long-planted-settings", file: "planted-settings", environment: { SAMSA_SEEDS: "30" }, soak: true },
      { name: "one-login" },
    ],
  ),
  ...covering(
    ["packages/broker/src/authorization", "packages/broker/src/handlers", "packages/metadata/src/acls"],
    [{ name: "permissions", needs: ["java-clients"], core: true }],
  ),
  ...covering(
    [
      "packages/broker/src/logins",
      "packages/metadata/src/tokens",
      "packages/metadata/src/users",
      "packages/samsa/src/logins",
    ],
    [
      { name: "logins", needs: ["kafka", "python"], brokers: both, core: true },
      { name: "token-logins", needs: ["kafka", "python", "franz"], brokers: both },
      { name: "token-cluster", needs: ["kafka"] },
      { name: "secured-cluster", needs: ["kafka"] },
      { name: "delegation-tokens", needs: ["kafka"] },
    ],
  ),
  ...covering(
    ["packages/broker/src/connections", "packages/broker/src/tls", "packages/samsa/src/security"],
    [
      { name: "encrypted-listeners", needs: ["kafka", "python"], brokers: both },
      { name: "both-kinds-secured", needs: ["kafka", "python"] },
      { name: "secured-by-restarts", needs: ["kafka"] },
      { name: "unauthenticated-connections" },
      { name: "broken-node" },
    ],
  ),
  ...covering(
    ["packages/broker/src/quotas", "packages/metadata/src/quotas"],
    [
      { name: "quotas", needs: ["kafka"], brokers: both },
      { name: "quota-rates", needs: ["kafka"] },
    ],
  ),
];
