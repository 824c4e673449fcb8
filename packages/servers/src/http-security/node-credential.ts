/** The secret with which a node's web servers prove the IP addresses of their users to the brokers. */
import type { KafkaNode } from "@samsa/broker";
import type { NodeCredential } from "@samsa/client/connections";
import type { BrokerConfig } from "@samsa/metadata/configuration";

/** Returns undefined unless the node runs as a broker. */
export function nodeCredentialOf(node: Pick<KafkaNode, "inspect">, config: BrokerConfig): NodeCredential | undefined {
  const nodeId = config.number("node.id");
  const incarnationId = node.inspect()?.image.cluster.broker(nodeId)?.incarnationId;
  return incarnationId === undefined ? undefined : { nodeId, incarnationId };
}
