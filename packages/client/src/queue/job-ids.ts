/**
 * The ids of jobs, and the options that need one.
 *
 * A plain job has no state, so it cannot be looked up or cancelled. Its id therefore ends with the tag of its queue, which
 * lets such a call fail at once. The id still has the form of a UUID, with or without hyphens. Another queue has another
 * tag, so a handler can give its job's id to a job there.
 *
 * Invariant: no job of a queue's scheduler gets an id with that queue's tag.
 */
import { murmur2 } from "@samsa/protocol";
import type { JobScheduling } from "./scheduler/job-events.ts";

const tagDigits = 12;

/** The tag is stored in the ids that applications keep, so it must never change. */
function tagOf(queue: string): string {
  const half = (part: number): string => (murmur2(Buffer.from(`${part} ${queue}`)) >>> 8).toString(16).padStart(6, "0");
  return half(1) + half(2);
}

export class PlainJobIds {
  readonly #queue: string;
  readonly #tag: string;

  constructor(queue: string) {
    this.#queue = queue;
    this.#tag = tagOf(queue);
  }

  /** `randomId` is a UUID, or 32 hexadecimal digits. */
  create(randomId: string): string {
    return randomId.slice(0, -tagDigits) + this.#tag;
  }

  /** An own id such as `retry-ID` only contains the id of a plain job. */
  has(id: string): boolean {
    return id.endsWith(this.#tag) && /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/.test(id);
  }

  /** Returns the reason if the scheduler cannot know a job with this id. */
  findRefusal(id: string): string | undefined {
    if (!this.has(id)) return undefined;
    return `${id} is the id of a plain job of ${this.#queue}, which cannot be looked up, cancelled or replaced. Add such a job with an id of your own, such as { id: crypto.randomUUID() }`;
  }

  /** Returns the reason if no job can be added with these options. Each of them is valid by itself. */
  findAddRefusal({ id, replace }: JobScheduling): string | undefined {
    if (typeof id === "string") return this.findRefusal(id);
    return replace ? "replace needs the id of the job that it replaces" : undefined;
  }
}
