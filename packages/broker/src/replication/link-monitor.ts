/**
 * Finds the links to other brokers that fail. While replication with a broker is silent, it is probed over new
 * connections. The probe requests its health, which says whether it can connect to this broker.
 *
 * Invariants: nothing is sent while replication works; one probe for each broker and one request to the controller are
 * in flight at most.
 */
import { ConnectionPool, describeServersApi, type FailedLink, formatBrokerAddress } from "@samsa/client/connections";
import { type Logger, messageOf, type Timer, type World } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { metadataQuorumRequest } from "../controller-channel/committed-offset.ts";
import type { QuorumAdministration } from "../controller-channel/quorum-administration.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "../other-nodes/connection-options.ts";
import { BrokerLink, type ProbeResult } from "./broker-link.ts";
import type { ReplicationService } from "./replication.ts";

const checkIntervalMs = 500;
/** Replication is silent when a fetch is this much later than `replica.fetch.wait.max.ms` allows. */
const overdueMs = 1000;
/** For each step of a probe. It covers one lost SYN. */
const probeTimeoutMs = 2000;
/** A later response of the controller points to a wider outage, or to a pause of this process. */
const controllerResponseMsMax = 1000;
/** The first version with fetch timestamps. */
const describeQuorumVersion = 1;

export interface LinkMonitorOptions {
  readonly replication: ReplicationService;
  readonly quorum: Pick<QuorumAdministration, "describeQuorum">;
  readonly security: ConnectionSecurity;
}

export class LinkMonitor {
  readonly #world: World;
  readonly #options: LinkMonitorOptions;
  readonly #logger: Logger;
  /** By the id of each other unfenced broker. */
  readonly #links = new Map<number, BrokerLink>();
  readonly #probes = new Set<ConnectionPool>();
  /** Undefined unless the broker serves requests. */
  #onChecked: (() => void) | undefined;
  #timer: Timer | undefined;
  #isRequestingQuorum = false;

  constructor(world: World, options: LinkMonitorOptions) {
    this.#world = world;
    this.#options = options;
    this.#logger = world.logger.child("Links");
  }

  /** Called when followers can fetch from this broker. `onChecked` is called whenever the links may have changed. */
  start(onChecked: () => void): void {
    this.#onChecked = onChecked;
    this.#checkLater();
  }

  update({ cluster }: MetadataImage): void {
    for (const id of this.#links.keys()) if (cluster.broker(id)?.fenced !== false) this.#links.delete(id);
    for (const { id } of cluster.aliveBrokers())
      if (id !== this.#options.replication.nodeId && !this.#links.has(id)) this.#links.set(id, new BrokerLink(id));
    this.#checkLater();
  }

  get links(): ReadonlyMap<number, BrokerLink> {
    return this.#links;
  }

  /** The brokers to which this one cannot connect. */
  get failures(): FailedLink[] {
    const nowMs = this.#world.clock.monotonicMs();
    return [...this.#links.values()].flatMap((link) => link.failure(nowMs) ?? []);
  }

  async close(): Promise<void> {
    this.#onChecked = undefined;
    this.#timer?.cancel();
    await Promise.all(Array.from(this.#probes, (connections) => connections.close()));
  }

  #checkLater(): void {
    if (this.#onChecked === undefined || this.#links.size === 0) return;
    this.#timer ??= this.#world.clock.setTimer(checkIntervalMs, () => this.#check(), { background: true });
  }

  #check(): void {
    this.#timer = undefined;
    this.#checkLater();
    const { replication } = this.#options;
    const links = [...this.#links.values()];
    for (const link of links) {
      this.#updateFollower(link);
      const isLeaderSilent = replication.leaderSilenceMs(link.brokerId) >= this.#silenceMsMax;
      if (!link.isProbing && (isLeaderSilent || link.isFollowerSilent || link.isUnreachable)) void this.#probe(link);
    }
    if (!this.#isRequestingQuorum && links.some((link) => link.isFollowerSilent)) void this.#requestLiveBrokers();
    this.#onChecked?.();
  }

  get #silenceMsMax(): number {
    return this.#options.replication.fetchSettings.waitMsMax + overdueMs;
  }

  #updateFollower(link: BrokerLink): void {
    const { replication } = this.#options;
    const isInSync = replication.inSyncReplicaIds.has(link.brokerId);
    const lastFetchMs = replication.lastFetchMsOf(link.brokerId);
    link.updateFollower({ isInSync, lastFetchMs, silenceMsMax: this.#silenceMsMax }, this.#world.clock.monotonicMs());
  }

  async #probe(link: BrokerLink): Promise<void> {
    link.isProbing = true;
    const result = await this.#connectTo(link.brokerId);
    link.isProbing = false;
    if (this.#onChecked === undefined || this.#links.get(link.brokerId) !== link) return;
    const broker = link.brokerId;
    if (result.kind === "outbound failure" && !link.isUnreachable)
      this.#logger.warn("Cannot connect to a broker", { broker, address: result.address, error: result.reason });
    if (result.kind !== "outbound failure" && link.isUnreachable)
      this.#logger.info("A broker can be reached again", { broker });
    this.#updateFollower(link);
    link.probed(result, this.#world.clock.monotonicMs());
    if (link.isFollowerSilent) this.#onChecked();
  }

  /** An existing connection could be dead although the link works. */
  async #connectTo(brokerId: number): Promise<ProbeResult> {
    const { replication, security } = this.#options;
    const { nodeId } = replication;
    const address = replication.addressOf(brokerId);
    // The fetcher logs this.
    if (address === undefined) return { kind: "works" };
    const timeouts = { connectTimeoutMs: probeTimeoutMs, requestTimeoutMs: probeTimeoutMs };
    const settings = interNodeConnectionOptions(`broker-${nodeId}-probe`, timeouts, security);
    const connections = new ConnectionPool(this.#world, settings);
    this.#probes.add(connections);
    try {
      const connection = await connections.to(address);
      // Apache Kafka reports no health, and has responded to ApiVersions.
      if (!connection.offers(describeServersApi)) return { kind: "works" };
      const { ofBroker } = await connection.call(describeServersApi, () => ({
        includeServers: true,
        includeHealth: true,
      }));
      const isReported = ofBroker?.health?.failedLinks.some((link) => link.brokerId === nodeId) === true;
      return { kind: isReported ? "inbound failure" : "works" };
    } catch (error) {
      return { kind: "outbound failure", address: formatBrokerAddress(address), reason: messageOf(error) };
    } finally {
      void connections.close().then(() => this.#probes.delete(connections));
    }
  }

  /** Every broker fetches the metadata log, so the leader of the quorum knows which ones are alive. */
  async #requestLiveBrokers(): Promise<void> {
    const { clock } = this.#world;
    const sentMs = clock.monotonicMs();
    this.#isRequestingQuorum = true;
    const response = await this.#options.quorum
      .describeQuorum(metadataQuorumRequest, { apiVersion: describeQuorumVersion })
      .catch(() => undefined);
    this.#isRequestingQuorum = false;
    const nowMs = clock.monotonicMs();
    const quorum = response?.topics[0]?.partitions[0];
    const isValid = quorum?.errorCode === errorCode.NONE && nowMs - sentMs <= controllerResponseMsMax;
    const replicas = isValid ? [...quorum.currentVoters, ...quorum.observers] : [];
    // The leader reports its current time for itself. A node with a new disk is both a voter and an observer.
    const lastFetchOf = (id: number | undefined): number =>
      Math.max(...replicas.filter(({ replicaId }) => replicaId === id).map((each) => Number(each.lastFetchTimestamp)));
    for (const link of this.#links.values()) {
      const ageMs = lastFetchOf(quorum?.leaderId) - lastFetchOf(link.brokerId);
      link.controllerResponded(Number.isFinite(ageMs) ? sentMs - ageMs : undefined, nowMs);
    }
  }
}
