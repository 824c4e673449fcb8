/**
 * Registered brokers and controllers.
 *
 * Invariants: a broker's epoch is the offset of the first record in the batch that registered it, and a safe integer; a
 * change record applies only if it has the current epoch.
 */
import assert from "node:assert";
import type { Int64 } from "@samsa/protocol";
import type { BrokerRegistrationChangeRecord } from "@samsa/protocol/messages/broker-registration-change-record";
import type { RegisterBrokerRecord } from "@samsa/protocol/messages/register-broker-record";
import type { RegisterControllerRecord } from "@samsa/protocol/messages/register-controller-record";
import type { UnregisterBrokerRecord } from "@samsa/protocol/messages/unregister-broker-record";
import type { UnregisterControllerRecord } from "@samsa/protocol/messages/unregister-controller-record";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { MapDelta } from "./map-delta.ts";
import { SortedMap } from "./sorted-map.ts";

export interface Endpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number;
}

export interface FeatureRange {
  readonly name: string;
  readonly minSupportedVersion: number;
  readonly maxSupportedVersion: number;
}

export interface BrokerRegistration {
  readonly id: number;
  readonly epoch: number;
  readonly incarnationId: string;
  readonly endPoints: readonly Endpoint[];
  readonly features: readonly FeatureRange[];
  readonly rack: string | null;
  /** A fenced broker leads no partitions and is not visible to clients. */
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly isMigratingZkBroker: boolean;
  /** Ids of the directories that are online. */
  readonly logDirs: readonly string[];
  /** Directories that get no new replicas (KIP-1066); null if the broker never reported any. */
  readonly cordonedLogDirs: readonly string[] | null;
}

export interface ControllerRegistration {
  readonly id: number;
  readonly incarnationId: string;
  readonly zkMigrationReady: boolean;
  readonly endPoints: readonly Endpoint[];
  readonly features: readonly FeatureRange[];
}

export class ClusterImage {
  readonly brokers: SortedMap<number, BrokerRegistration>;
  readonly controllers: SortedMap<number, ControllerRegistration>;

  constructor(brokers: SortedMap<number, BrokerRegistration>, controllers: SortedMap<number, ControllerRegistration>) {
    this.brokers = brokers;
    this.controllers = controllers;
  }

  broker(id: number): BrokerRegistration | undefined {
    return this.brokers.get(id);
  }

  /** The brokers that are not fenced, which are those that clients see. */
  aliveBrokers(): BrokerRegistration[] {
    return [...this.brokers.values()].filter((broker) => !broker.fenced);
  }

  *records(): IterableIterator<MetadataRecord> {
    for (const broker of this.brokers.values()) yield registerBrokerRecord(broker);
    for (const controller of this.controllers.values()) yield registerControllerRecord(controller);
  }
}

export const emptyClusterImage = new ClusterImage(SortedMap.empty(), SortedMap.empty());

export function registerBrokerRecord(broker: BrokerRegistration): MetadataRecord {
  return {
    type: "RegisterBrokerRecord",
    version: 4,
    message: {
      brokerId: broker.id,
      isMigratingZkBroker: broker.isMigratingZkBroker,
      incarnationId: broker.incarnationId,
      brokerEpoch: broker.epoch,
      endPoints: [...broker.endPoints],
      features: [...broker.features],
      rack: broker.rack,
      fenced: broker.fenced,
      inControlledShutdown: broker.inControlledShutdown,
      logDirs: [...broker.logDirs],
      cordonedLogDirs: broker.cordonedLogDirs === null ? null : [...broker.cordonedLogDirs],
    },
  };
}

export function registerControllerRecord(controller: ControllerRegistration): MetadataRecord {
  return {
    type: "RegisterControllerRecord",
    version: 0,
    message: {
      controllerId: controller.id,
      incarnationId: controller.incarnationId,
      zkMigrationReady: controller.zkMigrationReady,
      endPoints: [...controller.endPoints],
      features: [...controller.features],
    },
  };
}

/** Values of `fenced` and `inControlledShutdown` in BrokerRegistrationChangeRecord. */
export const registrationChangeCode = { unfence: -1, none: 0, fence: 1, inControlledShutdown: 1 } as const;

export class ClusterDelta {
  readonly #base: ClusterImage;
  readonly #brokers: MapDelta<number, BrokerRegistration>;
  readonly #controllers: MapDelta<number, ControllerRegistration>;

  constructor(base: ClusterImage) {
    this.#base = base;
    this.#brokers = new MapDelta(base.brokers);
    this.#controllers = new MapDelta(base.controllers);
  }

  replayRegisterBroker(record: RegisterBrokerRecord): void {
    this.#brokers.set(record.brokerId, {
      id: record.brokerId,
      epoch: brokerEpoch(record.brokerEpoch),
      incarnationId: record.incarnationId,
      endPoints: record.endPoints,
      features: record.features,
      rack: record.rack,
      fenced: record.fenced,
      inControlledShutdown: record.inControlledShutdown,
      isMigratingZkBroker: record.isMigratingZkBroker,
      logDirs: record.logDirs,
      cordonedLogDirs: record.cordonedLogDirs,
    });
  }

  replayUnregisterBroker(record: UnregisterBrokerRecord): void {
    this.#registration(record.brokerId, record.brokerEpoch);
    this.#brokers.delete(record.brokerId);
  }

  replayFence(record: { id: number; epoch: Int64 }, fenced: boolean): void {
    this.#brokers.set(record.id, { ...this.#registration(record.id, record.epoch), fenced });
  }

  replayRegistrationChange(record: BrokerRegistrationChangeRecord): void {
    const broker = this.#registration(record.brokerId, record.brokerEpoch);
    this.#brokers.set(record.brokerId, {
      ...broker,
      fenced:
        record.fenced === registrationChangeCode.none ? broker.fenced : record.fenced === registrationChangeCode.fence,
      inControlledShutdown:
        record.inControlledShutdown === registrationChangeCode.none ? broker.inControlledShutdown : true,
      logDirs: record.logDirs.length === 0 ? broker.logDirs : record.logDirs,
      cordonedLogDirs: record.cordonedLogDirs ?? broker.cordonedLogDirs,
    });
  }

  replayRegisterController(record: RegisterControllerRecord): void {
    this.#controllers.set(record.controllerId, {
      id: record.controllerId,
      incarnationId: record.incarnationId,
      zkMigrationReady: record.zkMigrationReady,
      endPoints: record.endPoints,
      features: record.features,
    });
  }

  replayUnregisterController(record: UnregisterControllerRecord): void {
    this.#controllers.delete(record.controllerId);
  }

  removeUnmentioned(): void {
    this.#brokers.removeUnmentioned();
    this.#controllers.removeUnmentioned();
  }

  apply(): ClusterImage {
    const brokers = this.#brokers.apply();
    const controllers = this.#controllers.apply();
    if (brokers === this.#base.brokers && controllers === this.#base.controllers) return this.#base;
    return new ClusterImage(brokers, controllers);
  }

  #registration(brokerId: number, epoch: Int64): BrokerRegistration {
    const broker = this.#brokers.get(brokerId);
    assert(broker !== undefined, "the record refers to an unregistered broker");
    assert(broker.epoch === epoch, "the record's broker epoch must match the registration");
    return broker;
  }
}

function brokerEpoch(epoch: Int64): number {
  assert(typeof epoch === "number", "a broker epoch must be a valid offset");
  return epoch;
}
