/** The settings of all connections to a cluster. */
import type { BufferPool, Logger, Network, TlsOptions } from "@samsa/env";
import type { ClientActivityRecorder } from "../diagnostics/activity.ts";
import type { BrokerConnection } from "./broker-connection.ts";

export interface ConnectionSettings {
  readonly clientId: string;
  readonly connectTimeoutMs: number;
  /** The default timeout of a request. */
  readonly requestTimeoutMs: number;
  /** A connection that was idle for this long is closed; undefined means never. */
  readonly idleMsMax?: number;
  /** Counts and publishes the requests; undefined for connections between brokers. */
  readonly activity?: ClientActivityRecorder;
  /** The world's by default. */
  readonly logger?: Logger;
  /** Returns the network to connect through. The world's by default. */
  readonly route?: ((network: Network) => Network) | undefined;
  /** Undefined: no TLS. A function is called for each connection, because certificates are renewed. */
  readonly tls: TlsOptions | undefined | (() => TlsOptions | undefined);
  /**
   * Authenticates and returns the lifetime of the session in milliseconds; 0 means unlimited. Rejects if the broker
   * rejects the credentials.
   */
  readonly authenticate: ((connection: BrokerConnection) => Promise<number>) | undefined;
  /**
   * The memory for responses. Only `BrokerConnection.callOnLoan` lets its caller release them. If undefined, every
   * response has its own memory.
   */
  readonly pool?: BufferPool;
}
