/**
 * With eligible leader replicas (KIP-966) every broker must use the same `min.insync.replicas`: it is then always in
 * the log, and brokers cannot have their own.
 */

import { configResourceType } from "@samsa/protocol";
import { minInSyncReplicasKey as key } from "../configuration/keys/min-insync-keys.ts";
import { type ConfigurationsImage, configRecord, emptyConfigurationsImage } from "../image/configurations-image.ts";
import type { ControllerConfig } from "../operation/controller-config.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The records to write when the feature is enabled. */
export function elrEnablingRecords(configurations: ConfigurationsImage, config: ControllerConfig): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  if (!configurations.properties(configResourceType.broker, "").has(key)) {
    const value = String(effectiveNodeConfig(emptyConfigurationsImage, config).number(key));
    records.push(configRecord(configResourceType.broker, "", key, value));
  }
  for (const { resourceType: type, resourceName, properties } of configurations.resources()) {
    if (type !== configResourceType.broker || resourceName === "" || !properties.has(key)) continue;
    records.push(configRecord(type, resourceName, key, null));
  }
  return records;
}
