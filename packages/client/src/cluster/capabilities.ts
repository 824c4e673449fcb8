/**
 * Checks that a cluster has what a feature needs. Older and hosted clusters lack APIs, and a cluster that was upgraded
 * can have features disabled. `docs/reference/compatibility.md` has the table for users.
 */
import { apiKey } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { formatBrokerAddress } from "../connections/broker-address.ts";
import { KafkaError } from "../kafka-error.ts";
import type { Cluster, RequestTarget } from "./cluster.ts";
import type { Deadline } from "./deadline.ts";

interface Requirements {
  /** A broker with this API has the others of the capability too. */
  readonly api: { readonly key: number; readonly name: string };
  /** Must have at least level 1. */
  readonly feature?: string;
  /** The first release of Apache Kafka that enables the capability by default. */
  readonly release: string;
}

const capabilities = {
  transactions: { api: { key: apiKey.END_TXN, name: "EndTxn" }, release: "0.11" },
  "the consumer group protocol": {
    api: { key: apiKey.CONSUMER_GROUP_HEARTBEAT, name: "ConsumerGroupHeartbeat" },
    feature: "group.version",
    release: "4.0",
  },
  "share groups": {
    api: { key: apiKey.SHARE_GROUP_HEARTBEAT, name: "ShareGroupHeartbeat" },
    feature: "share.version",
    release: "4.2",
  },
  "streams groups": {
    api: { key: apiKey.STREAMS_GROUP_HEARTBEAT, name: "StreamsGroupHeartbeat" },
    feature: "streams.version",
    release: "4.2",
  },
} as const satisfies Record<string, Requirements>;

export type Capability = keyof typeof capabilities;

export interface CapabilityCheck {
  /** What needs the capability. It begins the error's message: `the queue mails`. */
  readonly subject: string;
  readonly deadline: Deadline;
  /** Any broker by default. */
  readonly target?: RequestTarget;
}

const versionsApi = { request: apiVersionsRequest, response: apiVersionsResponse };
const softwareVersion = 3;

/**
 * Rejects with KafkaError UNSUPPORTED_VERSION, which names what is missing and the release that has it. It sends no
 * request over an open connection if the cluster has the capability.
 */
export function requireCapability(
  cluster: Cluster,
  capability: Capability,
  { subject, deadline, target = "any" }: CapabilityCheck,
): Promise<void> {
  const { api, feature, release }: Requirements = capabilities[capability];
  const missing = (reason: string): KafkaError =>
    new KafkaError("UNSUPPORTED_VERSION", `${subject} needs ${capability}, but ${reason}`);
  const check = async (): Promise<void> => {
    const connection = await cluster.connection(target, deadline);
    if (!connection.offersKey(api.key))
      throw missing(
        `${formatBrokerAddress(connection.address)} does not support ${api.name}. Samsa does, and so does Apache Kafka ${release} or later`,
      );
    if (feature !== undefined && connection.featureLevel(feature) === 0)
      if (await isDisabled(cluster, feature, { deadline, target }))
        throw missing(
          `the cluster has ${feature}=0. On Samsa or Apache Kafka ${release} or later, run: samsa features upgrade ${feature}=1`,
        );
  };
  return cluster.persist(`connecting for ${subject}`, deadline, check, target);
}

/**
 * The levels of a connection are as old as the connection, so they are requested again. A broker that reports no levels
 * or does not name the feature may serve the API all the same.
 */
async function isDisabled(
  cluster: Cluster,
  feature: string,
  { deadline, target }: { readonly deadline: Deadline; readonly target: RequestTarget },
): Promise<boolean> {
  const message = (version: number) =>
    version >= softwareVersion ? { clientSoftwareName: "samsa", clientSoftwareVersion: "admin" } : {};
  const response = await cluster.send(target, versionsApi, message, { deadline });
  return (
    response.finalizedFeaturesEpoch >= 0 &&
    response.supportedFeatures.some(({ name }) => name === feature) &&
    !response.finalizedFeatures.some(({ name, maxVersionLevel }) => name === feature && maxVersionLevel > 0)
  );
}
