/**
 * Stores the rows of a consistent view. A step changes the rows in place, and an *undo log* keeps their old entries.
 * The undo log hides the unfinished step from readers, and at the end of the step it names the rows to publish. The log
 * moves from memory to the store if the step takes several transactions. The first step needs no undo log, because
 * nothing was published before it.
 *
 * A SELECT that joins a slower view needs an earlier step, so the undo logs of the last steps stay in memory, as the
 * *history*. A SELECT of step 40 in a store at step 42 undoes the steps 42 and 41. Before the history would forget a
 * step that a slower view still needs, the rows are *frozen*: the store keeps its current blocks together with the
 * history.
 *
 * Invariant: a snapshot returns exactly the rows of one published step.
 */

import assert from "node:assert";
import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { OpenTemporaryFile } from "../../../storage/stores/lsm/entry-sorter.ts";
import { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import type { PageStorage } from "../../../storage/stores/operator-store.ts";
import { ChangedKeys, type KeyChanges } from "./changed-keys.ts";
import { ResultIndexes, rowsPrefix } from "./result-indexes.ts";
import {
  type CommittedStep,
  type ResultChange,
  ResultSnapshot,
  type SnapshotMemory,
  type SnapshotSource,
} from "./result-snapshot.ts";
import { isSearchEntry } from "./search-entries.ts";

/** The undo log of a step in memory. */
const changesBytesMax = 8 * 1024 * 1024;
/** The undo logs of earlier steps. */
const history = { bytesMax: 2 * 1024 * 1024, stepsMax: 256 };
const changeOverheadBytes = 100;

/** The newest step comes first. */
type History = readonly CommittedStep[];

interface FrozenStep extends Pick<SnapshotSource, "layers"> {
  readonly step: number;
  readonly history: History;
  readonly readyIndexes: readonly number[];
  readonly snapshots: Set<ResultSnapshot>;
}

export class ResultStore extends LsmStore {
  /** Whether another view has not yet passed the epoch of this step. */
  hasSlowerView: (step: number) => boolean = () => false;
  /** Called before a step after the first changes a row or an entry of an ordered index. */
  onChange: ((key: string, before: Row | undefined, step: number) => void) | undefined;
  /** After a crash, the stored rows are numbered with the end of a reservation. Readers know them by a lower number. */
  checkpoint: { readonly publishedStep: number; readonly storedStep: number } | undefined;
  readonly indexes: ResultIndexes;
  /** Each value has one item: the old entry, or null for a new row. */
  readonly #undo: LsmStore;
  readonly #changedKeys: ChangedKeys;
  readonly #snapshots = new Set<ResultSnapshot>();
  /** The last step that is committed. */
  #step: number;
  /** The step that the stored undo log belongs to; undefined if the stored log is empty. */
  #undoStep: number | undefined;
  #changes = new Map<string, ResultChange>();
  #changesBytes = 0;
  #history: History = [];
  #frozen: FrozenStep | undefined;

  constructor(
    rows: PageStorage,
    undo: PageStorage,
    step: number,
    isInStep: boolean,
    openFile: OpenTemporaryFile = () => undefined,
  ) {
    super(rows);
    this.#undo = new LsmStore(undo);
    this.#step = step;
    this.#changedKeys = new ChangedKeys(step > 0 && !isInStep);
    const change = (key: string, entry: Row | undefined, before?: Row): void => {
      if (this.#step > 0) this.#remember(key, entry, before);
      this.write(key, entry);
    };
    this.indexes = new ResultIndexes(this, change, openFile);
    if (this.#undo.size > 0) this.#undoStep = isInStep ? step + 1 : step;
  }

  /** The next step must wait until `clearUndoLog` has ended. */
  get needsClearing(): boolean {
    return this.#undoStep === this.#step;
  }

  /** Whether `changes` comes from the store, and so can continue in another transaction. */
  get areChangesStored(): boolean {
    return this.#step === 0 || this.#undoStep !== undefined;
  }

  override put(key: string, entry: Row | undefined): void {
    assert(!this.needsClearing, "the undo log of the last step must be cleared before the next one");
    this.indexes.rowChanges(key, entry);
    if (this.#step > 0) this.#remember(key, entry, this.get(key));
    super.put(key, entry);
  }

  #remember(key: string, entry: Row | undefined, current: Row | undefined): void {
    this.#changedKeys.add(key);
    if (!isSearchEntry(entry ?? current)) this.onChange?.(key, current, this.#step + 1);
    if (this.#undoStep === this.#step + 1) {
      this.#storeUndo(key, current);
      return;
    }
    const known = this.#changes.get(key);
    const before = known === undefined ? current : known.before;
    this.#changes.set(key, { before, after: entry });
    this.#changesBytes +=
      changeOverheadBytes + key.length + estimateBytes(before ?? null) + estimateBytes(entry ?? null);
    if (this.#changesBytes > changesBytesMax) this.storeUndoLog();
  }

  #storeUndo(key: string, before: Row | undefined): void {
    this.#undo.timestamp = this.timestamp;
    if (!this.#undo.has(key)) this.#undo.put(key, [before ?? null]);
  }

  /** Must be called before a commit within a step. Further changes of the step go straight to the store. */
  storeUndoLog(): void {
    if (this.#changes.size > 0) {
      this.#freezeFor(this.#step);
      this.#undoStep = this.#step + 1;
    }
    for (const [key, { before }] of this.#changes) this.#storeUndo(key, before);
    this.#undo.save();
    this.#changes = new Map();
    this.#changesBytes = 0;
  }

  /** Yields what the step has changed. Stored changes begin after this key. */
  *changes(afterKey: string): Generator<readonly [string, ResultChange], void, undefined> {
    if (!this.areChangesStored) return yield* [...this.#changes].filter(([key]) => key.startsWith(rowsPrefix));
    this.storeUndoLog();
    if (this.#step === 0)
      for (const [key, after] of this.scan(`${afterKey}\0`, rowsPrefix)) yield [key, { before: undefined, after }];
    else
      for (const [key, [before]] of this.#undo.scan(`${afterKey}\0`, rowsPrefix))
        yield [key, { before: (before as Row | null) ?? undefined, after: this.get(key) }];
  }

  /** Must be called in the last transaction of a step. */
  endStep(): void {
    this.save();
    const { length } = this.#nextHistory;
    this.#freezeFor(this.areChangesStored || length > this.#history.length ? undefined : this.#step - length);
  }

  /** `step` is the newest step that is about to be forgotten. An older frozen step stays while it is needed. */
  #freezeFor(step: number | undefined): void {
    if (this.#frozen && (this.#frozen.snapshots.size > 0 || this.hasSlowerView(this.#frozen.step))) return;
    this.#frozen = undefined;
    this.thaw();
    if (step === undefined || !this.hasSlowerView(step)) return;
    const layers = { undo: undefined, changes: this.#changes, rows: this.freeze() };
    const readyIndexes = this.indexes.readyAt(this.#step);
    this.#frozen = {
      step: this.#step,
      history: this.#history,
      layers: () => layers,
      readyIndexes,
      snapshots: new Set(),
    };
  }

  get #nextHistory(): History {
    const all = this.areChangesStored ? [] : [{ changes: this.#changes, bytes: this.#changesBytes }, ...this.#history];
    let bytes = 0;
    return all.slice(0, history.stepsMax).filter((each) => {
      bytes += each.bytes;
      return bytes <= history.bytesMax;
    });
  }

  /** Called when the step's last transaction is committed. */
  published(step: number = this.#step + 1): void {
    assert(step > this.#step, "the steps of a view must ascend");
    for (const snapshot of this.#snapshots)
      for (const [key, { before }] of this.#changes) snapshot.preserve(key, before);
    this.#history = this.#nextHistory;
    this.#changedKeys.published(this.#step, step);
    this.#step = step;
    this.#changes = new Map();
    this.#changesBytes = 0;
  }

  /** If a snapshot needs the old entries, one call removes at most `countMax` entries. */
  *clearUndoLog(countMax: number): Generator<void, void, undefined> {
    let left = countMax;
    this.#undo.timestamp = this.timestamp;
    if ([...this.#snapshots].every(({ step }) => step === this.#step)) this.#undo.truncate();
    for (const [key, [before]] of this.#undo.scan("\0", "")) {
      for (const snapshot of this.#snapshots)
        if (snapshot.step < this.#step) snapshot.preserve(key, (before as Row | null) ?? undefined);
      yield this.#undo.put(key, undefined);
      if (--left === 0) break;
    }
    this.#undo.save();
    if (left > 0) this.#undoStep = undefined;
  }

  /** Returns undefined if the rows of that step are not known here. The caller must close the snapshot. */
  snapshot(publishedStep: number, memory: SnapshotMemory): ResultSnapshot | undefined {
    const step = publishedStep === this.checkpoint?.publishedStep ? this.checkpoint.storedStep : publishedStep;
    const frozen = this.#step - step > this.#history.length ? this.#frozen : undefined;
    const [steps, snapshots] = frozen ? [frozen.history, frozen.snapshots] : [this.#history, this.#snapshots];
    const age = (frozen?.step ?? this.#step) - step;
    if (age < 0 || age > steps.length) return undefined;
    const snapshot: ResultSnapshot = new ResultSnapshot(step, memory, {
      layers: () =>
        frozen?.layers() ?? {
          undo: (this.#undoStep ?? step) > step ? this.#undo : undefined,
          changes: this.#changes,
          rows: this,
        },
      readyIndexes: () => this.indexes.readyAt(step).filter((id) => frozen?.readyIndexes.includes(id) ?? true),
      closed: () => snapshots.delete(snapshot),
    });
    snapshots.add(snapshot);
    if (age > 0) snapshot.undo(steps.slice(0, age));
    return snapshot;
  }

  /** Returns what the steps after `from` and up to `to` have changed; undefined if that is not known here. */
  keyChanges(from: number, to: number): KeyChanges | undefined {
    const keys = this.#changedKeys.between(from, to);
    return keys && { keys, indexes: this.indexes.readyAt(from) };
  }

  close(reason: Error): void {
    for (const snapshot of [...this.#snapshots, ...(this.#frozen?.snapshots ?? [])]) snapshot.fail(reason);
    this.dropCachedBlocks();
    this.indexes.close();
  }
}
