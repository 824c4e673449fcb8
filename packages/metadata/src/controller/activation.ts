/**
 * The first records of a new active controller. In an empty log: the bootstrap records within one metadata transaction
 * (KIP-868). In any other log: only the end of a transaction that the last leader left open, if there is one.
 */
import { elrEnablingRecords } from "../features/elr-safety.ts";
import { elrFeature, initialFeatureLevels } from "../features/feature-levels.ts";
import { emptyConfigurationsImage } from "../image/configurations-image.ts";
import { featureLevelRecord } from "../image/features-image.ts";
import type { ControllerConfig } from "../operation/controller-config.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The records that the storage tool writes to `bootstrap.checkpoint` by default. */
export function defaultBootstrapRecords(): MetadataRecord[] {
  return initialFeatureLevels.map(([feature, level]) => featureLevelRecord(feature, level));
}

export interface LoadedMetadataLogState {
  /** Whether the log holds nothing but raft's own records, or only an unfinished bootstrap transaction. */
  readonly isEmpty: boolean;
  /** The offset of a BeginTransactionRecord whose transaction is still open. */
  readonly openTransactionOffset: number | undefined;
}

export function controllerActivationRecords(log: LoadedMetadataLogState, config: ControllerConfig): MetadataRecord[] {
  const abort: MetadataRecord = {
    type: "AbortTransactionRecord",
    version: 0,
    message: { reason: "Controller failover" },
  };
  const aborted = log.openTransactionOffset === undefined ? [] : [abort];
  if (!log.isEmpty) return aborted;
  return [
    ...aborted,
    { type: "BeginTransactionRecord", version: 0, message: { name: "Bootstrap records" } },
    ...config.bootstrapRecords,
    ...safetyRecords(config),
    { type: "EndTransactionRecord", version: 0, message: {} },
  ];
}

function safetyRecords(config: ControllerConfig): MetadataRecord[] {
  const elrEnabled = config.bootstrapRecords.some(
    (record) =>
      record.type === "FeatureLevelRecord" && record.message.name === elrFeature && record.message.featureLevel > 0,
  );
  return elrEnabled ? elrEnablingRecords(emptyConfigurationsImage, config) : [];
}
