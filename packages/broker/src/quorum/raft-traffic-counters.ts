/** Counts what this replica of the metadata log sends to the other controllers and receives from them. */
import type { Connection, ConnectionOwner, Network } from "@samsa/env";

export class RaftTrafficCounters {
  requests = 0;
  responses = 0;
  incomingBytes = 0;
  #sentByClosed = 0;
  readonly #open = new Set<Connection>();

  get outgoingBytes(): number {
    return this.#sentByClosed + [...this.#open].reduce((sum, { sentBytes }) => sum + sentBytes, 0);
  }

  /** Returns the same network, with counted connections. */
  counting(network: Network): Network {
    return {
      listen: (address, accept) => network.listen(address, accept),
      addressOf: (host) => network.addressOf(host),
      connect: (address, owner) => network.connect(address, this.#counted(owner)),
    };
  }

  #counted(owner: ConnectionOwner): ConnectionOwner {
    let connection: Connection | undefined;
    return {
      opened: (opened) => {
        connection = opened;
        this.#open.add(opened);
        owner.opened?.(opened);
      },
      buffer: () => owner.buffer(),
      received: (length) => {
        this.incomingBytes += length;
        owner.received(length);
      },
      drained: () => owner.drained?.(),
      closed: (error) => {
        if (connection !== undefined && this.#open.delete(connection)) this.#sentByClosed += connection.sentBytes;
        owner.closed(error);
      },
    };
  }
}
