/** Keeps the balancer from moving replicas that a user has placed. */
import { type Admin, KafkaError } from "@samsa/client";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { describeBalancer } from "./describe-load.ts";

const placedKey = "samsa.balancer.placed.topics";

/** A refusal is only a message, because users who may create topics often may not configure the cluster. */
export async function keepPlacement(
  terminal: Terminal,
  admin: Admin,
  topics: readonly { readonly name: string }[],
): Promise<void> {
  const balancer = await resultOrKafkaError(describeBalancer(admin));
  if (KafkaError.is(balancer) || !balancer.isEnabled) return;
  const added = topics.map(({ name }) => name).filter((name) => !balancer.placedTopics.includes(name));
  if (added.length === 0) return;
  const set = { [placedKey]: [...balancer.placedTopics, ...added].join() };
  const [outcome] = await admin.configs.alter([{ type: "broker", name: "", set }]);
  const names = added.join(", ");
  terminal.writeMessage(
    outcome?.error === undefined
      ? `Added ${names} to ${placedKey}, so the balancer only replaces lost replicas.`
      : `The balancer may move the replicas of ${names}, because ${placedKey} could not be changed: ${outcome.error.message}`,
  );
}
