/** The limits of a gateway for browser clients. */

export interface GatewayLimits {
  /** Open WebSockets, each with a connection to a broker. */
  readonly connectionsMax: number;
  /** The size of one message from a browser client, which is kept in memory until it is complete. */
  readonly messageBytesMax: number;
  /** Above this, nothing more is read from the broker until the browser client has read what is waiting for it. */
  readonly unreadByClientBytesMax: number;
  /** Above this, nothing more is read from the browser client until the broker has read what is waiting for it. */
  readonly unreadByBrokerBytesMax: number;
  /** The time for connecting to a broker. */
  readonly connectMsMax: number;
  /**
   * How often silent browser clients are looked for. The first time a browser client gets a ping, and the next time it
   * is disconnected. The
   * client requests records more often than this, so only idle connections need a ping.
   */
  readonly silentMsMax: number;
}

export const defaultGatewayLimits: GatewayLimits = {
  connectionsMax: 10_000,
  messageBytesMax: 2 * 1024 * 1024,
  unreadByClientBytesMax: 256 * 1024,
  unreadByBrokerBytesMax: 256 * 1024,
  connectMsMax: 10_000,
  silentMsMax: 30_000,
};
