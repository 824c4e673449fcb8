/** Requests from the brokers what the metadata does not tell the balancer: sizes, free space and abilities. */
import { KafkaError } from "@samsa/client/connections";
import {
  type BrokerReport,
  balancerBatchKey,
  balancerEnableKey,
  type DirectoryReport,
  isBalancerKey,
  machineOf,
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
const retentionKeys = ["retention.ms", "retention.bytes", "cleanup.policy"];
/** What brokers have reported about themselves. It changes only with a restart, which replaces the registration. */
const withBalancer = new WeakSet<BrokerRegistration>();
const withRemoteStorage = new WeakMap<BrokerRegistration, boolean>();

/**
 * Apache Kafka and older releases of Samsa hide the values of the balancer's settings. Rejects with `KafkaError` if
 * there is no valid response.
 */
export async function hasBalancer(brokers: InterBrokerClient, broker: BrokerRegistration): Promise<boolean> {
  if (withBalancer.has(broker)) return true;
  const configs = await describeConfigs(brokers, broker.id, [balancerEnableKey, balancerBatchKey]);
  if (configs.some(({ name, value }) => isBalancerKey(name) && value !== null)) withBalancer.add(broker);
  return withBalancer.has(broker);
}

export async function reportOf(brokers: InterBrokerClient, broker: BrokerRegistration): Promise<BrokerReport> {
  const { id, rack } = broker;
  const offline = { id, rack, machine: machineOf(broker.endPoints), hasRemoteStorage: false, directories: undefined };
  if (broker.fenced || broker.inControlledShutdown) return offline;
  try {
    const hasRemoteStorage =
      withRemoteStorage.get(broker) ?? (await describeConfigs(brokers, id, [remoteStorageKey]))[0]?.value === "true";
    withRemoteStorage.set(broker, hasRemoteStorage);
    return { ...offline, hasRemoteStorage, directories: await describeLogDirs(brokers, id) };
  } catch (error) {
    // Missing permissions must be reported, because no later round would succeed.
    if (KafkaError.is(error)) return offline;
    throw error;
  }
}

/** Returns a setting that decides which records are deleted, and whose default differs between the brokers. */
export async function differingRetentionKey(
  brokers: InterBrokerClient,
  ids: readonly number[],
): Promise<string | undefined> {
  const defaults = await Promise.all(ids.map((id) => requestTopicDefaults(brokers, id)));
  return retentionKeys.find((key) => new Set(defaults.map((each) => each.get(key))).size > 1);
}

async function describeConfigs(brokers: InterBrokerClient, id: number, configurationKeys: string[]) {
  const resources = [{ resourceType: configResourceType.broker, resourceName: `${id}`, configurationKeys }];
  const [result] = (await brokers.call(id, "requests", configsApi, { resources })).results;
  if (result?.errorCode !== errorCode.NONE)
    throw new Error(`broker ${id} refused DescribeConfigs: ${result?.errorMessage}`);
  return result.configs;
}

async function describeLogDirs(brokers: InterBrokerClient, id: number): Promise<DirectoryReport[]> {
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
