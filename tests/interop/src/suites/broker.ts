/** The suites of the broker: its protocol, logs, coordinators and clusters. */
import { both, covering, type Suite } from "./suite.ts";

const everyClient: Suite["needs"] = ["kafka", "kcat", "python", "franz", "java-clients"];

export const brokerSuites: readonly Suite[] = [
  ...covering(
    ["packages/tiered", "packages/stores", "packages/broker/src/remote-storage", "packages/samsa/src/remote-storage"],
    [
      { name: "tiered-storage", needs: ["kafka", "tiered-plug-in", "s3-server"] },
      { name: "tiered-kills", core: true },
      { name: "mixed-tiered-storage", needs: ["kafka", "tiered-plug-in"] },
      { name: "long-tiered-deletions", file: "tiered/deletions", environment: { SAMSA_SEEDS: "100" }, soak: true },
    ],
  ),
  ...covering(
    ["packages/diskless", "packages/samsa/src/diskless"],
    [
      { name: "diskless-kills", core: true },
      {
        name: "long-diskless-kills",
        needs: ["s3-server"],
        file: "diskless-kills",
        environment: { SAMSA_DISKLESS_STORE: "bucket", SAMSA_DISKLESS_KILLS: "50", SAMSA_DISKLESS_TWINS: "10" },
        soak: true,
      },
      { name: "diskless-lifecycle", needs: ["kafka"] },
    ],
  ),
  ...covering(["packages/broker/src/faults"], [{ name: "fault-recipes", needs: ["python"] }]),
  ...covering(
    [
      "packages/broker/src/share-groups",
      "packages/coordinator/src/share-groups",
      "packages/coordinator/src/share-state",
    ],
    [
      { name: "sharing", needs: ["kafka", "python", "franz", "java-clients"], brokers: both },
      { name: "sharing-kills", needs: ["kafka", "python", "franz", "java-clients"], brokers: both },
      {
        name: "long-sharing-kills",
        needs: ["kafka", "python", "franz", "java-clients"],
        file: "sharing-kills",
        environment: { SAMSA_SHARING_KILLS: "50" },
        soak: true,
      },
      { name: "share-walks", needs: ["kafka"] },
      { name: "sharing-both-ways", needs: ["kafka"] },
    ],
  ),
  ...covering(
    ["packages/coordinator/src/streams-groups"],
    [
      { name: "java-streams", needs: ["java-clients", "kcat"], brokers: both, core: true },
      {
        name: "java-streams-group",
        needs: ["java-clients", "kcat"],
        file: "java-streams",
        environment: { SAMSA_STREAMS_PROTOCOL: "streams" },
      },
      { name: "streams-groups", needs: ["java-clients", "kcat"], brokers: both },
      { name: "streams-walks", needs: ["kafka"] },
    ],
  ),
  ...covering(
    [
      "packages/coordinator/src/transactions",
      "packages/broker/src/handlers/transactions",
      "packages/log/src/producers",
    ],
    [
      { name: "transactional-clients", needs: everyClient, brokers: both, core: true },
      { name: "cluster-transactions", needs: ["java-clients", "python"], brokers: both },
      { name: "copy-job", needs: ["kafka", "kcat", "python", "franz"], brokers: both },
      { name: "transaction-walks", needs: ["kafka"] },
      { name: "transactions", needs: ["kafka"] },
      { name: "transaction-kills", core: true },
    ],
  ),
  ...covering(
    ["packages/coordinator", "packages/broker/src/coordinators", "packages/broker/src/handlers/groups"],
    [
      { name: "groups", needs: everyClient, brokers: both },
      { name: "group-tools", needs: ["java-clients"], brokers: both },
      { name: "group-walks", needs: ["kafka"] },
      { name: "groups-both-ways", needs: ["kafka", "kcat"], core: true },
      { name: "coordinator-records", needs: ["kafka"] },
    ],
  ),
  ...covering(
    [
      "packages/raft",
      "packages/metadata",
      "packages/broker/src/quorum",
      "packages/broker/src/replication",
      "packages/broker/src/controller-channel",
    ],
    [
      { name: "nodes-come-and-go", needs: ["kafka"], brokers: both },
      { name: "long-combinations", file: "combinations", environment: { SAMSA_SEEDS: "300" }, soak: true },
      { name: "mixed-cluster", needs: ["kafka"], core: true },
      { name: "mixed-cores", needs: ["kafka"] },
      { name: "cluster-kills", needs: ["kafka"], brokers: both },
      { name: "node-by-node", needs: ["kafka"], only: /from Apache Kafka/ },
      { name: "rolling-upgrade", file: "node-by-node", only: /from the last release/ },
      { name: "live-takeover", needs: ["kafka"] },
      { name: "controller-walks", needs: ["kafka"] },
      { name: "long-year", file: "year", environment: { SAMSA_SEEDS: "10" }, soak: true },
      { name: "long-returning-replicas", file: "returning-replicas", environment: { SAMSA_SEEDS: "50" }, soak: true },
      { name: "cluster-mutants" },
    ],
  ),
  ...covering(
    ["packages/log", "packages/broker/src/partitions"],
    [
      { name: "cordoned-directories", needs: ["kafka"], brokers: both },
      { name: "disk-both-ways", needs: ["kafka", "python", "franz"] },
      { name: "histories-both-ways", needs: ["kafka", "kcat"] },
      { name: "compaction", needs: ["kafka"] },
      { name: "log-directories", needs: ["kafka", "kcat"], brokers: both },
      { name: "taken-over-directories", needs: ["kafka", "kcat"] },
      { name: "key-indexes", needs: ["kafka"] },
      { name: "releases-both-ways", needs: ["kafka", "newer-kafka", "kcat"] },
      { name: "directories-at-start", needs: ["kafka"], brokers: both },
      { name: "power-failures", needs: ["xfsprogs"] },
      { name: "real-disks", needs: ["xfsprogs"] },
      { name: "lock", needs: ["kafka"] },
      { name: "kill-loop", short: { environment: { SAMSA_CRASH_KILLS: "16" } } },
      { name: "long-kill-loop", file: "kill-loop", environment: { SAMSA_CRASH_KILLS: "1000" }, soak: true },
      { name: "mutants" },
      { name: "fuzz-directories" },
    ],
  ),
  ...covering(
    ["packages/broker", "packages/protocol"],
    [
      { name: "kafka-tools", needs: ["kafka"], brokers: both },
      { name: "raw-frames", needs: ["newer-kafka"], core: true },
    ],
  ),
  ...covering(
    [
      "packages/protocol",
      "packages/transport",
      "packages/broker/src/connections",
      "packages/broker/src/fetching",
      "packages/broker/src/handlers/records",
      "packages/log/src/threads",
    ],
    [
      {
        name: "client-matrix",
        needs: ["kafka", "kcat", "python", "franz"],
        brokers: both,
        short: {
          only: /^(kcat .* lz4|ConsoleProducer .* gzip|confluent-kafka .* zstd|franz-go .* snappy|kafkajs .* none), and all/,
        },
      },
      { name: "connection-limits", needs: ["kafka"], brokers: both },
      { name: "fetch-sessions", needs: ["kafka", "franz"] },
      { name: "fetch-waits", needs: ["kafka"], brokers: both },
      { name: "io-threads", needs: ["kafka", "kcat"] },
      { name: "bulk", needs: ["kafka", "kcat"] },
    ],
  ),
];
