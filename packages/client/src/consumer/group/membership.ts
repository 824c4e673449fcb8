/**
 * How a consumer gets its partitions: as a member of a group, with either protocol, or by itself.
 *
 * Invariants: a partition is `revoked` before another member gets it, and the membership waits for that within the
 * rebalance timeout. Another member may already have a `lost` partition. After `failed` and after `abandon` nothing is
 * assigned, and `start` begins again.
 */
import type { Deadline } from "../../cluster/deadline.ts";
import type { GroupIdentity } from "../../offsets/group-identity.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";

/** The result of a rebalance of a classic group. */
export interface GroupJoin {
  readonly memberId: string;
  readonly leaderId: string;
  readonly generation: number;
  /** The name of the assignor that the group has chosen. */
  readonly assignor: string;
  /** All partitions of this member in the new generation. */
  readonly partitions: readonly TopicPartition[];
}

/** `Part` is the unit of assignment: a partition, or a task of a streams group. */
export interface AssignmentListener<Part = TopicPartition> {
  /** A classic group has completed a rebalance. `assigned` follows. */
  joined?(join: GroupJoin): void;
  /** The coordinator of a classic group has accepted a heartbeat, or has responded that the group rebalances. */
  heartbeatResponded?(isRebalancing: boolean): void;
  /** These parts belong to the member from now on. */
  assigned(parts: readonly Part[]): void;
  /** The member has to give these parts up. Resolves when the current records are finished and committed. */
  revoked(parts: readonly Part[]): Promise<void>;
  /** The member is no longer in the group, so nothing can be committed for these parts. */
  lost(parts: readonly Part[]): void;
  /** The group does not accept the member. All its parts were already `lost`. */
  failed(error: unknown): void;
}

export interface Membership<Part = TopicPartition> {
  /** The member's current identity; undefined outside of groups. */
  readonly identity: GroupIdentity | undefined;
  /** Starts the membership, which then runs by itself until `leave`, `abandon` or a failure. */
  start(owner: AssignmentListener<Part>): void;
  /** Sends the next heartbeat now, because there is something new to report. */
  expedite(): void;
  /** Leaves at once without waiting for the current records. All parts are `lost`. */
  abandon(): void;
  /** Gives up all parts and leaves the group. It never rejects. */
  leave(deadline: Deadline): Promise<void>;
}
