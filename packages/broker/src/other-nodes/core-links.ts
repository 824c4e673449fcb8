/**
 * The connections between the brokers of one node. They do not depend on the node's certificates, logins, ACLs, limits or
 * advertised addresses, because a node with one core needs none of these to reach itself.
 *
 * Each broker has an *entrance* on the loopback address for each listener at which other nodes reach it. A connection
 * to an entrance begins with that entrance's secret, and may then do everything. Only the node's processes learn the
 * secret. It is of no use to a program that takes the port later, because each entrance has its own.
 */
import { timingSafeEqual } from "node:crypto";
import type { Connection, ConnectionOwner, Network, World } from "@samsa/env";
import type { CoreAddresses, CoreDirectory, CoreEntrance, Endpoint, NodeConfig } from "../configuration/node-config.ts";

export const entranceHost = "127.0.0.1";
const secretBytes = 32;
const secretWaitMsMax = 10_000;
const loopbackHosts = ["localhost", entranceHost, "::1"];

type BoundListener = CoreAddresses["listeners"][number];

export class CoreLinks {
  #entrances: readonly CoreEntrance[] = [];
  /** The open connections that went to a listener. */
  readonly #ordinary = new Map<Connection, Endpoint>();

  constructor(directory: CoreDirectory) {
    directory.watch((others) => {
      this.#entrances = others.flatMap(({ entrances }) => entrances);
      // A broker that has just started can be reached before its entrance is known, and would refuse the requests.
      for (const [connection, address] of this.#ordinary) if (this.leadsToCore(address)) connection.destroy();
    });
  }

  leadsToCore(address: Endpoint): boolean {
    return this.#entranceOf(address) !== undefined;
  }

  /** Only for the requests of the broker itself, and never for those of a user. */
  route(network: Network): Network {
    return {
      listen: (address, accept) => network.listen(address, accept),
      addressOf: (host) => network.addressOf(host),
      connect: (destination, owner) => {
        const entrance = this.#entranceOf(destination);
        if (entrance !== undefined) {
          const opened = (connection: Connection): void => connection.write([Buffer.from(entrance.secret, "hex")]);
          return network.connect({ host: entranceHost, port: entrance.port }, observed(owner, { opened }));
        }
        const closed = (): void => void this.#ordinary.delete(connection);
        const connection = network.connect(destination, observed(owner, { closed }));
        this.#ordinary.set(connection, destination);
        return connection;
      },
    };
  }

  #entranceOf({ host, port }: Endpoint): CoreEntrance | undefined {
    return this.#entrances.find(({ replaces }) => replaces.some((each) => each.host === host && each.port === port));
  }
}

/** The addresses under which the other brokers of the node can know a listener. */
export function addressesOfListener(config: NodeConfig, listener: BoundListener, isController: boolean): Endpoint[] {
  const { advertised, host, port } = listener;
  if (!isController) return [advertised];
  const voters = config.quorumVoters.filter(({ nodeId }) => nodeId === config.nodeId);
  return [advertised, ...voters, ...[host, ...loopbackHosts].map((each) => ({ host: each, port }))];
}

/** Returns a new secret, and a world whose listeners pass on only the connections that begin with it. */
export function guardWithSecret(world: World): { readonly world: World; readonly secret: string } {
  const secret = world.random.bytes(secretBytes);
  const { network, clock } = world;
  const admit = (connection: Connection, accept: (connection: Connection) => ConnectionOwner): ConnectionOwner => {
    const given = Buffer.alloc(secretBytes);
    const timer = clock.setTimer(secretWaitMsMax, () => connection.destroy(), { background: true });
    let receivedBytes = 0;
    let owner: ConnectionOwner | undefined;
    return {
      buffer: () => owner?.buffer() ?? given.subarray(receivedBytes % secretBytes),
      received(length) {
        if (owner !== undefined) return owner.received(length);
        receivedBytes += length;
        if (receivedBytes !== secretBytes) return;
        timer.cancel();
        if (!timingSafeEqual(given, secret)) return connection.destroy();
        owner = accept(connection);
        owner.opened?.(connection);
      },
      drained: () => owner?.drained?.(),
      closed(error) {
        timer.cancel();
        owner?.closed(error);
      },
    };
  };
  const guarded: Network = {
    listen: (address, accept) => network.listen(address, (connection) => admit(connection, accept)),
    connect: (destination, owner) => network.connect(destination, owner),
    addressOf: (host) => network.addressOf(host),
  };
  return { world: { ...world, network: guarded }, secret: secret.toString("hex") };
}

function observed(
  owner: ConnectionOwner,
  before: Partial<Pick<ConnectionOwner, "opened" | "closed">>,
): ConnectionOwner {
  return {
    opened(connection) {
      before.opened?.(connection);
      owner.opened?.(connection);
    },
    buffer: () => owner.buffer(),
    received: (length) => owner.received(length),
    drained: () => owner.drained?.(),
    closed(error) {
      before.closed?.(error);
      owner.closed(error);
    },
  };
}
