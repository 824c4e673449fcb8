/** Accounts that process commands. Prints `runs` when it is ready: `deciding-instance.ts BOOTSTRAP DIRECTORY`. */
import { Builder, int64, run, text } from "@samsa/streams";

const [brokers = "", stateDirectory = ""] = process.argv.slice(2);
const builder = new Builder();
const account = {
  initial: () => 0,
  decide: (cents: number) => [cents],
  evolve: (sum: number, cents: number) => sum + cents,
};
const types = { id: text, command: int64, event: int64, state: int64 };
builder.decider("accounts", account, types, { partitions: 3 });
const application = await run(builder, { brokers, stateDirectory, applicationId: "bank" });
await application.running();
console.log("runs");
