/** The supervised process of a server, and the node's end of its IPC channel. */

import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { type Logger, messageOf, type World } from "@samsa/env";
import { isWindows } from "@samsa/env/platform";
import type { ServerAudit } from "../audit/server-audit.ts";
import type { ServerDefinition } from "../definition/define-server.ts";
import type {
  MessageFromServer,
  MetricsRequestMessage,
  SecondPortAddress,
  ServerFailureMessage,
  ServerSetupMessage,
} from "../definition/messages.ts";
import type { NodeCertificatePublisher } from "../http-security/certificate-of-node.ts";
import type { LogLevel } from "../process/log-lines.ts";
import type { LogCommandOptions } from "../process/log-options.ts";
import { wrapChildProcess } from "../process/node-process.ts";
import { sidecarProgramPath } from "../process/package-paths.ts";
import type { PeerMessage } from "../process/peer-requests.ts";
import { serverEnvironment } from "../process/server-environment.ts";
import { nodeReadyIpcMessage } from "../process/stop-on-signals.ts";
import { childStopMsMax, type NodeProcess, NodeProcessSupervisor } from "../process/supervisor.ts";
import type { MetricSample } from "../watching/server-metrics.ts";

export interface ServerProcessOptions {
  readonly definition: ServerDefinition;
  readonly world: World;
  readonly audit: ServerAudit;
  /** Undefined if the log goes to the node's logger. */
  readonly log: LogCommandOptions | undefined;
  setup(): Promise<{
    readonly message: ServerSetupMessage;
    readonly certificates: NodeCertificatePublisher;
  }>;
  /** Whether the first start is repeated after this failure. */
  retries(failure: ServerFailureMessage): boolean;
  listening(port: number): void;
  listeningOnSecondPort(address: SecondPortAddress): void;
  receive(message: unknown): void;
  receivePeerMessage(message: PeerMessage): void;
  ready(): void;
  ended(): void;
}

/** A busy server must not delay the node's own metrics. */
const metricsWaitMsMax = 1000;

export class ServerProcess {
  #samples: readonly MetricSample[] = [];
  #sampling: PromiseWithResolvers<void> | undefined;
  readonly #options: ServerProcessOptions;
  #supervisor: NodeProcessSupervisor | undefined;
  #ended: Promise<unknown> = Promise.resolve();
  #child: ChildProcess | undefined;
  #failure: ServerFailureMessage | undefined;
  #wasReady = false;

  constructor(options: ServerProcessOptions) {
    this.#options = options;
  }

  /** Resolves when the first process is ready or stopped, or with the reason why it could not start. */
  run(): Promise<ServerFailureMessage | undefined> {
    const { definition, world } = this.#options;
    const outcome = Promise.withResolvers<ServerFailureMessage | undefined>();
    this.#supervisor = new NodeProcessSupervisor({
      clock: world.clock,
      logger: world.logger,
      nodes: [1],
      stopMsMax: childStopMsMax,
      nameOf: () => `The ${definition.title}`,
      start: () => this.#spawn(),
      allReady: () => outcome.resolve(undefined),
    });
    this.#ended = this.#supervisor.run().then(
      (hasStarted) => outcome.resolve(hasStarted ? undefined : (this.#failure ?? failureOf("its process has exited"))),
      (error: unknown) => outcome.resolve(failureOf(error)),
    );
    return outcome.promise;
  }

  async stop(): Promise<void> {
    this.#supervisor?.stop();
    await this.#ended;
  }

  send(message: object, connection?: Socket): void {
    if (this.#child?.connected !== true) connection?.destroy();
    else this.#child.send(message, connection, (error) => error && connection?.destroy());
  }

  /** The child exits when the IPC channel closes. It has its own process group, so that Ctrl-C reaches only the node. */
  #spawn(): NodeProcess {
    const { definition, world, log, retries, ended } = this.#options;
    // An application's flags, such as those of its test runner, are not meant for the servers.
    const flags = log === undefined ? [] : process.execArgv;
    const args = [...flags, sidecarProgramPath(), JSON.stringify({ name: definition.name, log })];
    // A detached process has no console on Windows.
    const output = log === undefined || isWindows ? "pipe" : "inherit";
    const child = spawn(process.execPath, args, {
      stdio: ["ignore", output, output, "ipc"],
      detached: true,
      serialization: "advanced",
      env: serverEnvironment(process.env),
    });
    for (const [name, level] of [
      ["stdout", "info"],
      ["stderr", "warn"],
    ] as const) {
      const forward = (line: string) =>
        log === undefined ? world.logger[level](line) : process[name].write(`${line}\n`);
      if (child[name] !== null) createInterface(child[name]).on("line", forward);
    }
    this.#child = child;
    this.#setSamples([]);
    this.#failure = undefined;
    child.on("message", (message: MessageFromServer | typeof nodeReadyIpcMessage) => this.#receive(child, message));
    child.once("exit", () => ended());
    child.once("error", () => ended());
    const started = wrapChildProcess(child);
    return {
      ...started,
      ended: started.ended.then((ending) => {
        const failure = this.#failure;
        const isRetriable = failure !== undefined && (this.#wasReady || retries(failure));
        if (isRetriable) world.logger.warn(`The ${definition.title} could not start: ${failure.message}`);
        return { ...ending, isRetriable };
      }),
    };
  }

  /** Returns the previous ones if the server does not respond in time. */
  async samples(): Promise<readonly MetricSample[]> {
    if (this.#sampling === undefined) this.send({ kind: "metrics" } satisfies MetricsRequestMessage);
    this.#sampling ??= Promise.withResolvers();
    const { promise, resolve } = this.#sampling;
    const timer = this.#options.world.clock.setTimer(metricsWaitMsMax, resolve);
    await promise;
    timer.cancel();
    return this.#samples;
  }

  #setSamples(samples: readonly MetricSample[]): void {
    this.#samples = samples;
    this.#sampling?.resolve();
    this.#sampling = undefined;
  }

  #receive(child: ChildProcess, message: MessageFromServer | typeof nodeReadyIpcMessage): void {
    const { world, listening, receive, ready } = this.#options;
    if (message === nodeReadyIpcMessage) {
      this.#wasReady = true;
      ready();
    } else if (message.kind === "loaded") void this.#sendSetup(child);
    else if (message.kind === "listening") listening(message.port);
    else if (message.kind === "second port") this.#options.listeningOnSecondPort(message);
    else if (message.kind === "log") logLine(world.logger, message.line);
    else if (message.kind === "audit") this.#options.audit(message.event);
    else if (message.kind === "failed") this.#failure = message;
    else if (message.kind === "metrics") this.#setSamples(message.samples);
    else if (message.kind === "peer request" || message.kind === "peer response")
      this.#options.receivePeerMessage(message);
    else receive(message);
  }

  async #sendSetup(child: ChildProcess): Promise<void> {
    try {
      const { message, certificates } = await this.#options.setup();
      child.send(message, () => {});
      certificates.sendTo(child);
    } catch (error) {
      // The process reports the failure like one of its own, and exits.
      child.send(failureOf(error), () => {});
    }
  }
}

function failureOf(error: unknown): ServerFailureMessage {
  const message = messageOf(error);
  return { kind: "failed", message, portError: undefined, isOfCluster: false };
}

function logLine(logger: Logger, line: string): void {
  const {
    time: _,
    logger: __,
    level,
    message,
    ...fields
  } = JSON.parse(line) as { level: LogLevel; message: string } & Record<string, unknown>;
  logger[level](message, fields);
}
