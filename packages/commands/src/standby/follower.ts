/**
 * One round of copying, which `follow` repeats and `promote` runs last.
 *
 * Invariant: group offsets are read before the end offsets, and written only when all followed partitions have reached
 * these. So an application that continues in the standby finds the output of all input that it has committed.
 * The start offsets of queues and repartition topics follow the same rule, so a moved job is always in one of its topics.
 */
import { formatTopicPartition } from "@samsa/client/internals";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import { AccessCopier } from "./copying/copy-access.ts";
import { type GroupOffsets, readSourceGroups, writeGroups } from "./copying/copy-groups.ts";
import { deletePurgedRecords, RecordCopier } from "./copying/copy-records.ts";
import { copyTopicSettings, createCopies, type PairedTopics, pairTopics } from "./copying/copy-topics.ts";
import type { PartitionCopy } from "./copying/partition-copy.ts";
import type { Link } from "./link.ts";

export interface Round {
  readonly startedMs: number;
  /** The followed topics and their group offsets have everything that the source had at `startedMs`. */
  readonly isComplete: boolean;
  readonly topics: PairedTopics;
  readonly partitions: readonly PartitionCopy[];
  /** With their offsets in the followed topics. */
  readonly groups: readonly GroupOffsets[];
  /** The groups with members in the standby, whose offsets could not be written. */
  readonly activeGroups: readonly string[];
  readonly bytes: number;
  readonly recordsBehind: number;
  /** Why the round is not complete, apart from a backlog. */
  readonly problems: readonly string[];
}

export class Follower {
  readonly #link: Link;
  readonly #records: RecordCopier;
  readonly #access: AccessCopier;

  constructor(link: Link) {
    this.#link = link;
    this.#records = new RecordCopier(link);
    this.#access = new AccessCopier(link);
  }

  /** Rejects if a cluster cannot be reached. */
  async round(): Promise<Round> {
    const link = this.#link;
    const startedMs = link.nowMs();
    const problems: string[] = [];
    const sourceGroups = await readSourceGroups(link, problems);
    let paired = await pairTopics(link);
    if (
      paired.missing.length > 0 ||
      paired.followed.some(({ source, copy }) => source.partitions.length > copy.partitionCount)
    ) {
      problems.push(...(await createCopies(link, paired)));
      paired = await pairTopics(link);
    }
    if (paired.missing.length > 0)
      problems.push(`These topics have no copy yet: ${formatTruncatedList(paired.missing.map(({ name }) => name))}.`);
    if (paired.unavailable.length > 0)
      problems.push(`The source does not list these topics now: ${formatTruncatedList(paired.unavailable)}.`);
    if (paired.isCoordinatorOffline) problems.push("A partition of __consumer_offsets has no leader in the source.");
    const copied = await this.#records.copy(paired.followed);
    const stopped = new Map([...paired.stopped, ...copied.stopped]);
    const followed = paired.followed.filter(({ name }) => !stopped.has(name));
    const partitions = copied.partitions.filter(({ topic }) => !stopped.has(topic.name));
    const recordsBehind = partitions.reduce((sum, each) => sum + each.recordsBehind, 0);
    const hasAllRecords =
      recordsBehind === 0 && copied.problems.length === 0 && paired.missing.length + paired.unavailable.length === 0;
    if (hasAllRecords) await deletePurgedRecords(copied);
    const ends = new Map(
      partitions.map(({ topic, partition, end }) => [formatTopicPartition({ topic: topic.name, partition }), end]),
    );
    const groups = sourceGroups
      .map((group) => ({
        ...group,
        offsets: group.offsets.flatMap((each) => {
          const end = ends.get(formatTopicPartition(each));
          return end === undefined ? [] : [{ ...each, offset: Math.min(each.offset, end) }];
        }),
      }))
      .filter(({ offsets }) => offsets.length > 0);
    const written = await writeGroups(link, hasAllRecords ? groups : []);
    const all = [...problems, ...copied.problems, ...written.problems];
    return {
      startedMs,
      partitions,
      groups,
      recordsBehind,
      bytes: copied.bytes,
      activeGroups: written.active,
      isComplete: hasAllRecords && all.length === 0,
      topics: { ...paired, followed, stopped },
      problems: all,
    };
  }

  /** Copies what changes rarely. Resolves with the temporary failures. */
  async copySettings(): Promise<string[]> {
    const paired = await pairTopics(this.#link);
    // After the last promotion the standby's users and ACLs are its own.
    if (paired.followed.length === 0 && paired.hasPromoted) return [];
    await copyTopicSettings(this.#link, paired);
    return this.#access.copy(paired.target);
  }
}

export function takenNamesProblem({ taken }: PairedTopics): string[] {
  if (taken.length === 0) return [];
  return [
    `These topics are not copied, because the standby has other topics with their names: ${formatTruncatedList(taken)}. Delete those, and start the registry, Connect and SQL only after the promotion.`,
  ];
}
