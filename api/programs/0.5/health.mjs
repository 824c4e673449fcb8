// A query skips one record, and a deployment then checks the cluster.
import { spawnSync } from "node:child_process";

function samsa(args, input) {
  const command = [process.env.SAMSA, ...args, "--bootstrap-server", process.env.BROKERS];
  return spawnSync(process.execPath, command, { input, encoding: "utf8" });
}

samsa(["produce", "clicks"], 'oops\n{"page":"home"}\n');
const statements = `SET 'auto.offset.reset'='earliest';
  CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
  CREATE STREAM pages AS SELECT * FROM clicks;`;
samsa(["sql", "-e", statements]);
const row = JSON.parse(samsa(["consume", "PAGES", "--from-beginning", "--max-messages", "1"]).stdout);
const { status, stdout } = samsa(["health", "--json", "--ignore", "disk-low"]);
const { ok, findings } = JSON.parse(stdout);
console.log(JSON.stringify({ row, exitCode: status, ok, codes: findings.map(({ code }) => code) }));
