/**
 * What running backups hold back on this broker. Retention, compaction and DeleteRecords leave the topics alone that a
 * backup has yet to copy, and no transaction commits while a backup takes its snapshot of offsets.
 *
 * Invariant: each hold and each pause ends by itself unless it is renewed, so a killed backup blocks nothing for long.
 */
import type { Clock, Timer } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import type { HostedPartitions } from "../partitions/partitions.ts";

const holdMs = 60_000;
const pauseMs = 5000;
const backupsMax = 8;
const retentionHolder = "backup";

interface Hold {
  /** Null stands for all topics. */
  readonly topics: ReadonlySet<string> | null;
  readonly expiry: Timer;
}

export class BackupRetentionHolds {
  readonly #clock: Clock;
  readonly #partitions: HostedPartitions;
  readonly #holds = new Map<string, Hold>();
  readonly #pauses = new Map<string, Timer>();
  /** At most one for each connection, whose requests are processed one at a time. */
  readonly #pausedCommits: (() => void)[] = [];
  #runningCommits = 0;
  #topics: MetadataImage["topics"] | undefined;

  constructor(clock: Clock, partitions: HostedPartitions) {
    this.#clock = clock;
    this.#partitions = partitions;
  }

  /** Whether a commit that began before the pause is not decided yet. */
  get hasRunningCommits(): boolean {
    return this.#runningCommits > 0;
  }

  stateOf(backupId: string): { readonly isHeld: boolean; readonly isPaused: boolean } {
    return { isHeld: this.#holds.has(backupId), isPaused: this.#pauses.has(backupId) };
  }

  isHeld(topic: string): boolean {
    return [...this.#holds.values()].some(({ topics }) => topics?.has(topic) ?? true);
  }

  /** Replaces the backup's hold; an empty list ends it. Returns false if too many backups are running. */
  hold(backupId: string, topics: readonly string[] | null): boolean {
    this.#holds.get(backupId)?.expiry.cancel();
    this.#holds.delete(backupId);
    if (topics?.length !== 0) {
      if (this.#holds.size >= backupsMax) return false;
      const expiry = this.#clock.setTimer(holdMs, () => this.hold(backupId, []));
      this.#holds.set(backupId, { topics: topics && new Set(topics), expiry });
    }
    this.#holdLogs();
    return true;
  }

  /** Called for each image that has become visible, because a replica that has moved here needs the hold, too. */
  update({ topics }: MetadataImage): void {
    if (topics !== this.#topics && this.#holds.size > 0) this.#holdLogs();
    this.#topics = topics;
  }

  #holdLogs(): void {
    for (const { topic, log } of this.#partitions.all())
      log.holdRetention(retentionHolder, this.isHeld(topic) ? 0 : undefined);
  }

  pauseCommits(backupId: string): void {
    this.#pauses.get(backupId)?.cancel();
    this.#pauses.set(
      backupId,
      this.#clock.setTimer(pauseMs, () => this.resumeCommits(backupId)),
    );
  }

  resumeCommits(backupId: string): void {
    this.#pauses.get(backupId)?.cancel();
    this.#pauses.delete(backupId);
    if (this.#pauses.size === 0) for (const resume of this.#pausedCommits.splice(0)) resume();
  }

  /** Runs `commit` as soon as no backup pauses commits. */
  async commitUnlessPaused<Result>(commit: () => Promise<Result>): Promise<Result> {
    while (this.#pauses.size > 0) await new Promise<void>((resume) => this.#pausedCommits.push(resume));
    this.#runningCommits++;
    try {
      return await commit();
    } finally {
      this.#runningCommits--;
    }
  }

  close(): void {
    for (const { expiry } of this.#holds.values()) expiry.cancel();
    for (const backupId of [...this.#pauses.keys()]) this.resumeCommits(backupId);
  }
}
