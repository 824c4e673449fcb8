/**
 * A leader that its followers cannot reach steps aside. Otherwise it would shrink the in-sync set to itself and stay the
 * leader, because the controller still gets its heartbeats.
 *
 * Invariants: a replica steps aside only if all other in-sync replicas are cut off from it and alive, and if it has no
 * acknowledged record that they lack.
 */
import { type Logger, messageOf, type World } from "@samsa/env";
import {
  AsideReplicas,
  type AsideReplicasOptions,
  type SpareReplica,
} from "../partitions/directories/aside-replicas.ts";
import type { BrokerLink } from "./broker-link.ts";

export interface CutOffFailoverOptions extends AsideReplicasOptions {
  /** By the id of each other unfenced broker. */
  readonly links: ReadonlyMap<number, BrokerLink>;
}

export class CutOffFailover {
  readonly #world: World;
  readonly #options: CutOffFailoverOptions;
  readonly #logger: Logger;
  readonly #aside: AsideReplicas;
  #isUpdating = false;

  constructor(world: World, options: CutOffFailoverOptions) {
    this.#world = world;
    this.#options = options;
    this.#logger = world.logger.child("Links");
    this.#aside = new AsideReplicas(options);
  }

  /** Called whenever the links may have changed. */
  check(): void {
    if (this.#isUpdating) return;
    const nowMs = this.#world.clock.monotonicMs();
    const cutOff = [...this.#options.links.values()].filter((link) => link.isCutOffAndAlive(nowMs));
    const wasAside = this.#aside.size > 0;
    if (cutOff.length === 0 && !wasAside) return;
    this.#isUpdating = true;
    this.#aside
      .update((replica) => this.#isDue(replica, nowMs))
      .catch((error: unknown) => this.#logger.warn(`The controller did not get a replica's state: ${messageOf(error)}`))
      .finally(() => {
        this.#isUpdating = false;
      });
    const isAside = this.#aside.size > 0;
    if (isAside && !wasAside) {
      const fields = { followers: cutOff.map(({ brokerId }) => brokerId).join(), partitions: this.#aside.size };
      this.#logger.warn("The followers cannot reach this broker: its replicas step aside", fields);
    }
    if (wasAside && !isAside) this.#logger.info("The replicas that stepped aside return to their in-sync sets");
  }

  #isDue({ partition, image, isAside }: SpareReplica, nowMs: number): boolean {
    const { config, links } = this.#options;
    const others = image.isr.filter((id) => id !== config.nodeId).map((id) => links.get(id));
    if (isAside) return others.some((link) => link?.wasRecentlyCutOff(nowMs));
    if (!image.isr.includes(config.nodeId) || !others.every((link) => link?.isCutOffAndAlive(nowMs))) return false;
    if (partition.isLeader) return !partition.hasUnreplicatedAcknowledgements;
    // The links fail in both directions, so the leader would wait for this replica for `replica.lag.time.max.ms`.
    return links.get(image.leader)?.isUnreachable === true;
  }
}
