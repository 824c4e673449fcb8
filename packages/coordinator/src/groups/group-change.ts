/** Collects the records of several steps that change a group, and the effects that follow when they are appended. */

import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import type { GroupRecord } from "./group-record.ts";

export class PendingGroupChange {
  readonly records: GroupRecord[] = [];
  readonly #effects: (() => void)[] = [];

  /** For timers and other state that is not in the log. */
  whenAppended(effect: () => void): void {
    this.#effects.push(effect);
  }

  result<Response>(response: Response): CoordinatorResult<GroupRecord, Response> {
    const appended = (): void => {
      for (const effect of this.#effects) effect();
    };
    return { records: this.records, response, appended };
  }
}
