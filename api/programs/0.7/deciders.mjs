// A decider refuses a command, recognizes a repeated one, and computes its states again in its second version.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Builder, CommandRefused, json, run, text } from "samsa/streams";

const stateDirectory = mkdtempSync(join(tmpdir(), "bank-"));
const results = [];
async function deploy(version, fee, commands) {
  const builder = new Builder();
  const decider = {
    initial: () => 0,
    decide(cents, balance) {
      if (cents === 0) throw new TypeError("a bug");
      if (balance + cents < 0) throw Object.assign(new Error(`balance ${balance}`), { code: "NOT_COVERED" });
      return [cents];
    },
    evolve: (balance, cents) => balance + cents - fee,
  };
  const types = { id: text, command: json(), event: json(), state: json() };
  const accounts = builder.decider("accounts", decider, types, { version });
  const options = { applicationId: "bank", brokers: process.env.BROKERS, guarantee: "exactly-once", stateDirectory };
  const application = await run(builder, options);
  for (const [cents, commandId] of commands) {
    try {
      results.push(await application.send(accounts, "alice", cents, { commandId }));
    } catch (error) {
      if (!(error instanceof CommandRefused)) throw error;
      results.push(error.isUnexpected ? "unexpected" : `${error.code} ${error.message.match(/balance \d+/)}`);
    }
  }
  await application.close();
}
await deploy(1, 0, [[500, "a"], [500, "a"], [0, "b"], [-700, "c"]]);
await deploy(2, 10, [[500, "a"], [-700, "d"]]);
rmSync(stateDirectory, { recursive: true });
console.log(JSON.stringify(results));
