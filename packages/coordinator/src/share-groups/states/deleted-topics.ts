/** Removes deleted topics from share groups. The share coordinator deletes their state itself. */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { ShareGroup } from "../share-group.ts";
import type { ShareGroupRecord } from "../share-group-records.ts";
import { type PartitionsWithShareState, statePartitionMetadataRecord } from "./state-topics.ts";

export function removeStatesOfDeletedTopics(state: GroupCoordinatorState): void {
  // The records are rebuilt for each attempt, because the groups may change meanwhile.
  state.services.perform(() => {
    const records = [...state.groups.values()].flatMap((group) =>
      group instanceof ShareGroup ? recordsWithoutDeleted(state, group) : [],
    );
    return { records, response: undefined, isDivisible: true };
  });
}

function recordsWithoutDeleted({ services }: GroupCoordinatorState, { id, states }: ShareGroup): ShareGroupRecord[] {
  if (states === undefined) return [];
  const image = services.image();
  const exists = (topicId: string): boolean => image.topics.topicById(topicId) !== undefined;
  const { initializing, initialized, deleting } = states;
  if ([...initializing.keys(), ...initialized.keys(), ...deleting].every(exists)) return [];
  const present = (topics: PartitionsWithShareState) => new Map([...topics].filter(([topicId]) => exists(topicId)));
  const left = { ...states, initializing: present(initializing), initialized: present(initialized) };
  return [statePartitionMetadataRecord(id, { ...left, deleting: new Set([...deleting].filter(exists)) }, image)];
}
