/** The two clusters of a follower or a promotion, and what the steps of a round share. */
import { type Admin, type Kafka, KafkaError } from "@samsa/client";
import type { Clock } from "@samsa/env";
import { type StandbyTopicState, standbyStateKey } from "@samsa/metadata/configuration";
import { BackupClient } from "../backup/backup-client.ts";
import { isUserFacingError, StartError } from "../calling/start-error.ts";
import type { ClusterOptions } from "../cluster-command/connection.ts";

export interface StandbyOptions extends ClusterOptions {
  readonly from?: string;
  readonly fromConfig?: string;
  readonly topics?: readonly string[];
  readonly exclude?: readonly string[];
  readonly followed?: true;
  readonly isPromotion?: true;
  readonly force?: true;
  readonly dryRun?: true;
}

/** The longest that a broker which is down delays a request for all partitions. */
const brokerTimeoutMs = 2000;
/** A new round is better than a long retry, because it has new metadata and serves the other partitions. */
const standbyTimeoutMsMax = 10_000;
/** More would be names of topics and groups that are long gone. */
const rememberedMessagesMax = 10_000;
const refusalCodes = /AUTHORIZATION_FAILED$|^(?:SECURITY_DISABLED|UNSUPPORTED|POLICY_VIOLATION|INVALID_REQUEST)/;

export class Link {
  readonly source: BackupClient;
  readonly standby: BackupClient;
  /** These return errors for what an unavailable broker has, instead of waiting for it. */
  readonly sourceAdmin: Admin;
  readonly standbyAdmin: Admin;
  readonly clock: Clock;
  readonly options: StandbyOptions;
  /** When the source first omitted each topic that it still omits, by the monotonic clock. */
  absentSinceMs: ReadonlyMap<string, number> = new Map();
  readonly #write: (text: string) => void;
  readonly #written = new Set<string>();

  constructor(source: Kafka, standby: Kafka, options: StandbyOptions, write: (text: string) => void) {
    const { timeout = standbyTimeoutMsMax } = options;
    this.source = new BackupClient(source, options);
    this.standby = new BackupClient(standby, { ...options, timeout: Math.min(timeout, standbyTimeoutMsMax) });
    const patience = { brokerTimeoutMs: Math.max(brokerTimeoutMs, timeout / 15) };
    this.sourceAdmin = source.admin(patience);
    this.standbyAdmin = standby.admin(patience);
    this.clock = standby.cluster.world.clock;
    this.options = options;
    this.#write = write;
  }

  nowMs(): number {
    return Math.floor(this.clock.nowMs());
  }

  readonly warnOnce = (text: string): void => {
    if (this.#written.has(text)) return;
    if (this.#written.size === rememberedMessagesMax) this.#written.clear();
    this.#written.add(text);
    this.#write(text);
  };

  /** Rejects with `StartError` if the source cannot be reached, or if the standby is not Samsa or is the source. */
  async check(): Promise<void> {
    const identityOf = async (client: BackupClient): Promise<string[]> => {
      const { clusterId, brokers } = await client.cluster.uncachedMetadata([], client.deadline());
      // Containers and Helm charts can give two clusters the same id.
      return Array.from(brokers.values(), ({ host, port }) => `${clusterId} ${host}:${port}`);
    };
    await this.source.kafka.connect().catch((error: unknown) => {
      throw new StartError(
        `The source cannot be reached. ${problemOf(error)}\n--from has its address, and --from-config its TLS and login.`,
      );
    });
    await this.standby.supportingBrokers();
    const own = await identityOf(this.standby);
    if ((await identityOf(this.source)).some((broker) => own.includes(broker)))
      throw new StartError("--from and --bootstrap-server name the same cluster. --bootstrap-server is the standby.");
  }
}

/** Whether a cluster does not permit or support a request, so that a retry cannot help. */
export function isRefusal(error: unknown): boolean {
  return KafkaError.is(error) ? refusalCodes.test(error.code) : error instanceof StartError;
}

/** The message of an expected error, as a sentence. Throws any other error. */
export function problemOf(error: unknown): string {
  if (!isUserFacingError(error)) throw error;
  const { message } = error as Error;
  // The name of a partition keeps its case.
  const text = KafkaError.is(error) ? message.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()) : message;
  return text.endsWith(".") ? text : `${text}.`;
}

export function storeStates(
  { admin }: BackupClient,
  states: readonly (readonly [topic: string, StandbyTopicState])[],
): ReturnType<Admin["configs"]["alter"]> {
  return admin.configs.alter(
    states.map(([name, state]) => ({ type: "topic", name, set: { [standbyStateKey]: JSON.stringify(state) } })),
  );
}
