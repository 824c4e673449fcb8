/**
 * Tells each server which stored tables the others write, so that it reads all other tables without a request.
 *
 * A server with a *read lease* relies on the notices that it has replayed. So a writer acknowledges its commit only
 * when the table has a *write notice*, and all older leases have been given up or have expired:
 *
 *     status topic   lease of B      notice of A for orders      B deletes its lease      next lease of B
 *     server A                       commits, and waits ·········· acknowledges
 *     server B       reads without requests                      asks for the end of orders before each read
 *
 * A notice stays until a reader finds its table idle. A writer looks at the topic's end after each commit, so any
 * server may delete any notice at any time.
 */

import assert from "node:assert";
import type { Deadline } from "@samsa/client/internals";
import type { Clock, World } from "@samsa/env";
import { sqlStatusNames } from "@samsa/health/problems";
import { isPlainObject } from "@samsa/values";
import { leaseMs } from "../../../common/lease.ts";
import type { StatusEntry, StatusTopic } from "../../../engine/status/status-topic.ts";

/** Each record of a table's notice becomes a new object, so identity tells whether the notice has changed. */
export interface WriteNotice {
  /** `others` can include this server. `hidden`: a commit was behind an open transaction when it was acknowledged. */
  readonly writers: "this server" | "another server" | "others" | "hidden" | "deleted";
  /** Both describe the last record that was no deletion. `position` counts replayed entries. The time is monotonic. */
  readonly position: number;
  readonly replayedMs: number;
}

/** The server may lack the permission to write. */
const leaseRetryMs = 10_000;
const topicPrefix = "topic ";

export class WriteNotices {
  readonly #status: StatusTopic;
  readonly #clock: Clock;
  readonly #server: string;
  /** By topic. */
  readonly #notices = new Map<string, WriteNotice>();
  /** The positions of the leases, by their ids. No id is used twice. */
  readonly #leases = new Map<string, number>();
  #ownLease: string | undefined;
  #leaseCount = 0;
  #leaseRetryMs = Number.NEGATIVE_INFINITY;
  #position = 0;
  #change: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(status: StatusTopic, { clock, random }: World) {
    this.#status = status;
    this.#clock = clock;
    this.#server = random.bytes(8).toString("hex");
    status.follower = { replay: (entry) => this.#replay(entry), clear: () => this.#clear() };
  }

  /** Undefined unless a server has written the table. */
  of(topic: string): WriteNotice | undefined {
    return this.#notices.get(topic);
  }

  get hasLease(): boolean {
    return this.#ownLease !== undefined && this.#leases.has(this.#ownLease);
  }

  requestLease(): void {
    if (this.#ownLease !== undefined || this.#clock.monotonicMs() < this.#leaseRetryMs) return;
    const id = `${this.#server}-${this.#leaseCount++}`;
    this.#ownLease = id;
    this.#status.append(id, sqlStatusNames.readLease, true).catch(() => {
      if (this.#ownLease === id) this.#ownLease = undefined;
      this.#leaseRetryMs = this.#clock.monotonicMs() + leaseRetryMs;
    });
  }

  /** Never rejects, because a lease also expires. */
  async giveUpLease(): Promise<void> {
    const id = this.#ownLease;
    this.#ownLease = undefined;
    if (id !== undefined) await this.#deleteLease(id);
  }

  /**
   * Resolves when every server that reads the table asks for its end first. The caller has replayed the status topic to
   * an end from after its commit.
   */
  async publish(topic: string, isHidden: boolean, deadline: Deadline): Promise<void> {
    const writers = this.of(topic)?.writers ?? "deleted";
    if (isHidden ? writers !== "hidden" : writers === "deleted" || writers === "another server") {
      const value = isHidden ? { isHidden } : writers === "deleted" ? { server: this.#server } : {};
      const appending = this.#status.append(topicPrefix + topic, sqlStatusNames.writeNotice, value);
      await deadline.within(appending, `${this.#status.name} was not written`);
    }
    const { position, replayedMs } = this.of(topic) ?? assert.fail("a notice that was appended is replayed");
    const older = (): string[] =>
      [...this.#leases].flatMap(([id, own]) => (own < position && !id.startsWith(this.#server) ? id : []));
    for (let leftMs: number; older().length > 0; await deadline.wait(this.#change.promise, Math.ceil(leftMs))) {
      leftMs = replayedMs + leaseMs - this.#clock.monotonicMs();
      if (leftMs <= 0) break;
      deadline.throwIfEnded("waiting for the other servers");
    }
    // Each holder has replayed the notice by now, or must do that before its next read.
    for (const id of older()) {
      this.#leases.delete(id);
      void this.#deleteLease(id);
    }
  }

  /** Never rejects, because a notice only costs requests. */
  async withdraw(topic: string): Promise<void> {
    await this.#status.append(topicPrefix + topic, sqlStatusNames.writeNotice, undefined).catch(() => {});
  }

  /** Deletes the notices of dropped tables. The catalogue here can lack a table that was just created. */
  forgetOthers(topics: ReadonlySet<string>, ageMsMin: number): void {
    for (const [topic, { writers, replayedMs }] of this.#notices) {
      if (topics.has(topic) || this.#clock.monotonicMs() - replayedMs < ageMsMin) continue;
      this.#notices.delete(topic);
      if (writers !== "deleted") void this.withdraw(topic);
    }
  }

  async #deleteLease(id: string): Promise<void> {
    await this.#status.append(id, sqlStatusNames.readLease, undefined).catch(() => {});
  }

  #replay({ owner, name, value }: StatusEntry): void {
    this.#position++;
    if (name === sqlStatusNames.readLease) this.#replayLease(owner, value !== undefined);
    else if (name === sqlStatusNames.writeNotice) this.#replayNotice(owner.slice(topicPrefix.length), value);
  }

  #replayLease(id: string, exists: boolean): void {
    if (exists) this.#leases.set(id, this.#position);
    else this.#leases.delete(id);
    if (id === this.#ownLease && !exists) this.#ownLease = undefined;
    // The request for this lease has failed, although its record was stored.
    else if (exists && id !== this.#ownLease && id.startsWith(this.#server)) void this.#deleteLease(id);
    this.#wakeWriters();
  }

  #replayNotice(topic: string, value: unknown): void {
    const now = { position: this.#position, replayedMs: this.#clock.monotonicMs() };
    if (!isPlainObject(value)) {
      this.#notices.set(topic, { ...now, ...this.of(topic), writers: "deleted" });
      return;
    }
    const named = value.server === this.#server ? "this server" : "another server";
    const writers = value.isHidden === true ? "hidden" : value.server === undefined ? "others" : named;
    this.#notices.set(topic, { ...now, writers });
    if (writers !== "this server" && this.hasLease) void this.giveUpLease();
  }

  /** The topic has lost records, so writers publish their notices again. */
  #clear(): void {
    for (const [topic, notice] of this.#notices) this.#notices.set(topic, { ...notice, writers: "deleted" });
    this.#leases.clear();
    this.#ownLease = undefined;
    this.#wakeWriters();
  }

  #wakeWriters(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
