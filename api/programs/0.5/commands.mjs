// A script uses Kafka's forms and Samsa's own, and tests exit codes.
import { spawnSync } from "node:child_process";

function samsa(args, input) {
  const command = [process.env.SAMSA, ...args, "--bootstrap-server", process.env.BROKERS];
  return spawnSync(process.execPath, command, { input, encoding: "utf8" });
}

const calls = [
  samsa(["topics", "--create", "--topic", "lines"]),
  samsa(["topics", "create", "lines"]),
  samsa(["produce", "lines"], "a\nb\nc\n"),
  samsa(["consume", "lines", "--group", "reading", "--from-beginning", "--max-messages", "2"]),
  samsa(["consume", "lines", "--group", "reading", "--until-end"]),
  samsa(["groups", "--delete", "--group", "unknown"]),
];
console.log(JSON.stringify({ exitCodes: calls.map(({ status }) => status), read: [calls[3].stdout, calls[4].stdout] }));
