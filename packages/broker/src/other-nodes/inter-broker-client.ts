/**
 * Requests of coordinators and share groups to other brokers: to the inter-broker listener, over connections of their
 * own.
 *
 * Invariant: no request waits for a broker that is offline according to the metadata.
 */
import { type ApiDefinition, ConnectionPool, type ConnectionPurpose, KafkaError } from "@samsa/client/connections";
import type { World } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import type { Encodable, Int64 } from "@samsa/protocol";
import type { NodeConfig } from "../configuration/node-config.ts";
import { type ConnectionSecurity, interNodeConnectionOptions } from "./connection-options.ts";

const connectTimeoutMs = 10_000;

interface Waiting {
  readonly brokerId: number;
  /** The broker's epoch when the request was sent. */
  readonly brokerEpoch: Int64;
  readonly giveUp: (error: KafkaError) => void;
}

export interface InterBrokerClientOptions {
  /** The purpose of the connections, for the client id in the other broker's log. */
  readonly subject: string;
  readonly image: () => MetadataImage;
  readonly security: ConnectionSecurity;
}

export class InterBrokerClient {
  readonly #connections: ConnectionPool;
  readonly #listenerName: string;
  readonly #image: () => MetadataImage;
  readonly #waiting = new Set<Waiting>();

  constructor(
    world: World,
    { nodeId, interBrokerListenerName, requestTimeoutMs }: NodeConfig,
    { subject, image, security }: InterBrokerClientOptions,
  ) {
    this.#listenerName = interBrokerListenerName;
    this.#image = image;
    const timeouts = { connectTimeoutMs, requestTimeoutMs };
    const settings = interNodeConnectionOptions(`broker-${nodeId}-${subject}`, timeouts, security);
    this.#connections = new ConnectionPool(world, settings);
  }

  /** Rejects with a KafkaError if there is no response; the request may have taken effect all the same. */
  async call<Request, Response>(
    brokerId: number,
    purpose: ConnectionPurpose,
    api: ApiDefinition<Request, Response>,
    message: Encodable<Request>,
  ): Promise<Response> {
    const broker = this.#image().cluster.broker(brokerId);
    const address = broker?.endPoints.find(({ name }) => name === this.#listenerName);
    if (broker === undefined || broker.fenced || address === undefined) throw offlineError(brokerId);
    const gone = Promise.withResolvers<never>();
    const waiting = { brokerId, brokerEpoch: broker.epoch, giveUp: gone.reject };
    this.#waiting.add(waiting);
    const response = this.#connections.to(address, purpose).then((connection) => connection.call(api, () => message));
    try {
      return await Promise.race([gone.promise, response]);
    } finally {
      this.#waiting.delete(waiting);
    }
  }

  metadataChanged(): void {
    const { cluster } = this.#image();
    for (const { brokerId, brokerEpoch, giveUp } of this.#waiting) {
      const broker = cluster.broker(brokerId);
      if (broker === undefined || broker.fenced || broker.epoch !== brokerEpoch) giveUp(offlineError(brokerId));
    }
  }

  /** Resolves when the connections are closed. */
  close(): Promise<void> {
    return this.#connections.close();
  }
}

function offlineError(brokerId: number): KafkaError {
  return new KafkaError("CONNECTION_FAILED", `Broker ${brokerId} is offline`);
}
