/** Requests the state of a cluster. */
import { type Admin, type Kafka, KafkaError, type Outcome } from "@samsa/client";
import {
  type DeadLetterTopic,
  Deadline,
  findDeadLetterTopics,
  findQueueNames,
  permittedTopics,
} from "@samsa/client/internals";
import { standbySourceKey } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import type { ClusterState, FailedRequest, PartitionState, ReplicationState } from "./cluster-state.ts";
import { readEligibleReplicas } from "./eligible-replicas.ts";
import { readOpenTransactions } from "./open-transactions.ts";
import { readClusterMetadata, resultOrKafkaError } from "./read-metadata.ts";
import { type CheckedQueue, readQueue } from "./read-queue.ts";
import { readSqlServices, type SqlServiceState } from "./sql-services.ts";
import { topicKeys } from "./topic-settings.ts";

export interface ReadClusterStateOptions {
  /** How long a broker or the controller may take to respond before it counts as down; 5 s by default. */
  readonly nodeTimeoutMs?: number;
  /** For a user who may not describe the cluster: leaves out the requests that the brokers would log as denials. */
  readonly onlyPermittedTopics?: boolean;
}

const defaultNodeTimeoutMs = 5000;
/** So many topics are read to find dead letters. */
const deadLetterTopicsMax = 20;
/** Kafka's default of `transaction.max.timeout.ms`. A coordinator has aborted every older transaction. */
const transactionAgeMsMax = 900_000;
/** SQL servers report their queries themselves. */
const queryGroupPrefix = "_samsa-sql-";

type Applications = Required<Pick<ClusterState, "stalledApplications" | "waitingApplications" | "applicationOffsets">>;
type Transactions = Required<Pick<ClusterState, "hangingTransactions" | "openTransactions">>;
const noApplications: Applications = {
  stalledApplications: [],
  waitingApplications: [],
  applicationOffsets: new Map(),
};
/** The offsets of each application take a request. */
const applicationsWithOffsetsMax = 100;

/** Rejects with the client's error if no broker responds. Only tests may leave out a field, so all are required here. */
export async function readClusterState(
  kafka: Kafka,
  options: ReadClusterStateOptions = {},
): Promise<Required<ClusterState>> {
  const reader = new StateReader(kafka, options);
  const { topicConfigs, ...replicas } = await reader.replicas();
  const up = replicas.brokers.filter(({ status }) => status === "up").map(({ id }) => id);
  const described = options.onlyPermittedTopics ? [] : up;
  const [brokerConfigs, logDirectories, transactions, clusterConfigs, queues, applications, deadLetterTopics] =
    await Promise.all([
      reader.brokerConfigs(described),
      reader.logDirectories(described),
      // The source's coordinators end the transactions of standby topics.
      reader.transactions(
        replicas.partitions.filter(
          ({ topic, leader }) => up.includes(leader) && !topicConfigs.get(topic)?.get(standbySourceKey),
        ),
      ),
      options.onlyPermittedTopics ? new Map<string, string>() : reader.clusterConfigs(),
      reader.queues(replicas.partitions, up),
      // A coordinator that is down would delay the findings that explain it.
      described.length === replicas.brokers.length ? reader.applications() : noApplications,
      up.length === replicas.brokers.length ? reader.deadLetterTopics() : [],
    ]);
  const eligibleReplicas = await readEligibleReplicas(kafka, replicas, options.nodeTimeoutMs ?? defaultNodeTimeoutMs);
  const ownTopics = [...new Set(replicas.partitions.map(({ topic }) => topic))].filter(
    (topic) => !topicConfigs.get(topic)?.get(standbySourceKey),
  );
  const sqlServices = described.length === replicas.brokers.length ? await reader.sqlServices(ownTopics) : [];
  const quorum = options.onlyPermittedTopics
    ? KafkaError.ofCode(errorCode.CLUSTER_AUTHORIZATION_FAILED, "DescribeQuorum")
    : await reader.quorum();
  // The controller of a diskless node responds only when its journal continues.
  const isStalled = replicas.brokers.some(({ health }) => health?.journalProblem !== undefined);
  const lacksController = KafkaError.is(quorum) && !isUnsupported(quorum);
  const reassignments = lacksController || isStalled ? undefined : await reader.reassignments();
  return {
    ...replicas,
    quorum,
    topicConfigs,
    brokerConfigs,
    logDirectories,
    reassignments,
    ...transactions,
    clusterConfigs,
    eligibleReplicas,
    queues,
    ...applications,
    sqlServices,
    deadLetterTopics,
    nowMs: kafka.cluster.world.clock.nowMs(),
    failedRequests: reader.failedRequests,
    unsupportedSubjects: [...reader.unsupportedSubjects].toSorted(),
  };
}

/** Requests only what `checkNodeStop` needs. Rejects with the client's error if no broker responds. */
export async function readReplicationState(
  kafka: Kafka,
  options: ReadClusterStateOptions = {},
): Promise<ReplicationState> {
  const reader = new StateReader(kafka, options);
  const { clusterId, brokers, partitions } = await reader.replicas();
  return { clusterId, brokers, partitions, quorum: await reader.quorum() };
}

const isUnsupported = ({ code }: KafkaError): boolean => code === "UNSUPPORTED_VERSION";

class StateReader {
  readonly failedRequests: FailedRequest[] = [];
  readonly unsupportedSubjects = new Set<string>();
  readonly #kafka: Kafka;
  readonly #admin: Admin;
  readonly #nodeTimeoutMs: number;
  readonly #onlyPermittedTopics: boolean;

  constructor(
    kafka: Kafka,
    { nodeTimeoutMs = defaultNodeTimeoutMs, onlyPermittedTopics = false }: ReadClusterStateOptions,
  ) {
    this.#kafka = kafka;
    this.#admin = kafka.admin({ brokerTimeoutMs: nodeTimeoutMs });
    this.#nodeTimeoutMs = nodeTimeoutMs;
    this.#onlyPermittedTopics = onlyPermittedTopics;
  }

  async replicas(): Promise<Pick<ClusterState, "clusterId" | "brokers" | "partitions" | "topicConfigs">> {
    const { clusterId, brokers, topics } = await readClusterMetadata(this.#kafka, this.#nodeTimeoutMs);
    const topicConfigs = await this.#topicConfigs(topics.map(({ name }) => name));
    const partitions = topics.flatMap(({ name: topic, partitions: ofTopic }) => {
      const configured = topicConfigs.get(topic)?.get("min.insync.replicas");
      return ofTopic.map(({ partition, leader, replicas, inSyncReplicas, offlineReplicas }) => ({
        topic,
        partition,
        leader,
        replicas,
        inSyncReplicas,
        offlineReplicas,
        minInSyncReplicas: configured === undefined ? undefined : Math.min(Number(configured), replicas.length),
      }));
    });
    for (const id of new Set(partitions.flatMap(({ replicas }) => replicas)))
      if (!brokers.some((broker) => broker.id === id)) brokers.push({ id, address: undefined, status: "fenced" });
    return { clusterId, brokers: brokers.toSorted((a, b) => a.id - b.id), partitions, topicConfigs };
  }

  async #topicConfigs(names: readonly string[]): Promise<ClusterState["topicConfigs"]> {
    const resources = Array.from(
      await this.#permitted(names, "DESCRIBE_CONFIGS"),
      (name) => ({ type: "topic", name }) as const,
    );
    const described = await this.#admin.configs.describe(resources, { keys: topicKeys });
    // A topic may have been deleted meanwhile.
    const existing = described.filter(({ error }) => error?.code !== "UNKNOWN_TOPIC_OR_PARTITION");
    return new Map(
      this.#successful("the settings of topics", existing).map(({ name, configs = [] }) => [
        name,
        new Map(configs.map((entry) => [entry.name, entry.value ?? ""])),
      ]),
    );
  }

  async brokerConfigs(ids: readonly number[]): Promise<ClusterState["brokerConfigs"]> {
    const described = await this.#admin.configs.describe(ids.map((id) => ({ type: "broker", name: String(id) })));
    const found = this.#successful("the settings of brokers", described);
    return new Map(found.map(({ name, configs = [] }) => [Number(name), configs]));
  }

  async clusterConfigs(): Promise<ClusterState["clusterConfigs"]> {
    const described = await this.#admin.configs.describe([{ type: "broker", name: "" }]);
    const [{ configs = [] } = {}] = this.#successful("the settings of brokers", described);
    return new Map(configs.map(({ name, value }) => [name, value ?? ""]));
  }

  async logDirectories(ids: readonly number[]): Promise<ClusterState["logDirectories"]> {
    const found = this.#successful("the log directories", await this.#admin.logDirs.describe(ids));
    return new Map(found.map(({ broker, directories = [] }) => [broker, directories]));
  }

  async transactions(partitions: readonly PartitionState[]): Promise<Transactions> {
    const { transactions } = this.#admin;
    const subject = "open transactions";
    const readable = await this.#permitted(
      partitions.map(({ topic }) => topic),
      "READ",
    );
    const described = await transactions.producers(
      partitions.filter(({ topic }) => readable.has(topic)).map(({ topic, partition }) => ({ topic, partition })),
      { onlyOpenTransactions: true },
    );
    const nowMs = this.#kafka.cluster.world.clock.nowMs();
    // Retriable errors come from leaders that have changed meanwhile, or from failures that other checks report.
    const lasting = described.filter(({ error }) => error?.retriable !== true);
    const open = this.#successful(subject, lasting).flatMap(({ topic, partition, producers = [] }) =>
      producers.map((producer) => ({ topic, partition, ...producer })),
    );
    const onMissing = (error: KafkaError) => void this.#successful(subject, [{ error }]);
    const old = open.filter(({ lastTimestamp }) => lastTimestamp <= nowMs - transactionAgeMsMax);
    const [hanging = [], known] = await Promise.all([
      this.#optional(subject, transactions.hanging(old, { onMissing })),
      resultOrKafkaError(readOpenTransactions(this.#admin, open, { nowMs, timeoutMs: this.#nodeTimeoutMs })),
    ]);
    return { hangingTransactions: hanging, openTransactions: KafkaError.is(known) ? [] : known };
  }

  /** Leaves out the queues with offline partitions, which another check reports. */
  async queues(partitions: readonly PartitionState[], up: readonly number[]): Promise<CheckedQueue[]> {
    const { clock } = this.#kafka.cluster.world;
    const online = [...Map.groupBy(partitions, ({ topic }) => topic)].filter(([, ofTopic]) =>
      ofTopic.every(({ leader }) => up.includes(leader)),
    );
    const deadline = new Deadline(clock, this.#nodeTimeoutMs);
    const states = findQueueNames(new Map(online.map(([topic, { length }]) => [topic, length]))).map((name) => {
      const reading = readQueue(this.#kafka, name, this.#admin);
      return this.#optional("the queues", deadline.within(reading, `the queue ${name} was not read`));
    });
    return (await Promise.all(states)).filter((state) => state !== undefined);
  }

  /** Covers the groups that the user may describe. That permission is optional, so others are no failed check. */
  async applications(): Promise<Applications> {
    const { groups } = this.#admin;
    const options = { timeoutMs: this.#nodeTimeoutMs };
    const listed = await resultOrKafkaError(groups.list({ ...options, types: ["streams"], onMissing: () => {} }));
    if (KafkaError.is(listed)) return noApplications;
    const own = listed.filter(({ groupId }) => !groupId.startsWith(queryGroupPrefix));
    const running = own.filter(({ state }) => state !== "Empty");
    const described = await groups.describe(
      running.map(({ groupId }) => groupId),
      options,
    );
    const stalledApplications = described.flatMap(({ groupId: id, members = [] }) => {
      const hosts = members.filter(({ isStalled }) => isStalled).map(({ host }) => host.replace(/^\//, ""));
      return hosts.length === 0 ? [] : [{ id, hosts: [...new Set(hosts)] }];
    });
    const waitingApplications = described.flatMap(({ groupId: id, members = [] }) =>
      Array.from(new Set(members.flatMap(({ stoppedWriter }) => stoppedWriter ?? [])), (writer) => ({ id, writer })),
    );
    const offsets = [...new Set([...running, ...own])].slice(0, applicationsWithOffsetsMax).map(async ({ groupId }) => {
      const found = await resultOrKafkaError(groups.offsets(groupId, options));
      return [groupId, KafkaError.is(found) ? [] : found] as const;
    });
    return { stalledApplications, waitingApplications, applicationOffsets: new Map(await Promise.all(offsets)) };
  }

  /** A failure is only a notice, because the permissions for these requests are optional. */
  async sqlServices(topics: readonly string[]): Promise<SqlServiceState[]> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, this.#nodeTimeoutMs);
    const found = await resultOrKafkaError(readSqlServices(this.#kafka, topics, deadline));
    if (!KafkaError.is(found)) return found;
    this.failedRequests.push({ subject: "the SQL services", reason: found.message, isByDesign: true });
    return [];
  }

  /** A failure is no failed check, because dead letters are only a notice. */
  async deadLetterTopics(): Promise<DeadLetterTopic[]> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, this.#nodeTimeoutMs);
    const search = { admin: this.#admin, deadline: () => deadline, topicsMax: deadLetterTopicsMax };
    const found = await resultOrKafkaError(findDeadLetterTopics(this.#kafka, search));
    return KafkaError.is(found) ? [] : found;
  }

  quorum(): Promise<ClusterState["quorum"]> {
    return resultOrKafkaError(this.#admin.cluster.quorum({ timeoutMs: this.#nodeTimeoutMs }));
  }

  reassignments(): Promise<ClusterState["reassignments"]> {
    return this.#optional("reassignments", this.#admin.partitions.reassignments());
  }

  async #permitted(topics: readonly string[], operation: "READ" | "DESCRIBE_CONFIGS"): Promise<ReadonlySet<string>> {
    return this.#onlyPermittedTopics ? permittedTopics(this.#kafka, topics, operation) : new Set(topics);
  }

  async #optional<Value>(subject: string, request: Promise<Value>): Promise<Value | undefined> {
    const result = await resultOrKafkaError(request);
    if (!KafkaError.is(result)) return result;
    this.#successful(subject, [{ error: result }]);
    return undefined;
  }

  /** Records the first error of each subject. */
  #successful<Each extends Outcome<object>>(subject: string, outcomes: readonly Each[]): Each[] {
    const errors = outcomes.flatMap(({ error }) => error ?? []);
    if (errors.some(isUnsupported)) this.unsupportedSubjects.add(subject);
    const reason = errors.find((error) => !isUnsupported(error))?.message;
    if (reason !== undefined && !this.failedRequests.some((each) => each.subject === subject))
      this.failedRequests.push({ subject, reason });
    return outcomes.filter(({ error }) => error === undefined);
  }
}
