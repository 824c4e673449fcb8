/**
 * The step that decides commands. A header has the id of each command: if the sender repeats one because it has not
 * received the response, it is not executed again and gets the same response.
 *
 * Invariant: a refused command writes nothing but its response.
 */
import type { ValueType } from "@samsa/client";
import { requireSynchronous } from "../checks/synchronous.ts";
import type { OperatorFactory } from "../operators/operator.ts";
import { serializeWithoutWrappingError } from "../records/record-bytes.ts";
import type { RowChange, StreamRecord } from "../records/stream-record.ts";
import type { KeyValueStore } from "../stores/key-value-store.ts";
import type { WindowStore } from "../stores/window-store.ts";
import { type CommandResponse, encodeCommandResponse } from "./command-response.ts";
import { type Decider, decideCommand } from "./decider.ts";

export interface DeciderTypes<Id, Command, Event, State> {
  readonly id: ValueType<Id>;
  readonly command: ValueType<Command>;
  readonly event: ValueType<Event>;
  readonly state: ValueType<State>;
}

/** The header with the id of a command, on the command and on its events. */
export const commandIdHeader = "command-id";
/** The header with the key of the response, which leads it to the sender's partition. */
export const replyToHeader = "answer-to";

/** The child steps and the stores of this step. */
export interface DeciderStepNames {
  readonly events: string;
  readonly responses: string;
  readonly states: string;
  readonly stateStore: string;
  readonly responseStore: string;
}

export function commandDeciderOperator<Id, Command, Event, State>(
  decider: Decider<Command, Event, State>,
  types: DeciderTypes<Id, Command, Event, State>,
  names: DeciderStepNames,
): OperatorFactory<Id | null, Command | null> {
  return ({ forwardTo, skip, store, requestCommit }) => {
    const states = store<KeyValueStore<Id, State>>(names.stateStore);
    const responses = store<WindowStore<Uint8Array, Uint8Array>>(names.responseStore);

    return {
      process(record) {
        const { key: id, value: command, timestamp } = record;
        if (id === null || command === null) return skip("a command needs a key and a value");
        const commandId = headerOf(record, commandIdHeader);
        const responseKey =
          commandId === undefined ? undefined : commandKey(serializeWithoutWrappingError(types.id, id), commandId);
        let response = responseKey === undefined ? undefined : earlierResponse(responseKey);
        if (response === undefined) {
          response = encodeCommandResponse(execute({ ...record, key: id, value: command }));
          if (responseKey !== undefined)
            responses.put({ key: responseKey, startMs: timestamp, endMs: timestamp + 1 }, response, timestamp);
        }
        const replyTo = headerOf(record, replyToHeader);
        if (replyTo === undefined) return;
        forwardTo(names.responses, { ...record, key: replyTo, value: response });
        // The sender is waiting.
        requestCommit();
      },
    };

    /** Returns undefined if the command is new. */
    function earlierResponse(key: Buffer): Uint8Array | undefined {
      const [time] = responses.endingBetween(0, Number.MAX_SAFE_INTEGER, key);
      return time === undefined ? undefined : responses.get(time)?.value;
    }

    function execute(record: StreamRecord<Id, Command>): CommandResponse {
      const { key: id, value: command } = record;
      const row = states.get(id);
      const outcome = decideCommand(decider, command, row === null ? requireSynchronous(decider.initial()) : row.value);
      if ("refusal" in outcome) return outcome;
      const { events, state } = outcome;
      const response: CommandResponse = {
        events: events.map((event) => serializeWithoutWrappingError(types.event, event)),
      };
      if (events.length === 0) return response;
      // Read the state again, because `evolve` may have changed it in place.
      const change: RowChange<State> = { value: state, old: states.get(id)?.value ?? null };
      const timestamp = row === null ? record.timestamp : Math.max(record.timestamp, row.timestamp);
      states.put(id, state, timestamp);
      for (const event of events) forwardTo(names.events, { ...record, value: event });
      forwardTo(names.states, { ...record, value: change, timestamp });
      return response;
    }
  };
}

function headerOf({ headers }: StreamRecord, name: string): string | undefined {
  const value = headers.find(({ key }) => key === name)?.value ?? undefined;
  return typeof value === "string" || value === undefined ? value : Buffer.from(value).toString();
}

/** Senders may use the same command id for different aggregates. */
function commandKey(id: Buffer, commandId: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(id.length);
  return Buffer.concat([length, id, Buffer.from(commandId)]);
}
