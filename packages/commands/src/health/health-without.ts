/** `samsa health --without`: checks whether nodes may stop, or waits until they may. */
import { type Kafka, KafkaError } from "@samsa/client";
import { sleep } from "@samsa/env";
import { checkNodeErase, checkNodeStop, type NodeStopCheckResult, readReplicationState } from "@samsa/health";
import { StartError } from "../calling/start-error.ts";
import type { ClusterOptions } from "../cluster-command/connection.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface NodeStopCheckOptions extends ClusterOptions {
  /** In seconds; true waits without a limit. */
  readonly wait?: number | true;
  /** The nodes will lose their data. */
  readonly erase?: true;
}

const pollMs = 1000;

export async function checkNodesCanStop(
  terminal: Terminal,
  kafka: Kafka,
  nodeIds: readonly number[],
  options: NodeStopCheckOptions & { readonly nodeTimeoutMs: number },
): Promise<void> {
  const { clock } = kafka.cluster.world;
  const { wait = 0, erase } = options;
  const endMs = wait === true ? Number.POSITIVE_INFINITY : clock.monotonicMs() + wait * 1000;
  let check = await checkOnce(kafka, nodeIds, options);
  for (let shown = ""; check.obstacles.some(({ isPermanent }) => !isPermanent) && clock.monotonicMs() < endMs;) {
    const reasons = check.obstacles.flatMap(({ isPermanent, reason }) => (isPermanent ? [] : reason)).join(" ");
    if (reasons !== shown) terminal.writeMessage(`Waiting: ${reasons}`);
    shown = reasons;
    await sleep(clock, pollMs);
    check = await checkOnce(kafka, nodeIds, options);
  }
  const subject = `Node${nodeIds.length === 1 ? "" : "s"} ${nodeIds.join(", ")}`;
  const lines = check.obstacles.map(
    ({ isPermanent, reason }) => `${reason}${isPermanent ? " Waiting does not help." : ""}\n`,
  );
  const action = erase ? "be erased" : "stop";
  const verdict = `${subject} may ${action}${lines.length === 0 ? "" : ", with these effects"}.\n`;
  printResult(terminal, options, { nodes: nodeIds, ...check }, () => (check.mayStop ? verdict : "") + lines.join(""));
  if (!check.mayStop) terminal.writeError(`${subject} must not ${action} now.`);
}

/** A cluster that does not respond is an obstacle, because its nodes may be restarting. */
async function checkOnce(
  kafka: Kafka,
  nodeIds: readonly number[],
  { nodeTimeoutMs, erase }: NodeStopCheckOptions & { readonly nodeTimeoutMs: number },
): Promise<NodeStopCheckResult> {
  try {
    await kafka.connect();
    const state = await readReplicationState(kafka, { nodeTimeoutMs });
    const { brokers, quorum } = state;
    if (KafkaError.is(quorum) && !quorum.retriable) throw quorum;
    const known = KafkaError.is(quorum) ? undefined : [...brokers, ...quorum.voters, ...quorum.observers];
    const unknown = nodeIds.find((id) => known?.every((node) => node.id !== id));
    if (unknown !== undefined) throw new StartError(`The cluster has no node ${unknown}.`);
    return (erase ? checkNodeErase : checkNodeStop)(state, nodeIds);
  } catch (error) {
    if (!KafkaError.is(error) || !(error.retriable || error.code === "CONNECTION_FAILED")) throw error;
    const reason = `No broker responds: ${error.message}.`;
    return { mayStop: false, obstacles: [{ kind: "unknown", isPermanent: false, reason, partitions: [] }] };
  }
}
