/**
 * DescribeCluster, version 0, with a tagged field for the servers beside a broker. Apache Kafka ignores the field in the
 * request, and other clients never send it, so nobody else sees it. The addresses come from the broker's own process: no
 * user can change them.
 */

import type { DiskLatency, DiskUsage, JournalStatus } from "@samsa/env";
import type { MessageCodec, Reader } from "@samsa/protocol";
import { type DescribeClusterRequest, describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import {
  type DescribeClusterResponse,
  describeClusterResponse,
} from "@samsa/protocol/messages/describe-cluster-response";
import { readTaggedString } from "./sasl/forwarded-field.ts";

/** `idle`: the server starts when it is needed. */
export type ServerState = "starting" | "ready" | "idle" | "restarting" | "failed";

export interface ServerDescription {
  readonly name: string;
  readonly state: ServerState;
  /** Null unless the server listens. The host is 0.0.0.0 or [::] if it listens on all addresses of its broker. */
  readonly url: string | null;
  readonly requiresLogin: boolean;
}

export interface DiskHealth extends DiskUsage {
  /** The log directory. */
  readonly path: string;
  /** Producers are refused when less than this is usable. */
  readonly reserveBytes: number;
  readonly state: "ok" | "low" | "full";
}

/** A broker to which another one cannot connect. */
export interface FailedLink {
  readonly brokerId: number;
  /** `host:port` of its inter-broker listener. */
  readonly address: string;
  readonly reason: string;
  readonly durationMs: number;
}

export type ClientStateKind = "producers" | "transactional-ids" | "groups";

/** State that clients leave on a broker, and its share of the heap. */
export interface ClientStateUsage {
  readonly kind: ClientStateKind;
  readonly entries: number;
  /** An estimate. */
  readonly heapBytes: number;
  readonly limitBytes: number | null;
  /** The number of refusals since the start. */
  readonly refused: number;
  /** Whether a new entry was refused within the last minute. */
  readonly isRefusing: boolean;
  /** The client with the largest share of the recent entries. It is only known above half of the limit. */
  readonly topClient: { readonly clientId: string; readonly address: string; readonly share: number } | null;
}

/** A transaction that a partition's leader has ended, because no coordinator would have. */
export interface EndedTransaction {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly firstOffset: number;
  readonly isCommit: boolean;
  readonly endedMs: number;
}

/** Offsets that a replica has truncated although they may have been acknowledged. */
export interface TruncatedRange {
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly endOffset: number;
  /** The records below it were kept. */
  readonly keptEndOffset: number;
}

export interface TruncatedRecordsReport {
  readonly directory: string;
  readonly count: number;
  /** The first ones of `count`. */
  readonly ranges: readonly TruncatedRange[];
}

/** The last batch of a replica that the background check has found to be corrupt. */
export interface CorruptLog {
  readonly topic: string;
  readonly partition: number;
  readonly file: string;
  readonly offset: number;
  /** Where the segment of the batch ends. */
  readonly endOffset: number;
}

/** The topic of a coordinator that cannot be created. */
export interface MissingInternalTopic {
  readonly topic: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
  /** Why the controller has refused it; null if no client has needed it yet. */
  readonly refusal: string | null;
}

/** A setting of a node's file, flags or environment that has no effect. */
export interface IneffectiveSetting {
  readonly key: string;
  /** `key=value`, or only the key if the value does not matter or may be a secret. */
  readonly setting: string;
  /** Continues "… has no effect: ". */
  readonly reason: string;
  readonly advice: string;
  /** Applies the setting; null if no command can. */
  readonly command: string | null;
}

/** The cores of a broker whose event loop has been full for some seconds. */
export interface ProcessorUsage {
  /** The mean number of idle cores during that time. */
  readonly idleCores: number;
  /** How many more brokers the node could run. */
  readonly coresWithoutBroker: number;
}

/** What health checks need to know about a broker, and Kafka's protocol does not report. */
export interface BrokerHealth {
  readonly disks: readonly DiskHealth[];
  readonly diskLatencies: readonly DiskLatency[];
  readonly failedLinks: readonly FailedLink[];
  readonly certificates: readonly { readonly listener: string; readonly expiresMs: number }[];
  /** Null if the broker has none. The lag counts the closed segments of the partitions that it leads. */
  readonly remoteStorage: {
    /** Why copies fail; null if they do not. */
    readonly problem: string | null;
    readonly lagBytes: number;
    readonly laggingTopics: readonly string[];
  } | null;
  /** Why a diskless broker refuses appends; undefined if it does not. */
  readonly journalProblem?: string | undefined;
  /** Undefined unless the event loop is full. */
  readonly processor?: ProcessorUsage | undefined;
  readonly clientState: readonly ClientStateUsage[];
  readonly truncatedRecords: readonly TruncatedRecordsReport[];
  /** Those of the last day. */
  readonly endedTransactions: readonly EndedTransaction[];
  readonly ineffectiveSettings: readonly IneffectiveSetting[];
  /** Undefined up to 0.13. */
  readonly corruptLogs?: readonly CorruptLog[];
  /** Undefined up to 0.13. */
  readonly missingInternalTopics?: readonly MissingInternalTopic[];
}

/** What decides about a principal's requests besides the ACLs. Kafka's protocol does not report these settings. */
export interface PrincipalStanding {
  readonly isSuperUser: boolean;
  /** `allow.everyone.if.no.acl.found`. */
  readonly allowsWithoutAcl: boolean;
}

export interface BrokerServersReport {
  readonly brokerId: number;
  /** The user of this connection, such as `User:anna`. */
  readonly principal: string;
  /** The user's groups, such as `Group:payments`, or `unknownGroups`. Undefined without `samsa.oauthbearer.groups.claim`. */
  readonly groups?: readonly string[];
  readonly servers: readonly ServerDescription[];
  /** Only on request, and for users who may describe the cluster. */
  readonly health?: BrokerHealth;
  /** Only from a diskless node, and for users who may describe the cluster. */
  readonly journal?: JournalStatus;
  /** That of the requested `principal`; only for users who may describe the cluster. */
  readonly standing?: PrincipalStanding;
  /** The response to `serverRequest`; undefined if the server does not run, or has none. */
  readonly serverResponse?: string | undefined;
}

/** A request of a sidecar server to the same server of another node. */
export interface PeerServerRequest {
  readonly server: string;
  readonly text: string;
}

export interface DescribeServersRequest extends DescribeClusterRequest {
  readonly includeServers?: boolean;
  /** Requires `includeServers`. */
  readonly includeHealth?: boolean;
  /** Requires `includeServers` and CLUSTER_ACTION, and excludes `includeHealth`. */
  readonly serverRequest?: PeerServerRequest;
  /** Asks for the standing of this principal. Requires `includeServers`, and excludes the two fields above. */
  readonly principal?: string;
}

export interface DescribeServersResponse extends DescribeClusterResponse {
  readonly ofBroker?: BrokerServersReport | undefined;
}

/** Kafka numbers its own tags from 0. */
const tag = 9093;
const healthText = "health";
/** The principal follows in base64, because a space would make the text a request for a server. */
const principalPrefix = "principal=";
const brokerEndpoints = 1;
const brokerBytesMin = 11;

export const describeServersRequest: MessageCodec<DescribeServersRequest> = {
  ...describeClusterRequest,
  encode(writer, version, message) {
    if (version > 0 || message.includeServers !== true) return describeClusterRequest.encode(writer, version, message);
    writer.bool(message.includeClusterAuthorizedOperations ?? false);
    writer.uvarint(1);
    const begin = writer.beginTaggedField(tag);
    const { includeHealth, serverRequest, principal } = message;
    const text = serverRequest
      ? `${serverRequest.server} ${serverRequest.text}`
      : principal && principalPrefix + Buffer.from(principal).toString("base64");
    writer.compactString(text ?? (includeHealth === true ? healthText : ""), "includeServers");
    writer.endTaggedField(begin);
  },
  decode(reader, version) {
    if (version > 0) return describeClusterRequest.decode(reader, version);
    const includeClusterAuthorizedOperations = reader.bool("includeClusterAuthorizedOperations");
    const text = readTaggedString(reader, tag);
    const [server = "", serverText] = text?.split(" ", 2) ?? [];
    return {
      includeClusterAuthorizedOperations,
      endpointType: brokerEndpoints,
      includeFencedBrokers: false,
      includeServers: text !== undefined,
      ...(text === healthText && { includeHealth: true }),
      ...(text?.startsWith(principalPrefix) && {
        principal: Buffer.from(text.slice(principalPrefix.length), "base64").toString(),
      }),
      ...(serverText !== undefined && { serverRequest: { server, text: serverText } }),
    };
  },
};

export const describeServersResponse: MessageCodec<DescribeServersResponse> = {
  ...describeClusterResponse,
  encode(writer, version, message) {
    if (version > 0 || message.ofBroker === undefined) return describeClusterResponse.encode(writer, version, message);
    const { brokers = [] } = message;
    writer.int32(message.throttleTimeMs ?? 0, "throttleTimeMs");
    writer.int16(message.errorCode ?? 0, "errorCode");
    writer.compactNullableString(message.errorMessage ?? null, "errorMessage");
    writer.compactString(message.clusterId ?? "", "clusterId");
    writer.int32(message.controllerId ?? -1, "controllerId");
    writer.compactArrayLength(brokers.length);
    for (const { brokerId = 0, host = "", port = 0, rack = null } of brokers) {
      writer.int32(brokerId, "brokerId");
      writer.compactString(host, "host");
      writer.int32(port, "port");
      writer.compactNullableString(rack, "rack");
      writer.uvarint(0);
    }
    writer.int32(message.clusterAuthorizedOperations ?? 0, "clusterAuthorizedOperations");
    writer.uvarint(1);
    const begin = writer.beginTaggedField(tag);
    writer.compactString(JSON.stringify(message.ofBroker), "servers");
    writer.endTaggedField(begin);
  },
  decode(reader, version) {
    if (version > 0) return describeClusterResponse.decode(reader, version);
    const response = {
      throttleTimeMs: reader.int32("throttleTimeMs"),
      errorCode: reader.int16("errorCode"),
      errorMessage: reader.compactNullableString("errorMessage"),
      endpointType: brokerEndpoints,
      clusterId: reader.compactString("clusterId"),
      controllerId: reader.int32("controllerId"),
      brokers: Array.from({ length: reader.compactArrayLength(brokerBytesMin, "brokers") }, () => readBroker(reader)),
      clusterAuthorizedOperations: reader.int32("clusterAuthorizedOperations"),
    };
    const text = readTaggedString(reader, tag);
    return text === undefined ? response : { ...response, ofBroker: JSON.parse(text) as BrokerServersReport };
  },
};

function readBroker(reader: Reader): DescribeClusterResponse["brokers"][number] {
  const broker = {
    brokerId: reader.int32("brokerId"),
    host: reader.compactString("host"),
    port: reader.int32("port"),
    rack: reader.compactNullableString("rack"),
    isFenced: false,
  };
  reader.skipTaggedFields();
  return broker;
}

/** Only version 0 has Samsa's tagged fields. */
export const describeServersApi = {
  request: describeServersRequest,
  response: describeServersResponse,
  highestVersion: 0,
};
