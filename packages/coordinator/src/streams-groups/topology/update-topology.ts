/**
 * The group's topology: the first member provides it, and the others must have the same. Also checks whether its topics
 * exist as required.
 */
import { descriptionTagKey, errorCode, type Int64 } from "@samsa/protocol";
import type { StreamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { type ApiError, isApiError } from "../../groups/api-error.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import { computeTopicMetadataHash } from "../../groups/metadata-hash.ts";
import type { StreamsGroup } from "../streams-group.ts";
import { topologyRecord } from "../streams-group-records.ts";
import { type ConfiguredTopology, configureTopology } from "./configured-topology.ts";
import { isSameTopology, listRequiredTopics, type StreamsGroupTopology } from "./topology.ts";

export interface UpdatedTopology {
  readonly topology: StreamsGroupTopology;
  readonly configured: ConfiguredTopology;
  readonly metadataHash: Int64;
}

export function updateTopology(
  state: GroupCoordinatorState,
  group: StreamsGroup,
  { topology: brought, clientTags }: StreamsGroupHeartbeatRequest,
  change: PendingGroupChange,
): UpdatedTopology | ApiError {
  const topology = topologyOf(group, brought);
  if (isApiError(topology)) return topology;
  const { description: kept, ...plain } = topology;
  // A member without a description may run other steps, so the old one is dropped.
  const description = brought === null ? kept : clientTags?.find(({ key }) => key === descriptionTagKey)?.value;
  if (group.topology === undefined || description !== kept)
    change.records.push(topologyRecord(group.id, description === undefined ? plain : { ...plain, description }));
  const image = state.services.image();
  const { configured: before, checkedTopics } = group;
  if (before !== undefined && checkedTopics === image.topics) {
    return { topology, configured: before, metadataHash: group.metadataHash };
  }
  const hash = computeTopicMetadataHash(listRequiredTopics(topology), image);
  const configured =
    before !== undefined && hash === group.metadataHash ? before : configureTopology(topology, image.topics);
  if ("error" in configured) return configured.error;
  change.whenAppended(() => {
    group.configured = configured;
    group.checkedTopics = image.topics;
  });
  return { topology, configured, metadataHash: hash };
}

/** A member with an older topology can join, but gets a status that states so. */
function topologyOf(
  { topology: present }: StreamsGroup,
  brought: StreamsGroupHeartbeatRequest["topology"],
): StreamsGroupTopology | ApiError {
  const topology = present ?? brought;
  if (topology === null) return { code: errorCode.UNKNOWN_SERVER_ERROR, message: "The streams group has no topology." };
  const isOther = brought !== null && brought.epoch >= topology.epoch && !isSameTopology(topology, brought);
  return isOther ? { code: errorCode.INVALID_REQUEST, message: "Topology updates are not supported yet." } : topology;
}
