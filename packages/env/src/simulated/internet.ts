/**
 * The network between simulated hosts: which hosts can reach each other, with what latency and which faults.
 *
 * Invariants: the bytes of a connection arrive completely and in order, or the connection fails; communication between
 * hosts takes time.
 */
import { SimulatedConnection } from "./connection.ts";
import { CostCounter } from "./costs.ts";
import { isLoopback, NetworkHost } from "./network-host.ts";
import type { NetworkObserver } from "./network-observer.ts";
import { SimulatedPipe } from "./pipe.ts";
import type { IntegerRange } from "./prng.ts";
import type { HostProcess, SimulationTimeline } from "./timeline.ts";

/** May be changed at any time. Probabilities are per segment. */
export interface NetworkConditions {
  latencyUs: IntegerRange;
  /** Between two ends on the same host. */
  loopbackLatencyUs: IntegerRange;
  delayProbability: number;
  delayMs: IntegerRange;
  /** The segment is lost; its connection fails after a while. */
  dropProbability: number;
  dropStallMs: IntegerRange;
  /** The segment arrives in pieces. */
  splitProbability: number;
  /** The probability that a connection attempt is refused. */
  refuseProbability: number;
  /** The most bytes in flight or unread, per connection and direction. */
  windowBytes: number;
  /** How long a sender retries during a partition. */
  retransmissionMs: number;
}

function faultlessConditions(): NetworkConditions {
  return {
    latencyUs: { min: 50, max: 500 },
    loopbackLatencyUs: { min: 5, max: 40 },
    delayProbability: 0,
    delayMs: { min: 5, max: 500 },
    dropProbability: 0,
    dropStallMs: { min: 200, max: 5000 },
    splitProbability: 0,
    refuseProbability: 0,
    windowBytes: 262_144,
    retransmissionMs: 15_000,
  };
}

export class SimulatedInternet {
  readonly timeline: SimulationTimeline;
  readonly conditions = faultlessConditions();
  /** Segments in flight do not belong to any host's process. */
  readonly wire: HostProcess = { host: "wire", alive: true, counter: new CostCounter() };
  readonly blockedPipes = new Set<SimulatedPipe>();
  observer: NetworkObserver | undefined;
  readonly #hosts: NetworkHost[] = [];
  readonly #cutWays = new Map<string, number | "all ports">();
  #segments = 0;
  /** For each direction between two hosts: the highest sequence number of a segment that has arrived. */
  readonly #latestArrived = new Map<string, number>();

  constructor(timeline: SimulationTimeline) {
    this.timeline = timeline;
  }

  addHost(name: string, process: HostProcess): NetworkHost {
    const host = new NetworkHost(name, `10.0.0.${this.#hosts.length + 1}`, process);
    this.#hosts.push(host);
    return host;
  }

  /** Resolves a name or address as seen from `from`. */
  find(name: string, from: NetworkHost): NetworkHost | undefined {
    if (isLoopback(name)) return from;
    return this.#hosts.find((host) => host.isReachableAs(name));
  }

  /** Blocks everything from `from` to `to`, or to one of its ports, until `restore`. */
  cut(from: string, to: string, port?: number): void {
    this.#cutWays.set(way(from, to), port ?? "all ports");
  }

  restore(from: string, to: string): void {
    this.#cutWays.delete(way(from, to));
    this.releaseBlocked();
  }

  restoreAll(): void {
    this.#cutWays.clear();
    this.releaseBlocked();
  }

  isBlocked({ from, to, remotePort }: SimulatedPipe): boolean {
    const cut = this.#cutWays.get(way(from.name, to.name));
    return !to.isOn || cut === "all ports" || cut === remotePort;
  }

  /** Sends held segments after a partition has ended. */
  releaseBlocked(): void {
    for (const pipe of [...this.blockedPipes]) if (!this.isBlocked(pipe)) pipe.unblocked();
  }

  drawLatencyUs(pipe: SimulatedPipe): number {
    const { prng } = this.timeline;
    const isLocal = pipe.from === pipe.to;
    const latencyUs = prng.within(isLocal ? this.conditions.loopbackLatencyUs : this.conditions.latencyUs);
    if (!prng.chance(this.conditions.delayProbability)) return latencyUs;
    this.timeline.count("network-delay");
    return latencyUs + prng.within(this.conditions.delayMs) * 1000;
  }

  numberSegment(): number {
    return ++this.#segments;
  }

  /** Segments of one connection stay in order, so a late one was overtaken by another connection's. */
  noteArrival(pipe: SimulatedPipe, sentAs: number): void {
    const key = way(pipe.from.name, pipe.to.name);
    if (sentAs < (this.#latestArrived.get(key) ?? 0)) this.timeline.count("network-reorder");
    else this.#latestArrived.set(key, sentAs);
  }

  /** Asks the host `to` to accept the connection of `client`, whose end is at `from`. */
  accept(client: SimulatedConnection, from: NetworkHost, to: NetworkHost, roundTrip: number): void {
    const listener = to.listenerFor(client.remotePort, from === to);
    if (listener === undefined || this.#refuses(to)) {
      const ports = { localPort: client.remotePort, remotePort: client.localPort };
      const response = new SimulatedPipe(this, { from: to, to: from }, ports, {
        arrived: (item) => client.receive(item),
        lost() {},
      });
      response.send({ kind: "reset", code: "ECONNREFUSED" });
      return;
    }
    const server = new SimulatedConnection(
      this,
      { from: to, process: to.process, to: from },
      {
        localAddress: from === to ? client.localAddress : to.address,
        localPort: listener.port,
        remoteAddress: client.localAddress,
        remotePort: client.localPort,
      },
    );
    server.peer = client;
    client.peer = server;
    server.confirmOpen(roundTrip);
    server.own(listener.accept(server));
    server.open();
  }

  #refuses(host: NetworkHost): boolean {
    const once = host.refusals > 0;
    if (once) host.refusals--;
    if (!once && !this.timeline.prng.chance(this.conditions.refuseProbability)) return false;
    this.timeline.count("network-refuse");
    return true;
  }
}

function way(from: string, to: string): string {
  return `${from} → ${to}`;
}
