/**
 * Limits the replication rate of a reassignment: a rate for each broker, and for each topic the replicas that it
 * applies to. These are dynamic configurations, which must be removed when the reassignment is complete.
 */
import type { Admin } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { printErrors, successfulOutcomes } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { PartitionReplicas } from "./placement.ts";

const rates = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];
/** The rate of moves between the log directories of one broker. */
const moveRate = "replica.alter.log.dirs.io.max.bytes.per.second";
const leaders = "leader.replication.throttled.replicas";
const followers = "follower.replication.throttled.replicas";

export interface PartitionReplicasChange {
  readonly before: PartitionReplicas;
  readonly after: PartitionReplicas;
}

/** The error codes of unreachable brokers. They copy nothing, so they need no throttle. */
const absentCodes: ReadonlySet<string> = new Set(["CONNECTION_FAILED", "TIMED_OUT", "BROKER_NOT_AVAILABLE"]);

/**
 * `bytesPerSecond`: the rate of each broker, both incoming and outgoing. Returns the brokers without a throttle because
 * they are unreachable. If a setting is rejected, removes the others and throws `StartError`.
 */
export async function setReplicationThrottles(
  terminal: Terminal,
  admin: Admin,
  changes: readonly PartitionReplicasChange[],
  bytesPerSecond: number,
): Promise<number[]> {
  const copied = changes.filter(({ before, after }) => addedReplicaIds(before, after).length > 0);
  const concerned = [...new Set(copied.flatMap(({ before, after }) => [...before.replicas, ...after.replicas]))];
  const existing = (await admin.cluster.describe()).brokers.map(({ id }) => id);
  const rate = Object.fromEntries(rates.map((key) => [key, String(bytesPerSecond)]));
  const ofBrokers = await admin.configs.alter(
    concerned.filter((id) => existing.includes(id)).map((id) => ({ type: "broker", name: String(id), set: rate })),
  );
  const throttled = ofBrokers.filter(({ error }) => error === undefined).map(({ name }) => Number(name));
  const replicas = ({ partition }: PartitionReplicas, ids: readonly number[]) =>
    ids.filter((id) => throttled.includes(id)).map((id) => `${partition}:${id}`);
  const ofTopics = await admin.configs.alter(
    Array.from(
      Map.groupBy(copied, ({ before }) => before.topic),
      ([name, ofTopic]) => ({
        type: "topic",
        name,
        set: {
          [leaders]: ofTopic.flatMap(({ before }) => replicas(before, before.replicas)).join(),
          [followers]: ofTopic.flatMap(({ before, after }) => replicas(after, addedReplicaIds(before, after))).join(),
        },
      }),
    ),
  );
  const refused = [...ofBrokers, ...ofTopics].filter(
    ({ error }) => error !== undefined && !absentCodes.has(error.code),
  );
  const without = concerned.filter((id) => !throttled.includes(id));
  if (refused.length > 0) {
    printErrors(terminal, refused);
    await removeThrottles(terminal, admin, without);
    throw new StartError("Nothing was reassigned, because the throttles could not be set.");
  }
  return without;
}

/** If a broker rejects the setting, removes it from the others and rejects with `StartError`. */
export async function setLogDirMoveThrottles(
  terminal: Terminal,
  admin: Admin,
  brokers: readonly number[],
  bytesPerSecond: number,
): Promise<void> {
  const set = { [moveRate]: String(bytesPerSecond) };
  const outcomes = await admin.configs.alter(
    [...new Set(brokers)].map((id) => ({ type: "broker", name: String(id), set })),
  );
  if (outcomes.every(({ error }) => error === undefined)) return;
  printErrors(terminal, outcomes);
  await removeThrottles(terminal, admin);
  throw new StartError("No replica was moved, because the throttles could not be set.");
}

/**
 * Removes the throttles of all topics and brokers, except for the brokers in `without`. Returns the number of topics
 * and brokers that had one.
 */
export async function removeThrottles(
  terminal: Terminal,
  admin: Admin,
  without: readonly number[] = [],
): Promise<number> {
  const [topics, { brokers }] = await Promise.all([admin.topics.list(), admin.cluster.describe()]);
  const found = await Promise.all([
    admin.configs.describe(
      topics.map(({ name }) => ({ type: "topic", name })),
      { keys: [leaders, followers] },
    ),
    admin.configs.describe(
      brokers.filter(({ id }) => !without.includes(id)).map(({ id }) => ({ type: "broker", name: String(id) })),
      { keys: [...rates, moveRate] },
    ),
  ]);
  const changes = successfulOutcomes(terminal, found.flat())
    .map(({ type, name, configs }) => ({
      type,
      name,
      remove: configs
        .filter(({ source }) => source === "DYNAMIC_TOPIC_CONFIG" || source === "DYNAMIC_BROKER_CONFIG")
        .map((config) => config.name),
    }))
    .filter(({ remove }) => remove.length > 0);
  return successfulOutcomes(terminal, await admin.configs.alter(changes)).length;
}

export function addedReplicaIds(before: PartitionReplicas, after: PartitionReplicas): number[] {
  return after.replicas.filter((broker) => !before.replicas.includes(broker));
}
