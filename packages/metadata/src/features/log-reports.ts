/**
 * Brokers that send ReportReplicaLogs declare that as a feature of their registration, so that no election waits for
 * the report of another one. Nobody finalizes it, so Apache Kafka and earlier releases accept it.
 */
import type { BrokerRegistration, FeatureRange } from "../image/cluster-image.ts";

export const logReportsFeature: FeatureRange = {
  name: "samsa.log.reports",
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
};

export function reportsLogs({ features }: BrokerRegistration): boolean {
  return features.some(({ name }) => name === logReportsFeature.name);
}
