/**
 * Turns what the connectors report about a view's tables into the view's problems, and stops the view where it would
 * become wrong: while a table is not read (a *fault*), has lost a column that the view reads, or has another key.
 * `boundaries` has the connectors' current reports. Nothing is stored, so the view continues when the table or the
 * column is back. The copy of a stored table is watched like a view.
 */
import { type Deadline, isUnread, type SourceBoundary } from "@samsa/client/internals";
import { createProblem, type Problem, problemIfAny } from "@samsa/health/problems";
import { statementNameOf } from "../../common/parser/names.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { allScans } from "../dataflow/nodes.ts";
import { isAmong } from "../epochs/read-columns.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import { badColumnsReadBy, findMigratedColumn } from "../views/table/migrated-columns.ts";
import { lacksAddedColumn } from "../views/task/barriers.ts";
import { changedDescendantsReasonOf, changedKeyReasonOf, rowSecurityReasonOf } from "./changed-table.ts";
import type { WatchOptions } from "./input-watch.ts";
import { PendingSnapshots } from "./pending-snapshots.ts";
import {
  columnNameOf,
  migrationRemedyOf,
  missingColumnCause,
  refreshStatementOf,
  widerValueReasonOf,
} from "./remedies.ts";

const confirmMsMax = 3000;
/** A PostgreSQL source looks for altered tables every five seconds, also if no request reaches it. */
const surveyMsMax = 6000;

/** A table's copy cannot tell a missing column from values that do not fit, because it counts both in the same way. */
const badValuesCauseOf = ({ envelope }: DataSource): string =>
  `${envelope === undefined ? "" : `${missingColumnCause}, or `}has values that do not fit its type`;

const unappliedRepairReasonOf = (topic: string): string =>
  `The connector is repairing the topic ${topic}, or has just done so. Reads work again when the repair has been applied here.`;

export class SourceWatch {
  /** The snapshots with which connectors *repair* a topic that differs from its table. */
  readonly #repairs = new PendingSnapshots();
  readonly #boundaries: ServiceEpochs["boundaries"];
  readonly #epochs: ServiceEpochs;
  readonly #running: WatchOptions["running"];
  readonly #topics: readonly string[];
  /**
   * The topics whose faults stop the view. Streams are not among them, because their history stays true. Only
   * consistent views of the dialect `postgresql` stop; other views continue with a warning.
   */
  readonly #stopping: readonly string[];
  readonly #sources: readonly DataSource[];
  /** A stored table stops for another key too, since it would lose or merge its rows. */
  readonly #stopsAtKeys: boolean;

  constructor({ running, sources, epochs }: WatchOptions) {
    const stored = sources.filter(({ view }) => view === undefined);
    const canStop = running.query.stopsAtSchemaChanges && running.target.view?.hasEpochs === true;
    this.#boundaries = epochs.boundaries;
    this.#epochs = epochs;
    this.#running = running;
    this.#topics = [...new Set(stored.map(({ topic }) => topic))];
    this.#stopping = stored.flatMap(({ kind, topic }) => (canStop && kind === "TABLE" ? topic : []));
    this.#sources = stored;
    this.#stopsAtKeys = canStop || running.target.stored !== undefined;
  }

  /** Must be called whenever the end offsets of a consistent view's sources have been sampled. */
  noteBoundaries(boundaries: ReadonlyMap<string, SourceBoundary>): void {
    const topics = this.#running.view?.allSourceTopics ?? [];
    this.#repairs.note(boundaries, topics, ({ fault }) => (fault?.kind === "differs" ? [fault.kind] : []));
  }

  /** Whether the view takes no step while this topic is not read. */
  stopsAt(topic: string): boolean {
    return this.#stopping.includes(topic);
  }

  get stopReason(): string | undefined {
    return this.#stopping.map((topic) => this.#boundaries.faultOf(topic)).find(isUnread)?.reason ?? this.#columnReason;
  }

  /** Whether the view takes no step, because a table has another key or has lost a column that the view reads. */
  get lacksColumn(): boolean {
    return this.#columnReason !== undefined;
  }

  get #keyReason(): string | undefined {
    for (const source of this.#sources) {
      const reason = changedKeyReasonOf(source, this.#boundaries);
      if (reason === undefined) continue;
      const { target } = this.#running;
      const current = this.#epochs.sources.get(source.name) ?? source;
      if (target.stored || changedKeyReasonOf(current, this.#boundaries)) return reason;
      return `The view reads ${statementNameOf(source)} by its former key. Run ${refreshStatementOf(target)}`;
    }
    return undefined;
  }

  get #columnReason(): string | undefined {
    const { view, target } = this.#running;
    const keyReason = this.#stopsAtKeys ? this.#keyReason : undefined;
    if (keyReason !== undefined) return keyReason;
    for (const topic of this.#stopping) {
      const dropped = this.#boundaries.droppedColumnsOf(topic);
      const lost = view?.readColumns.find((column) => isAmong(column, topic, dropped));
      if (lost !== undefined)
        return `The column ${columnNameOf(lost)} ${missingColumnCause}. ${migrationRemedyOf(lost.source, target)}`;
    }
    for (const { target: table, view: copy } of view?.copies ?? []) {
      const badValues = copy?.steps.at(-1)?.badValues;
      if (badValues === undefined || view === undefined) continue;
      const scans = allScans(view.graph.view.dataflow.root);
      const bad = badColumnsReadBy(scans, table, badValues);
      const { name, retyped } = findMigratedColumn(bad, table, this.#epochs.sources.get(table.name)) ?? {};
      if (retyped !== undefined) return widerValueReasonOf(table, retyped, target);
      if (name !== undefined)
        return `The column ${columnNameOf({ source: table, name })} ${badValuesCauseOf(table)}. ${migrationRemedyOf(table, target)}`;
    }
    return undefined;
  }

  get problems(): Problem[] {
    const problems: Problem[] = [];
    for (const topic of this.#topics) {
      const fault = this.#boundaries.faultOf(topic);
      if (fault === undefined || fault.kind === "unknown") continue;
      const code = isUnread(fault) && this.stopsAt(topic) ? "view-stopped" : "source-differs";
      problems.push(createProblem(code, topic, fault.reason));
    }
    const step = this.#running.view?.steps.at(-1);
    for (const topic of step === undefined ? [] : this.#repairs.missingIn(step.sources))
      if (step?.sources.has(topic) && this.#boundaries.faultOf(topic) === undefined)
        problems.push(createProblem("source-differs", topic, unappliedRepairReasonOf(topic)));
    // A record without the column can have stopped the view already.
    const reason = this.#running.watch?.migrations.isStopped ? undefined : this.#columnReason;
    if (reason !== undefined) problems.push(...problemIfAny("view-stopped", "", [reason]));
    if (!this.#stopsAtKeys) problems.push(...problemIfAny("source-differs", "", [this.#keyReason]));
    return [...problems, ...problemIfAny("source-differs", "", [this.#descendantsReason, this.#rowSecurityReason])];
  }

  get #rowSecurityReason(): string | undefined {
    for (const source of this.#sources) {
      const reason = rowSecurityReasonOf(this.#epochs.sources.get(source.name) ?? source, this.#boundaries);
      if (reason !== undefined) return reason;
    }
    return undefined;
  }

  get #descendantsReason(): string | undefined {
    const { target } = this.#running;
    for (const source of this.#sources) {
      const current = this.#epochs.sources.get(source.name) ?? source;
      if (target.stored) return changedDescendantsReasonOf(current, this.#boundaries);
      // A view with ONLY reads no descendant.
      if (!source.inheritedBy?.every((topic) => this.#topics.includes(topic))) continue;
      const reason = changedDescendantsReasonOf(current, this.#boundaries);
      if (reason !== undefined) return reason;
      if (String(source.inheritedBy) !== String(current.inheritedBy))
        return `Other tables inherit from ${statementNameOf(source)} now. Run ${refreshStatementOf(target)}`;
    }
    return undefined;
  }

  /** The problems of a stored table's columns. They are not in `problems`, which all readers of the table get. */
  get columnProblems(): Problem[] {
    const { target: source, view } = this.#running;
    // A copy that only views read has the columns of an earlier declaration.
    if (source.stored === undefined || this.#epochs.viewOf(source) !== view) return [];
    const dropped = source.envelope ? this.#boundaries.droppedColumnsOf(source.topic) : [];
    const lost = source.columns.filter(({ name }) => dropped.some((each) => each.toUpperCase() === name.toUpperCase()));
    const bad = view?.steps.at(-1)?.badValues?.filter(([name]) => !lost.some((each) => each.name === name)) ?? [];
    return problemIfAny("column-unreadable", "", [
      ...lost.map(({ name }) => `The column ${columnNameOf({ source, name })} ${missingColumnCause}.`),
      ...bad.map(([name]) => `The column ${columnNameOf({ source, name })} ${badValuesCauseOf(source)}.`),
    ]);
  }

  /**
   * An import can come seconds before the connector finds the migration. A table's copy would then have NULL in a new
   * column with a default, instead of waiting for the snapshot. So the connector is asked to look first.
   */
  async confirmColumns(deadline: Deadline): Promise<void> {
    const { target, view } = this.#running;
    const step = view?.steps.at(-1);
    const isNextCopy = step === undefined && Boolean(target.stored?.formers.length);
    if (target.envelope === undefined || !(isNextCopy || lacksAddedColumn(step, target))) return;
    const looking = this.#boundaries.fresh(this.#topics, deadline, () => true).catch(() => {});
    await deadline.wait(looking, surveyMsMax);
  }

  /** A stop cancels a new version of a view, so the connector first looks whether the table is back. */
  async confirmStop(deadline: Deadline): Promise<void> {
    if (this.stopReason === undefined) return;
    await deadline.wait(
      this.#boundaries.fresh(this.#stopping, deadline).catch(() => {}),
      confirmMsMax,
    );
  }
}
