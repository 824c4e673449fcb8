/** Limits on what clients may request from the registry, and timeouts. */
export interface RegistryLimits {
  /** The schema is a string within JSON, so its maximum size is about half of this. */
  readonly bodyBytesMax: number;
  readonly connectionsMax: number;
  /** How long a client may take to send a request. */
  readonly requestMsMax: number;
  /** The timeout for another registry to execute a change. */
  readonly forwardedMsMax: number;
}

export const defaultRegistryLimits: RegistryLimits = {
  bodyBytesMax: 4 * 1024 * 1024,
  connectionsMax: 2000,
  requestMsMax: 60_000,
  forwardedMsMax: 30_000,
};
