/**
 * Manages the process that serves the console of a node. The first connection starts it, and starts it again after it
 * has exited. Its output goes to the node's log.
 */
import { type ChildProcess, fork } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Node } from "@samsa/broker";
import type { Voucher } from "@samsa/client/connections";
import type { Logger } from "@samsa/env";
import type { CertificateOfNode } from "../http-security/certificate-of-node.ts";
import { pageProgram } from "./own-files.ts";
import type { PageSettings, PartitionSegments, ToNode, ToPage } from "./page-messages.ts";

/** Browsers retry constantly, and a start that has just failed would mostly fail again. */
const pauseAfterFailureMs = 5000;
/** The maximum number of connections that wait while the process starts. */
const waitingMax = 100;

export interface PageProcessOptions {
  readonly settings: PageSettings;
  readonly node: Pick<Node, "inspectAcquired" | "inspectSegments" | "inspectStored">;
  /** Undefined if the process needs no certificate. */
  readonly certificate?: CertificateOfNode | undefined;
  readonly voucher?: Voucher | undefined;
  readonly logger: Logger;
}

export class PageProcess {
  readonly #options: PageProcessOptions;
  #child: ChildProcess | undefined;
  /**
   * Connections that arrived while the child starts; undefined once it accepts them. They wait here because a
   * connection sent to a process that dies before it reads the message would never be closed.
   */
  #waiting: [Socket, Buffer][] | undefined;
  /** The number of connections sent to the child. */
  #given = 0;
  #failedMs = Number.NEGATIVE_INFINITY;

  constructor(options: PageProcessOptions) {
    this.#options = options;
  }

  /** `head`: the bytes already read from the connection. */
  take(connection: Socket, head: Buffer = Buffer.alloc(0)): void {
    connection.on("error", () => connection.destroy());
    if (performance.now() - this.#failedMs < pauseAfterFailureMs) {
      connection.destroy();
      return;
    }
    this.#child ??= this.#start();
    if (this.#waiting === undefined) this.#give(this.#child, connection, head);
    else if (this.#waiting.length < waitingMax) this.#waiting.push([connection, head]);
    else connection.destroy();
  }

  #give(child: ChildProcess, connection: Socket, head: Buffer): void {
    this.#given++;
    const message: ToPage = { kind: "connection", head: head.toString("base64") };
    child.send(message, connection, (error) => {
      if (error !== null) connection.destroy();
    });
  }

  #giveWaiting(child: ChildProcess): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const [connection, head] of waiting) this.#give(child, connection, head);
  }

  #refuseWaiting(): void {
    for (const [connection] of this.#waiting ?? []) connection.destroy();
    this.#waiting = undefined;
  }

  end(): void {
    const child = this.#child;
    this.#child = undefined;
    this.#refuseWaiting();
    if (child?.connected) child.disconnect();
  }

  #start(): ChildProcess {
    const { settings, voucher, logger } = this.#options;
    const child = fork(pageProgram(), [JSON.stringify(settings)], {
      execArgv: [],
      stdio: ["ignore", "ignore", "pipe", "ipc"],
      // Ctrl-C must reach only the node; the child exits with it.
      detached: true,
    });
    const first: ToPage = { kind: "voucher", voucher };
    child.send(first, () => {});
    this.#options.certificate?.sendTo(child);
    this.#given = 0;
    this.#waiting = [];
    if (child.stderr !== null) createInterface(child.stderr).on("line", (line) => logger.info(`Console: ${line}`));
    child.on("message", (message: ToNode) => void this.#answer(child, message));
    const ended = (how: string, isFailure: boolean) => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#refuseWaiting();
      if (isFailure) this.#failedMs = performance.now();
      logger.warn(`The console's process exited ${how}. It is restarted at the next request`);
    };
    child.on("error", (error) => ended(`with ${error.message}`, true));
    child.on("exit", (code, signal) =>
      ended(signal === null ? `with exit code ${code}` : `by ${signal}`, signal === null),
    );
    return child;
  }

  async #answer(child: ChildProcess, message: ToNode): Promise<void> {
    if (child !== this.#child) return;
    if (message.kind === "ready") {
      this.#giveWaiting(child);
      return;
    }
    if (message.kind === "idle") {
      if (message.taken === this.#given) this.end();
      return;
    }
    const answer = await this.#answerTo(message);
    if (child.connected) child.send(answer);
  }

  async #answerTo(message: Extract<ToNode, { readonly topic: string }>): Promise<ToPage> {
    const { id, topic } = message;
    const { node } = this.#options;
    if (message.kind === "segments") return { kind: "segments", id, partitions: await this.#segmentsOf(topic) };
    if (message.kind === "acquired")
      return { kind: "acquired", id, partitions: [...node.inspectAcquired(message.group, topic)] };
    const partitions = Array.from(node.inspectStored(topic), ([partition, { sizeInBytes, maxTimestamp }]) => {
      return [partition, { sizeInBytes, largestTimestamp: Number(maxTimestamp) }] as const;
    });
    return { kind: "stored", id, partitions };
  }

  /**
   * Returns an empty list if the segments cannot be read, for example while the topic is being deleted: a visit to the
   * console must never crash the node.
   */
  async #segmentsOf(topic: string): Promise<readonly PartitionSegments[]> {
    const { node, logger } = this.#options;
    try {
      const segments = await node.inspectSegments(topic);
      return Array.from(segments, ([partition, all]) => [
        partition,
        all.map(({ baseOffset, sizeInBytes, maxTimestamp }) => ({
          baseOffset,
          sizeInBytes,
          largestTimestamp: Number(maxTimestamp),
        })),
      ]);
    } catch (error) {
      logger.warn("The console could not read the segments of a topic", { topic, error });
      return [];
    }
  }
}
