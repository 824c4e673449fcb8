// A script names its cluster in a variable, tries a deletion first, and finds it among the audit events.
import { spawnSync } from "node:child_process";

const env = { ...process.env, SAMSA_BOOTSTRAP_SERVER: process.env.BROKERS };
const samsa = (...args) => spawnSync(process.execPath, [process.env.SAMSA, ...args], { env, encoding: "utf8" });

const exitCodes = [
  ["create", "orders"],
  ["delete", "orders", "--dry-run"],
  ["describe", "orders"],
  ["delete", "orders"],
  ["describe", "orders"],
].map((args) => samsa("topics", ...args).status);
let events = [];
while (events.length < 2) {
  const lines = samsa("consume", "_audit", "--from-beginning", "--timeout-ms", "1000").stdout.split("\n");
  events = lines.filter((line) => line.includes('"topic:orders"')).map((line) => JSON.parse(line));
}
const audited = events.map(({ operation, user, result }) => `${operation} ${user} ${result}`);
console.log(JSON.stringify({ exitCodes, audited }));
