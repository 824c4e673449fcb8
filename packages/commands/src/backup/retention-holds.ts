/** Keeps the brokers from deleting and compacting what a backup has yet to copy, and pauses commits for its snapshot. */
import { sleep } from "@samsa/env";
import { holdForBackupRequest } from "@samsa/protocol/messages/hold-for-backup-request";
import { type HoldForBackupResponse, holdForBackupResponse } from "@samsa/protocol/messages/hold-for-backup-response";
import { StartError } from "../calling/start-error.ts";
import type { BackupClient, ExportedClusterMetadata } from "./backup-client.ts";

const api = { request: holdForBackupRequest, response: holdForBackupResponse };
/** Brokers end a hold after a minute. */
const renewalMs = 10_000;

export class BackupRetentionHolds {
  /** The topics that are not copied yet; null for all. */
  pendingTopics: Set<string> | null = null;
  readonly #client: BackupClient;
  readonly #backupId: string;
  /** The brokers that have held the topics since the last snapshot, without an interruption. */
  #holding = new Set<number>();
  #freshestBroker = -1;
  readonly #released = new AbortController();

  constructor(client: BackupClient, backupId: string) {
    this.#client = client;
    this.#backupId = backupId;
  }

  /** Runs `read` while no transaction commits. Resolves to undefined if the pause has not lasted on all brokers. */
  async whileCommitsPause<Result>(read: () => Promise<Result>): Promise<Result | undefined> {
    const brokers = await this.#client.brokers();
    await this.#send(brokers, true);
    this.#holding = new Set(brokers);
    // A coordinator with an unfinished commit may have moved to a broker that had already responded.
    const responses = await this.#send(brokers, true);
    const result = await read();
    responses.push(...(await this.#send(brokers, false)));
    const hasNewBroker = (await this.#client.brokers()).some((broker) => !brokers.includes(broker));
    return hasNewBroker || responses.some(({ wasPaused }) => !wasPaused) ? undefined : result;
  }

  /** The metadata of the broker that had the newest at the last request. */
  exportMetadata(): Promise<ExportedClusterMetadata> {
    return this.#client.exportMetadata(this.#freshestBroker);
  }

  /** Also starts the holds. */
  async renew(): Promise<void> {
    await this.#send(await this.#client.brokers(), false);
  }

  /** A silent broker delays nothing, and an unreachable one is ignored. `confirm` finds the holds that were lost. */
  renewInBackground(): void {
    this.renew().catch(() => {});
  }

  /** Resolves after `release`. */
  async keepRenewing(): Promise<void> {
    const { signal } = this.#released;
    for (;;) {
      await sleep(this.#client.cluster.world.clock, renewalMs, { signal });
      if (signal.aborted) return;
      this.renewInBackground();
    }
  }

  /** Rejects if one of the brokers may have compacted a topic since the snapshot. */
  async confirm(brokers: ReadonlySet<number>): Promise<void> {
    await this.#send([...brokers], false);
    for (const broker of brokers)
      if (!this.#holding.has(broker))
        throw new StartError(
          `Broker ${broker} has restarted or was unreachable, and may have compacted records that the backup needs. Repeat the backup.`,
        );
  }

  /** Never rejects, because holds also end by themselves. */
  async release(): Promise<void> {
    this.#released.abort();
    this.pendingTopics = new Set();
    const { cluster } = this.#client;
    const message = () => ({ backupId: this.#backupId, topics: [] });
    await Promise.allSettled(
      Array.from(cluster.metadata.brokers.keys(), (broker) =>
        cluster.send({ broker }, api, message, { deadline: this.#client.deadline() }),
      ),
    );
  }

  async #send(brokers: readonly number[], pauseCommits: boolean): Promise<HoldForBackupResponse[]> {
    const message = { backupId: this.#backupId, topics: this.pendingTopics && [...this.pendingTopics], pauseCommits };
    const responses = await Promise.all(
      brokers.map(async (broker) => {
        const response = await this.#client.send(`preparing broker ${broker} for the backup`, broker, api, message);
        if (!response.wasHeld) this.#holding.delete(broker);
        return { ...response, broker };
      }),
    );
    const [freshest] = responses.toSorted((a, b) => Number(b.metadataOffset) - Number(a.metadataOffset));
    this.#freshestBroker = freshest?.broker ?? this.#freshestBroker;
    return responses;
  }
}
