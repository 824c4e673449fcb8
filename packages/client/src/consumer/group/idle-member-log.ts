/** Logs why a member has had no partitions for some time: each cause once, until the member gets some. */
import { type Logger, sleep } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { GroupIdentity } from "../../offsets/group-identity.ts";

/** In an ordinary rebalance the other members respond with their next heartbeat, within about six seconds. */
const logAfterMs = 8000;

/** `joining`: a classic group has not responded to the member's join yet. */
export type MemberActivity = "joining" | "idle" | "working" | "left";

/** Describes the group. The administration does that, which is above the consumer. */
export type WaitExplainer = (
  cluster: Cluster,
  identity: GroupIdentity,
  isJoining: boolean,
  signal: AbortSignal,
) => Promise<{
  readonly isStable: boolean;
  readonly wait: { readonly cause: string; readonly message: string } | undefined;
}>;

export interface IdleMemberLogOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly explainWait: WaitExplainer;
}

export class IdleMemberLog {
  readonly #cluster: Cluster;
  readonly #logger: Logger;
  readonly #explainWait: WaitExplainer;
  readonly #logged = new Set<string>();
  #activity: MemberActivity = "left";
  /** Set while a check is pending. */
  #checking: AbortController | undefined;

  constructor({ cluster, logger, explainWait }: IdleMemberLogOptions) {
    this.#explainWait = explainWait;
    this.#cluster = cluster;
    this.#logger = logger;
  }

  update(activity: MemberActivity, member: { readonly identity: GroupIdentity }): void {
    this.#activity = activity;
    // The time of the join counts for a member that gets nothing.
    if (activity === "idle" && this.#checking !== undefined) return;
    this.#checking?.abort();
    this.#checking = undefined;
    if (activity === "working") this.#logged.clear();
    if (activity === "working" || activity === "left") return;
    this.#checking = new AbortController();
    void this.#check(member, this.#checking.signal);
  }

  /** Never rejects. */
  async #check(member: { readonly identity: GroupIdentity }, signal: AbortSignal): Promise<void> {
    for (let isSettled = false; !isSettled;) {
      await sleep(this.#cluster.world.clock, logAfterMs, { signal, background: true });
      if (signal.aborted) return;
      isSettled = await this.#explain(member.identity, signal).catch((error: unknown) => !isTemporary(error));
    }
    if (!signal.aborted) this.#checking = undefined;
  }

  /** Resolves with false if a later description of the group may show more. */
  async #explain(identity: GroupIdentity, signal: AbortSignal): Promise<boolean> {
    const { isStable, wait } = await this.#explainWait(this.#cluster, identity, this.#activity === "joining", signal);
    if (wait === undefined) return isStable;
    if (!signal.aborted && !this.#logged.has(wait.cause))
      this.#logger.warn(`This member of the group ${identity.groupId} gets no records. ${wait.message}`);
    this.#logged.add(wait.cause);
    return true;
  }
}

function isTemporary(error: unknown): boolean {
  return KafkaError.is(error) && (error.retriable || error.code === "TIMED_OUT");
}
