/**
 * Finds a partition that the transaction which has created it may also have truncated. It gets no new file then, and
 * PostgreSQL sends no TRUNCATE if it is published through its parent.
 */
import { isTableEmpty, queryRowIfReadable, quoteTableName } from "../catalog/table-catalog.ts";
import type { PgoutputChange } from "../pgoutput.ts";
import { truncatedNewPartitionWarning } from "../table-problems.ts";
import type { TruncateChecksOptions } from "./truncate-checks.ts";

/** Subtransactions have later ids than their transaction. Ids wrap around, so very old ones look later, too. */
const subtransactionDistanceMax = 1_000_000;

/** What one transaction has written to one table. */
interface Filling {
  readonly tableId: number;
  readonly transactionId: number;
  /** The partitions that it may have created, and how often it has announced each. */
  readonly announcements: Map<number, number>;
  /** Those since the first announcement. A change does not name its partition. */
  inserts: number;
}

export class NewPartitionChecks {
  readonly #options: TruncateChecksOptions;
  /** Of the current transaction, by the table's id. */
  readonly #current = new Map<number, Filling>();
  #locked: Filling[] = [];
  /** The warnings that are due if the stream shows that the writer of a first row is no subtransaction. */
  readonly #firstWriters = new Map<string, () => void>();

  constructor(options: TruncateChecksOptions) {
    this.#options = options;
  }

  get isDue(): boolean {
    return this.#current.size > 0;
  }

  noteAnnouncement(relationId: number, transactionId: number): void {
    const { relation, root } = this.#options.survey.surveyed(relationId) ?? {};
    if (root === undefined || !relation?.attachment) return;
    if ((Number(relation.attachment) - transactionId) >>> 0 >= subtransactionDistanceMax) return;
    const filling = this.#current.get(root.id) ?? {
      tableId: root.id,
      transactionId,
      announcements: new Map(),
      inserts: 0,
    };
    filling.announcements.set(relationId, (filling.announcements.get(relationId) ?? 0) + 1);
    this.#current.set(root.id, filling);
  }

  noteChange(tableId: number, { type }: PgoutputChange): void {
    const filling = this.#current.get(tableId);
    if (filling !== undefined && type === "insert") filling.inserts++;
  }

  noteBegin(transactionId: number): void {
    if (this.#firstWriters.size === 0) return;
    this.#firstWriters.get(String(transactionId))?.();
    this.#firstWriters.delete(String(transactionId));
  }

  async noteCommit(): Promise<void> {
    for (const filling of this.#current.values()) await this.#check(filling);
    this.#current.clear();
  }

  async retryLocked(): Promise<void> {
    for (const filling of this.#locked.splice(0)) await this.#check(filling);
  }

  /** A partition is announced before its first row. After a TRUNCATE it is empty, is announced again, or gets later rows. */
  async #check(filling: Filling): Promise<void> {
    const { database, survey, status } = this.#options;
    const { tableId, transactionId, announcements, inserts } = filling;
    const table = survey.readable.find(({ id }) => id === tableId);
    if (table === undefined) return;
    const report = (warning: string) => status.addDifference(warning, `${tableId}:partition`);
    const warnings: string[] = [];
    let found = 0;
    for (const partition of table.published?.hiddenPartitions.filter(({ id }) => announcements.has(id)) ?? []) {
      const name = quoteTableName(partition);
      const row = await queryRowIfReadable(
        database,
        `SELECT count(*), (SELECT xmin FROM ${name} WHERE ctid = '(0,1)') FROM ${name}
          WHERE xmin = $1::text::xid OR xmin = $2::text::xid`,
        [String(transactionId), String(partition.attachment)],
      );
      if (row === "locked") return void this.#locked.push(filling);
      const [own, firstWriter] = row ?? [];
      found += Number(own ?? 0);
      const warning = truncatedNewPartitionWarning(table, partition);
      const isTraceless = announcements.get(partition.id) === 1 && partition.isAnnouncedAfterTruncate;
      if (!isTraceless || (await isTableEmpty(database, partition.id))) warnings.push(warning);
      else if (own === "0" && firstWriter) this.#firstWriters.set(firstWriter, () => report(warning));
    }
    if (found < inserts) warnings.forEach(report);
  }
}
