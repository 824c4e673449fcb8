/** The client's diagnostics channels and their events. Events are created only if a channel has subscribers. */
import diagnostics, { type Channel } from "node:diagnostics_channel";
import type { KafkaError } from "../kafka-error.ts";

interface ClientEvent {
  /** The `clientId` of the `Kafka` object that the event is about. */
  readonly clientId: string;
}

/** Published on `samsa:client:request` when a request has completed or has failed. */
export interface ClientRequestEvent extends ClientEvent {
  /** The address of the broker as `host:port`. */
  readonly broker: string;
  /** Kafka's name of the request, such as `Produce` or `Fetch`. */
  readonly api: string;
  readonly version: number;
  readonly durationMs: number;
  /** 0 without a response. */
  readonly responseBytes: number;
  readonly error?: KafkaError;
}

/** Published on `samsa:client:connection` when a connection was opened or closed, or could not be opened. */
export interface ClientConnectionEvent extends ClientEvent {
  readonly broker: string;
  readonly state: "opened" | "failed" | "closed";
  /** The reason, when the connection has failed. */
  readonly error?: KafkaError;
}

/** Published on `samsa:client:retry` when the client retries something. */
export interface ClientRetryEvent extends ClientEvent {
  readonly what: string;
  readonly error: KafkaError;
}

/** Published on `samsa:client:rebalance` when a consumer gets or loses partitions. */
export interface ClientRebalanceEvent extends ClientEvent {
  readonly group: string | undefined;
  readonly change: "assigned" | "revoked" | "lost";
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

export const diagnosticsChannels: {
  readonly request: Channel;
  readonly connection: Channel;
  readonly retry: Channel;
  readonly rebalance: Channel;
} = {
  request: diagnostics.channel("samsa:client:request"),
  connection: diagnostics.channel("samsa:client:connection"),
  retry: diagnostics.channel("samsa:client:retry"),
  rebalance: diagnostics.channel("samsa:client:rebalance"),
};
