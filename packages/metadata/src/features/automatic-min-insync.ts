/**
 * Brokers that enforce the automatic `min.insync.replicas` declare that as a feature of their registration. Nobody
 * finalizes the feature, so Apache Kafka and earlier releases accept it.
 */
import type { BrokerRegistration, FeatureRange } from "../image/cluster-image.ts";

export const automaticMinInSyncFeature: FeatureRange = {
  name: "samsa.min.insync.auto",
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
};

export function enforcesAutomaticMinInSync(broker: BrokerRegistration | undefined): boolean {
  return broker?.features.some(({ name }) => name === automaticMinInSyncFeature.name) === true;
}
