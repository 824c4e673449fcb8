/** A topic has refused a change of state that cannot be undone. No commit may follow, because it would lack that change. */
import { StepError } from "../../runtime/step-error.ts";

const remedyOf = (topic: string): string =>
  `. State cannot be skipped, so nothing more is committed. Raise the limit with: samsa configs alter topic ${topic} KEY=VALUE`;

export class RefusedStateError extends StepError {
  readonly topic: string;

  constructor(topic: string, { step, record, cause, label }: StepError) {
    super(step, record, cause, remedyOf(topic), label);
    this.topic = topic;
  }
}
