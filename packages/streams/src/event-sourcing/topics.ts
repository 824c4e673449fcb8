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

export function deciderTopicNames(name: string): DeciderTopics {
  return { commands: `${name}-commands`, events: `${name}-events`, responses: `${name}-answers` };
}

/** Events are the source of truth, so they are never deleted. `partitions` defaults to the broker's setting. */
export function deciderTopicsToCreate(name: string, partitions: number | undefined): TopicToCreate[] {
  const { commands, events, responses } = deciderTopicNames(name);
  const numbered = partitions === undefined ? {} : { partitions };
  return [
    { name: commands, ...numbered, configs: {} },
    { name: events, ...numbered, configs: { "retention.ms": "-1" } },
    { name: responses, ...numbered, configs: { "retention.ms": String(responsesRetentionMs) } },
  ];
}
