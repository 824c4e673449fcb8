/**
 * A member of a classic group. Waiting requests are only in memory. The rest is restored from the log, except for its
 * protocols: only the selected one is recorded.
 */
import type { Encodable } from "@samsa/protocol";
import type { GroupMetadataValueMemberMetadata } from "@samsa/protocol/messages/group-metadata-value";
import type { JoinGroupRequestProtocol } from "@samsa/protocol/messages/join-group-request";
import type { JoinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import type { SyncGroupResponse } from "@samsa/protocol/messages/sync-group-response";

export type JoinResponse = Encodable<JoinGroupResponse>;
export type SyncResponse = Encodable<SyncGroupResponse>;

export interface ClassicMember {
  readonly id: string;
  /** Set for static members. */
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  /** In the member's order of preference. */
  protocols: readonly JoinGroupRequestProtocol[];
  assignment: Buffer;
  /** Responds to the JoinGroup that waits for other members. */
  joined: ((response: JoinResponse) => void) | undefined;
  /** Responds to the SyncGroup that waits for the leader's assignment. */
  synced: ((response: SyncResponse) => void) | undefined;
  /** Whether the member has not completed a join yet. */
  isNew: boolean;
}

export const emptyBuffer = Buffer.alloc(0);

export function newClassicMember(recorded: GroupMetadataValueMemberMetadata, protocol: string | null): ClassicMember {
  return {
    id: recorded.memberId,
    instanceId: recorded.groupInstanceId,
    clientId: recorded.clientId,
    clientHost: recorded.clientHost,
    // Old records do not have a rebalance timeout.
    rebalanceTimeoutMs: recorded.rebalanceTimeout === -1 ? recorded.sessionTimeout : recorded.rebalanceTimeout,
    sessionTimeoutMs: recorded.sessionTimeout,
    protocols: [{ name: protocol ?? "", metadata: recorded.subscription }],
    assignment: recorded.assignment,
    joined: undefined,
    synced: undefined,
    isNew: false,
  };
}

export function memberProtocolMetadata({ protocols }: ClassicMember, protocol: string | null): Buffer {
  return protocols.find(({ name }) => name === protocol)?.metadata ?? emptyBuffer;
}
