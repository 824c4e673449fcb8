/** The requests of backups and restores that the admin client does not have. */
import { type Admin, type Kafka, KafkaError, type TopicPartition } from "@samsa/client";
import { type Cluster, Deadline } from "@samsa/client/internals";
import {
  type FollowerReport,
  firstBackupKey,
  followerReportKeyPrefix,
  followerReportsOf,
  lastBackupKey,
  retentionResumeKey,
  type StandbyTopic,
  standbySourceKey,
  standbyStateKey,
  standbyTopicOf,
  unfinishedRestoreKey,
} from "@samsa/metadata/configuration";
import { configResourceType, type Encodable, errorCode, type MessageCodec } from "@samsa/protocol";
import { exportMetadataRequest } from "@samsa/protocol/messages/export-metadata-request";
import { type ExportMetadataResponse, exportMetadataResponse } from "@samsa/protocol/messages/export-metadata-response";
import { StartError } from "../calling/start-error.ts";
import type { ClusterOptions } from "../cluster-command/connection.ts";
import type { BackupManifest, ConfigValues, ResourceConfigBackup, TopicMetadata } from "./manifest.ts";

export interface ExportedClusterMetadata
  extends Pick<BackupManifest, "clusterId" | "nextProducerId" | "topicDefaults" | "settings" | "credentials"> {
  readonly hasRemoteStorage: boolean;
  /** The value of `samsa.audit.topic`, or empty. The brokers create this topic again as soon as it is deleted. */
  readonly auditTopic: string;
  readonly topics: readonly TopicMetadata[];
  /** Those of `__consumer_offsets` and `__transaction_state` that exist. */
  readonly coordinatorTopics: readonly Pick<TopicMetadata, "name" | "partitionCount">[];
  /** Undefined if the cluster has not recorded a backup. */
  readonly lastBackupTimestamp: string | undefined;
  /** The ids of the backups from which topics are being restored, by topic. */
  readonly unfinishedRestores: ReadonlyMap<string, string>;
  /** By name, including the promoted ones. */
  readonly standbyTopics: ReadonlyMap<string, StandbyTopic>;
  readonly followerReports: readonly FollowerReport[];
}

interface Api<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
}

interface ErrorResponse {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

export const exportApi = { request: exportMetadataRequest, response: exportMetadataResponse };
/** Their content is saved as offsets of groups and as records, or only makes sense in its own cluster. */
export const brokersOwnTopics = /^__(?:consumer_offsets|transaction_state|share_group_state|remote_log_metadata)$/;
const coordinatorTopics = /^__(?:consumer_offsets|transaction_state)$/;
export const notPortableKeys: ReadonlySet<string> = new Set([
  ...[firstBackupKey, lastBackupKey, retentionResumeKey, unfinishedRestoreKey, standbySourceKey, standbyStateKey],
  // These belong to a running reassignment.
  ...["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"],
  ...["leader.replication.throttled.rate", "follower.replication.throttled.rate", "samsa.balancer.batch"],
]);

export class BackupClient {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly cluster: Cluster;
  readonly timeoutMs: number;

  constructor(kafka: Kafka, { timeout = 0 }: ClusterOptions) {
    this.kafka = kafka;
    this.admin = kafka.admin();
    this.cluster = kafka.cluster;
    this.timeoutMs = timeout;
  }

  deadline(): Deadline {
    return new Deadline(this.cluster.world.clock, this.timeoutMs);
  }

  async brokers(): Promise<number[]> {
    return [...(await this.cluster.uncachedMetadata([], this.deadline())).brokers.keys()];
  }

  /** Rejects with `StartError` unless all brokers have the APIs for backups. */
  async supportingBrokers(): Promise<number[]> {
    const brokers = await this.brokers();
    for (const broker of brokers)
      if (!(await this.cluster.connection({ broker }, this.deadline())).offers(exportApi))
        throw new StartError(
          `Broker ${broker} runs Apache Kafka or an earlier Samsa. Backups and standby topics need this version of Samsa on all brokers.`,
        );
    return brokers;
  }

  /** Retries temporary errors, and rejects with any other. */
  send<Request, Response extends ErrorResponse>(
    what: string,
    target: number | "any" | TopicPartition,
    api: Api<Request, Response>,
    message: Encodable<Request>,
  ): Promise<Response> {
    const deadline = this.deadline();
    return this.cluster.persist(what, deadline, async () => {
      const broker = typeof target === "object" ? await this.leaderOf(target, deadline) : target;
      return this.#sendOnce(what, broker, { api, message }, deadline);
    });
  }

  /** Like `send`, with the responses by broker. Each retry lists the brokers again, because one may have failed. */
  sendToAll<Request, Response extends ErrorResponse>(
    what: string,
    api: Api<Request, Response>,
    message: Encodable<Request>,
  ): Promise<Map<number, Response>> {
    const deadline = this.deadline();
    const send = async (broker: number): Promise<[number, Response]> => [
      broker,
      await this.#sendOnce(what, broker, { api, message }, deadline),
    ];
    return this.cluster.persist(
      what,
      deadline,
      async () => new Map(await Promise.all((await this.brokers()).map(send))),
    );
  }

  async #sendOnce<Request, Response extends ErrorResponse>(
    what: string,
    broker: number | "any",
    { api, message }: { readonly api: Api<Request, Response>; readonly message: Encodable<Request> },
    deadline: Deadline,
  ): Promise<Response> {
    const response = await this.cluster.send(broker === "any" ? "any" : { broker }, api, () => message, { deadline });
    if (response.errorCode === errorCode.NONE) return response;
    const error = KafkaError.ofCode(response.errorCode, what, response.errorMessage);
    if (error.code !== "CLUSTER_AUTHORIZATION_FAILED") throw error;
    throw new StartError(`${error.message}\nUse a super user, or one with the permissions in docs/operate/backups.md.`);
  }

  async leaderOf({ topic, partition }: TopicPartition, deadline: Deadline): Promise<number> {
    await this.cluster.topic(topic, deadline);
    if (this.cluster.isOld) await this.cluster.refresh(deadline);
    const leader = this.cluster.metadata.topics.get(topic)?.partitions[partition]?.leader ?? -1;
    if (leader < 0) throw KafkaError.ofCode(errorCode.LEADER_NOT_AVAILABLE, `finding ${topic}-${partition}`);
    return leader;
  }

  async exportMetadata(broker: number | "any"): Promise<ExportedClusterMetadata> {
    return metadataOf(await this.send("reading the metadata", broker, exportApi, {}));
  }

  async exportMetadataOfAll(): Promise<[broker: number, metadata: ExportedClusterMetadata][]> {
    const responses = await this.sendToAll("reading the metadata", exportApi, {});
    return [...responses].map(([broker, response]) => [broker, metadataOf(response)]);
  }

  /** Resolves to undefined if the cluster has no authorizer. */
  acls(): Promise<BackupManifest["acls"] | undefined> {
    return this.admin.acls.list().catch((error: unknown) => {
      if (KafkaError.is(error) && error.code === "SECURITY_DISABLED") return undefined;
      throw error;
    });
  }
}

/** Throws the first error. */
export function requireAllSucceeded<Each extends { readonly error?: KafkaError | undefined }>(
  outcomes: readonly Each[],
): Exclude<Each, { readonly error: KafkaError }>[] {
  for (const { error } of outcomes) if (error !== undefined) throw error;
  return outcomes as Exclude<Each, { readonly error: KafkaError }>[];
}

function metadataOf({
  clusterId,
  hasRemoteStorage,
  configs,
  ...response
}: ExportMetadataResponse): ExportedClusterMetadata {
  const settingsOf = (entries: readonly { name: string; value: string }[] = []): ConfigValues =>
    Object.fromEntries(
      entries
        .filter(({ name }) => !notPortableKeys.has(name) && !name.startsWith(followerReportKeyPrefix))
        .map(({ name, value }) => [name, value]),
    );
  const byResource = (type: keyof typeof configResourceType) =>
    Map.groupBy(
      configs.filter(({ resourceType }) => resourceType === configResourceType[type]),
      ({ resourceName }) => resourceName,
    );
  const topicDefaults = settingsOf(response.topicDefaults);
  const ofTopics = byResource("topic");
  const unfinished = configs.filter(({ name, value }) => name === unfinishedRestoreKey && value !== "");
  const propertiesOf = (entries: typeof configs = []) => new Map(entries.map(({ name, value }) => [name, value]));
  const followerReports = followerReportsOf(propertiesOf(byResource("broker").get("")));
  const standbyTopics = new Map<string, StandbyTopic>();
  for (const [name, entries] of ofTopics) {
    const standby = standbyTopicOf(propertiesOf(entries), followerReports);
    if (standby !== undefined) standbyTopics.set(name, standby);
  }
  return {
    clusterId,
    hasRemoteStorage,
    auditTopic: response.auditTopic,
    standbyTopics,
    followerReports,
    topicDefaults,
    nextProducerId: Number(response.nextProducerId),
    coordinatorTopics: response.topics.filter(({ name }) => coordinatorTopics.test(name)),
    lastBackupTimestamp: configs.find(({ name }) => name === lastBackupKey)?.value,
    unfinishedRestores: new Map(unfinished.map(({ resourceName, value }) => [resourceName, value])),
    topics: response.topics
      .filter(({ name }) => !brokersOwnTopics.test(name))
      .map(({ topicId: id, ...topic }) => {
        const own = settingsOf(ofTopics.get(topic.name));
        const policy = own["cleanup.policy"] ?? topicDefaults["cleanup.policy"] ?? "";
        return { ...topic, id, configs: own, isCompacted: policy.includes("compact") };
      }),
    settings: (["broker", "group", "client-metrics"] as const).flatMap((type): ResourceConfigBackup[] =>
      Array.from(byResource(type), ([name, entries]) => ({ type, name, configs: settingsOf(entries) })),
    ),
    credentials: response.credentials.map(({ salt, storedKey, serverKey, ...credential }) => ({
      ...credential,
      salt: salt.toString("base64"),
      storedKey: storedKey.toString("base64"),
      serverKey: serverKey.toString("base64"),
    })),
  };
}
