/**
 * The expected results of a partition's transactions, in addition to the ledger of its records.
 *
 * A read_committed consumer is checked against it: below the last stable offset, all transactions were asked to end.
 * The consumer gets all records of committed ones and none of aborted ones.
 */
import { LedgerError } from "./ledger.ts";
import { describeRecordId, numberOf, producerOf, type RecordId } from "./records.ts";

interface Transaction {
  /** The number of its first record; the transaction ends where the next one starts. */
  readonly first: number;
  /** Undefined until its end is requested. */
  isCommit: boolean | undefined;
}

export class TransactionLedger {
  readonly name: string;
  /** The transactions of each producer, in order. */
  readonly #transactions = new Map<number, Transaction[]>();
  /** All records below this offset were read by a read_committed consumer. */
  stableTo = 0;

  constructor(name: string) {
    this.name = name;
  }

  /** The producer's records from this number on belong to another transaction. */
  begins(producer: number, first: number): void {
    const transactions = this.#transactions.get(producer) ?? [];
    transactions.push({ first, isCommit: undefined });
    this.#transactions.set(producer, transactions);
  }

  /** A marker for the producer's transaction is about to be sent. */
  ends(producer: number, isCommit: boolean): void {
    const transaction = this.#transactions.get(producer)?.at(-1);
    if (transaction !== undefined) transaction.isCommit = isCommit;
  }

  /** A record below the last stable offset, and whether the consumer gets it. */
  read(offset: number, id: RecordId, isShown: boolean): void {
    const transaction = this.#transactions.get(producerOf(id))?.findLast(({ first }) => first <= numberOf(id));
    const what = `${this.name}: offset ${offset}: ${describeRecordId(id)}`;
    if (transaction?.isCommit === undefined) throw new LedgerError(`${what} is stable, and its transaction is open`);
    if (transaction.isCommit !== isShown) {
      const outcome = transaction.isCommit ? "committed" : "aborted";
      throw new LedgerError(`${what} is ${isShown ? "shown" : "not shown"}, and its transaction was ${outcome}`);
    }
  }

  walkAgain(): void {
    this.stableTo = 0;
  }
}
