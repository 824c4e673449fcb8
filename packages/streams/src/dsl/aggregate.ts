/** Event-sourced aggregates. Each has an id, a history of events and a state, and only commands change it. */
import { bytes, text } from "@samsa/client";
import type { CommandTarget } from "../event-sourcing/command-sender.ts";
import { commandDeciderOperator, type DeciderTypes } from "../event-sourcing/decide-commands.ts";
import type { Decider } from "../event-sourcing/decider.ts";
import { deciderTopicNames, deciderTopicsToCreate } from "../event-sourcing/topics.ts";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import { passThroughOperator } from "../operators/stateless.ts";
import { materializedValueGetter } from "../operators/tables/table-rows.ts";
import { keyValueStore } from "../stores/key-value-store.ts";
import { windowStore } from "./custom-stores.ts";
import type { Stream } from "./stream.ts";
import { Table } from "./table.ts";

export interface Aggregate<Id, Command, Event, State> extends CommandTarget<Id, Command, Event> {
  /** The events, from the topic `<name>-events`. Aggregations and tables over them are projections. */
  readonly events: Stream<Id, Event>;
  /** The current state of each id. */
  readonly states: Table<Id, State>;
}

export interface DeciderOptions {
  /** How long a repeated command is recognized as a duplicate; one day by default. */
  readonly repeatableMs?: number;
  /** The number of partitions of the topics for commands, events and responses, if these topics have to be created. */
  readonly partitions?: number;
}

const repeatableMsByDefault = 24 * 60 * 60 * 1000;

/** Adds the step that decides commands. Returns the table of the states. */
export function addCommandHandlerStep<Id, Command, Event, State>(
  topology: TopologyBuilder,
  name: string,
  decider: Decider<Command, Event, State>,
  types: DeciderTypes<Id, Command, Event, State>,
  { repeatableMs = repeatableMsByDefault, partitions }: DeciderOptions,
): Table<Id, State> {
  const { id, command, event, state } = types;
  const topics = deciderTopicNames(name);
  const names = {
    events: `${name}-events-sink`,
    responses: `${name}-answers-sink`,
    states: `${name}-states`,
    stateStore: `${name}-states`,
    responseStore: `${name}-answers`,
  };
  // Without exactly-once, a crash could lose the events of a command that the store already has as decided.
  topology.exactlyOnceSteps.push(name);
  topology.topicsToCreate.push(...deciderTopicsToCreate(name, partitions));
  topology.addSource(topics.commands, [topics.commands], { key: id, value: command });
  topology.addStore(names.stateStore, keyValueStore({ key: id, value: state }));
  topology.addStore(
    names.responseStore,
    windowStore({ key: bytes, value: bytes, sizeMs: 1, retentionMs: repeatableMs }),
  );
  const operator = commandDeciderOperator(decider, types, names);
  topology.addProcessor(name, [topics.commands], operator, names.stateStore, names.responseStore);
  topology.addSink(names.events, name, topics.events, { key: id, value: event });
  topology.addSink(names.responses, name, topics.responses, { key: text, value: bytes });
  topology.addProcessor(names.states, [name], passThroughOperator());
  const rows = materializedValueGetter<Id, State>(names.stateStore);
  return new Table(topology, {
    name: names.states,
    key: id,
    value: state,
    enableSendingOldValues: () => true,
    rows: () => rows,
  });
}
