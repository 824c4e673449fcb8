/**
 * ExportMetadata (key 1010, Samsa's own): the metadata for a backup, unfiltered and with its secrets. Version 0.
 *
 * CLUSTER_ACTION also allows reading the metadata log. Without DESCRIBE, ListGroups would hide groups from the backup.
 */
import { describeTopicConfigs } from "@samsa/metadata/configuration";
import { exportMetadataRequest } from "@samsa/protocol/messages/export-metadata-request";
import { exportMetadataResponse } from "@samsa/protocol/messages/export-metadata-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";

export const exportMetadataHandler = defineHandler({
  name: "EXPORT_METADATA",
  request: exportMetadataRequest,
  response: exportMetadataResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: () => [
    { operation: "CLUSTER_ACTION", resource: clusterResource },
    { operation: "DESCRIBE", resource: clusterResource },
  ],
  refuse: (_, refusal) => refusal,
  async handle(exchange, { partitions, configuration, clusterId, recoveries, audit }) {
    await partitions.settled();
    const { topics, configurations, security, nextProducerId = 0 } = partitions.visible;
    exchange.respond({
      clusterId,
      nextProducerId,
      hasRemoteStorage: recoveries !== undefined,
      auditTopic: audit.topic ?? "",
      topics: Array.from(topics.byName.values(), ({ name, id, partitions: ofTopic }) => {
        const { replicas = [], removingReplicas = [] } = ofTopic.get(0) ?? {};
        const replicationFactor = replicas.length - removingReplicas.length;
        return { name, topicId: id, partitionCount: ofTopic.size, replicationFactor };
      }),
      configs: [...configurations.resources()].flatMap(({ resourceType, resourceName, properties }) =>
        Array.from(properties, ([name, value]) => ({ resourceType, resourceName, name, value })),
      ),
      topicDefaults: describeTopicConfigs(new Map(), configuration.current).flatMap(({ name, value }) =>
        value === null ? [] : [{ name, value }],
      ),
      credentials: [...security.scramCredentials.values()],
    });
  },
});
