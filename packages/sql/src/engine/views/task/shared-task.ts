/**
 * Runs stored tables, and the views over them, as the *members* of one task with one store, changelog and transaction.
 * Each member is a `ViewTask` with its own inputs, phase and steps. A busy table also ends steps in memory between the
 * commits, which are its checkpoints.
 *
 * A commit has three stages:
 *
 * 1. The tables compute first, so that their views can take the same step.
 * 2. Each view computes one *slice* of its work, until the commit's time budget is spent.
 * 3. All members write their progress records side by side, so that they share the requests.
 *
 * Invariant: a view writes only while it prepares a commit that it has requested. So a waiting member costs the others
 * nothing, and a failed member can leave between two commits. A busy table leaves after its next checkpoint.
 */

import { hash } from "node:crypto";
import { KafkaError } from "@samsa/client";
import { Deadline, progressKeys } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import type { StoreContext, WholeTaskContext, WholeTaskProcessor } from "@samsa/streams/internals";
import type { PageStorage } from "../../../storage/stores/operator-store.ts";
import type { SharedTables } from "../table/table-reader.ts";
import { Checkpoints } from "./checkpoints.ts";
import { memberPrefixBytes, openSection, sharedStoreName } from "./shared-store.ts";
import { StoredPositions } from "./stored-positions.ts";
import { UndoableWrites } from "./undoable-writes.ts";
import { ViewTask } from "./view-task.ts";

export interface TaskMember {
  /** The key of the member's progress records. */
  readonly id: string;
  /** The number of the member's statement. */
  readonly number: number;
  readonly topics: readonly string[];
  /** Set for a view: the topics of its rows and of its progress. */
  readonly outputs?: { readonly rows: string; readonly progress: string } | undefined;
  readonly open: (context: WholeTaskContext, tables: SharedTables) => Promise<WholeTaskProcessor>;
  /** Describes long work for other servers. The text is written with each commit in which it has changed. */
  readonly describeWork: () => string;
  /** Whether the member is paused, or waits for a repair. */
  readonly isStopped: () => boolean;
  /** The callee must remove the member from `members`. The member can join again as a new object. */
  readonly failed: (error: unknown) => void;
}

export interface SharedTaskOptions {
  readonly members: ReadonlySet<TaskMember>;
  /** Whether nobody needs the state of this former member. */
  readonly isObsolete: (id: string, number: number) => boolean;
  /** Returns the progress records that are due to be repeated. `written` has this task's last record of each member. */
  readonly repeatedRecords: (written: ReadonlyMap<string, string>) => Iterable<readonly [key: string, value: string]>;
  /** Appends a progress record outside the transaction, and returns its offset. */
  readonly appendProgress: (key: string, value: string) => Promise<number>;
}

interface Slot {
  readonly member: TaskMember;
  readonly inputs: WholeTaskContext["inputs"];
  readonly closing: AbortController;
  /** Undefined while the member is being opened. */
  processor: WholeTaskProcessor | undefined;
  /** The same object as `processor`, if the member is a stored table. */
  table?: ViewTask | undefined;
  /** Set for a view. */
  readonly writes: UndoableWrites | undefined;
  /** Set while the member computes its part of a commit. */
  computed?: (() => void) | undefined;
  /** How many commits the current step has taken so far, and the number of the member's last commit. */
  slices: number;
  lastCommit: number;
  work?: string;
}

interface Preparation {
  /** Rejects if the member fails before it has computed its part. */
  readonly computed: Promise<void>;
  readonly ended: Promise<void>;
}

/** Begins the key of a record that describes a member's long work. The member's id follows. */
export const workKeyPrefix = "work ";
/** Begins the key of a record which says that a member will write no more, so that its topics can be deleted. */
export const leftKeyPrefix = "left ";
/** The store's entry with the id and the number of each member that has state. */
const directoryKey = "members";
/** Replaces a member's number while its state is deleted. If the member returns, it waits and then starts empty. */
const partlyRemoved = -1;
/** The most rows of obsolete state that one commit deletes. Most rows are blocks of 8 KB. */
const removedRowsMax = 1000;

/** No further view begins in a commit after `ms`, or once `unfinished` views have work left. */
const viewBudget = { ms: 400, unfinished: 12 };

const outputCheckMs = 300;

/** After this error, the task can start again at once. */
export class MemberLeftError extends Error {}

export class SharedTask implements WholeTaskProcessor {
  readonly #options: SharedTaskOptions;
  readonly #context: WholeTaskContext;
  readonly #store: PageStorage;
  readonly #positions: StoredPositions;
  readonly #directory: Map<string, number>;
  /** By the id of their member. */
  readonly #slots = new Map<string, Slot>();
  /** The last progress record of each member. */
  readonly #written = new Map<string, string>();
  /** The keys of the records that this task has written about members that have left. */
  readonly #announced = new Set<string>();
  readonly #checkpoints: Checkpoints;
  #busy: Slot[] = [];
  /** The members that have requested the next commit. */
  readonly #due = new Set<Slot>();
  /** The tables that end a step in memory instead. */
  readonly #stepping = new Set<Slot>();
  /** The tables that only wait for their last checkpoint. */
  readonly #leaving = new Set<Slot>();
  /** Set from the preparation of a commit to its end. */
  #committing: readonly Slot[] | undefined;
  #commitCount = 0;
  /** Resolves when all members have computed their parts of the commit. */
  #allComputed = Promise.resolve();
  #hasNewMembers = true;
  #obsoleteIds: string[] = [];

  constructor(options: SharedTaskOptions, context: WholeTaskContext) {
    this.#options = options;
    this.#context = context;
    this.#store = context.store<StoreContext>(sharedStoreName);
    this.#positions = new StoredPositions(openSection(this.#store, Buffer.alloc(memberPrefixBytes)));
    this.#directory = new Map((this.#positions.get(directoryKey) ?? []) as [string, number][]);
    this.#checkpoints = new Checkpoints(context, () => this.#reservedTables);
  }

  /** Called when the `members` or the results of `isObsolete` have changed. */
  follow(): void {
    this.#hasNewMembers = true;
    this.#context.wake();
  }

  /** Whether the group had no other server a moment ago. This is known only while a table is busy. */
  get isAlone(): boolean {
    return this.#checkpoints.audience === "this server";
  }

  get hasWork(): boolean {
    if (this.#committing !== undefined) return false;
    if (this.#hasNewMembers) this.#followMembers();
    this.#busy = [];
    for (const slot of this.#slots.values())
      try {
        if (this.#leaving.has(slot)) continue;
        slot.inputs.throwIfFailed();
        if (slot.processor?.hasWork) this.#busy.push(slot);
      } catch (error) {
        this.#fail(slot, error);
      }
    return this.#busy.length > 0 || this.#needsCommit;
  }

  process(): boolean {
    if (this.#needsCommit) this.#context.requestCommit();
    this.#busy = this.#busy.filter((slot) => {
      try {
        return slot.processor?.process();
      } catch (error) {
        return this.#fail(slot, error);
      }
    });
    return this.#busy.length > 0;
  }

  get defersCommit(): boolean {
    return this.#checkpoints.isWatching;
  }

  get hasUnfinishedSlice(): boolean {
    return this.#stepping.size > 0;
  }

  /** The tables compute side by side, so that their records share a request. */
  async finishSlice(): Promise<void> {
    const slots = [...this.#stepping];
    this.#stepping.clear();
    throwFirstFailure(await Promise.allSettled(slots.map((slot) => this.#stepInMemory(slot))), slots);
  }

  prepareRevocation(): boolean {
    this.#checkpoints.audience = "leaving";
    return this.#reservedTables.length > 0;
  }

  async prepareCommit(): Promise<void> {
    const due = [...this.#slots.values()].filter((slot) => slot.table && this.#takesPart(slot, slot.table));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#committing = due;
    this.#allComputed = promise;
    const timestamp = Math.floor(this.#context.kafka.cluster.world.clock.nowMs());
    const left = this.#obsoleteIds
      .map((id) => [leftKeyPrefix + id, ""] as const)
      .filter(([key]) => !this.#announced.has(key));
    const preparations = due.map((slot) => this.#prepare(slot));
    try {
      const tables = await Promise.allSettled(preparations.map(({ computed }) => computed));
      if (tables.every(({ status }) => status === "fulfilled")) {
        for (const [slot, preparation] of await this.#computeViews(timestamp)) {
          due.push(slot);
          preparations.push(preparation);
        }
        for (const { table } of this.#slots.values()) table?.circuit.history?.save(timestamp, this.#isRunning);
      }
      this.#updateDirectory(due, timestamp);
    } finally {
      this.#due.clear();
      resolve();
    }
    const repeated = due.length === 0 ? [] : this.#options.repeatedRecords(this.#written);
    const announcing = [...repeated, ...left].map(([key, value]) => this.#context.announce(key, value, true));
    for (const [key] of left) this.#announced.add(key);
    const writing = Promise.allSettled([...preparations.map(({ ended }) => ended), ...announcing]);
    if (due.some(({ writes }) => writes)) await this.#watchOutputs(due, writing);
    throwFirstFailure(await writing, due);
    this.#checkpoints.prepared();
  }

  committed(): void {
    for (const { processor } of this.#committing ?? []) processor?.committed();
    this.#committing = undefined;
    this.#checkpoints.committed();
    this.#hasNewMembers ||= this.#leaving.size > 0;
    for (const slot of this.#leaving) this.#close(slot);
  }

  close(): void {
    for (const slot of this.#slots.values()) this.#close(slot);
  }

  get #needsCommit(): boolean {
    return this.#obsoleteIds.length + this.#leaving.size > 0 || this.#checkpoints.isDue;
  }

  get #reservedTables(): ViewTask[] {
    return [...this.#slots.values()].flatMap(({ table }) => (table?.hasReservation ? table : []));
  }

  async #stepInMemory(slot: Slot): Promise<void> {
    const { member, table } = slot;
    const append = (record: string): Promise<number> => {
      this.#written.set(member.id, record);
      return this.#options.appendProgress(member.id, record);
    };
    if (table === undefined || !(await table.stepInMemory())) this.#due.add(slot);
    else if (await this.#checkpoints.publish(table, append)) return;
    this.#context.requestCommit();
  }

  /** Only a table's own commit begins a reservation. */
  #takesPart(slot: Slot, table: ViewTask): boolean {
    const isDue = this.#due.has(slot);
    if (!isDue && !table.hasReservation) return false;
    return table.renewReservation(this.#leaving.has(slot) ? "leaving" : this.#checkpoints.audience) || isDue;
  }

  /** The view that has waited longest comes first, so that no view starves. Views with short steps follow. */
  async #computeViews(timestamp: number): Promise<Map<Slot, Preparation>> {
    const { clock } = this.#context.kafka.cluster.world;
    const views = [...this.#slots.values()].filter((slot) => slot.writes && this.#isDue(slot));
    const [longest, ...others] = views.sort((one, other) => one.lastCommit - other.lastCommit);
    const prepared = new Map<Slot, Preparation>();
    const endMs = clock.monotonicMs() + viewBudget.ms;
    let unfinished = 0;
    this.#commitCount++;
    for (const slot of longest ? [longest, ...others.sort((one, other) => one.slices - other.slices)] : []) {
      if (unfinished >= viewBudget.unfinished || clock.monotonicMs() > endMs) break;
      slot.slices++;
      slot.lastCommit = this.#commitCount;
      const preparation = this.#prepare(slot);
      try {
        await preparation.computed;
        slot.writes?.apply();
        prepared.set(slot, preparation);
        if (slot.slices > 0) unfinished++;
      } catch (error) {
        slot.writes?.undo(timestamp);
        this.#fail(slot, error);
      }
    }
    return prepared;
  }

  /** Aborts the transaction and fails a view whose topic was deleted. The producer would wait until its timeout. */
  async #watchOutputs(slots: readonly Slot[], writing: Promise<unknown>): Promise<void> {
    const { kafka } = this.#context;
    // Nearly all writes end in this time, and then need no signal, whose abort creates an error with a stack.
    const usual = new Deadline(kafka.cluster.world.clock, outputCheckMs);
    await usual.wait(writing);
    if (!usual.isOver) return;
    const written = new AbortController();
    const { signal } = written;
    const topicsOf = ({ member }: Slot): string[] => Object.values(member.outputs ?? {});
    void writing.then(() => written.abort());
    for (; !signal.aborted; await sleep(kafka.cluster.world.clock, outputCheckMs, { signal })) {
      const described = await kafka
        .admin()
        .topics.describe(slots.flatMap(topicsOf), { signal })
        .catch(() => []);
      const lost = described.find(({ error }) => error?.code === "UNKNOWN_TOPIC_OR_PARTITION");
      if (lost === undefined) continue;
      for (const slot of slots) if (topicsOf(slot).includes(lost.name)) slot.member.failed(lost.error);
      throw new MemberLeftError(`The transaction is aborted, because the topic ${lost.name} was deleted.`);
    }
  }

  readonly #isRunning = (id: string): boolean => this.#slots.get(id)?.member.isStopped() === false;

  /** A view can have got work from the tables of this commit. */
  #isDue(slot: Slot): boolean {
    try {
      this.#due.delete(slot);
      if (slot.processor?.hasWork) slot.processor.process();
    } catch (error) {
      this.#fail(slot, error);
    }
    return this.#due.has(slot);
  }

  #prepare(slot: Slot): Preparation {
    const { promise, resolve } = Promise.withResolvers<void>();
    slot.computed = resolve;
    const ended = this.#prepareAndDescribe(slot);
    return { computed: Promise.race([promise, ended]), ended };
  }

  /** A member needs the brokers only after its last write. */
  #afterComputing(slot: Slot, endsStep: boolean): Promise<void> {
    if (endsStep) slot.slices = 0;
    slot.computed?.();
    return this.#allComputed;
  }

  async #prepareAndDescribe(slot: Slot): Promise<void> {
    await (this.#due.has(slot) ? slot.processor?.prepareCommit() : slot.table?.prepareCheckpoint());
    await this.#afterComputing(slot, false);
    const [before, work] = [slot.work, slot.member.describeWork()];
    slot.work = work;
    // The announcement also waits for the records that an unfinished view has sent.
    if (work !== before || slot.slices > 0) await this.#context.announce(workKeyPrefix + slot.member.id, work, true);
  }

  #followMembers(): void {
    const { members, isObsolete } = this.#options;
    this.#hasNewMembers = false;
    for (const slot of this.#slots.values()) if (!members.has(slot.member)) this.#remove(slot);
    for (const member of members)
      if (!this.#slots.has(member.id) && this.#directory.get(member.id) !== partlyRemoved) void this.#open(member);
    const open = new Set([...Array.from(members, ({ id }) => id), ...this.#slots.keys()]);
    this.#obsoleteIds = [...this.#directory].flatMap(([id, number]) =>
      number === partlyRemoved || (!open.has(id) && isObsolete(id, number)) ? id : [],
    );
  }

  async #open(member: TaskMember): Promise<void> {
    const context = this.#context;
    const inputs = context.createInputs(member.topics);
    const section = this.#sectionOf(member.id);
    const writes = member.outputs === undefined ? undefined : new UndoableWrites(section);
    const closing = new AbortController();
    const slot: Slot = { member, inputs, closing, processor: undefined, writes, slices: 0, lastCommit: 0 };
    const signal = AbortSignal.any([context.signal, slot.closing.signal]);
    const store = writes?.store ?? section;
    const tables: SharedTables = {
      historyOf: (id) => this.#slots.get(id)?.table?.circuit.history,
      whenPrepared: (action) => writes?.defer(action),
    };
    this.#slots.set(member.id, slot);
    try {
      slot.processor = await member.open(
        {
          ...context,
          inputs,
          signal,
          store: <Store>() => store as Store,
          requestCommit: () => {
            const isInMemory = slot.table?.canStepInMemory && this.#checkpoints.lease.isValid;
            (isInMemory ? this.#stepping : this.#due).add(slot);
            if (!isInMemory && this.#committing === undefined) context.requestCommit();
          },
          send: (record) => writes?.defer(() => context.send(record)),
          endsOf: (topic) => this.#afterComputing(slot, true).then(() => context.endsOf(topic)),
          announce: async (key, value, isFinal) => {
            await this.#afterComputing(slot, key === progressKeys.step);
            if (member.outputs !== undefined) return context.announce(key, value, isFinal, member.outputs.progress);
            if (key !== progressKeys.step) return undefined;
            this.#written.set(member.id, value);
            return context.announce(member.id, value, true);
          },
        },
        tables,
      );
      if (writes === undefined && slot.processor instanceof ViewTask) slot.table = slot.processor;
      if (signal.aborted) slot.processor.close();
      else context.wake();
    } catch (error) {
      if (!signal.aborted) this.#fail(slot, error);
    }
  }

  #fail(slot: Slot, error: unknown): void {
    this.#remove(slot);
    slot.member.failed(error);
  }

  #remove(slot: Slot): void {
    for (const slots of [this.#due, this.#stepping]) slots.delete(slot);
    if (slot.table?.hasReservation) this.#leaving.add(slot);
    else this.#close(slot);
  }

  #close(slot: Slot): void {
    if (this.#slots.get(slot.member.id) === slot) this.#slots.delete(slot.member.id);
    this.#leaving.delete(slot);
    slot.closing.abort();
    slot.processor?.close();
    slot.inputs.close();
    if (slot.member.outputs !== undefined) this.#context.forgetEnds(slot.member.outputs.rows);
  }

  #sectionOf(id: string): PageStorage {
    return openSection(this.#store, hash("sha256", id, "buffer").subarray(0, memberPrefixBytes));
  }

  /** Adds new members to the directory, and deletes a part of the state of one obsolete member. */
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

function throwFirstFailure(outcomes: readonly PromiseSettledResult<unknown>[], slots: readonly Slot[]): void {
  const index = outcomes.findIndex(({ status }) => status === "rejected");
  if (index < 0) return;
  const { reason } = outcomes[index] as PromiseRejectedResult;
  // The task starts again. Without this, a member with damaged state would fail each of its commits.
  if (!KafkaError.is(reason)) slots[index]?.member.failed(reason);
  throw reason;
}

/** Returns true if no row is left. */
function removeSomeRows({ rows, writeChange }: PageStorage, timestamp: number): boolean {
  const found = rows.between(Buffer.of(0), Buffer.of(0xff), removedRowsMax);
  for (const [key] of found) {
    writeChange(key, null, timestamp);
    rows.set(key, null);
  }
  return found.length < removedRowsMax;
}
