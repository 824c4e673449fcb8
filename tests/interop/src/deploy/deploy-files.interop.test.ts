/** The alerts and the systemd unit of deploy/. `metrics.interop.test.ts` runs the queries against real nodes. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "../processes.ts";

const deploy = join(import.meta.dirname, "../../../../deploy");
const controller = "kafka_controller_kafkacontroller";
const replicas = "kafka_server_replicamanager";

/** For each alert: a metric, its values in a healthy cluster, and those with the fault, for each minute. */
const faults: Readonly<Record<string, readonly [metric: string, healthy: string, faulty: string]>> = {
  NodeDown: ["up", "1x70", "0x70"],
  BrokerFenced: [`${controller}_fencedbrokercount`, "0x70", "1x70"],
  NoActiveController: [`${controller}_activecontrollercount`, "1x70", "0x70"],
  VoterBehind: ["samsa_quorum_voter_lag_seconds", "1x70", "0+60x70"],
  PartitionsOffline: [`${controller}_offlinepartitionscount`, "0x70", "2x70"],
  PartitionsBelowMinIsr: [`${replicas}_underminisrpartitioncount`, "0x70", "2x70"],
  PartitionsUnderReplicated: [`${replicas}_underreplicatedpartitions`, "0x65 2x4", "2x70"],
  UncleanElection: ["kafka_controller_controllerstats_uncleanleaderelections_total", "3x70", "3x40 4x29"],
  LogDirectoryOffline: ["kafka_log_logmanager_offlinelogdirectorycount", "0x70", "1x70"],
  DiskLow: ["samsa_disk_low", "0x70", "1x70"],
  DiskFull: ["samsa_disk_full", "0x70", "1x70"],
  ClientStateFull: ["samsa_client_state_refused_total", "3x70", "3x40 4x29"],
  CertificateExpires: ["samsa_certificate_expiry_timestamp_seconds", "9000000x70", "900000x70"],
  RemoteStorageBehind: ["kafka_server_brokertopicmetrics_remotecopylagsegments", "1x70", "50x70"],
  GroupStalled: ["kafka_consumergroup_current_offset", "0+5x70", "5x70"],
  GroupWithoutOffset: ["samsa_consumergroup_backlog_without_offset", "5000x70", "5000x40 5001x29"],
  GroupRecordsDeleted: ["samsa_consumergroup_deleted_records", "1x70", "90x70"],
  WorkloadFailed: ['samsa_problems{severity="critical"}', "_x70", "1x70"],
  WorkloadProblem: ['samsa_problems{severity="warning"}', "_x68 1x2", "1x70"],
  RecordsTruncated: ["samsa_truncated_record_ranges", "0x70", "1x70"],
  RecordsCorrupt: ["samsa_corrupt_logs", "0x70", "1x70"],
  InternalTopicMissing: ["samsa_internal_topics_refused", "0x67 1x2", "1x70"],
  HangingTransactionEnded: ["samsa_hanging_transactions_ended_total", "3x70", "3x40 4x29"],
  ViewStale: ["samsa_view_complete_timestamp_seconds", "0+60x70", "0x70"],
  BackupOld: ["samsa_backup_last_timestamp_seconds", "1x70", "-200000x70"],
  BackupFailed: ["samsa_backup_first_failed", "0x70", "1x70"],
  StandbyBehind: ["samsa_standby_complete_timestamp_seconds", "0+60x70", "0x70"],
};

function ruleTest(failing: string | undefined) {
  const labels = '{job="kafka",instance="node-1"}';
  const series = Object.entries(faults).map(([name, [metric, healthy, faulty]]) => ({
    series: (metric + labels).replace("}{", ","),
    values: name === failing ? faulty : healthy,
  }));
  const expected = failing === undefined ? [] : [{ labels: `{alertname="Samsa${failing}"}`, value: 1 }];
  return {
    interval: "1m",
    input_series: [...series, { series: `kafka_consumergroup_lag${labels}`, values: "10x70" }],
    promql_expr_test: [
      { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: "70m", exp_samples: expected },
    ],
  };
}

test("promtool fires each Prometheus alert only for its own fault, and no alert for a healthy cluster", async (context) => {
  const rules = join(deploy, "alerts.yml");
  assert.deepEqual(readFileSync(rules, "utf8").match(/(?<=alert: Samsa)\w+/g), Object.keys(faults));
  const directory = mkdtempSync(join(tmpdir(), "samsa-alerts-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "tests.yml");
  writeFileSync(
    file,
    JSON.stringify({ rule_files: [rules], tests: [undefined, ...Object.keys(faults)].map(ruleTest) }),
  );
  await run("promtool", ["test", "rules", file]);
});

test("a panel whose legend names only the node has one line for a node with several cores", () => {
  const { panels } = JSON.parse(readFileSync(join(deploy, "dashboard.json"), "utf8")) as {
    panels: { targets: { expr: string; legendFormat?: string }[] }[];
  };
  const ofNodes = panels
    .flatMap(({ targets }) => targets)
    .filter(({ legendFormat }) => legendFormat === "{{instance}}");
  assert(ofNodes.length > 0);
  for (const { expr } of ofNodes) assert.match(expr, /^(sum|max) by \(instance\) /);
});

test("systemd-analyze reports no problem in Samsa's unit file", async () => {
  // It exits with 0 for unknown keys.
  const { stdout, stderr } = await run("systemd-analyze", [
    "verify",
    ...readdirSync(deploy).flatMap((name) => (/\.(?:service|timer)$/.test(name) ? join(deploy, name) : [])),
  ]);
  assert.deepEqual(
    `${stdout}${stderr}`.split("\n").filter((line) => line.includes("samsa")),
    [],
  );
});
