/**
 * Records for a broker that is fenced, is unfenced, shuts down or loses a directory: first its registration, then the
 * partition changes that follow.
 */
import type { BrokerRegistrationChangeRecord } from "@samsa/protocol/messages/broker-registration-change-record";
import { type BrokerRegistration, registrationChangeCode } from "../image/cluster-image.ts";
import { directoryIdOfReplica } from "../image/partition-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import { isInIsr, isLeaderless, leaderElectionRecords } from "../partitions/partition-elections.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

export function brokerFencingRecords(state: ControllerState, broker: BrokerRegistration): MetadataRecord[] {
  return [
    ...leaderElectionRecords(state, { remove: broker.id }, isInIsr(broker.id)),
    registrationRecord(broker, 0, { fenced: registrationChangeCode.fence }),
  ];
}

/** Changes nothing, but every broker sees it. Apache Kafka's nodes ignore it. */
export function unchangedRegistrationRecord(broker: BrokerRegistration): MetadataRecord {
  return registrationRecord(broker, 0, {});
}

/**
 * `offlineDirectories`: reported by the same heartbeat, so not in the image yet. The broker's replicas in them cannot
 * become leaders.
 */
export function brokerUnfencingRecords(
  state: ControllerState,
  broker: BrokerRegistration,
  offlineDirectories: readonly string[],
): MetadataRecord[] {
  return [
    registrationRecord(broker, 0, { fenced: registrationChangeCode.unfence }),
    ...leaderElectionRecords(state, { add: broker.id, offlineDirectories }, isLeaderless),
  ];
}

export function controlledShutdownRecords(state: ControllerState, broker: BrokerRegistration): MetadataRecord[] {
  const begin = registrationRecord(broker, 1, { inControlledShutdown: registrationChangeCode.inControlledShutdown });
  return [
    ...(broker.inControlledShutdown ? [] : [begin]),
    ...leaderElectionRecords(state, { remove: broker.id }, isInIsr(broker.id)),
  ];
}

/**
 * For directories that were online and are now reported as failed: their partitions get other leaders, and the
 * registration keeps the remaining directories.
 */
export function offlineDirectoryRecords(
  state: ControllerState,
  broker: BrokerRegistration,
  offline: readonly string[],
): MetadataRecord[] {
  const newlyOffline = broker.logDirs.filter((directory) => offline.includes(directory));
  if (newlyOffline.length === 0) return [];
  const isThere = isInIsr(broker.id);
  const online = broker.logDirs.filter((directory) => !newlyOffline.includes(directory));
  // An empty `logDirs` means "no change" in this record, so it would be written again with each heartbeat.
  const registration = online.length === 0 ? [] : [registrationRecord(broker, 2, { logDirs: online })];
  return [
    ...leaderElectionRecords(
      state,
      { remove: broker.id },
      (partition) => isThere(partition) && newlyOffline.includes(directoryIdOfReplica(partition, broker.id) ?? ""),
    ),
    ...registration,
  ];
}

/**
 * Updates the cordoned directories, which get no new replicas (KIP-1066), if they changed. Null: the request did not
 * include them.
 */
export function cordonedDirectoryRecords(
  state: ControllerState,
  broker: BrokerRegistration,
  cordoned: readonly string[] | null,
): MetadataRecord[] {
  if (cordoned === null || !state.image.features.canCordonDirectories) return [];
  const known = broker.cordonedLogDirs;
  const same = known?.every((each) => cordoned.includes(each)) && cordoned.every((each) => known.includes(each));
  return same ? [] : [registrationRecord(broker, 3, { cordonedLogDirs: [...cordoned] })];
}

/** Uses the lowest record version that can carry the change, as Kafka does. */
function registrationRecord(
  broker: BrokerRegistration,
  version: number,
  change: Partial<BrokerRegistrationChangeRecord>,
): MetadataRecord {
  return {
    type: "BrokerRegistrationChangeRecord",
    version,
    message: {
      brokerId: broker.id,
      brokerEpoch: broker.epoch,
      fenced: registrationChangeCode.none,
      inControlledShutdown: registrationChangeCode.none,
      logDirs: [],
      cordonedLogDirs: null,
      ...change,
    },
  };
}
