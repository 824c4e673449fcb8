/** Computes the states of a decider with a version from its events. */

import { KafkaError } from "@samsa/client";
import { createRecordOrigin, prepareDeserialization, stateTypeOf } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { requireSynchronous } from "../checks/synchronous.ts";
import { serializeValue, serializeWithoutWrappingError } from "../records/record-bytes.ts";
import type { TopicRecord } from "../records/topic-record.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { DeciderTypes } from "./decide-commands.ts";
import type { Decider } from "./decider.ts";

/** A state that its type rejects. That is allowed between the events of one command. */
interface UnstoredState<State> {
  readonly key: Buffer;
  readonly state: State;
  /** The first event that the rows lack. */
  readonly offset: number;
  readonly error: KafkaError;
}

interface StoredEvent extends Pick<TopicRecord, "offset" | "timestamp" | "key" | "value"> {
  readonly headers: Pick<TopicRecord, "headers"> | undefined;
}

/** The replay of one partition. */
export interface EventReplay {
  prepare(record: StoredEvent): Promise<unknown> | undefined;
  apply(record: StoredEvent): void;
  /** The offset of the first applied event that the rows lack; undefined if they have all. */
  readonly unstoredOffset: number | undefined;
  /** Throws if the rows lack an applied event. */
  checkComplete(): void;
}

export function createEventReplay<Id, Command, Event, State>(
  decider: Decider<Command, Event, State>,
  types: DeciderTypes<Id, Command, Event, State>,
  rows: StoreRows,
  partitionName: string,
): EventReplay {
  const recordTypes = { key: types.id, value: types.event };
  let unstored: UnstoredState<State> | undefined;

  function errorAt(offset: number, cause: unknown): KafkaError {
    const message = `the event at offset ${offset} of ${partitionName} cannot be replayed: ${messageOf(cause)}. The types and evolve must accept all earlier events`;
    return new KafkaError("BAD_VALUE", message, { cause });
  }

  function evolved({ offset, headers }: StoredEvent, value: Buffer, stored: Buffer | undefined): State {
    try {
      const event = types.event.decode(value, createRecordOrigin(types.event, "value", headers));
      const before = unstored?.state ?? (stored === undefined ? decider.initial() : types.state.decode(stored));
      return requireSynchronous(decider.evolve(before, event));
    } catch (cause) {
      throw errorAt(offset, cause);
    }
  }

  return {
    prepare: (record) => prepareDeserialization(recordTypes, record),
    apply(record) {
      const { key, value, offset, timestamp } = record;
      if (key === null || value === null) return;
      if (unstored?.key.equals(key) === false) throw unstored.error;
      const row = rows.get(key);
      const state = evolved(record, value, row?.value);
      let bytes: Buffer | null;
      try {
        bytes = state === null ? null : serializeWithoutWrappingError(stateTypeOf(types.state), state);
      } catch (cause) {
        unstored = { key, state, offset: unstored?.offset ?? offset, error: errorAt(offset, cause) };
        return;
      }
      unstored = undefined;
      rows.set(key, bytes && { value: bytes, timestamp: Math.max(timestamp, row?.timestamp ?? timestamp) });
    },
    get unstoredOffset() {
      return unstored?.offset;
    },
    checkComplete() {
      if (unstored !== undefined) throw unstored.error;
    },
  };
}

/** Gives `evolve` the arguments that a replay will give it: a decoded event, and the initial state after a deletion. */
export function asInReplay<Id, Command, Event, State>(
  decider: Decider<Command, Event, State>,
  { event: type }: DeciderTypes<Id, Command, Event, State>,
): Decider<Command, Event, State> {
  return {
    initial: () => decider.initial(),
    decide: (command, state) => decider.decide(command, state),
    evolve(state, event) {
      if (event === null) throw new KafkaError("BAD_VALUE", "an event cannot be null");
      const stored = type.decode(serializeValue(type, event, () => "an event"));
      return decider.evolve(state === null ? decider.initial() : state, stored);
    },
  };
}

export function deletedEventsError(topic: string, partition: number, startOffset: number): KafkaError {
  const message = `the states cannot be computed from ${topic}-${partition}, because its events before offset ${startOffset} were deleted. A decider with a version needs all events`;
  return new KafkaError("BAD_OPTION", message);
}
