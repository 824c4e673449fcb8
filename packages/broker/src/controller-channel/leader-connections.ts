/**
 * The connections to the leader of the metadata log. When another node becomes the leader, those to the previous one
 * are closed: requests to a dead machine fail then, and are sent to the new leader.
 */

import { type BrokerAddress, ConnectionPool, type ConnectionSettings } from "@samsa/client/connections";
import type { World } from "@samsa/env";

/** A leader that has resigned is still sending its last responses. */
const lastResponsesMs = 500;

export class QuorumLeaderConnections {
  readonly #world: World;
  readonly #settings: ConnectionSettings;
  readonly #closing = new Set<ConnectionPool>();
  #current: { readonly leader: BrokerAddress; readonly connections: ConnectionPool } | undefined;

  constructor(world: World, settings: ConnectionSettings) {
    this.#world = world;
    this.#settings = settings;
  }

  of({ host, port }: BrokerAddress): ConnectionPool {
    const current = this.#current;
    if (current?.leader.host === host && current.leader.port === port) return current.connections;
    if (current !== undefined) this.#closeLater(current.connections);
    const connections = new ConnectionPool(this.#world, this.#settings);
    this.#current = { leader: { host, port }, connections };
    return connections;
  }

  async close(): Promise<void> {
    const all = [...this.#closing, ...(this.#current === undefined ? [] : [this.#current.connections])];
    await Promise.all(all.map((connections) => connections.close()));
  }

  #closeLater(connections: ConnectionPool): void {
    this.#closing.add(connections);
    const close = () => void connections.close().then(() => this.#closing.delete(connections));
    this.#world.clock.setTimer(lastResponsesMs, close, { background: true });
  }
}
