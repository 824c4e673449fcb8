/**
 * A simulation: hosts with disks, a network, virtual time and faults, all determined by one seed.
 *
 * It runs one event, waits until all promises that it resolved are processed, and only then takes the next. So a run is
 * the same in every JavaScript engine, as long as the simulated code awaits nothing but the interfaces of this package
 * (docs/internals/architecture.md, rule 4).
 */
import assert from "node:assert";
import { createHttp } from "../http.ts";
import { type Logger, silentLogger } from "../logger.ts";
import type { World } from "../world.ts";
import { type ClockSkew, SimulatedClock } from "./clock.ts";
import { CostCounter, type Costs, totalCosts } from "./costs.ts";
import { SimulatedDisk } from "./disk.ts";
import { type DiskHeadMovement, SimulatedDiskHead } from "./disk-head.ts";
import { DirectoryInode, FileInode, type UnsyncedWritePolicy } from "./disk-node.ts";
import { drainMicrotasks } from "./drain.ts";
import type { FaultCounts } from "./faults.ts";
import {
  type ActiveFileFault,
  type DiskConditions,
  type FileDelay,
  type FileFault,
  FileFaults,
  type FileOperation,
  faultlessDiskConditions,
} from "./file-faults.ts";
import { SimulatedFileSystem, type SimulatedHostStorage } from "./file-system.ts";
import { createSimulatedHttpTransport } from "./http.ts";
import { type NetworkConditions, SimulatedInternet } from "./internet.ts";
import { SimulatedNetwork } from "./network.ts";
import type { NetworkHost } from "./network-host.ts";
import type { NetworkObserver } from "./network-observer.ts";
import { defaultThreadCount, PoolThreads, type PoolThreadsControl } from "./pool-threads.ts";
import { SeededPrng } from "./prng.ts";
import { SimulatedRandom } from "./random.ts";
import { SimulatedThreadPool } from "./thread-pool.ts";
import { type HostProcess, SimulationTimeline } from "./timeline.ts";

/** The start value of counters: numbers wrap around within a short run. */
const countsFrom = 2 ** 31 - 20;

export interface SimulationOptions {
  readonly seed: number;
  /** Returns the logger of a host. If undefined, nothing is logged. */
  readonly logger?: (host: string) => Logger;
}

export interface SimulationRunOptions {
  /** Called once before and after each event: returns true to end the run. Also the place to check invariants. */
  readonly until?: () => boolean;
  /** The most events in this run. */
  readonly eventsMax: number;
  /** The duration of this run in virtual time. */
  readonly forMs?: number;
  /** The latest virtual time of this run; events at that time are still processed. */
  readonly untilMs?: number;
}

/** Why a run has ended: `until` returned true; there are no more events; the time is over; `eventsMax` is reached. */
export type RunStopReason = "until" | "idle" | "time" | "events";

/** Gives tests access to a host's disk, which survives the host's processes. */
export interface SimulatedDiskControl {
  readonly conditions: DiskConditions;
  capacityBytes: number;
  /** The last movement of the disk's head, if the conditions have a `seek`. */
  readonly headMovement: DiskHeadMovement;
  /** Makes operations fail. */
  fail(fault: FileFault): ActiveFileFault;
  /** Delays the calls below a directory. Calls that have started keep their latency after `remove`. */
  delay(delay: FileDelay): { remove(): void };
  /** Makes the next such operation fail. */
  failNext(operation: FileOperation, options?: { code?: string; under?: string }): ActiveFileFault;
  /** Returns the names in the directory, sorted; none if it does not exist. Does not affect the trace. */
  list(path: string): string[];
  /** Returns the file's current content; undefined if it does not exist. Does not affect the trace. */
  content(path: string): Buffer | undefined;
  /**
   * Copies the whole disk. The returned function replaces the disk by the copy, while no process is running; it can be
   * called once.
   */
  copy(): () => void;
  /** Replaces the disk by an empty one, while no process is running. */
  empty(): void;
  /** Corrupts the file on the disk by flipping one bit; processes notice it only when they read there. */
  flipBit(path: string, position: number): void;
}

export interface SimulatedNetworkControl {
  readonly conditions: NetworkConditions;
  /** Blocks the connection from `from` to `to`, and the opposite direction unless `oneWay` is set. */
  partition(from: string, to: string, options?: { oneWay?: boolean }): void;
  /** Blocks what `from` sends to one port of `to`, as a firewall rule does. It replaces a partition of that direction. */
  blockPort(from: string, to: string, port: number): void;
  /** Blocks the connections between the host and all others. */
  isolate(host: string): void;
  heal(from: string, to: string): void;
  healAll(): void;
  /**
   * Drops the host's present connections without a reset, as a NAT or firewall does that forgets them: all of them, or
   * those with `peer`. New connections work. Only an end that sends notices it, after 15 minutes.
   */
  forgetConnections(host: string, peer?: string): void;
  /** Refuses the next connection attempts to this host. */
  refuseNext(host: string, times?: number): void;
  /** Notifies this observer of everything that is sent from now on. */
  observe(observer: NetworkObserver): void;
}

/** The parts of a host that survive its processes. */
interface Machine {
  readonly network: NetworkHost;
  readonly files: SimulatedHostStorage;
  readonly threads: PoolThreadsControl;
  readonly clockError: ClockSkew;
}

interface Host extends Machine {
  readonly control: SimulatedDiskControl;
  process: HostProcess;
  world: World;
}

export class Simulation {
  readonly network: SimulatedNetworkControl;
  readonly #timeline: SimulationTimeline;
  readonly #internet: SimulatedInternet;
  readonly #logger: (host: string) => Logger;
  readonly #hosts = new Map<string, Host>();

  constructor(options: SimulationOptions) {
    this.#timeline = new SimulationTimeline(new SeededPrng(options.seed));
    this.#internet = new SimulatedInternet(this.#timeline);
    this.#logger = options.logger ?? (() => silentLogger);
    this.network = this.#networkControl();
  }

  /** Milliseconds of virtual time since the start. */
  get nowMs(): number {
    return this.#timeline.nowUs / 1000;
  }

  /** How often each fault has occurred. */
  get faultCounts(): Readonly<FaultCounts> {
    return this.#timeline.faults;
  }

  /**
   * Sets the costs of all hosts to zero. Also fixes the network's latency at its maximum, because a fast round trip that
   * fits into a slow one would count as sequential.
   */
  startCounting(): void {
    for (const { process } of this.#hosts.values()) process.counter.reset();
    const { conditions } = this.#internet;
    for (const name of ["latencyUs", "loopbackLatencyUs"] as const)
      conditions[name] = { min: conditions[name].max, max: conditions[name].max };
  }

  /** Returns the costs of one host since `startCounting`, or the total of all hosts. */
  costs(host?: string): Costs {
    assert(host === undefined || this.#hosts.has(host), `there is no host ${host}`);
    const hosts = host === undefined ? [...this.#hosts.values()] : [this.#host(host)];
    return totalCosts(hosts.map(({ process }) => process.counter));
  }

  /** Returns the hash of all events so far: if two runs with the same seed differ anywhere, so do their hashes. */
  traceHash(): string {
    return this.#timeline.trace.hash;
  }

  /** Returns the world of the host's current process. Creates the host if it does not exist. */
  world(name: string): World {
    return this.#host(name).world;
  }

  files(host: string): SimulatedDiskControl {
    return this.#host(host).control;
  }

  threads(host: string): PoolThreadsControl {
    return this.#host(host).threads;
  }

  /** Sets the error of the host's wall clock, which steps there at once. Its monotonic clock and timers are unaffected. */
  skewClock(host: string, aheadMs: number): void {
    this.#host(host).clockError.aheadMs = aheadMs;
  }

  /** Kills the host's process: its files stay as they are, its connections are reset. */
  kill(name: string): void {
    const host = this.#end(name);
    this.#timeline.count("host-kill");
    host.files.disk.kill();
    for (const end of host.network.ends) end.abandon("reset");
    host.network.ends.clear();
  }

  /** Cuts the host's power: unsynced data may be lost, and its peers receive nothing until it is back. */
  crash(name: string, options: { unsynced?: UnsyncedWritePolicy } = {}): void {
    const host = this.#end(name);
    const { faults } = this.#timeline;
    this.#timeline.count("host-crash");
    const losses = host.files.disk.crash(options.unsynced ?? "random", this.#timeline.prng);
    faults["crash-lost-write"] += losses.lostWrites;
    faults["crash-torn-write"] += losses.tornWrites;
    faults["crash-lost-name"] += losses.lostNames;
    host.network.isOn = false;
    for (const end of host.network.ends) end.abandon("silence");
    host.network.ends.clear();
  }

  /** Suspends the host's process until `thaw`, as in a long garbage collection or on a sleeping laptop. */
  freeze(name: string): void {
    this.#timeline.freeze(this.#host(name).process);
  }

  thaw(name: string): void {
    const { process, network } = this.#host(name);
    this.#timeline.thaw(process);
    for (const end of network.ends) end.thawed();
  }

  /** Starts a new process on a host after a kill or crash. */
  restart(name: string): World {
    const host = this.#host(name);
    assert(!host.process.alive, `${name} is running`);
    host.process = { ...host.process, alive: true };
    host.network.process = host.process;
    host.network.isOn = true;
    host.world = this.#createWorld(host.process, host);
    this.#internet.releaseBlocked();
    return host.world;
  }

  /** Runs one event and all promise callbacks that it causes. Returns false if there is none. */
  async step(): Promise<boolean> {
    await drainMicrotasks();
    if (!this.#timeline.takeNext()) return false;
    await drainMicrotasks();
    return true;
  }

  async run(options: SimulationRunOptions): Promise<RunStopReason> {
    const timeline = this.#timeline;
    const { forMs = Number.POSITIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY } = options;
    const { nowUs } = timeline;
    const untilUs = Math.min(nowUs + Math.ceil(forMs * 1000), Math.max(nowUs, Math.round(untilMs * 1000)));
    await drainMicrotasks();
    for (let events = 0; ; events++) {
      if (options.until?.()) return "until";
      const nextUs = timeline.nextUs ?? Number.POSITIVE_INFINITY;
      if (nextUs > untilUs) {
        timeline.advanceTo(untilUs);
        return "time";
      }
      if (events === options.eventsMax) return "events";
      if (!timeline.takeNext()) return "idle";
      await drainMicrotasks();
    }
  }

  /** Runs until the promise is settled, and returns its result. Fails if the simulation ends before. */
  async settle<T>(promise: Promise<T>, options: Omit<SimulationRunOptions, "until">): Promise<T> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    promise.then(settled, settled);
    const end = await this.run({ ...options, until: () => isSettled });
    assert(isSettled, `not settled after ${options.eventsMax} events at most: ${end}`);
    return promise;
  }

  #host(name: string): Host {
    const known = this.#hosts.get(name);
    if (known !== undefined) return known;
    const process: HostProcess = { host: name, alive: true, counter: new CostCounter() };
    const files: SimulatedHostStorage = {
      disk: new SimulatedDisk(),
      head: new SimulatedDiskHead(),
      faults: new FileFaults(),
      conditions: faultlessDiskConditions(),
      pendingWrites: new Set(),
    };
    const network = this.#internet.addHost(name, process);
    const threads = { threadCount: defaultThreadCount, longestWaitMs: 0 };
    const machine: Machine = { network, files, threads, clockError: { aheadMs: 0 } };
    const host: Host = {
      ...machine,
      control: new DiskControl(files),
      process,
      world: this.#createWorld(process, machine),
    };
    this.#hosts.set(name, host);
    return host;
  }

  #createWorld(process: HostProcess, { network, files, threads, clockError }: Machine): World {
    const pool = new PoolThreads(this.#timeline, process, threads);
    const clock = new SimulatedClock(this.#timeline, process, clockError);
    const connections = new SimulatedNetwork(this.#internet, network);
    return {
      clock,
      random: new SimulatedRandom(this.#timeline.prng),
      files: new SimulatedFileSystem(this.#timeline, process, files, clock, pool),
      network: connections,
      http: createHttp(clock, createSimulatedHttpTransport(connections)),
      threads: new SimulatedThreadPool(this.#timeline, process, pool),
      logger: this.#logger(process.host),
      countsFrom,
    };
  }

  /** Pending writes in the thread pool reach the disk even if the process ends. */
  #end(name: string): Host {
    const host = this.#host(name);
    assert(host.process.alive, `${name} is not running`);
    host.process.alive = false;
    this.#timeline.thaw(host.process);
    host.network.listeners.clear();
    const { disk, pendingWrites } = host.files;
    for (const { node, bytes, position } of pendingWrites) {
      disk.write(node, bytes.subarray(0, this.#timeline.prng.integer(bytes.length + 1)), position);
    }
    pendingWrites.clear();
    return host;
  }

  #networkControl(): SimulatedNetworkControl {
    const internet = this.#internet;
    const cut = (from: string, to: string, oneWay: boolean): void => {
      internet.cut(from, to);
      if (!oneWay) internet.cut(to, from);
    };
    return {
      conditions: internet.conditions,
      partition: (from, to, options) => cut(from, to, options?.oneWay ?? false),
      blockPort: (from, to, port) => internet.cut(from, to, port),
      isolate: (host) => {
        for (const other of this.#hosts.keys()) if (other !== host) cut(host, other, false);
      },
      heal: (from, to) => {
        internet.restore(from, to);
        internet.restore(to, from);
      },
      healAll: () => internet.restoreAll(),
      forgetConnections: (host, peer) => {
        for (const end of this.#host(host).network.ends) {
          if (peer === undefined ? end.remoteHost !== host : end.remoteHost === peer) end.forget();
        }
      },
      refuseNext: (host, times = 1) => {
        this.#host(host).network.refusals += times;
      },
      observe: (observer) => {
        internet.observer = observer;
      },
    };
  }
}

class DiskControl implements SimulatedDiskControl {
  readonly #files: SimulatedHostStorage;

  constructor(files: SimulatedHostStorage) {
    this.#files = files;
  }

  get conditions(): DiskConditions {
    return this.#files.conditions;
  }

  get headMovement(): DiskHeadMovement {
    return this.#files.head.way;
  }

  get capacityBytes(): number {
    return this.#files.disk.capacityBytes;
  }

  set capacityBytes(bytes: number) {
    this.#files.disk.capacityBytes = bytes;
  }

  fail(fault: FileFault): ActiveFileFault {
    return this.#files.faults.add(fault);
  }

  delay(delay: FileDelay): { remove(): void } {
    return this.#files.faults.addDelay(delay);
  }

  failNext(operation: FileOperation, options: { code?: string; under?: string } = {}): ActiveFileFault {
    return this.fail({ operations: [operation], times: 1, ...options });
  }

  list(path: string): string[] {
    const node = this.#files.disk.find(path);
    return node instanceof DirectoryInode ? [...node.current.keys()].sort() : [];
  }

  content(path: string): Buffer | undefined {
    const node = this.#files.disk.find(path);
    return node instanceof FileInode ? node.current.readWhole() : undefined;
  }

  copy(): () => void {
    const { disk } = this.#files;
    const copy = disk.root.copy();
    return () => disk.replace(copy);
  }

  empty(): void {
    this.#files.disk.replace(new DirectoryInode());
  }

  flipBit(path: string, position: number): void {
    this.#files.disk.file("flip", path).decay(position);
  }
}
