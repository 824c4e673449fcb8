/**
 * Debian's Prometheus scrapes three nodes: every metric that dashboards for Apache Kafka use has data, and the usual
 * alerts for missing replicas fire when a node is killed.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { freePorts, type NodeSetup, type RunningBroker, removeSetup, setUpNode, startBroker } from "../targets.ts";

const pollMs = 250;
const timeoutMs = 120_000;

interface Node {
  readonly setup: NodeSetup;
  readonly broker: RunningBroker;
  readonly metrics: string;
}

const nodes: Node[] = [];
const directory = mkdtempSync(join(tmpdir(), "samsa-prometheus-"));
let prometheus: Daemon | undefined;
let address = "";

/** Like Strimzi's alerts, with shorter times. */
const alerts = {
  UnderReplicatedPartitions: "kafka_server_replicamanager_underreplicatedpartitions > 0",
  UnderReplicatedPartition: "kafka_topic_partition_under_replicated_partition > 0",
  OfflinePartitions: "sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0",
  AbnormalControllerState: "sum(kafka_controller_kafkacontroller_activecontrollercount) != 1",
};

before(async () => {
  const ports = await freePorts(4);
  let controller: string | undefined;
  for (const [index, id] of [1, 2, 3].entries()) {
    const setup = await setUpNode({
      quorum: controller === undefined ? "standalone" : "joining",
      properties: {
        "node.id": String(id),
        "samsa.metrics.port": String(ports[index]),
        "offsets.topic.replication.factor": "3",
        "offsets.topic.num.partitions": "3",
        "default.replication.factor": "3",
        ...(controller === undefined ? {} : { "controller.quorum.bootstrap.servers": controller }),
      },
    });
    controller ??= setup.controller;
    nodes.push({ setup, broker: await startBroker("samsa", setup), metrics: `127.0.0.1:${ports[index]}` });
  }
  const rules = Object.entries(alerts).map(([alert, expr]) => ({ alert, expr, for: "1s" }));
  // JSON is valid YAML.
  writeFileSync(join(directory, "rules.yml"), JSON.stringify({ groups: [{ name: "kafka", interval: "1s", rules }] }));
  const targets = nodes.map(({ metrics }) => metrics);
  const config = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: ["rules.yml"],
    scrape_configs: [{ job_name: "kafka", static_configs: [{ targets }] }],
  };
  const file = join(directory, "prometheus.yml");
  writeFileSync(file, JSON.stringify(config));
  const listens = `127.0.0.1:${ports[3]}`;
  address = `http://${listens}`;
  const options = [`--config.file=${file}`, `--storage.tsdb.path=${directory}/data`, `--web.listen-address=${listens}`];
  prometheus = startDaemon("prometheus", options);
  await prometheus.printed(/Server is ready to receive web requests/);
});

after(async () => {
  await prometheus?.end("SIGTERM");
  await Promise.all(nodes.map(({ broker }) => broker.kill()));
  for (const { setup } of nodes) removeSetup(setup);
  rmSync(directory, { recursive: true, force: true });
});

async function get<Data>(path: string): Promise<Data> {
  const response = await fetch(`${address}/api/v1/${path}`);
  return ((await response.json()) as { readonly data: Data }).data;
}

/** The values of an expression, one for each set of labels. */
async function valuesOf(expression: string): Promise<number[]> {
  const { result } = await get<{ result: { value: [number, string] }[] }>(
    `query?query=${encodeURIComponent(expression)}`,
  );
  return result.map(({ value }) => Number(value[1]));
}

async function until(what: string, isSo: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  while (!(await isSo())) {
    assert(Date.now() < endMs, `${what}: not within ${timeoutMs} ms`);
    await sleep(pollMs);
  }
}

async function firing(): Promise<ReadonlySet<string>> {
  const { alerts: all } = await get<{ alerts: { labels: { alertname: string }; state: string }[] }>("alerts");
  return new Set(all.filter(({ state }) => state === "firing").map(({ labels }) => labels.alertname));
}

const families: Readonly<Record<string, string>> = {
  kafka_server_replicamanager:
    "underreplicatedpartitions underminisrpartitioncount atminisrpartitioncount partitioncount leadercount offlinereplicacount reassigningpartitions isrshrinks_total isrexpands_total failedisrupdates_total",
  kafka_controller_kafkacontroller:
    "activecontrollercount offlinepartitionscount preferredreplicaimbalancecount globaltopiccount globalpartitioncount activebrokercount fencedbrokercount metadataerrorcount lastappliedrecordlagms",
  kafka_server_brokertopicmetrics:
    "messagesin_total bytesin_total bytesout_total bytesrejected_total replicationbytesin_total replicationbytesout_total totalproducerequests_total totalfetchrequests_total failedproducerequests_total failedfetchrequests_total producemessageconversions_total fetchmessageconversions_total",
  kafka_network_requestmetrics:
    "totaltimems requestqueuetimems localtimems remotetimems responsequeuetimems responsesendtimems throttletimems requests_total errors_total",
  kafka_log_log: "size logstartoffset logendoffset numlogsegments",
  kafka_cluster_partition: "underreplicated underminisr atminisr replicascount insyncreplicascount laststableoffsetlag",
  kafka_server_raftmetrics:
    "current_leader current_epoch current_vote current_state high_watermark log_end_offset commit_latency_avg append_records_rate fetch_records_rate",
  kafka:
    "log_logmanager_offlinelogdirectorycount server_kafkaserver_brokerstate controller_controllerstats_uncleanleaderelections_total server_kafkarequesthandlerpool_requesthandleravgidle_percent network_socketserver_networkprocessoravgidle_percent server_replicafetchermanager_maxlag server_delayedoperationpurgatory_purgatorysize consumergroup_lag consumergroup_current_offset topic_partition_current_offset topic_partition_oldest_offset topic_partition_in_sync_replica topic_partition_under_replicated_partition topic_partitions",
  kafka_server_socket_server_metrics:
    "connection_count connection_creation_rate connections_software successful_authentication_total failed_authentication_total",
  kafka_coordinator_group_groupmetadatamanager:
    "numgroups numgroupsstable numgroupsempty numgroupspreparingrebalance numoffsets",
  process: "open_fds resident_memory_bytes cpu_seconds_total",
};

test("every Prometheus metric has samples, and the values match the generated load", async () => {
  await using kafka = new Kafka({ brokers: nodes.map(({ setup }) => setup.bootstrap) });
  await kafka.admin().topics.create([{ name: "orders", partitions: 6 }]);
  const producer = kafka.producer();
  for (let number = 0; number < 1000; number++) producer.send("orders", { key: `${number}`, value: `${number}` });
  await producer.flush();
  const consumer = kafka.consumer({ group: "shop", topics: "orders", from: "earliest" });
  let read = 0;
  for await (const _ of consumer) if (++read === 400) break;
  await consumer.close();
  const lag = () => valuesOf('sum(kafka_consumergroup_lag{consumergroup="shop"})');
  await until("the group's lag", async () => (await lag())[0] !== undefined);
  // The record that was being processed at the `break` is not committed.
  await until(
    "the sum of the offsets",
    async () => (await valuesOf('sum(kafka_consumergroup_current_offset{consumergroup="shop"})'))[0] === read - 1,
  );
  const missing: string[] = [];
  for (const [prefix, names] of Object.entries(families))
    for (const name of names.split(" "))
      if ((await valuesOf(`${prefix}_${name}`)).length === 0) missing.push(`${prefix}_${name}`);
  assert.deepEqual(missing, []);
  // Prometheus scrapes each node at another time.
  for (const name of ["kafka_server_brokertopicmetrics_messagesin_total", "kafka_topic_partition_current_offset"])
    await until(`1,000 records in ${name}`, async () => (await valuesOf(`sum(${name}{topic="orders"})`))[0] === 1000);
  assert.deepEqual(await valuesOf("sum(kafka_controller_kafkacontroller_activecontrollercount)"), [1]);
});

test("each panel of the dashboard has data, and the alerts use only metrics that the nodes have", async () => {
  const read = (name: string) => readFileSync(join(import.meta.dirname, "../../../../deploy", name), "utf8");
  const { panels } = JSON.parse(read("dashboard.json")) as { panels: { title: string; targets: [{ expr: string }] }[] };
  await using kafka = new Kafka({ brokers: nodes.map(({ setup }) => setup.bootstrap) });
  // The panel of errors needs one.
  await kafka.admin().topics.create([{ name: "orders", partitions: 6 }]);
  for (const { title, targets } of panels) {
    const query = targets[0].expr.replaceAll("$job", "kafka").replaceAll("$__rate_interval", "1m");
    // `ordinary-week` has connectors, queries, tables and a backup, and checks that their metrics exist.
    if (/_(?:connect|query|table|backup)_/.test(query)) assert.deepEqual(await valuesOf(query), []);
    else await until(`the panel ${title}`, async () => (await valuesOf(query)).length > 0);
  }
  const missing: string[] = [];
  for (const name of new Set(read("alerts.yml").match(/\b(kafka|samsa)_\w+/g)))
    if ((await valuesOf(name)).length === 0) missing.push(name);
  // These nodes have no TLS, remote storage, stuck group, problem, view, backup or standby topic.
  assert.deepEqual(missing, [
    "samsa_certificate_expiry_timestamp_seconds",
    "kafka_server_brokertopicmetrics_remotecopylagsegments",
    "samsa_consumergroup_backlog_without_offset",
    "samsa_consumergroup_deleted_records",
    "samsa_problems",
    "samsa_view_complete_timestamp_seconds",
    "samsa_backup_last_timestamp_seconds",
    "samsa_standby_complete_timestamp_seconds",
  ]);
});

test("promtool reports no problem in the metrics except for Kafka's own names", async () => {
  const page = await (await fetch(`http://${nodes[0]?.metrics}/metrics`)).text();
  const { stdout, stderr, exitCode } = await run("promtool", ["check", "metrics"], { input: page, exitCodes: [0, 3] });
  const lines = `${stdout}${stderr}`.split("\n").filter((line) => line !== "");
  const known = /label names should be written in 'snake_case'|connection_count .*"_count" suffix/;
  assert.deepEqual(
    lines.filter((line) => !known.test(line)),
    [],
  );
  assert.ok(exitCode === 0 || lines.length > 0);
});

test("only the alerts for missing replicas fire when a node is killed", async () => {
  await until("nothing fires", async () => (await firing()).size === 0);
  await nodes[2]?.broker.kill();
  await until("both alerts fire", async () => (await firing()).size >= 2);
  assert.deepEqual([...(await firing())].sort(), ["UnderReplicatedPartition", "UnderReplicatedPartitions"]);
});
