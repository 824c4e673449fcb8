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
  /** The interval of pings. A browser client that is silent for two intervals is disconnected. */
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
