/** Adds the event of a server to the audit trail of its node. */
import type { KafkaNode } from "@samsa/broker";
import { verifyForwardedFor } from "@samsa/client/connections";
import type { ServerAuditEvent } from "./server-audit.ts";

export function recordAtNode(node: KafkaNode, { forwardedFor = "", ...event }: ServerAuditEvent): void {
  const incarnationOf = (nodeId: number): string | undefined =>
    node.inspect()?.image.cluster.broker(nodeId)?.incarnationId;
  const address = verifyForwardedFor(forwardedFor, event.user.slice("User:".length), incarnationOf) ?? event.address;
  node.recordChange({ ...event, address: address.replace(/^::ffff:(?=\d+\.)/, "") });
}
