/**
 * The diagnostics channels for requests, and for corruption that the scrub finds. Without subscribers no event is
 * created.
 */
import diagnostics from "node:diagnostics_channel";
import type { DamagedBatch } from "@samsa/log";

/** Published for each completed request that began while the channel had subscribers. */
export interface RequestEvent {
  readonly api: string;
  readonly version: number;
  readonly listenerName: string;
  readonly connectionId: number;
  readonly clientId: string | null;
  readonly requestBytes: number;
  readonly responseBytes: number;
  /**
   * From the start of its handling to its response. Time spent waiting behind earlier requests of its connection (in
   * Kafka, in the socket) does not count.
   */
  readonly durationMs: number;
}

export const requestDiagnosticsChannel = diagnostics.channel("samsa:broker:request");

/** Once per round, a `DamagedBatch` for each batch on disk that the scrub finds to be corrupt. */
const damageChannel = diagnostics.channel("samsa:log:damage");

export function publishCorruptBatchEvent(damage: DamagedBatch): void {
  if (damageChannel.hasSubscribers) damageChannel.publish(damage);
}
