/**
 * One server of a node. It runs in its own process, so that it can neither slow down nor crash the node, and is
 * restarted on the same port when it dies.
 */

import type { Socket } from "node:net";
import type { KafkaNode } from "@samsa/broker";
import type { ServerDescription, ServerState } from "@samsa/client/connections";
import { isUserFacingError, StartError } from "@samsa/commands/calling";
import { sleep, type World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { countNodes } from "@samsa/metadata/node-brokers";
import { recordAtNode } from "../audit/record-at-node.ts";
import type { RemoteBrokerView } from "../cores/broker-view.ts";
import type { KnownCores } from "../cores/known-cores.ts";
import { type ServerAccess, type SidecarNodeHooks, serverAddressKeys } from "../definition/define-server.ts";
import type {
  SecondPortAddress,
  ServerFailureMessage,
  ServerListeningMessage,
  ServerSetupMessage,
  SiblingServerUrls,
} from "../definition/messages.ts";
import type { NodeCertificatePublisher } from "../http-security/certificate-of-node.ts";
import { isPortFree } from "../process/free-ports.ts";
import type { LogCommandOptions } from "../process/log-options.ts";
import { PeerRequests } from "../process/peer-requests.ts";
import { locallyReachableAddress, locallyReachableHost } from "../settings/machine-name.ts";
import { describeListenFailure, serverUrl } from "../settings/server-url.ts";
import type { MonitoringOptions } from "../watching/monitoring-server.ts";
import type { MetricSample } from "../watching/server-metrics.ts";
import type { PlannedServer } from "./server-plan.ts";
import { ServerProcess } from "./server-process.ts";

export interface SidecarEnvironment {
  readonly node: KafkaNode;
  readonly watched: MonitoringOptions["node"];
  readonly config: BrokerConfig;
  readonly world: World;
  /** How the servers write to standard output; undefined if their log goes to the node's logger. */
  readonly log: LogCommandOptions | undefined;
  /** Returns how the user changes a setting, for messages. */
  readonly howToSet: (setting: string) => string;
  /** The token by which the servers of one node know each other. */
  readonly siblingToken: string;
  readonly siblings: SiblingServers;
  readonly furtherBrokers: readonly RemoteBrokerView[];
  readonly otherCores: KnownCores | undefined;
}

/** The other servers of the node. */
export interface SiblingServers {
  /** Waits for the server's start. Resolves to undefined if it does not run, or has no port. */
  urlsOf(name: string): Promise<SiblingServerUrls | undefined>;
  listening(): readonly string[];
  listeningChanged(): void;
}

/** After a node was killed and started again, its previous server can have the port for a moment. */
const portWait = { msMax: 2000, pollMs: 100 };

export class SidecarServer {
  readonly #planned: PlannedServer;
  readonly #environment: SidecarEnvironment;
  readonly #peerRequests: PeerRequests;
  #attachment: SidecarNodeHooks = {};
  #process: ServerProcess | undefined;
  /** Settles when the first start of the current process has ended. */
  #starting: Promise<void> = Promise.resolve();
  #state: ServerState = "starting";
  /** The bound port, once it is known. */
  #port: number;
  #secondPort: SecondPortAddress | undefined;
  #isListening = false;
  #isClosed = false;
  #certificates: NodeCertificatePublisher | undefined;

  constructor(planned: PlannedServer, environment: SidecarEnvironment) {
    this.#planned = planned;
    this.#environment = environment;
    this.#port = planned.address.port;
    this.#peerRequests = new PeerRequests({
      clock: environment.world.clock,
      send: (message) => this.#process?.send(message),
      respond: ({ nodeId, text }) =>
        environment.node.requestServerOf(nodeId, { server: planned.definition.name, text }),
    });
  }

  /** Undefined unless the server listens. */
  get url(): string | undefined {
    return this.#isListening ? this.#urlAt(locallyReachableHost(this.#planned.address.host)) : undefined;
  }

  /** Those of its ports that listen, each with its name. */
  get urls(): readonly (readonly [string, string])[] {
    const { name, secondPort } = this.#planned.definition;
    const second = secondPort && this.#secondPort ? [[secondPort.name, this.#secondPort.url] as const] : [];
    return this.url === undefined ? [] : [[name, this.url], ...second];
  }

  get isListening(): boolean {
    return this.#isListening;
  }

  sendListeningServers(listening: readonly string[]): void {
    this.#process?.send({ kind: "listening servers", listening } satisfies ServerListeningMessage);
  }

  async urlsForSiblings(): Promise<SiblingServerUrls | undefined> {
    await this.#starting.catch(() => {});
    if (this.#state === "failed" || this.#port <= 0) return undefined;
    const { host } = this.#planned.address;
    const listener = this.#accessIfAny()?.listener;
    if (listener === undefined) return undefined;
    const advertised = this.#environment.node.listeners.find((each) => each.name === listener.name)?.advertised.host;
    const publicHost = locallyReachableHost(host) === host ? host : (advertised ?? host);
    return { url: this.#urlAt(locallyReachableAddress(host)), publicUrl: this.#urlAt(publicHost) };
  }

  get metrics(): string | undefined {
    return this.#attachment.metrics?.();
  }

  async samples(): Promise<readonly MetricSample[]> {
    return this.#state === "ready" ? ((await this.#process?.samples()) ?? []) : [];
  }

  /** Handles a request of the same server of another node. Resolves to undefined unless the process runs. */
  async request(text: string): Promise<string | undefined> {
    if (this.#state !== "ready") return undefined;
    const response = await this.#peerRequests.send({ nodeId: this.#environment.config.number("node.id"), text });
    if (response !== undefined) this.#attachment.usedByPeer?.();
    return response;
  }

  /** The URL is only reported while the server listens: otherwise another program could have its port. */
  describe(): readonly ServerDescription[] {
    const { definition, address } = this.#planned;
    const server: ServerDescription = {
      name: definition.name,
      state: this.#attachment.port === undefined ? this.#state : "ready",
      url: this.#isListening ? this.#urlAt(address.host || "0.0.0.0") : null,
      requiresLogin: this.#isListening && this.#access().listener?.requiresLogin === true,
    };
    // A failure is reported once, under the name of the server.
    if (server.state !== "ready" || !definition.secondPort || !this.#secondPort) return [server];
    return [server, { ...server, name: definition.secondPort.name, url: this.#secondPort.boundUrl }];
  }

  /** Opens the part in the node's process. Rejects with `StartError` if that fails for a required server. */
  async attach(): Promise<void> {
    const { isRequired } = this.#planned;
    try {
      if (this.#attachment.port === undefined) await this.#openAttachment();
      if (isRequired && this.#attachment.port === undefined) await this.#requireFreePort();
    } catch (error) {
      this.#state = "failed";
      const failure = this.#failureOf(error);
      if (isRequired || !isUserFacingError(failure)) throw failure;
      // A second node on a machine finds the default ports in use, which is normal.
      this.#environment.world.logger.info(failure.message);
      return;
    }
    const { port, isOnDemand } = this.#attachment;
    if (port !== undefined) this.#listening(port);
    if (isOnDemand === true) this.#state = "idle";
    if (this.#isClosed) this.#attachment.close?.();
  }

  /** Opens the port before `attach`, which reports a failure. */
  async attachIfPossible(): Promise<void> {
    await this.#openAttachment().catch(() => {});
  }

  async #openAttachment(): Promise<void> {
    this.#attachment =
      (await this.#planned.definition.attach?.({
        ...this.#environment,
        ...this.#planned,
        access: () => this.#access(),
        start: () => void this.#start().catch((error: unknown) => this.#logFailure(error)),
        stop: () => void this.#stop(),
        send: (message: object, connection?: Socket) =>
          this.#process === undefined ? connection?.destroy() : this.#process.send(message, connection),
      })) ?? {};
  }

  /** Resolves when the server is ready, or if it is not needed yet. Rejects if a required server cannot start. */
  async startWithNode(): Promise<void> {
    if (this.#state !== "starting") return;
    await this.#start().catch((error: unknown) => {
      if (this.#planned.isRequired) throw error;
      this.#logFailure(error);
    });
  }

  async close(): Promise<void> {
    if (!this.#isClosed) this.#attachment.close?.();
    this.#isClosed = true;
    await this.#stop();
  }

  /** Fails before any process is started, and before a server creates its topics. */
  async #requireFreePort(): Promise<void> {
    const { host, port } = this.#planned.address;
    const { clock } = this.#environment.world;
    const endMs = clock.monotonicMs() + portWait.msMax;
    while (port > 0 && !(await isPortFree(host, port))) {
      if (clock.monotonicMs() > endMs)
        throw Object.assign(new Error("The port is in use."), { syscall: "listen", code: "EADDRINUSE" });
      await sleep(clock, portWait.pollMs);
    }
  }

  #start(): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    if (this.#process !== undefined) return this.#starting;
    const { definition, isRequired } = this.#planned;
    const { world, log, node } = this.#environment;
    try {
      this.#access();
    } catch (error) {
      this.#state = "failed";
      return Promise.reject(this.#failureOf(error));
    }
    this.#state = "starting";
    // The events of a process that was stopped must not change the state of its successor.
    const ifCurrent =
      <Value>(handle: (value: Value) => void) =>
      (value: Value) =>
        void (this.#process === process && handle(value));
    const process: ServerProcess = new ServerProcess({
      definition,
      world,
      log,
      audit: (event) => recordAtNode(node, event),
      setup: () => this.#setup(),
      // In a cluster, the server's topics may have no leader until other nodes have started.
      retries: ({ isOfCluster }) =>
        isRequired && isOfCluster && countNodes(node.inspect()?.image.cluster.brokers.values() ?? []) > 1,
      listening: ifCurrent((port: number) => this.#listening(port)),
      listeningOnSecondPort: (address) => {
        this.#secondPort = address;
      },
      receive: ifCurrent((message: unknown) => this.#attachment.receive?.(message as never)),
      receivePeerMessage: (message) => void this.#peerRequests.receive(message),
      ready: ifCurrent<void>(() => {
        this.#state = "ready";
        this.#attachment.ready?.();
      }),
      ended: ifCurrent<void>(() => this.#ended(this.#state === "starting" ? "starting" : "restarting")),
    });
    this.#process = process;
    this.#starting = process.run().then((failure) => {
      if (failure === undefined || this.#process !== process) return;
      this.#process = undefined;
      this.#state = "failed";
      throw this.#explained(failure);
    });
    return this.#starting;
  }

  async #stop(): Promise<void> {
    const process = this.#process;
    if (process === undefined) return;
    this.#process = undefined;
    this.#ended("idle");
    await process.stop();
  }

  #listening(port: number): void {
    this.#port = port;
    this.#setListening(true);
  }

  #ended(state: ServerState): void {
    this.#state = state;
    this.#setListening(this.#attachment.port !== undefined);
    this.#attachment.ended?.();
  }

  #setListening(isListening: boolean): void {
    this.#isListening = isListening;
    this.#environment.siblings.listeningChanged();
  }

  async #setup(): Promise<{
    readonly message: ServerSetupMessage;
    readonly certificates: NodeCertificatePublisher;
  }> {
    const { definition, address, settings, isRequired } = this.#planned;
    const { listener, isHttps } = this.#access();
    const { nodeConnectionOptions, publishNodeCertificates } = await import("./node-connections.ts");
    this.#certificates ??= publishNodeCertificates(this.#environment, listener, definition.actsAsNode);
    const message: ServerSetupMessage = {
      kind: "setup",
      settings,
      isHttps,
      memoryScale: this.#environment.world.memoryScale,
      address: { ...address, port: this.#port, secondPort: this.#secondPort?.port ?? address.secondPort },
      isPortOptional: definition.runsWithoutPort === true && (!isRequired || this.#state === "restarting"),
      siblings: await this.#siblings(),
      ...(await nodeConnectionOptions(this.#environment, listener, definition.actsAsNode)),
      listening: this.#environment.siblings.listening(),
    };
    return { message, certificates: this.#certificates };
  }

  async #siblings(): Promise<ReadonlyMap<string, SiblingServerUrls>> {
    const urls = new Map<string, SiblingServerUrls>();
    for (const name of this.#planned.definition.uses ?? []) {
      const found = await this.#environment.siblings.urlsOf(name);
      if (found !== undefined) urls.set(name, found);
    }
    return urls;
  }

  #access(): ServerAccess {
    const { definition, address, settings } = this.#planned;
    return definition.access(this.#environment.config, address, settings);
  }

  #accessIfAny(): ServerAccess | undefined {
    try {
      return this.#access();
    } catch {
      return undefined;
    }
  }

  #urlAt(host: string): string {
    return serverUrl(this.#planned.definition, { host, port: this.#port }, this.#access().isHttps);
  }

  #failureOf(error: unknown): unknown {
    if (!isUserFacingError(error)) return error;
    const portError = "syscall" in error && "code" in error ? String(error.code) : undefined;
    return this.#explained({ message: error.message, portError });
  }

  #explained({ message, portError }: Pick<ServerFailureMessage, "message" | "portError">): StartError {
    const { definition, address } = this.#planned;
    if (portError === undefined) return new StartError(`The ${definition.title} could not start: ${message}`);
    const { howToSet } = this.#environment;
    const keys = serverAddressKeys(definition);
    const options = { port: howToSet(`${keys.port}=NUMBER`), host: howToSet(`${keys.host}=ADDRESS`) };
    return new StartError(
      describeListenFailure(definition.title, { ...address, port: this.#port }, portError, options),
    );
  }

  #logFailure(error: unknown): void {
    const { logger } = this.#environment.world;
    if (isUserFacingError(error)) logger.warn(error.message);
    else logger.warn(`The ${this.#planned.definition.title} could not start`, { error });
  }
}
