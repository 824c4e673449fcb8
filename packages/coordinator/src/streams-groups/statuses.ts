/** The statuses in a StreamsGroupHeartbeat response: why a member has no tasks, or that the application shuts down. */
import type { ApiError } from "../groups/api-error.ts";

export const streamsStatusCode = {
  /** The member runs an older topology than the group's. */
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
} as const;

export interface StreamsGroupStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}

/** The topology is invalid, so the member that sent it is refused. */
export interface InvalidTopology {
  readonly error: ApiError;
}
