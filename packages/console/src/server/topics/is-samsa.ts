/** Tells Samsa from Apache Kafka, in which all settings have an effect. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { exportMetadataRequest } from "@samsa/protocol/messages/export-metadata-request";
import { exportMetadataResponse } from "@samsa/protocol/messages/export-metadata-response";

const connectMsMax = 10_000;

/** The console also shows clusters of Apache Kafka, which lack Samsa's own APIs. */
export async function isSamsa({ cluster }: Kafka, broker?: number): Promise<boolean> {
  const deadline = new Deadline(cluster.world.clock, connectMsMax);
  const connection = await cluster.connection(broker === undefined ? "any" : { broker }, deadline);
  return connection.offers({ request: exportMetadataRequest, response: exportMetadataResponse });
}
