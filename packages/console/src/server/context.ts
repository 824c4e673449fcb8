/** The dependencies of the console's operations. */

import type { Admin, Kafka, RecordOrigin } from "@samsa/client";
import type { Clock } from "@samsa/env";
import type { ProblemSource } from "@samsa/health/problems";
import type { TableCopies, VerificationReport } from "@samsa/health/verification";
import type { SchemaRegistry } from "./schema-registry.ts";
import type { SqlServer } from "./sql-server.ts";

/** A segment of a partition's log, which only its node knows. */
export interface SegmentInfo {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  /** The timestamp of the newest record, in milliseconds; -1 if the segment is empty. */
  readonly largestTimestamp: number;
}

/** The copies of a partition in remote storage. */
export interface RemoteStorageInfo {
  readonly sizeInBytes: number;
  /** The newest timestamp, in milliseconds; -1 if there is none. */
  readonly largestTimestamp: number;
}

/** Information that Kafka's protocol does not have. Only available if a Samsa node serves the page itself. */
export interface BrokerStorageInspector {
  /** Returns the node's segments of the topic, by partition. */
  segments(topic: string): Promise<ReadonlyMap<number, readonly SegmentInfo[]>>;
  /** Returns what remote storage has of the topic, by partition on the node. */
  stored(topic: string): Promise<ReadonlyMap<number, RemoteStorageInfo>>;
  /** Returns how many records members of a share group are working on, by partition that the node leads. */
  acquired(group: string, topic: string): Promise<ReadonlyMap<number, number>>;
}

/** A key or a value that was decoded by its schema. */
export interface SchemaDecodedValue {
  /** JSON with all digits of numbers. */
  readonly text: string;
  /** Which schema it is, such as "orders-value version 2". */
  readonly schema: string;
}

/** Decodes and encodes keys and values whose schemas are in a registry. */
export interface SchemaReader {
  /**
   * Resolves when `read` has the schema, or knows that there is none for this user. Undefined if that is already so.
   * Rejects if the registry refuses the request for another reason, such as the login.
   */
  prepare(bytes: Buffer, origin?: RecordOrigin): Promise<unknown> | undefined;
  /** Returns undefined if the bytes name no known schema. */
  read(bytes: Buffer, origin?: RecordOrigin): SchemaDecodedValue | undefined;
  /**
   * Encodes JSON with the newest schema of the subject. Rejects with KafkaError if it does not match. `original` is the
   * stored value that the JSON comes from. Without an edit it keeps its bytes, unless the subject has only other schemas.
   * `warn` gets each place where the JSON has a second meaning.
   */
  write(subject: string, json: string, original?: Buffer, warn?: (problem: string) => void): Promise<Buffer>;
}

/** A connector as the page lists it. */
export interface ConnectorSummary {
  readonly name: string;
  /** `source` or `sink`. */
  readonly type: string;
  /** Its `connector.class`. */
  readonly plugin: string;
  /** The topics that a sink reads, or that a source has written. */
  readonly topics: readonly string[];
  readonly deadLetterTopic: string | null;
  /** The consumer group of a sink. */
  readonly groupId: string | null;
  /** Whether records have waited long for a sink that runs, as they do during the timeout of its first attempt. */
  readonly isStalled: boolean;
  /** As Kafka Connect names it, such as `FAILED`: the state of the connector, or of its worst task. */
  readonly state: string;
  readonly tasks: number;
  /** The workers that run its tasks, by address. */
  readonly workers: readonly { readonly worker: string; readonly tasks: number }[];
  /** Why it does not run. */
  readonly reasons: readonly string[];
  /** Null if the worker does not report it, as those of Kafka. */
  readonly progress: {
    /** Since the worker has started it. */
    readonly records: number;
    readonly skipped: number;
    readonly behindRecords: number | null;
    readonly behindBytes: number | null;
    /** How long the oldest record waits. */
    readonly waitingMs: number | null;
    /** While a database source reads the rows of tables. */
    readonly snapshot?: {
      readonly rows: number;
      readonly estimatedRows: number | null;
      readonly leftMs: number | null;
    };
  } | null;
  /** It has everything that the original sources had committed at this time. */
  readonly completeMs?: number | undefined;
}

/** A kind of connector that the worker has. */
export interface ConnectorPlugin {
  readonly name: string;
  /** `source` or `sink`. */
  readonly type: string;
}

/** A setting for the form of a connector. */
export interface ConnectorSetting {
  readonly name: string;
  /** As Kafka Connect names it, such as `PASSWORD`. */
  readonly type: string;
  /** The heading in the form. */
  readonly group: string;
  readonly isRequired: boolean;
  readonly isImportant: boolean;
  readonly documentation: string;
  /** The given value, or the default. */
  readonly value: string;
  /** The valid values; empty if there are others. */
  readonly values: readonly string[];
  readonly mistakes: readonly string[];
}

export interface NewConnector {
  readonly connector: string;
  readonly plugin: string;
  readonly settings: Readonly<Record<string, string>>;
}

export interface EditedConnector extends NewConnector {
  /** The passwords that remain as they are, by the names of their settings. */
  readonly kept: readonly string[];
}

/** The replication slot from which a connector reads PostgreSQL's changes. */
export interface ReplicationSlot {
  readonly name: string;
  /** Samsa's workers drop the slot of a deleted connector, and Kafka's leave it. */
  readonly isDroppedWithConnector: boolean;
}

export type ConnectorAction = "resume" | "stop" | "restart" | "remove" | "repair";

/** A Connect worker. Its functions reject with an error for the user. */
export interface ConnectWorker {
  readonly problems?: ProblemSource;
  /** The URL for the commands on the page, without a login. */
  readonly address: string;
  list(): Promise<readonly ConnectorSummary[]>;
  /** Resolves to what is left for the user to do. `keptSlot` is for `remove`. */
  change(connector: string, action: ConnectorAction, keptSlot?: string): Promise<readonly string[]>;
  plugins(): Promise<readonly ConnectorPlugin[]>;
  /** Returns all settings, with what is wrong with them. */
  check(requested: NewConnector | EditedConnector): Promise<readonly ConnectorSetting[]>;
  add(requested: NewConnector): Promise<void>;
  /** Returns the settings of a connector without its passwords. */
  read(connector: string): Promise<EditedConnector>;
  edit(requested: EditedConnector): Promise<void>;
  /** Resolves to null unless the connector is a PostgreSQL source. */
  slot(connector: string): Promise<ReplicationSlot | null>;
  /** Empty unless it is a database source of one of Samsa's workers. */
  copies(connector: string): Promise<readonly TableCopies[]>;
  /** Starts a verification, or polls the one with this id. */
  verify(connector: string, id: string | undefined): Promise<VerificationReport>;
}

/** The table of a topic. */
export interface TableSummary {
  readonly name: string;
  readonly topic: string;
  /** Whether it has only the latest row of each key. */
  readonly isLatest: boolean;
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: number;
  readonly files: number;
  readonly bytes: number;
  /** The rows with values that did not fit into the columns. */
  readonly unfitRows: number;
  /** The records that are not in the table yet; null if unknown. */
  readonly lag: number | null;
  /** At most so many records were deleted from the topic before they were in the table. */
  readonly missedRecords?: number;
  /** What the readers of the table should know, in sentences. */
  readonly warnings?: readonly string[];
  /** The problems to which `warnings` and `problem` belong. */
  readonly problems?: readonly { readonly code: string }[];
  /** Why the table cannot be written; null if nothing is wrong. */
  readonly problem: string | null;
  /** Whether the problem remains until somebody changes something. */
  readonly isRefused: boolean;
}

/** The catalog of the topics that are tables. */
export interface TablesCatalog {
  /** The URL for programs that read the tables, without a login. */
  readonly address: string;
  /** Resolves to null if the topic is no table. Rejects with an error for the user. */
  read(topic: string): Promise<TableSummary | null>;
  /** Resolves to null if the catalog does not run. */
  list(): Promise<readonly TableSummary[] | null>;
  rebuild(topic: string): Promise<void>;
  readonly problems?: ProblemSource | undefined;
}

/** A user who has signed in. */
export type SignedInUser = {
  readonly name: string;
  /** The user's IP address. */
  readonly address: string;
} & ({ readonly password: string } | { readonly token: () => Promise<string> });

/** Who administers the cluster, and how. Brokers do not report that. */
export interface Administrators {
  /** The principals in `super.users`. */
  readonly superUsers: readonly string[];
  /** The listener for client certificates, and the administrator's file for it. Undefined without such a listener. */
  readonly certificateLogin: { readonly bootstrapServers: string; readonly file: string } | undefined;
}

/** The clusters that one page shows, each below an address of its own. */
export interface ClusterList {
  readonly names: readonly string[];
  /** The cluster of this console. */
  readonly here: string;
}

/** The dependencies that all users share. */
export interface SharedConsoleContext {
  readonly clock: Clock;
  /** The bootstrap servers for the commands on the page. */
  readonly bootstrapServers: string;
  /** Undefined if the page is not served by a Samsa node. */
  readonly inside: BrokerStorageInspector | undefined;
  readonly isReadOnly: boolean;
  /** Undefined if there is no schema registry. */
  readonly schemas?: SchemaReader | undefined;
  /** For registries where each user has own permissions. Undefined if all users share `schemas`. */
  readonly schemasFor?: ((user: SignedInUser) => SchemaReader) | undefined;
  /** Undefined if there is no Connect worker. */
  readonly connect?: ConnectWorker | undefined;
  /** The worker for a user, with the user's own permissions. Undefined if nobody signs in. */
  readonly connectFor?: ((user: SignedInUser, kafka: Kafka) => ConnectWorker) | undefined;
  /** Undefined if there are no tables. */
  readonly tables?: TablesCatalog | undefined;
  /** The catalog with a user's own login. Undefined if nobody signs in. */
  readonly tablesFor?: ((user: SignedInUser) => TablesCatalog) | undefined;
  /** The registry with the permissions of a client; `user` is undefined if nobody signs in. Undefined without one. */
  readonly registryFor?: ((kafka: Kafka, user?: SignedInUser) => SchemaRegistry) | undefined;
  /** The same for the SQL server. */
  readonly sqlFor?: ((kafka: Kafka, user?: SignedInUser) => SqlServer) | undefined;
  /** Undefined if the page shows one cluster. */
  readonly clusters?: ClusterList | undefined;
  /** The name of the file with the login, for the commands on the page. */
  readonly loginFile?: string | undefined;
  /** How the command line is called here, such as `npx samsa`; `samsa` by default. */
  readonly commandPrefix?: string | undefined;
  /** Undefined if the page is not served by a Samsa node. */
  readonly administrators?: Administrators | undefined;
  /** Ends the sessions of a user at once. Undefined if nobody signs in. */
  readonly endSessionsOf?: ((userName: string) => Promise<void>) | undefined;
}

export interface ConsoleContext extends SharedConsoleContext {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly registry?: SchemaRegistry | undefined;
  readonly sql?: SqlServer | undefined;
  /** The authenticated user; undefined if all users share one login. */
  readonly userName?: string;
}
