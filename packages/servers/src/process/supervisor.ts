/**
 * Keeps processes running: the nodes of a cluster on this machine, or a server of a node. One that dies is restarted
 * after a pause, which grows while it keeps dying. One that hangs is killed first.
 *
 * Invariants: no node runs twice; after `stop` no node is started; `run` resolves when all nodes have ended.
 */
import { backoffMs, type Clock, type Logger, sleep } from "@samsa/env";

export interface ExitStatus {
  /** Null if a signal ended the process. */
  readonly code: number | null;
  readonly signal: string | null;
  /** Whether a start that has failed may succeed later. */
  readonly isRetriable?: boolean;
}

export interface NodeProcess {
  /** Resolves when the node serves clients; stays pending if it never does. */
  readonly ready: Promise<void>;
  readonly ended: Promise<ExitStatus>;
  /** Queries the process to stop cleanly. */
  stop(): void;
  kill(): void;
  /** Asks for a sign of life, and returns whether one has arrived since the previous call. */
  probe?(): boolean;
}

export interface NodeProcessSupervisorOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nodes: readonly number[];
  /** The name of a process in log lines. */
  readonly nameOf: (node: number) => string;
  readonly start: (node: number) => NodeProcess;
  /** Called once, when every node has been ready. */
  readonly allReady: () => void;
  /** A process that takes longer to stop is killed. By default there is no limit. */
  readonly stopMsMax?: number;
}

/** For the brokers and servers that a node runs. A kill loses nothing, and only makes the next start slower. */
export const childStopMsMax = 60_000;
const probeIntervalMs = 5000;
/** Probes are counted instead of the time, because a machine that was suspended has given the process no chance. */
const missedProbesMax = { starting: 24, ready: 6 };

const pauseMs = { min: 1000, max: 30_000 };
/** After this uptime the restart pauses start again from the shortest. */
const stableMs = 60_000;
/** Node aborts without a message if it cannot create a thread. */
const abortAdvice =
  ". It aborted at its start, probably at a limit of processes and threads: raise that (Docker's pids-limit, systemd's TasksMax, ulimit -u), or lower UV_THREADPOOL_SIZE";

export class NodeProcessSupervisor {
  readonly #options: NodeProcessSupervisorOptions;
  readonly #running = new Map<number, NodeProcess>();
  readonly #served = new Set<number>();
  readonly #stopped = new AbortController();
  #isStopping = false;
  #hasFailed = false;

  constructor(options: NodeProcessSupervisorOptions) {
    this.#options = options;
  }

  /** Resolves with false if a node could not start at all. */
  async run(): Promise<boolean> {
    await Promise.all(this.#options.nodes.map((node) => this.#keep(node)));
    return !this.#hasFailed;
  }

  stop(): void {
    this.#isStopping = true;
    for (const process of this.#running.values()) process.stop();
    this.#stopped.abort();
    const { clock, logger, nameOf, stopMsMax } = this.#options;
    if (stopMsMax === undefined) return;
    const killRemaining = (): void => {
      for (const node of this.#running.keys())
        logger.warn(`${nameOf(node)} has not stopped within ${stopMsMax / 1000} s, so it is killed`);
      this.kill();
    };
    clock.setTimer(stopMsMax, killRemaining, { background: true });
  }

  kill(): void {
    this.#isStopping = true;
    for (const process of this.#running.values()) process.kill();
  }

  async #keep(node: number): Promise<void> {
    const { clock, logger, nameOf } = this.#options;
    let restarts = 0;
    while (!this.#isStopping) {
      const startedMs = clock.monotonicMs();
      const ending = await this.#untilEnded(node);
      if (this.#isStopping) return;
      if (ending.code !== null && ending.isRetriable !== true && !this.#served.has(node)) return this.#giveUp(node);
      if (clock.monotonicMs() - startedMs >= stableMs) restarts = 0;
      const nextPauseMs = backoffMs(pauseMs, restarts++);
      const how = ending.code === null ? `by ${ending.signal}` : `with exit code ${ending.code}`;
      const advice = ending.signal === "SIGABRT" && !this.#served.has(node) ? abortAdvice : "";
      logger.warn(`${nameOf(node)} exited ${how}; restarting it in ${nextPauseMs / 1000} s${advice}`);
      await sleep(clock, nextPauseMs, { signal: this.#stopped.signal });
    }
  }

  async #untilEnded(node: number): Promise<ExitStatus> {
    const process = this.#options.start(node);
    this.#running.set(node, process);
    void process.ready.then(() => this.#noteReady(node));
    this.#killWhenSilent(node, process);
    const ending = await process.ended;
    this.#running.delete(node);
    return ending;
  }

  #killWhenSilent(node: number, process: NodeProcess): void {
    const { clock, logger, nameOf } = this.#options;
    let [missed, missedMax] = [0, missedProbesMax.starting];
    void process.ready.then(() => (missedMax = missedProbesMax.ready));
    const check = (): void => {
      if (process.probe === undefined || this.#running.get(node) !== process) return;
      missed = process.probe() ? 0 : missed + 1;
      if (missed < missedMax) return void clock.setTimer(probeIntervalMs, check, { background: true });
      logger.error(`${nameOf(node)} has not responded for ${(missed * probeIntervalMs) / 1000} s, so it is killed`);
      process.kill();
    };
    check();
  }

  #noteReady(node: number): void {
    const { nodes, allReady } = this.#options;
    const isKnown = this.#served.has(node);
    this.#served.add(node);
    if (!isKnown && this.#served.size === nodes.length) allReady();
  }

  /** The node has already logged the reason, and a restart would fail in the same way. */
  #giveUp(node: number): void {
    const { logger, nameOf, nodes } = this.#options;
    logger.error(`${nameOf(node)} failed to start${nodes.length > 1 ? ", so the others are stopped" : ""}`);
    this.#hasFailed = true;
    this.stop();
  }
}
