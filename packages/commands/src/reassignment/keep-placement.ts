/** Keeps the balancer from moving replicas that a user has placed. */
import { type Admin, KafkaError } from "@samsa/client";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { describeBalancer } from "./describe-load.ts";

const excludedKey = "samsa.balancer.excluded.topics";

/** A refusal is only a message, because users who may create topics often may not configure the cluster. */
export async function keepPlacement(
  terminal: Terminal,
  admin: Admin,
  topics: readonly { readonly name: string }[],
): Promise<void> {
  const balancer = await resultOrKafkaError(describeBalancer(admin));
  if (KafkaError.is(balancer) || !balancer.isEnabled) return;
  const added = topics.map(({ name }) => name).filter((name) => !balancer.excludedTopics.includes(name));
  if (added.length === 0) return;
  const set = { [excludedKey]: [...balancer.excludedTopics, ...added].join() };
  const [outcome] = await admin.configs.alter([{ type: "broker", name: "", set }]);
  const names = added.join(", ");
  terminal.writeMessage(
    outcome?.error === undefined
      ? `Added ${names} to ${excludedKey}, so the balancer neither moves nor replaces these replicas.`
      : `The balancer may move the replicas of ${names}, because ${excludedKey} could not be changed: ${outcome.error.message}`,
  );
}
