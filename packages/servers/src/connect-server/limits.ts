/** Limits on what clients may request from the worker. */
export interface ConnectLimits {
  readonly bodyBytesMax: number;
  readonly connectionsMax: number;
  /** How long a client may take to send a request. */
  readonly requestMsMax: number;
}

export const defaultConnectLimits: ConnectLimits = {
  bodyBytesMax: 1024 * 1024,
  connectionsMax: 1000,
  requestMsMax: 60_000,
};
