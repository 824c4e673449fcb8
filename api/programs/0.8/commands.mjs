// A script writes records with a key, prints the newest ones, and adds and discards jobs.
import { spawnSync } from "node:child_process";

const env = { ...process.env, SAMSA_BOOTSTRAP_SERVER: process.env.BROKERS };
const samsa = (input, ...args) =>
  spawnSync(process.execPath, [process.env.SAMSA, ...args], { env, input, encoding: "utf8" });

const exitCodes = [
  samsa("a\nb\nc\n", "produce", "orders", "--key", "anna"),
  samsa('{"to":"anna"}\n{"to":"ben"}\n', "queues", "add", "mails"),
  samsa("", "queues", "discard", "mails", "unknown"),
].map(({ status }) => status);
const newest = samsa("", "consume", "orders", "--tail", "2", "--property", "print.key=true");
const [{ pending }] = JSON.parse(samsa("", "queues", "--json").stdout);
console.log(JSON.stringify({ exitCodes, newest: newest.stdout, pending }));
