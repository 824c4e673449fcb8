/**
 * The administration of a cluster, with one object for each subject.
 *
 * ```ts
 * const admin = kafka.admin();
 * const [orders] = await admin.topics.create([{ name: "orders", partitions: 3 }]);
 * if (orders?.error !== undefined) throw orders.error;
 * ```
 *
 * A call about several things returns a result or an `error` for each of them. It rejects only when no broker responds.
 * A call about one thing rejects when that fails.
 */
import type { Cluster } from "../cluster/cluster.ts";
import { AclsAdmin } from "./access/acls.ts";
import { QuotasAdmin } from "./access/quotas.ts";
import { TokensAdmin } from "./access/tokens.ts";
import { UsersAdmin } from "./access/users.ts";
import { ClusterAdmin } from "./cluster.ts";
import { ConfigsAdmin } from "./configs.ts";
import type { AwaitScheduledJobs } from "./groups/group-waiter.ts";
import { GroupsAdmin } from "./groups/groups.ts";
import { ShareGroupsAdmin } from "./groups/share-groups.ts";
import { LogDirsAdmin } from "./log-dirs.ts";
import { PartitionsAdmin } from "./partitions.ts";
import { RecordsAdmin } from "./records.ts";
import { AdminRequestSender, type AdminRequestSenderOptions } from "./requests/requests.ts";
import { TopicsAdmin } from "./topics.ts";
import { TransactionsAdmin } from "./transactions.ts";

/** The options of `kafka.admin`. */
export interface AdminOptions {
  /**
   * How long one unavailable broker may delay the results of the others. After that, everything that only this broker
   * knows has an `error`. By default there is no limit besides the timeout of the call.
   */
  readonly brokerTimeoutMs?: number;
}

/** Manages a cluster, with one object for each subject. `kafka.admin()` creates it. */
export class Admin {
  /** Topics and their numbers of partitions. */
  readonly topics: TopicsAdmin;
  /** Reassignments and leader elections. */
  readonly partitions: PartitionsAdmin;
  /** The settings of topics, brokers, groups and client metrics. */
  readonly configs: ConfigsAdmin;
  /** Consumer groups and their offsets. */
  readonly groups: GroupsAdmin;
  /** Share groups and their offsets. */
  readonly shareGroups: ShareGroupsAdmin;
  /** Transactions and their producers. */
  readonly transactions: TransactionsAdmin;
  /** Brokers, features and the quorum of controllers. */
  readonly cluster: ClusterAdmin;
  /** The offsets of partitions, and the deletion of records. */
  readonly records: RecordsAdmin;
  /** The log directories of brokers. */
  readonly logDirs: LogDirsAdmin;
  /** The quotas of users, clients and IP addresses. */
  readonly quotas: QuotasAdmin;
  /** SCRAM credentials. */
  readonly users: UsersAdmin;
  /** Delegation tokens. */
  readonly tokens: TokensAdmin;
  /** Permissions. */
  readonly acls: AclsAdmin;

  /** @internal */
  constructor(cluster: Cluster, options: AdminRequestSenderOptions, awaitScheduledJobs: AwaitScheduledJobs) {
    const requests = new AdminRequestSender(cluster, options);
    this.topics = new TopicsAdmin(requests);
    this.partitions = new PartitionsAdmin(requests);
    this.configs = new ConfigsAdmin(requests);
    this.groups = new GroupsAdmin(requests, awaitScheduledJobs);
    this.shareGroups = new ShareGroupsAdmin(requests, this.groups);
    this.transactions = new TransactionsAdmin(requests);
    this.cluster = new ClusterAdmin(requests);
    this.records = new RecordsAdmin(requests);
    this.logDirs = new LogDirsAdmin(requests);
    this.quotas = new QuotasAdmin(requests);
    this.users = new UsersAdmin(requests);
    this.tokens = new TokensAdmin(requests);
    this.acls = new AclsAdmin(requests);
  }
}
