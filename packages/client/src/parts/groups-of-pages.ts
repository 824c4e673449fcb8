/** The same names as in `groups.ts`, for web pages: only members of groups load them. */
import type { Deadline } from "../cluster/deadline.ts";
import type { AssignmentListener, Membership } from "../consumer/group/membership.ts";
import { importClientModule } from "../import-client-module.ts";
import type * as groups from "./groups.ts";

export function groupMembership(...given: Parameters<typeof groups.groupMembership>): Membership {
  return new LateMembership(() => import("./groups.ts").then((loaded) => loaded.groupMembership(...given)));
}

export const fetchStartOffsets: typeof groups.fetchStartOffsets = async (...given) =>
  (await importClientModule(() => import("./groups.ts"))).fetchStartOffsets(...given);

export const commitOffsets: typeof groups.commitOffsets = async (...given) =>
  (await importClientModule(() => import("./groups.ts"))).commitOffsets(...given);

class LateMembership implements Membership {
  readonly #load: () => Promise<Membership>;
  #membership: Membership | undefined;
  #starting: Promise<void> | undefined;

  constructor(load: () => Promise<Membership>) {
    this.#load = load;
  }

  get identity(): Membership["identity"] {
    return this.#membership?.identity;
  }

  start(owner: AssignmentListener): void {
    if (this.#membership !== undefined) this.#membership.start(owner);
    else
      this.#starting = importClientModule(this.#load).then(
        (membership) => {
          this.#membership = membership;
          membership.start(owner);
        },
        (error: unknown) => owner.failed(error),
      );
  }

  expedite(): void {
    this.#membership?.expedite();
  }

  abandon(): void {
    this.#membership?.abandon();
  }

  async leave(deadline: Deadline): Promise<void> {
    await this.#starting;
    await this.#membership?.leave(deadline);
  }
}
