/**
 * The tables of which this server is the only writer. Rows, keys and serial numbers that it has read under a claim stay
 * valid while the claim is held, and the brokers refuse its records once another server has claimed the table.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline, TopicFence } from "@samsa/client/internals";
import { type Logger, messageOf } from "@samsa/env";
import type { DataSource } from "../sources/source.ts";
import { TransactionSupport } from "./transaction-support.ts";

/** `unfenced` if the server lacks a permission, or the cluster has no transactions. */
export type TableClaim = TopicFence | "unfenced";

/** Nothing was written, and the write can continue with the new owner of its tables. */
export class OwnerChanged extends Error {
  override readonly name = "OwnerChanged";
}

interface TableEntry {
  claim?: TableClaim | undefined;
  /** The definition for which the claim was last compared with the topic. */
  source?: DataSource;
  updating?: Promise<void> | undefined;
  usedMs: number;
  /** The recent claims in a row that another server took before anything was written. */
  unusedClaims: number;
}

const claimTimeoutMs = 60_000;
/** A server waits this long before it takes a table back, so that the other one gets its writes done. */
const turnMs = { min: 50, max: 250 };
/** The wait doubles with each unused claim. Otherwise two servers of a slow cluster would interrupt each other for ever. */
const doublingsMax = 4;
const contentionMsMax = 10_000;
/** Idle claims are forgotten beyond this number, which is reached if many tables were dropped. */
const entriesMax = 1000;
const idleMsMax = 3_600_000;

/** A stream has no keys, serial columns or locks. */
export const needsOwner = ({ kind }: DataSource): boolean => kind === "TABLE";

export function isPermanentRefusal(error: unknown): boolean {
  return KafkaError.is(error) && /AUTHORIZATION_FAILED$|^UNSUPPORTED|^INVALID_REQUEST$/.test(error.code);
}

export const isLost = (claim: TableClaim): boolean => claim !== "unfenced" && claim.isLost;

export class TableClaims {
  readonly #kafka: Kafka;
  readonly #idPrefix: string;
  readonly #logger: Logger;
  readonly #onClaim: (topic: string) => void;
  readonly #transactions: TransactionSupport;
  readonly #entries = new Map<string, TableEntry>();

  constructor(kafka: Kafka, idPrefix: string, logger: Logger, onClaim: (topic: string) => void) {
    this.#kafka = kafka;
    this.#idPrefix = idPrefix;
    this.#logger = logger;
    this.#onClaim = onClaim;
    this.#transactions = new TransactionSupport(kafka, `${idPrefix}table-`, logger);
  }

  /** Takes the table from its owner, unless this server has it as far as it knows. */
  async claim(source: DataSource, deadline: Deadline): Promise<TableClaim> {
    if (await this.#transactions.isMissing(deadline)) return "unfenced";
    const entry = this.#entryOf(source.topic);
    if (entry.claim !== undefined && entry.claim !== "unfenced") await entry.claim.renew(deadline);
    while (entry.claim === undefined || isLost(entry.claim) || entry.source !== source) {
      entry.updating ??= this.#update(entry, source).finally(() => {
        entry.updating = undefined;
      });
      await deadline.within(entry.updating, `The server did not become the writer of the topic ${source.topic}`);
    }
    return entry.claim;
  }

  #entryOf(topic: string): TableEntry {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    const entry = this.#entries.get(topic) ?? { usedMs: nowMs, unusedClaims: 0 };
    if (nowMs - entry.usedMs > contentionMsMax) entry.unusedClaims = 0;
    entry.usedMs = nowMs;
    if (!this.#entries.has(topic) && this.#entries.size >= entriesMax)
      for (const [name, { usedMs }] of this.#entries) if (nowMs - usedMs > idleMsMax) this.#entries.delete(name);
    this.#entries.set(topic, entry);
    return entry;
  }

  async #update(entry: TableEntry, source: DataSource): Promise<void> {
    const { clock, random } = this.#kafka.cluster.world;
    const deadline = new Deadline(clock, claimTimeoutMs);
    const { topic } = source;
    const awaitTurn = (lost?: TopicFence): Promise<void> => {
      entry.unusedClaims = lost?.hasWritten ? 0 : Math.min(doublingsMax, entry.unusedClaims + 1);
      return deadline.sleep((turnMs.min + random.integer(turnMs.max - turnMs.min)) * 2 ** entry.unusedClaims);
    };
    try {
      if (entry.claim instanceof TopicFence)
        await (entry.claim.isLost ? awaitTurn(entry.claim) : entry.claim.checkTopic(deadline));
      if (entry.claim === undefined || isLost(entry.claim)) {
        const transactionalId = `${this.#idPrefix}table-${topic}`;
        entry.claim = await TopicFence.acquire(this.#kafka, { topic, transactionalId }, deadline);
        if (entry.claim === undefined) await awaitTurn();
        else this.#onClaim(topic);
      }
    } catch (error) {
      if (!isPermanentRefusal(error)) throw error;
      this.#logger.warn(
        `Writes to the topic ${topic} are not fenced until this server restarts, so send them to one server: ${messageOf(error)}`,
      );
      entry.claim = "unfenced";
    }
    entry.source = source;
  }
}
