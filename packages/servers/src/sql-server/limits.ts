/** Limits on what clients may request from the SQL server, and timeouts. */
export interface SqlServerLimits {
  /**
   * The size of a request's body, or of each line if the body is streamed. The statements in a body may have at most 4
   * MiB.
   */
  readonly bodyBytesMax: number;
  readonly connectionsMax: number;
  /** Concurrent queries and inserts. */
  readonly runningMax: number;
  readonly runningPerConnectionMax: number;
  /** Rows of one request that have been sent to the cluster and are not acknowledged yet. */
  readonly insertsInFlightMax: number;
  /**
   * Acknowledgements that the client of one request has not read yet. Some clients send all their rows before they read
   * anything.
   */
  readonly unreadAcknowledgementsBytesMax: number;
  /** A query is ended if its client reads nothing for this time. Until then the query is paused. */
  readonly slowClientMs: number;
  /** A streamed response gets a heartbeat after this time without data, because load balancers close it after 60 s. */
  readonly heartbeatMs: number;
  /** How long a new connection may stay silent. */
  readonly firstBytesMs: number;
  /** How long a request waits for the execution of the earlier statement that it refers to. */
  readonly catchUpMs: number;
  /** The cluster's response time above which the service is reported as unhealthy. */
  readonly healthMs: number;
  /** How long a stopping server waits until its clients have been notified. */
  readonly drainMs: number;
  /** The number of statements whose status is kept. */
  readonly outcomesMax: number;
  /** The open transactions of one user's prompts. */
  readonly keptSessionsMax: number;
  /** The transaction of a prompt is rolled back after this time without a request. */
  readonly keptSessionMs: number;
}

export const defaultSqlServerLimits: SqlServerLimits = {
  bodyBytesMax: 8 * 1024 * 1024,
  connectionsMax: 1000,
  runningMax: 500,
  runningPerConnectionMax: 100,
  insertsInFlightMax: 1000,
  unreadAcknowledgementsBytesMax: 16 * 1024 * 1024,
  slowClientMs: 60_000,
  heartbeatMs: 45_000,
  firstBytesMs: 60_000,
  catchUpMs: 5000,
  healthMs: 5000,
  drainMs: 1000,
  outcomesMax: 1000,
  keptSessionsMax: 1000,
  keptSessionMs: 20_000,
};
