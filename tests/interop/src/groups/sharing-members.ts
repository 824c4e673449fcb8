/**
 * Members of share groups, one process each, in every client that has them. Each is given BOOTSTRAP GROUP TOPIC, leaves
 * on SIGTERM, and prints for each record, a line each:
 *   took PARTITION OFFSET DELIVERIES VALUE
 *
 * The first word of the value is what the member does with it: `accept`, `reject`, `again` (released once, then
 * accepted) or `never` (released each time).
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { decodeMessage } from "@samsa/protocol";
import { shareGroupDescribeRequest } from "@samsa/protocol/messages/share-group-describe-request";
import { shareGroupDescribeResponse } from "@samsa/protocol/messages/share-group-describe-response";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { javaClient } from "../targets.ts";

type Command = readonly [command: string, args: readonly string[]];

const clients = join(import.meta.dirname, "..", "..", "clients");

export const shareConsumerClients = {
  Java: (args) => javaClient("Sharing", args),
  librdkafka: (args) => [paths.python, [join(clients, "sharing.py"), ...args]],
  "franz-go": (args) => [paths.franz, ["share", ...args]],
} satisfies Record<string, (args: readonly string[]) => Command>;
export type ShareConsumerClient = keyof typeof shareConsumerClients;

export interface SharedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly deliveries: number;
  readonly value: string;
}

export class ShareConsumerProcess {
  readonly taken: SharedRecord[] = [];
  readonly #daemon: Daemon;
  #isEnding = false;

  constructor(
    client: ShareConsumerClient,
    args: readonly [bootstrap: string, group: string, topic: string],
    took: () => void,
  ) {
    const [command, all] = shareConsumerClients[client](args);
    this.#daemon = startDaemon(command, all);
    const { stdout } = this.#daemon.process;
    assert(stdout !== null);
    createInterface({ input: stdout }).on("line", (line) => {
      const [, partition, offset, deliveries, value = ""] = /^took (\d+) (\d+) (\d+) (.*)$/.exec(line) ?? [];
      if (partition === undefined) return;
      const [at, count] = [Number(offset), Number(deliveries)];
      this.taken.push({ partition: Number(partition), offset: at, deliveries: count, value });
      took();
    });
    this.#daemon.process.on("close", took);
  }

  /** Whether the member ended without being stopped. */
  get hasGivenUp(): boolean {
    const { exitCode, signalCode } = this.#daemon.process;
    return !this.#isEnding && (exitCode !== null || signalCode !== null);
  }

  async leave(): Promise<void> {
    this.#isEnding = true;
    await this.#daemon.end("SIGTERM", 20_000);
  }

  async kill(): Promise<void> {
    this.#isEnding = true;
    await this.#daemon.end("SIGKILL");
  }

  toString(): string {
    return this.#daemon
      .output()
      .replaceAll(/^took .*\n/gm, "")
      .slice(-3000);
  }
}

/** The number of partitions of each member; empty if the group does not exist. */
export async function partitionsPerMember(bootstrap: string, group: string): Promise<number[]> {
  const connection = await openRawConnection(bootstrap);
  const body = await connection.request(shareGroupDescribeRequest, 1, { groupIds: [group] });
  connection.close();
  const [described] = decodeMessage(shareGroupDescribeResponse, 1, body).groups;
  return (described?.members ?? []).map(({ assignment }) =>
    assignment.topicPartitions.reduce((sum, { partitions }) => sum + partitions.length, 0),
  );
}
