/**
 * Passes the connections of browsers to the console's process, and responds to its requests for what only the node
 * knows. The first connection starts the process, and it is stopped when it has been idle for a while.
 */
import type { Socket } from "node:net";
import type { Timer, World } from "@samsa/env";
import type { PartitionInspector } from "../cores/broker-view.ts";
import type { SidecarHookContext } from "../definition/define-server.ts";
import type { ConsoleToNodeMessage, NodeToConsoleMessage, PartitionSegments } from "./console-messages.ts";

export const consoleIdleTimeoutMs = 5 * 60_000;
/** Browsers retry constantly, and a start that has just failed would mostly fail again. */
const pauseAfterFailureMs = 5000;
/** The maximum number of connections that wait while the process starts. */
const waitingMax = 100;

interface ConsoleProcess extends Pick<SidecarHookContext<unknown>, "furtherBrokers" | "start" | "stop" | "send"> {
  readonly node: PartitionInspector;
  readonly world: Pick<World, "clock" | "logger">;
}

export class ConsoleConnections {
  readonly #server: ConsoleProcess;
  /** They wait here, because a connection sent to a process that dies before it reads the message is never closed. */
  readonly #waiting: [Socket, Buffer][] = [];
  #isReady = false;
  #isClosed = false;
  /** The number of connections sent to the current process. */
  #sent = 0;
  #failedMs = Number.NEGATIVE_INFINITY;
  #idle: Timer | undefined;

  constructor(server: ConsoleProcess) {
    this.#server = server;
  }

  /** `head`: the bytes already read from the connection. */
  take(connection: Socket, head: Buffer): void {
    connection.on("error", () => connection.destroy());
    this.#cancelStop();
    const isPaused = this.#server.world.clock.monotonicMs() - this.#failedMs < pauseAfterFailureMs;
    if (this.#isReady) this.#send(connection, head);
    else if (this.#isClosed || isPaused || this.#waiting.length >= waitingMax) connection.destroy();
    else {
      this.#waiting.push([connection, head]);
      this.#server.start();
    }
  }

  ready(): void {
    this.#isReady = true;
    this.#sent = 0;
    for (const [connection, head] of this.#waiting.splice(0)) this.#send(connection, head);
    // The process was restarted after a crash.
    if (this.#sent === 0) this.#stopLater();
  }

  ended(): void {
    if (!this.#isReady) this.#failedMs = this.#server.world.clock.monotonicMs();
    this.#isReady = false;
    this.#cancelStop();
    for (const [connection] of this.#waiting.splice(0)) connection.destroy();
  }

  /** The process has the sessions of users whose requests reach other nodes. */
  postponeStop(): void {
    if (this.#idle !== undefined) this.#stopLater();
  }

  close(): void {
    this.#isClosed = true;
    this.ended();
  }

  async receive(message: ConsoleToNodeMessage): Promise<void> {
    if (message.kind !== "idle") this.#server.send(await this.#responseTo(message));
    else if (message.taken === this.#sent) this.#stopLater();
  }

  #send(connection: Socket, head: Buffer): void {
    this.#sent++;
    this.#server.send({ kind: "connection", head: head.toString("base64") } satisfies NodeToConsoleMessage, connection);
  }

  #cancelStop(): void {
    this.#idle?.cancel();
    this.#idle = undefined;
  }

  #stopLater(): void {
    this.#idle?.cancel();
    this.#idle = this.#server.world.clock.setTimer(consoleIdleTimeoutMs, () => this.#server.stop(), {
      background: true,
    });
  }

  async #responseTo(message: Extract<ConsoleToNodeMessage, { readonly topic: string }>): Promise<NodeToConsoleMessage> {
    const { id, topic } = message;
    const { node, furtherBrokers } = this.#server;
    if (message.kind === "segments") return { kind: "segments", id, partitions: await this.#segmentsOf(topic) };
    if (message.kind === "acquired") {
      const further = furtherBrokers.map((broker) => broker.call("inspectAcquired", message.group, topic));
      return {
        kind: "acquired",
        id,
        partitions: await joinPartitions(node.inspectAcquired(message.group, topic), further),
      };
    }
    const further = furtherBrokers.map((broker) => broker.call("inspectStored", topic));
    const stored = await joinPartitions(node.inspectStored(topic), further);
    const partitions = stored.map(([partition, { sizeInBytes, maxTimestamp }]) => {
      return [partition, { sizeInBytes, largestTimestamp: Number(maxTimestamp) }] as const;
    });
    return { kind: "stored", id, partitions };
  }

  /**
   * Returns an empty list if the segments cannot be read, for example while the topic is being deleted: a request to the
   * console must never crash the node.
   */
  async #segmentsOf(topic: string): Promise<readonly PartitionSegments[]> {
    const { node, furtherBrokers, world } = this.#server;
    try {
      const further = furtherBrokers.map((broker) => broker.call("inspectSegments", topic));
      const segments = await joinPartitions(await node.inspectSegments(topic), further);
      return Array.from(segments, ([partition, all]) => [
        partition,
        all.map(({ baseOffset, sizeInBytes, maxTimestamp }) => ({
          baseOffset,
          sizeInBytes,
          largestTimestamp: Number(maxTimestamp),
        })),
      ]);
    } catch (error) {
      world.logger.warn("The console could not read the segments of a topic", { topic, error });
      return [];
    }
  }
}

/** While a partition moves between two cores, both have an entry, and only one is kept. */
async function joinPartitions<Entry>(
  ofFirstBroker: ReadonlyMap<number, Entry>,
  ofFurtherBrokers: readonly Promise<ReadonlyMap<number, Entry> | undefined>[],
): Promise<[number, Entry][]> {
  const all = [...(await Promise.all(ofFurtherBrokers)), ofFirstBroker];
  return [...new Map(all.flatMap((partitions) => [...(partitions ?? [])]))];
}
