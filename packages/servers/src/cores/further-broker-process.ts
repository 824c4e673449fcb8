/** The supervised process of a further broker, and the node's end of its IPC channel. */
import type { ChildProcess } from "node:child_process";
import type { CoreAddresses } from "@samsa/broker";
import type { World } from "@samsa/env";
import { isWindows } from "@samsa/env/platform";
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import { spawnSamsa, wrapChildProcess } from "../process/node-process.ts";
import { PeerRequests } from "../process/peer-requests.ts";
import { childStopMsMax, type NodeProcess, NodeProcessSupervisor } from "../process/supervisor.ts";
import type { BrokerView, RemoteBrokerView, RemoteResult } from "./broker-view.ts";
import {
  type BrokerViewCall,
  type FurtherBrokerSetup,
  furtherBrokerVariable,
  type MessageFromFurtherBroker,
  type MessageToFurtherBroker,
  type ServersOfNode,
} from "./core-messages.ts";

export interface FurtherBrokerProcessOptions {
  readonly world: World;
  readonly brokerId: number;
  /** The options of `samsa start` for the log. */
  readonly logArguments: readonly string[];
  readonly setup: FurtherBrokerSetup;
  /** Whether a start that has failed is repeated, although the broker has never been ready. */
  retriesFirstStart(): boolean;
  /** Called when the broker has announced its addresses, and with undefined when its process has ended. */
  addressesChanged(addresses: CoreAddresses | undefined): void;
}

/** They share one listener, because Node warns of more than ten. */
const running = new Set<NodeProcess>();

/** A broker that hangs would not notice that the node has exited, and would keep its directories locked. */
function killRunning(): void {
  for (const broker of running) broker.kill();
}

export class FurtherBrokerProcess implements RemoteBrokerView {
  readonly brokerId: number;
  /** Resolves with true when the broker first serves clients, and with false if it has failed or stopped before. */
  readonly started: Promise<boolean>;
  readonly #options: FurtherBrokerProcessOptions;
  readonly #supervisor: NodeProcessSupervisor;
  readonly #requests: PeerRequests<BrokerViewCall, unknown>;
  readonly #ended: Promise<unknown>;
  /** Undefined until the process listens for messages. */
  #child: ChildProcess | undefined;
  #servers: ServersOfNode | undefined;
  #others: readonly CoreAddresses[] = [];

  constructor(options: FurtherBrokerProcessOptions) {
    const { world, brokerId } = options;
    const started = Promise.withResolvers<boolean>();
    this.brokerId = brokerId;
    this.started = started.promise;
    this.#options = options;
    this.#requests = new PeerRequests<BrokerViewCall, unknown>({
      clock: world.clock,
      send: (message) => this.#send(message),
      respond: async () => undefined,
    });
    this.#supervisor = new NodeProcessSupervisor({
      clock: world.clock,
      logger: world.logger,
      nodes: [brokerId],
      stopMsMax: childStopMsMax,
      nameOf: () => `Broker ${brokerId} of core ${coreOfBroker(brokerId)}`,
      start: () => this.#spawn(),
      allReady: () => started.resolve(true),
    });
    this.#ended = this.#supervisor.run().then(() => started.resolve(false), started.reject);
  }

  call<Method extends keyof BrokerView>(method: Method, ...args: Parameters<BrokerView[Method]>): RemoteResult<Method> {
    if (this.#child?.connected !== true) return Promise.resolve(undefined);
    return this.#requests.send({ method, args } as BrokerViewCall) as RemoteResult<Method>;
  }

  shareServers(servers: ServersOfNode): void {
    this.#servers = servers;
    this.#send({ kind: "servers", servers });
  }

  shareOtherCores(others: readonly CoreAddresses[]): void {
    this.#others = others;
    this.#send({ kind: "other cores", others });
  }

  async stop(): Promise<void> {
    this.#supervisor.stop();
    await this.#ended;
  }

  #spawn(): NodeProcess {
    const { logArguments, retriesFirstStart, addressesChanged } = this.#options;
    // A detached process has no console on Windows.
    const output = isWindows ? "pipe" : "inherit";
    const child = spawnSamsa(["start", ...logArguments], ["ignore", output, output, "ipc"], {
      [furtherBrokerVariable]: "true",
    });
    child.stdout?.pipe(process.stdout, { end: false });
    child.stderr?.pipe(process.stderr, { end: false });
    let hasResponded = false;
    child.on("message", (message: MessageFromFurtherBroker) => {
      hasResponded = true;
      if (message.kind === "addresses") addressesChanged(message.addresses);
      else if (message.kind === "loaded") this.#setUp(child);
      else if (message.kind !== "pong") void this.#requests.receive(message);
    });
    const wrapped = wrapChildProcess(child);
    if (running.size === 0) process.on("exit", killRunning);
    running.add(wrapped);
    return {
      ...wrapped,
      ended: wrapped.ended.then((status) => {
        running.delete(wrapped);
        if (running.size === 0) process.off("exit", killRunning);
        addressesChanged(undefined);
        return { ...status, isRetriable: retriesFirstStart() };
      }),
      probe: () => {
        const result = hasResponded;
        hasResponded = false;
        this.#send({ kind: "ping" });
        return result;
      },
    };
  }

  #setUp(child: ChildProcess): void {
    this.#child = child;
    this.shareOtherCores(this.#others);
    this.#send({ kind: "setup", setup: this.#options.setup });
    if (this.#servers !== undefined) this.shareServers(this.#servers);
  }

  /** An error means that the process has ended, which the supervisor handles. */
  #send(message: MessageToFurtherBroker): void {
    if (this.#child?.connected === true) this.#child.send(message, () => {});
  }
}
