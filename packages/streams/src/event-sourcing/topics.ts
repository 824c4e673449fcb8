/**
 * The topics of a decider. Their names have no application id as a prefix, so that others can send commands and read
 * events.
 */
import type { TopicToCreate } from "../graph/topology.ts";

interface DeciderTopics {
  readonly commands: string;
  readonly events: string;
  readonly responses: string;
}

const responsesRetentionMs = 60 * 60 * 1000;

export const keepAllEventsConfigs: Readonly<Record<string, string>> = {
  "cleanup.policy": "delete",
  "retention.ms": "-1",
  "retention.bytes": "-1",
};

export function deciderTopicNames(name: string): DeciderTopics {
  return { commands: `${name}-commands`, events: `${name}-events`, responses: `${name}-answers` };
}

/** The child steps and the stores of the step that decides commands. */
export interface DeciderStepNames {
  readonly events: string;
  readonly responses: string;
  readonly states: string;
  readonly stateStore: string;
  readonly responseStore: string;
}

export function deciderStepNames(name: string): DeciderStepNames {
  return {
    events: `${name}-events-sink`,
    responses: `${name}-answers-sink`,
    states: `${name}-states`,
    stateStore: `${name}-states`,
    responseStore: `${name}-answers`,
  };
}

/** Events are the source of truth, so they are never deleted. `partitions` defaults to the broker's setting. */
export function deciderTopicsToCreate(
  name: string,
  partitions: number | undefined,
  hasVersion: boolean,
): TopicToCreate[] {
  const { commands, events, responses } = deciderTopicNames(name);
  const numbered = partitions === undefined ? {} : { partitions };
  return [
    { name: commands, ...numbered, configs: {} },
    { name: events, ...numbered, configs: hasVersion ? keepAllEventsConfigs : { "retention.ms": "-1" } },
    { name: responses, ...numbered, configs: { "retention.ms": String(responsesRetentionMs) } },
  ];
}
