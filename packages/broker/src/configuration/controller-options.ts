/** Derives the configuration of the controller and raft from the node's. */
import type { ControllerConfig, MetadataRecord } from "@samsa/metadata";
import type { Endpoint } from "@samsa/raft";
import type { AdvertisedListener, NodeConfig } from "./node-config.ts";
import { isControllerListener } from "./node-config-check.ts";

export function buildControllerConfig(
  config: NodeConfig,
  cluster: {
    clusterId: string;
    bootstrapRecords: readonly MetadataRecord[];
    isDiskless: boolean;
    fileNamesIgnoreCase: boolean;
  },
): ControllerConfig {
  const { topics, metadataLog, brokerLifecycle } = config;
  return {
    nodeId: config.nodeId,
    clusterId: cluster.clusterId,
    defaultPartitions: topics.defaultPartitions,
    defaultReplicationFactor: topics.defaultReplicationFactor,
    defaultReplicationFactorMax: topics.defaultReplicationFactorMax,
    deleteTopicEnable: topics.deleteEnable,
    sessionTimeoutMs: brokerLifecycle.sessionTimeoutMs,
    idleIntervalMsMax: metadataLog.idleIntervalMsMax,
    bootstrapRecords: cluster.bootstrapRecords,
    staticProperties: config.properties,
    isDiskless: cluster.isDiskless,
    fileNamesIgnoreCase: cluster.fileNamesIgnoreCase,
  };
}

/** `controller.quorum.voters`, with the name of the listener for each; this node's own address is the bound one. */
export function staticQuorumVoters(
  config: NodeConfig,
  advertised: readonly AdvertisedListener[],
): { id: number; endpoint: Endpoint }[] {
  const name = config.controllerListenerNames[0] ?? "";
  const own = advertised.find((listener) => listener.name === name);
  return config.quorumVoters.map(({ nodeId, host, port }) => {
    const boundPort = port === 0 && nodeId === config.nodeId ? own?.port : undefined;
    return { id: nodeId, endpoint: { name, host, port: boundPort ?? port } };
  });
}

/**
 * The endpoints at which other nodes reach this controller. `controller.quorum.voters` takes precedence over the
 * advertised listeners: every node has its addresses, and a name such as a pod's may be known to the node alone.
 */
export function controllerEndpoints(config: NodeConfig, advertised: readonly AdvertisedListener[]): Endpoint[] {
  const listed = staticQuorumVoters(config, advertised).find(({ id }) => id === config.nodeId)?.endpoint;
  return advertised
    .filter(({ name }) => isControllerListener(config, name))
    .map((listener) => (listener.name === listed?.name ? listed : listener));
}
