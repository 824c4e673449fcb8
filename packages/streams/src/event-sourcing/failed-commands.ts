/** Responds to a command that failed outside of `decide` and `evolve`, for example because a type rejects a value. */
import { messageOf } from "@samsa/env";
import type { Topology } from "../graph/topology.ts";
import type { OutgoingRecord, TopicRecord } from "../records/topic-record.ts";
import type { StepError } from "../runtime/step-error.ts";
import { encodeCommandResponse, encodeRefusalDetails, refusalHeader } from "./command-response.ts";
import { commandIdHeader, headerOf, replyToHeader } from "./decide-commands.ts";
import { deciderTopicNames } from "./topics.ts";

/** A schema's message can quote the whole value. */
const reasonLengthMax = 10_000;

export interface FailedCommand {
  /** Undefined if no sender waits. */
  readonly response: OutgoingRecord | undefined;
}

/** Returns undefined for the errors of all other steps, which run after the command has taken effect. */
export function findFailedCommand(
  { deciders }: Topology,
  { step, record, cause }: StepError,
): FailedCommand | undefined {
  const decider = deciders.find(({ name }) => step === name || step === deciderTopicNames(name).commands);
  return decider && record && { response: responseTo(record, deciderTopicNames(decider.name).responses, cause) };
}

function responseTo(command: TopicRecord, topic: string, cause: unknown): OutgoingRecord | undefined {
  const replyTo = headerOf(command, replyToHeader);
  if (replyTo === undefined) return undefined;
  return {
    topic,
    partition: undefined,
    key: Buffer.from(replyTo),
    value: encodeCommandResponse({ refusal: messageOf(cause).slice(0, reasonLengthMax) }),
    timestamp: command.timestamp,
    headers: [
      ...command.headers.filter(({ key }) => key === commandIdHeader),
      { key: refusalHeader, value: encodeRefusalDetails(cause, true) ?? null },
    ],
  };
}
