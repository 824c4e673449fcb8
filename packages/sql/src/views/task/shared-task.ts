/**
 * Runs several `ViewTask`s as the members of one task, with one store, changelog and transaction. Each has its own
 * inputs, phase and steps. It writes only while it prepares a commit, and takes part only in those that it requests. So
 * a member that waits costs the others nothing, and one that fails leaves between two commits.
 */

import { hash } from "node:crypto";
import { KafkaError } from "@samsa/client";
import { progressKeys } from "@samsa/client/internals";
import type { StoreContext, WholeTaskContext, WholeTaskProcessor } from "@samsa/streams/internals";
import type { PageStorage } from "../../storage/operator-store.ts";
import { memberPrefixBytes, openSection, sharedStoreName } from "./shared-store.ts";
import { StoredPositions } from "./stored-positions.ts";

export interface TaskMember {
  /** The key of its progress records. */
  readonly id: string;
  /** That of its statement. */
  readonly number: number;
  readonly topics: readonly string[];
  readonly open: (context: WholeTaskContext) => Promise<WholeTaskProcessor>;
  /** For other servers. It is written with each of its commits in which it has changed. */
  readonly describeWork: () => string;
  /** It must leave the `members`. It can join again as another object. */
  readonly failed: (error: unknown) => void;
}

export interface SharedTaskOptions {
  readonly members: ReadonlySet<TaskMember>;
  /** Whether nobody needs the state of this former member. */
  readonly isObsolete: (id: string, number: number) => boolean;
  /** Returns the progress records that must be written again before further ones, given those that this task wrote. */
  readonly repeatedRecords: (written: ReadonlyMap<string, string>) => Iterable<readonly [key: string, value: string]>;
}

interface Slot {
  readonly member: TaskMember;
  readonly inputs: WholeTaskContext["inputs"];
  readonly closing: AbortController;
  /** Undefined while it is being opened. */
  processor: WholeTaskProcessor | undefined;
  work?: string;
}

/** The id of a member follows. */
export const workKeyPrefix = "work ";
/** Its value lists the id and the number of each member with state. */
const directoryKey = "members";
/** It replaces the number. A member that returns then waits for the end, and starts without state. */
const partlyRemoved = -1;
/** Most are blocks of 8 KB. */
const removedRowsMax = 1000;

export class SharedTask implements WholeTaskProcessor {
  readonly #options: SharedTaskOptions;
  readonly #context: WholeTaskContext;
  readonly #store: PageStorage;
  readonly #positions: StoredPositions;
  readonly #directory: Map<string, number>;
  readonly #slots = new Map<TaskMember, Slot>();
  /** The last progress record of each member. */
  readonly #written = new Map<string, string>();
  #busy: Slot[] = [];
  /** Those that have requested the next commit. */
  readonly #due = new Set<Slot>();
  /** Set from the preparation of a commit to its end. */
  #committing: readonly Slot[] | undefined;
  #hasNewMembers = true;
  #obsoleteIds: string[] = [];

  constructor(options: SharedTaskOptions, context: WholeTaskContext) {
    this.#options = options;
    this.#context = context;
    this.#store = context.store<StoreContext>(sharedStoreName);
    this.#positions = new StoredPositions(openSection(this.#store, Buffer.alloc(memberPrefixBytes)));
    this.#directory = new Map((this.#positions.get(directoryKey) ?? []) as [string, number][]);
  }

  /** Called when the `members` or the results of `isObsolete` have changed. */
  follow(): void {
    this.#hasNewMembers = true;
    this.#context.wake();
  }

  get hasWork(): boolean {
    if (this.#committing !== undefined) return false;
    if (this.#hasNewMembers) this.#followMembers();
    this.#busy = [];
    for (const slot of this.#slots.values())
      try {
        slot.inputs.throwIfFailed();
        if (slot.processor?.hasWork) this.#busy.push(slot);
      } catch (error) {
        this.#fail(slot, error);
      }
    return this.#busy.length > 0 || this.#obsoleteIds.length > 0;
  }

  process(): boolean {
    if (this.#obsoleteIds.length > 0) this.#context.requestCommit();
    this.#busy = this.#busy.filter((slot) => {
      try {
        return slot.processor?.process();
      } catch (error) {
        return this.#fail(slot, error);
      }
    });
    return this.#busy.length > 0;
  }

  async prepareCommit(): Promise<void> {
    const due = [...this.#due];
    this.#committing = due;
    this.#due.clear();
    const timestamp = Math.floor(this.#context.kafka.cluster.world.clock.nowMs());
    this.#updateDirectory(due, timestamp);
    const repeated = due.length === 0 ? [] : this.#options.repeatedRecords(this.#written);
    const announcing = Array.from(repeated, ([key, value]) => this.#context.announce(key, value, true));
    // Side by side, so that their progress records share a request.
    const outcomes = await Promise.allSettled([...due.map((slot) => this.#prepare(slot)), ...announcing]);
    const index = outcomes.findIndex(({ status }) => status === "rejected");
    if (index < 0) return;
    const { reason } = outcomes[index] as PromiseRejectedResult;
    // The task starts again. Without this, a member with damaged state would fail each of its commits.
    if (!KafkaError.is(reason)) due[index]?.member.failed(reason);
    throw reason;
  }

  committed(): void {
    for (const { processor } of this.#committing ?? []) processor?.committed();
    this.#committing = undefined;
  }

  close(): void {
    for (const slot of this.#slots.values()) this.#close(slot);
  }

  async #prepare(slot: Slot): Promise<void> {
    await slot.processor?.prepareCommit();
    const [before, work] = [slot.work, slot.member.describeWork()];
    slot.work = work;
    if (work !== before) await this.#context.announce(workKeyPrefix + slot.member.id, work, true);
  }

  #followMembers(): void {
    const { members, isObsolete } = this.#options;
    this.#hasNewMembers = false;
    for (const slot of this.#slots.values()) if (!members.has(slot.member)) this.#close(slot);
    for (const member of members)
      if (!this.#slots.has(member) && this.#directory.get(member.id) !== partlyRemoved) void this.#open(member);
    const open = new Set(Array.from(members, ({ id }) => id));
    this.#obsoleteIds = [...this.#directory].flatMap(([id, number]) =>
      number === partlyRemoved || (!open.has(id) && isObsolete(id, number)) ? id : [],
    );
  }

  async #open(member: TaskMember): Promise<void> {
    const context = this.#context;
    const inputs = context.createInputs(member.topics);
    const slot: Slot = { member, inputs, closing: new AbortController(), processor: undefined };
    const signal = AbortSignal.any([context.signal, slot.closing.signal]);
    const store = this.#sectionOf(member.id);
    this.#slots.set(member, slot);
    try {
      slot.processor = await member.open({
        ...context,
        inputs,
        signal,
        store: <Store>() => store as Store,
        requestCommit: () => {
          this.#due.add(slot);
          context.requestCommit();
        },
        announce: async (key, value) => {
          if (key !== progressKeys.step) return undefined;
          this.#written.set(member.id, value);
          return context.announce(member.id, value, true);
        },
      });
      if (signal.aborted) slot.processor.close();
      else context.wake();
    } catch (error) {
      if (!signal.aborted) this.#fail(slot, error);
    }
  }

  #fail(slot: Slot, error: unknown): void {
    this.#close(slot);
    slot.member.failed(error);
  }

  #close(slot: Slot): void {
    this.#slots.delete(slot.member);
    this.#due.delete(slot);
    slot.closing.abort();
    slot.processor?.close();
    slot.inputs.close();
  }

  #sectionOf(id: string): PageStorage {
    return openSection(this.#store, hash("sha256", id, "buffer").subarray(0, memberPrefixBytes));
  }

  /** It also removes a part of the obsolete state. */
  #updateDirectory(due: readonly Slot[], timestamp: number): void {
    const directory = this.#directory;
    const added = due.filter(({ member }) => !directory.has(member.id));
    for (const { member } of added) directory.set(member.id, member.number);
    const [id] = this.#obsoleteIds;
    if (id !== undefined) {
      directory.set(id, partlyRemoved);
      if (removeSomeRows(this.#sectionOf(id), timestamp)) for (const ids of [directory, this.#written]) ids.delete(id);
      this.#hasNewMembers = true;
    }
    if (id !== undefined || added.length > 0) this.#positions.set(directoryKey, [...directory], timestamp);
  }
}

/** Returns true if none is left. */
function removeSomeRows({ rows, writeChange }: PageStorage, timestamp: number): boolean {
  const found = rows.between(Buffer.of(0), Buffer.of(0xff), removedRowsMax);
  for (const [key] of found) {
    writeChange(key, null, timestamp);
    rows.set(key, null);
  }
  return found.length < removedRowsMax;
}
