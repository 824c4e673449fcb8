/**
 * Replicas of one metadata log on simulated hosts, for tests of consensus alone. The network loses and delays messages
 * and can be partitioned. Messages are encoded and decoded, as over the wire.
 *
 * Always checked: an epoch has one leader; all listeners get the same batch at the same offset; no listener gets a
 * batch twice or with a gap; a restarted member does not count as caught up before it has its earlier records again.
 */
import assert from "node:assert";
import type { World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { decodeMessage, type Encodable, encodeMessage, type MessageCodec, randomUuid } from "@samsa/protocol";
import { formatMetadataDirectory } from "../format-metadata-directory.ts";
import type {
  Endpoint,
  QuorumRequestContext,
  QuorumRequestHandlers,
  RaftClient,
  RaftListener,
} from "../raft-client.ts";
import { createRaftClient } from "../raft-driver.ts";
import { bytesSerde, InMemoryReplicatedLog } from "../testing.ts";
import type { QuorumApi, QuorumNetwork } from "./quorum-network.ts";

const directory = "/data/__cluster_metadata-0";
const requestTimeoutMs = 2000;
const latencyMsMax = 10;
const eventsMax = 300_000;
const diskMs = 1;
/** The port of each listener that a member may have. */
const ports: Readonly<Record<string, number>> = { CONTROLLER: 9093, SECURED: 9094 };

interface Member {
  readonly id: number;
  readonly host: string;
  readonly directoryId: string;
  readonly endpoint: Endpoint;
  /** Its own listeners, and the name of the one that it uses to reach the others. Changes apply at its next start. */
  endpoints: readonly Endpoint[];
  listenerName: string;
  log: InMemoryReplicatedLog;
  client: RaftClient<Buffer> | undefined;
  /** Whether it handles requests. */
  isStarted: boolean;
  /** The next offset that its listener expects; reset at each start. */
  nextOffset: number;
}

export interface SimulatedQuorumOptions {
  readonly seed: number;
  readonly voters: number;
  readonly observers?: number;
  /** The voters are in the log (kraft.version 1), at first only the first node. */
  readonly isDynamic?: boolean;
  /** The nodes add themselves to the voters. */
  readonly joins?: boolean;
}

export class SimulatedQuorum {
  readonly simulation: Simulation;
  readonly members: readonly Member[];
  readonly #options: SimulatedQuorumOptions;
  readonly #test: World;
  /** The committed batches by offset. */
  readonly #committed: string[] = [];
  /** The leader by epoch. */
  readonly #leaders = new Map<number, number>();
  readonly #cuts = new Set<string>();
  /** The highest offset whose commit was acknowledged to a caller. */
  acknowledged = 0;

  constructor(options: SimulatedQuorumOptions) {
    this.#options = options;
    this.simulation = createSimulation({ seed: options.seed });
    this.#test = this.simulation.world("test");
    const count = options.voters + (options.observers ?? 0);
    this.members = Array.from({ length: count }, (_, index) => {
      const host = `n${index + 1}`;
      const endpoint = { name: "CONTROLLER", host, port: 9093 };
      const directoryId = randomUuid(this.#test.random.bytes(16));
      const log = new InMemoryReplicatedLog(this.#later(this.simulation.world(host)));
      const reached = { endpoint, endpoints: [endpoint], listenerName: endpoint.name };
      return { id: index + 1, host, directoryId, ...reached, log, client: undefined, isStarted: false, nextOffset: 0 };
    });
  }

  get random(): World["random"] {
    return this.#test.random;
  }

  get committed(): readonly string[] {
    return this.#committed;
  }

  get leader(): Member | undefined {
    return this.members
      .filter(({ client, id }) => client?.leader.leaderId === id)
      .toSorted((left, right) => (right.client?.leader.epoch ?? 0) - (left.client?.leader.epoch ?? 0))[0];
  }

  async start(): Promise<void> {
    for (const member of this.members) {
      const files = this.simulation.world(member.host).files;
      await this.settle(files.makeDirectory(directory));
      // File names that were not synced are lost in a power failure.
      for (const path of ["/data", "/"]) await this.settle(files.syncDirectory(path));
      if (this.#options.isDynamic && member.id === 1) await this.settle(this.#format(member));
    }
    for (const member of this.members) this.begin(member);
  }

  #format({ id, host, directoryId, endpoint }: Member): Promise<void> {
    return formatMetadataDirectory(this.simulation.world(host), {
      metadataDirectory: "/data",
      bootstrapRecords: [],
      serde: bytesSerde,
      standalone: { nodeId: id, directoryId, endpoints: [endpoint] },
    });
  }

  /** Starts or restarts the member. */
  begin(member: Member): void {
    assert(member.client === undefined, "the member is already running");
    const world = this.simulation.world(member.host);
    const voters = this.members.slice(0, this.#options.voters).map(({ id, host }) => {
      const endpoint = { name: member.listenerName, host, port: ports[member.listenerName] ?? assert.fail() };
      return { id, endpoint };
    });
    const client = createRaftClient<Buffer>(world, {
      nodeId: member.id,
      directoryId: member.directoryId,
      directory,
      log: member.log,
      serde: bytesSerde,
      staticVoters: this.#options.isDynamic ? [] : voters,
      endpoints: member.endpoints,
      listenerName: member.listenerName,
      retention: { retentionBytes: 0, retentionMs: -1 },
      fileDeleteDelayMs: 1000,
      quorum: {
        clusterId: "cluster",
        joins: this.#options.joins ?? false,
        network: this.#network(member),
        bootstrapServers: voters.map(({ endpoint }) => endpoint),
        timings: { electionTimeoutMs: 1000, electionBackoffMaxMs: 1000, fetchTimeoutMs: 2000, retryBackoffMs: 20 },
      },
      onFault: (error) => {
        throw new Error(`replica ${member.id} failed`, { cause: error });
      },
    });
    member.client = client;
    member.isStarted = false;
    const listener = this.#listener(member, client);
    member.nextOffset = 0;
    client.register(listener);
    client.start().then(
      () => {
        if (member.client === client) member.isStarted = true;
      },
      (error: unknown) => {
        if (member.client === client) throw error;
      },
    );
  }

  #listener(member: Member, client: RaftClient<Buffer>): RaftListener<Buffer> {
    const earlierOffset = member.nextOffset;
    const reach = (offset: number): void => {
      member.nextOffset = offset;
      const isCaughtUp = offset >= (client.quorumHighWatermark ?? Number.POSITIVE_INFINITY);
      assert(
        !isCaughtUp || offset >= earlierOffset,
        `${member.host} is caught up at ${offset}, before ${earlierOffset}`,
      );
    };
    return {
      handleCommit: ({ baseOffset, lastOffset, epoch, records }) => {
        if (member.client !== client) return;
        assert.equal(baseOffset, member.nextOffset, `${member.host} must get every record once and in order`);
        reach(lastOffset + 1);
        for (let offset = baseOffset; offset <= lastOffset; offset++) {
          const content = `${epoch}: ${records[offset - baseOffset] ?? "control"}`;
          this.#committed[offset] ??= content;
          assert.equal(
            content,
            this.#committed[offset],
            `${member.host} must have the same record at ${offset} as the others`,
          );
        }
      },
      handleLoadSnapshot: ({ id }) => reach(id.offset),
      handleLeaderChange: ({ leaderId, epoch }) => {
        if (leaderId !== member.id) return;
        assert.equal(this.#leaders.get(epoch) ?? leaderId, leaderId, `epoch ${epoch} must have one leader`);
        this.#leaders.set(epoch, leaderId);
      },
      beginShutdown() {},
    };
  }

  crash(member: Member): void {
    member.client = undefined;
    this.simulation.crash(member.host);
    const world = this.simulation.restart(member.host);
    member.log = member.log.afterCrash(this.#later(world), this.random.integer(3));
  }

  async stop(member: Member): Promise<void> {
    const { client } = member;
    await this.settle(client?.shutdown() ?? Promise.resolve());
    member.client = undefined;
  }

  /** Cuts the connection in this direction only. */
  cut(from: Member, to: Member): void {
    this.#cuts.add(`${from.id} ${to.id}`);
  }

  heal(): void {
    this.#cuts.clear();
  }

  append(text: string): boolean {
    const { client } = this.leader ?? {};
    if (client === undefined) return false;
    try {
      client.append(client.leader.epoch, [Buffer.from(text)]);
      return true;
    } catch {
      return false;
    }
  }

  pass(forMs: number): Promise<unknown> {
    return this.simulation.run({ forMs, eventsMax });
  }

  async until(what: string, holds: () => boolean, withinMs = 60_000): Promise<void> {
    const end = await this.simulation.run({ until: holds, forMs: withinMs, eventsMax });
    assert.equal(end, "until", `${what}: not within ${withinMs} ms (${this.describe()})`);
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.settle(promise, { eventsMax });
  }

  describe(): string {
    return this.members
      .map(({ host, client, nextOffset }) => {
        const { leaderId, epoch } = client?.leader ?? { leaderId: "-", epoch: "-" };
        return `${host} follows ${leaderId} in ${epoch}, log to ${client?.logEndOffset}, delivered to ${nextOffset}`;
      })
      .join("; ");
  }

  #later(world: World): { later(task: () => void): void } {
    return { later: (task) => void world.clock.setTimer(diskMs, task) };
  }

  #network(from: Member): QuorumNetwork {
    return {
      call: (to, _purpose, api, message) => {
        const member = this.members.find(({ host }) => host === to.host);
        const { listenerName } = from;
        // Each listener has its own protocol.
        const isReached = member?.endpoints.some(({ name, port }) => name === listenerName && port === to.port);
        const sent = this.simulation.world(from.host).clock;
        return new Promise((resolve, reject) => {
          sent.setTimer(requestTimeoutMs, () => reject(new Error("request timed out")));
          if (member === undefined || isReached !== true || this.#isLost(from, member)) return;
          const request = recoded(api.request, message);
          const arrive = () => {
            const { client } = member;
            if (client === undefined || !member.isStarted) return;
            responseOf(client.requests, api, request, listenerName).then(
              (response) => {
                if (member.client !== client || this.#isLost(member, from)) return;
                sent.setTimer(this.random.integer(latencyMsMax), () => resolve(recoded(api.response, response)));
              },
              () => {},
            );
          };
          this.simulation.world(member.host).clock.setTimer(this.random.integer(latencyMsMax), arrive);
        });
      },
    };
  }

  #isLost(from: Member, to: Member): boolean {
    return this.#cuts.has(`${from.id} ${to.id}`);
  }
}

function recoded<T>(codec: MessageCodec<T>, message: Encodable<T>): T {
  return decodeMessage(codec, codec.highestVersion, encodeMessage(codec, codec.highestVersion, message));
}

/** Returns the response of a started replica; one that is still starting does not respond. */
async function responseOf<Request, Response>(
  requests: QuorumRequestHandlers,
  { request: { name, highestVersion } }: QuorumApi<Request, Response>,
  request: Request,
  listenerName: string,
): Promise<Encodable<Response>> {
  const method = `${name.charAt(0).toLowerCase()}${name.slice(1, -"Request".length)}`;
  if (method === "apiVersions") {
    const kraftVersion = { name: "kraft.version", minVersion: 0, maxVersion: 1 };
    return { supportedFeatures: [kraftVersion] } as Encodable<Response>;
  }
  const at = { listenerName, version: highestVersion };
  const response = (
    requests as unknown as Record<string, (request: unknown, at: QuorumRequestContext) => Promise<unknown>>
  )[method];
  assert(response !== undefined, `no method ${method}`);
  return (await response.call(requests, request, at)) as Encodable<Response>;
}
