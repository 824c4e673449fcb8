/**
 * Supports CREATE OR REPLACE and REFRESH of a materialized view. The new *version* of the view is built beside the
 * current one, and then takes over. Each *transition* on that way, such as the switch or a cancel, is written to the
 * log of statements, so that all servers agree on it. The statement waits here until the new version is current.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { backoffMs, type Clock, type Logger, messageOf, sleep } from "@samsa/env";
import { printIdentifier, spelledLike } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "../../../engine/catalogue/catalogue-statement.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { plainViewsTextOf } from "../../../engine/catalogue/plain-views.ts";
import { viewFingerprintOf } from "../../../engine/catalogue/plan-fingerprint.ts";
import { readsEarlierType } from "../../../engine/catalogue/replacement-checks.ts";
import { hasSameQuery } from "../../../engine/catalogue/view-definition.ts";
import {
  applyTransition,
  targetOfQuery,
  type ViewTransition,
  versionsOfView,
} from "../../../engine/catalogue/view-versions.ts";
import type { ViewVersionLog } from "../../../engine/epochs/handover-host.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import { settingValueOf, watermarkOptionsOf } from "../../../language/settings/settings.ts";
import { transitionVersion, versionOf } from "../../../language/settings/statement-version.ts";
import { storedTimeZoneOf } from "../../../language/settings/time-zone.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { StatementLog } from "../log/statement-log.ts";
import { requireHistory } from "./view-history.ts";

interface ViewReplacementsOptions {
  readonly state: { readonly catalogue: Catalogue; readonly kafka: Kafka };
  readonly log: StatementLog<StatementOutcome | Error>;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const retryMs = { min: 100, max: 5000 };
/** How long a replaced version stays open for the SELECTs that have begun with it. */
const drainMs = { poll: 1000, max: 600_000 };

/** The settings that a view keeps from its session. */
export function viewSettingsOf(properties: ReadonlyMap<string, string>): unknown[] {
  const names = ["commit.interval.ms", "samsa.types.header", "samsa.late.rows.keep"];
  return [
    storedTimeZoneOf(properties),
    watermarkOptionsOf(properties),
    ...names.map((name) => settingValueOf(properties, name)),
  ];
}

export class ViewReplacements implements ViewVersionLog {
  readonly #options: ViewReplacementsOptions;
  readonly #clock: Clock;
  readonly #listeners = new Set<(reason: string | undefined) => void>();
  /** The writes are in order, so that a switch cannot overtake a cancel. */
  #writing: Promise<void> = Promise.resolve();

  constructor(options: ViewReplacementsOptions) {
    this.#options = options;
    this.#clock = options.state.kafka.cluster.world.clock;
  }

  get catalogue(): Catalogue {
    return this.#options.state.catalogue;
  }

  catchUp(deadline: Deadline): Promise<void> {
    return this.#options.log.catchUp(deadline);
  }

  requireHistory(query: PersistentQuery): Promise<void> {
    return requireHistory(this.#options.state.kafka, query, this.catalogue);
  }

  advance({ id, into }: PersistentQuery, action: ViewTransition["action"], reason?: string): Promise<void> {
    this.#writing = this.#writing.then(() => this.#write({ action, view: into, queryId: id, reason }));
    return this.#writing;
  }

  /** Called after each change of the catalogue, with the reason of a cancel. */
  notify(reason?: string): void {
    for (const listener of this.#listeners) listener(reason);
  }

  /**
   * Resolves with the log's offset when the query is its view's current version. `signal` cancels it, unless it is
   * switching already.
   */
  async awaitEnd(query: PersistentQuery, timeoutMs: number, signal: AbortSignal | undefined): Promise<number> {
    const { id, into } = query;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const listener = (reason = "It was cancelled, or a later statement has dropped or replaced the view."): void => {
      const now = this.catalogue.queries.get(id);
      if (now === undefined)
        reject(signal?.reason ?? new Error(`The new version of ${into} was not published. ${reason}`));
      else if (now.replacement === undefined) resolve();
      else if (now.replacement.failure !== undefined)
        reject(
          new Error(
            `The new version of ${into} has failed at the switch. The view stands still until that succeeds, or it is replaced again. ${now.replacement.failure}`,
          ),
        );
      else if (this.#options.signal.aborted)
        reject(new Error(`This server is stopping. The service continues to replace ${into}.`));
    };
    const cancel = (): void => void this.advance(query, "cancel");
    const timeOut = (): void =>
      reject(
        new KafkaError(
          "TIMED_OUT",
          `${into} is still being replaced. DESCRIBE shows the progress, and TERMINATE ${printIdentifier({ name: id })} cancels it.`,
        ),
      );
    const timer = Number.isFinite(timeoutMs) ? this.#clock.setTimer(timeoutMs, timeOut) : undefined;
    this.#listeners.add(listener);
    signal?.addEventListener("abort", cancel);
    if (signal?.aborted) cancel();
    listener();
    try {
      await promise;
      return this.#options.log.last;
    } finally {
      timer?.cancel();
      signal?.removeEventListener("abort", cancel);
      this.#listeners.delete(listener);
    }
  }

  /** Resolves when no SELECT reads the replaced version any more. */
  async drain({ view, replaced }: RunningQuery): Promise<void> {
    const { signal } = this.#options;
    const deadline = new Deadline(this.#clock, drainMs.max, signal);
    replaced.abort();
    // Another server can be between two requests of one SELECT.
    do await sleep(this.#clock, drainMs.poll, { signal });
    while (view?.reads.size && !deadline.hasEnded);
  }

  async #write(transition: ViewTransition): Promise<void> {
    const { log, logger, signal } = this.#options;
    const { action, queryId, reason } = transition;
    for (let tries = 0; !signal.aborted; tries++)
      try {
        const written = await log.write(async () => {
          const catalogue = applyTransition(transition, this.catalogue);
          if (catalogue === this.catalogue) return undefined;
          const fingerprint = action === "complete" ? viewFingerprintOf({ catalogue, queryId }) : undefined;
          return {
            version: transitionVersion,
            statement: `-- ${action} ${queryId}`,
            properties: {},
            transition,
            fingerprint,
          };
        });
        if (written !== undefined && reason !== undefined) logger.warn(`${queryId} has failed. ${reason}`);
        return;
      } catch (error) {
        if (tries === 0 && !signal.aborted)
          logger.warn(`The replacement of ${transition.view} waits: ${messageOf(error)}`);
        await sleep(this.#clock, backoffMs(retryMs, tries), { signal });
      }
  }
}

/** A program can run its CREATE OR REPLACE at each start. If that changes nothing, the outcome is the existing version. */
export function withoutNeedlessReplacement(
  statement: CatalogueStatement,
  outcome: StatementOutcome,
  {
    catalogue: before,
    queries,
  }: { readonly catalogue: Catalogue; readonly queries: ReadonlyMap<string, RunningQuery> },
): StatementOutcome {
  const query = outcome.catalogue.queries.get(outcome.queryId ?? "");
  if (statement.type !== "create view" || query?.replacement === undefined) return outcome;
  const { current, next: newest = current } = versionsOfView(query.into, before);
  if (newest === undefined || !hasSameQuery(statement, newest)) return outcome;
  if (newest.outdatedBecause ?? newest.replacement?.failure ?? queries.get(newest.id)?.stopReason) return outcome;
  if (readsEarlierType(newest, query)) return outcome;
  const shapeOf = (source: DataSource | undefined): unknown =>
    source && [
      source.view?.hasEpochs,
      source.view?.compression,
      source.valueFormat.fieldNames,
      source.columns.map(({ name, type }) => [name, printPostgresqlType(type)]),
    ];
  const signatureOf = (each: PersistentQuery, catalogue: Catalogue): string =>
    JSON.stringify([
      versionOf(each).dialect,
      shapeOf(targetOfQuery(each, catalogue)),
      viewFingerprintOf({ catalogue, queryId: each.id }),
      viewSettingsOf(each.properties),
      plainViewsTextOf(each),
    ]);
  if (signatureOf(newest, before) !== signatureOf(query, outcome.catalogue)) return outcome;
  const message = `${spelledLike(statement.name, query.into)} has this definition already. REFRESH MATERIALIZED VIEW computes it again.`;
  return { catalogue: before, message, queryId: newest.id };
}

/** A new version would wait for ever for the next step of a stopped view. */
export function requireAdvancingSources(
  statement: CatalogueStatement,
  { catalogue, queryId }: StatementOutcome,
  { views }: ServiceEpochs,
): void {
  const query = catalogue.queries.get(queryId ?? "");
  if (query?.replacement === undefined) return;
  const stopped = query.reads
    .flatMap((name) => views.get(catalogue.sources.get(name)?.topic ?? "")?.stoppedViews ?? [])
    .map(({ running }) => running.target.name)
    .find((name) => versionsOfView(name, catalogue).next === undefined);
  if (stopped === undefined) return;
  throw new StatementError(
    statement,
    `${query.into} depends on ${stopped}, which is stopped at a migration. Replace ${stopped} first, and keep the columns that others read with AS. Or change all of them with samsa sql apply.`,
  );
}
