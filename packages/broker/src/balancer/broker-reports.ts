/** Requests from the brokers what the metadata lacks for the balancer: sizes, free space and abilities. */
import { KafkaError } from "@samsa/client/connections";
import {
  type BrokerLoadReport,
  balancerBatchKey,
  balancerEnableKey,
  type DirectoryLoadReport,
  isBalancerKey,
  machineNameOfEndpoints,
} from "@samsa/metadata/balancing";
import type { BrokerRegistration } from "@samsa/metadata/image";
import { configResourceType, errorCode } from "@samsa/protocol";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import { describeLogDirsRequest } from "@samsa/protocol/messages/describe-log-dirs-request";
import { describeLogDirsResponse } from "@samsa/protocol/messages/describe-log-dirs-response";
import { requestTopicDefaults } from "../configuration/topic-defaults-mismatch-warning.ts";
import type { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";

const configsApi = { request: describeConfigsRequest, response: describeConfigsResponse };
const logDirsApi = { request: describeLogDirsRequest, response: describeLogDirsResponse };
const remoteStorageKey = "remote.log.storage.system.enable";
const tablesLocationKey = "samsa.tables.location";
const offsetsRetentionKey = "offsets.retention.minutes";
const retentionKeys = [
  "retention.ms",
  "retention.bytes",
  "cleanup.policy",
  "min.compaction.lag.ms",
  "delete.retention.ms",
];
/** What brokers have reported about themselves. It changes only with a restart, which replaces the registration. */
const withBalancer = new WeakSet<BrokerRegistration>();
const abilities = new WeakMap<BrokerRegistration, Pick<BrokerLoadReport, "hasRemoteStorage" | "writesTables">>();

/**
 * Apache Kafka hides the values of the balancer's settings. Rejects with `KafkaError` if
 * there is no valid response.
 */
export async function brokerSupportsBalancer(brokers: InterBrokerClient, broker: BrokerRegistration): Promise<boolean> {
  if (withBalancer.has(broker)) return true;
  const configs = await describeConfigs(brokers, broker.id, [balancerEnableKey, balancerBatchKey]);
  if (configs.some(({ name, value }) => isBalancerKey(name) && value !== null)) withBalancer.add(broker);
  return withBalancer.has(broker);
}

export async function requestBrokerReport(
  brokers: InterBrokerClient,
  broker: BrokerRegistration,
): Promise<BrokerLoadReport> {
  const { id, rack } = broker;
  const offline = {
    id,
    rack,
    machine: machineNameOfEndpoints(broker.endPoints),
    hasRemoteStorage: false,
    directories: undefined,
  };
  if (broker.fenced || broker.inControlledShutdown) return offline;
  try {
    const known = abilities.get(broker) ?? (await abilitiesOf(brokers, id));
    abilities.set(broker, known);
    return { ...offline, ...known, directories: await describeLogDirs(brokers, id) };
  } catch (error) {
    // Missing permissions must be reported, because no later round would succeed.
    if (KafkaError.is(error)) return offline;
    throw error;
  }
}

async function abilitiesOf(brokers: InterBrokerClient, id: number) {
  const configs = await describeConfigs(brokers, id, [remoteStorageKey, tablesLocationKey]);
  return {
    hasRemoteStorage: configs.some(({ name, value }) => name === remoteStorageKey && value === "true"),
    // The value may be hidden.
    writesTables: configs.some(({ name }) => name === tablesLocationKey),
  };
}

/** Returns a setting that decides which records or offsets are deleted, and whose default differs between the brokers. */
export async function findDifferingRetentionKey(
  brokers: InterBrokerClient,
  ids: readonly number[],
): Promise<string | undefined> {
  const defaults = await Promise.all(ids.map((id) => requestTopicDefaults(brokers, id)));
  const differing = retentionKeys.find((key) => new Set(defaults.map((each) => each.get(key))).size > 1);
  const offsets = await Promise.all(ids.map((id) => describeConfigs(brokers, id, [offsetsRetentionKey])));
  return differing ?? (new Set(offsets.map(([config]) => config?.value)).size > 1 ? offsetsRetentionKey : undefined);
}

async function describeConfigs(brokers: InterBrokerClient, id: number, configurationKeys: string[]) {
  const resources = [{ resourceType: configResourceType.broker, resourceName: `${id}`, configurationKeys }];
  const [result] = (await brokers.call(id, "requests", configsApi, { resources })).results;
  if (result?.errorCode !== errorCode.NONE)
    throw new Error(`broker ${id} refused DescribeConfigs: ${result?.errorMessage}`);
  return result.configs;
}

async function describeLogDirs(brokers: InterBrokerClient, id: number): Promise<DirectoryLoadReport[]> {
  const response = await brokers.call(id, "requests", logDirsApi, { topics: null });
  if (response.errorCode !== errorCode.NONE) throw new Error(`broker ${id} refused DescribeLogDirs`);
  return response.results
    .filter((directory) => directory.errorCode === errorCode.NONE)
    .map(({ totalBytes, usableBytes, isCordoned, topics }) => ({
      totalBytes: Number(totalBytes),
      usableBytes: Number(usableBytes),
      isCordoned,
      replicas: topics.flatMap(({ name: topic, partitions }) =>
        partitions.map((each) => ({ topic, partition: each.partitionIndex, sizeInBytes: Number(each.partitionSize) })),
      ),
    }));
}
