/**
 * A SELECT that is planned once and runs many times. It is planned again after a change of the catalogue, the time zone
 * or the search path. Each run takes a plan for itself, because a plan holds the values of its parameters.
 *
 * Expressions are synchronous, so `pg_sleep`, `setval` and `pg_advisory_lock` only note a request in the plan. The run
 * carries out these requests before it returns the next rows.
 */

import type { SourceFault } from "@samsa/client/internals";
import { foregroundSliceMs, sleep, TimeSlice } from "@samsa/env";
import { StatementError, withSqlErrors } from "../../../common/statement-error.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { QueryParameters } from "../../../language/expressions/parameters.ts";
import { isFreshRead, skipsBadRecords } from "../../../language/settings/settings.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { timeZoneOf } from "../../../language/settings/time-zone.ts";
import type { SequenceRestart } from "../../../language/statements/postgresql/sequences.ts";
import type { StandardSelect } from "../../../language/statements/views.ts";
import { type PlannedStandardSelect, planStandardSelect, sessionPlanContext } from "../../reads/select/plan-select.ts";
import { pullBatches } from "../../reads/select/pull.ts";
import { awaitSwitches } from "../../reads/select/replaced-views.ts";
import { withScanReader } from "../../reads/select/scan-rows.ts";
import { waitDeadlineOf } from "../../reads/views/common-epoch.ts";
import { awaitFresh } from "../../reads/views/fresh-reads.ts";
import { pendingColumnsOf } from "../../reads/views/table-columns.ts";
import type { PreparedStatement, QueryResultColumn, StatementRun, StatementRunOptions } from "../engine.ts";
import { findReadWarnings } from "../problems/query-problems.ts";
import { createResultCheck } from "../problems/wrong-results.ts";
import { ChangedColumnsError, isSameForDrivers } from "../sessions/changed-columns.ts";
import { commitTransaction } from "../sessions/commit-transaction.ts";
import { awaitOwnWrites, findViewOfOpenWrites, ownRowsOptions } from "../sessions/own-writes.ts";
import { needsCommit, withPlannedCatalogue } from "../sessions/planned-catalogue.ts";
import { admitRepeatableRead } from "../sessions/repeatable-read.ts";
import { createRowErrorLog } from "../sessions/row-error-log.ts";
import { changeDriverSetting } from "../sessions/session-settings.ts";
import {
  noteReadSources,
  requireUsableSession,
  type SessionTransaction,
  stateOfSession,
} from "../sessions/session-state.ts";
import { lockWaitOf, type WriteContext } from "../sessions/with-lease.ts";
import { restartSequence } from "../statements/restart-sequence.ts";
import { type CatalogueAndQueries, stateVisibleToUser } from "../visible-state.ts";
import { type HeldRowsOptions, holdRows } from "./held-rows.ts";
import type { SelectOptions } from "./start-select.ts";

export interface PreparedSelectContext extends WriteContext {
  /** What the statement was parsed from. */
  readonly text: string;
  /** A table that does not fit in memory is read several times, instead of being refused. */
  readonly readsTablesInPasses?: boolean;
  readonly allowsSetval?: boolean;
}

interface SelectRunOptions extends StatementRunOptions {
  /** Gets the faults of the sources, if the run has waited for all earlier commits. */
  readonly onFresh?: (faults: readonly SourceFault[]) => void;
}

interface Plan {
  readonly select: PlannedStandardSelect;
  readonly parameters: QueryParameters;
  /** The service's whole catalogue at planning. It stays the same object until a statement changes it. */
  readonly catalogue: Catalogue;
  readonly deferred: SessionTransaction["deferred"];
  readonly timeZone: string | undefined;
  readonly hasOwnZone: boolean;
  readonly searchPath: string | undefined;
  readonly visible: CatalogueAndQueries;
  /** What `pg_sleep` has requested since the last rows. */
  readonly delay: { ms: number };
  /** What `setval` has requested since the last rows, by the names of the sequences. */
  readonly restarts: Map<string, SequenceRestart>;
  /** What `pg_advisory_lock` has requested since the last rows. */
  readonly lockKeys: string[];
  /** When the user's permissions were checked, by the monotonic clock. */
  checkedMs: number;
  /** Set if the plan can have the rows of `pg_catalog` that a user may see, which change with the ACLs. */
  readonly expiresMs: number | undefined;
}

/** A check costs a request to a broker, which is several times the work of a lookup. */
const permissionsValidMs = 1000;
/** A statement with optional filters has a plan for each combination that its values take. */
const idlePlansMax = 8;
/** The longest delay of a timer. */
const delayMsMax = 2 ** 31 - 1;

export class PreparedSelect implements PreparedStatement {
  readonly parameterTypes: readonly SqlType[];
  readonly databaseZone: string | undefined;
  readonly columns: readonly QueryResultColumn[];
  readonly sources: PlannedStandardSelect["sources"];
  readonly #statement: StandardSelect;
  readonly #context: PreparedSelectContext;
  /** The plans that no run is using. The last was used most recently. */
  #idle: Plan[];

  private constructor(statement: StandardSelect, context: PreparedSelectContext, plan: Plan) {
    this.parameterTypes = plan.parameters.types;
    this.columns = plan.select.fields.map(({ written, type, isKey }) => ({ name: written, type, isKey }));
    this.databaseZone = plan.hasOwnZone ? undefined : plan.select.timeZone;
    this.sources = plan.select.sources;
    this.#statement = statement;
    this.#context = context;
    this.#idle = [plan];
  }

  static async create(
    statement: StandardSelect,
    given: readonly (SqlType | undefined)[],
    context: PreparedSelectContext,
  ): Promise<PreparedSelect> {
    const slice = new TimeSlice(context.kafka.cluster.world.clock, foregroundSliceMs);
    let plan = await createPlan(statement, new QueryParameters(given), context);
    if (slice.isOver) await slice.pause();
    if (await awaitSwitches(plan.select, context.state, context.session.properties))
      return PreparedSelect.create(statement, given, context);
    const { types } = plan.parameters;
    if (types.some((type, index) => type !== given[index]))
      plan = await createPlan(statement, new QueryParameters(types), context, plan);
    return new PreparedSelect(statement, context, plan);
  }

  /** Whether preparing the text again would have the same result. */
  get isCurrent(): boolean {
    const plan = this.#idle.at(-1);
    return plan !== undefined && this.#isCurrent(plan);
  }

  revalidate(values: Row): Promise<void> | undefined {
    if (this.isCurrent) return undefined;
    return this.#planAgain(values).then((plan) => this.#keep(plan));
  }

  async *run(values: Row, { signal, onNotice, onFresh }: SelectRunOptions): StatementRun {
    const { kafka, state, user, forwardQuery, session } = this.#context;
    const { properties } = session;
    requireUsableSession(session);
    const { clock } = kafka.cluster.world;
    const { transaction } = stateOfSession(session);
    if (transaction && session.hasOnlyReadsLeft && this.#needsCommit)
      await commitTransaction(transaction, this.#context, onNotice);
    const plan = this.#takeIdlePlan(values) ?? (await this.#planAgain(values));
    const { select, visible, delay, restarts, lockKeys } = plan;
    if (transaction !== undefined) transaction.hasStarted = true;
    plan.parameters.transactionStartMs = transaction?.startMs;
    delay.ms = 0;
    lockKeys.length = 0;
    if (restarts.size > 0) restarts.clear();
    const memory = this.#context.memory.openAccount();
    const log = createRowErrorLog(onNotice, () => skipsBadRecords(properties));
    const { ownTables, readOwnRows } = ownRowsOptions(this.#context);
    const options: SelectOptions = {
      kafka,
      properties,
      memory,
      clock,
      signal,
      log,
      forwardQuery,
      isForwarded: false,
      skipsCommitWait: true,
      checkResult: createResultCheck(select.sources, this.#context),
      passBytesMax: this.#context.readsTablesInPasses ? this.#context.memory.passBytesMax : undefined,
      ownTables,
      readOwnRows,
      extendedReads: () => ownRowsOptions(this.#context, "all tables"),
      queries: state.queries,
      epochs: state.epochs,
      commits: state.commits,
    };
    try {
      if (user !== undefined && clock.monotonicMs() - plan.checkedMs > permissionsValidMs) {
        await requirePermissions(user, { reads: select.sources.map(({ topic }) => topic) });
        plan.checkedMs = clock.monotonicMs();
      }
      noteReadSources(session, select.sources);
      let faults: SourceFault[] | undefined;
      if (transaction?.isolation === "repeatable read" && select.sources.length > 0)
        faults = await admitRepeatableRead(transaction, select, this.#context, options);
      else {
        const writing = awaitOwnWrites(select.sources, this.#context, options);
        if (writing !== undefined) await writing;
        if (isFreshRead(properties))
          faults = await awaitFresh(select.sources, { ...options, deadline: waitDeadlineOf(options) });
      }
      const snapshot = transaction?.snapshot;
      const reading = snapshot ? { ...options, snapshot } : options;
      if (faults !== undefined) onFresh?.(faults);
      for (const error of findReadWarnings(select.sources, visible, state.epochs, faults)) log(error);
      let count = 0;
      const hasRequests = (): boolean => delay.ms > 0 || restarts.size > 0 || lockKeys.length > 0;
      const wait = async (): Promise<void> => {
        for (const key of lockKeys.splice(0))
          await stateOfSession(session).advisoryLocks.lock(key, this.#context, lockWaitOf(session, signal));
        for (const restart of restarts.values()) await restartSequence(restart, { ...this.#context, state: visible });
        restarts.clear();
        await sleep(clock, Math.min(delay.ms, delayMsMax), { signal });
        signal.throwIfAborted();
        delay.ms = 0;
      };
      for await (const rows of withScanReader(select, reading, pullBatches)) {
        if (hasRequests()) await wait();
        count += rows.length;
        yield rows;
      }
      if (hasRequests()) await wait();
      signal.throwIfAborted();
      return `SELECT ${count}`;
    } finally {
      memory.close();
      this.#keep(plan);
    }
  }

  hold(values: Row, options: StatementRunOptions, account: HeldRowsOptions["account"]): StatementRun {
    const { world, state } = this.#context;
    return holdRows(this.run(values, options), { world, directory: state.stateDirectory, account });
  }

  get #needsCommit(): boolean {
    return this.sources.some(needsCommit) || findViewOfOpenWrites(this.sources, this.#context) !== undefined;
  }

  #takeIdlePlan(values: Row): Plan | undefined {
    const at = this.#idle.findLastIndex((plan) => this.#isCurrent(plan) && plan.parameters.bind(values));
    return at < 0 ? undefined : this.#idle.splice(at, 1)[0];
  }

  #keep(plan: Plan): void {
    if (this.#idle.length > 0) this.#idle = this.#idle.filter((each) => this.#isCurrent(each)).slice(1 - idlePlansMax);
    this.#idle.push(plan);
  }

  #isCurrent({ expiresMs, catalogue, deferred, timeZone, hasOwnZone, searchPath }: Plan): boolean {
    const { state, session, kafka } = this.#context;
    if (expiresMs !== undefined && expiresMs < kafka.cluster.world.clock.monotonicMs()) return false;
    if (searchPath !== session.properties.get("search_path")) return false;
    if (deferred !== stateOfSession(session).transaction?.deferred) return false;
    return (
      catalogue === state.catalogue &&
      timeZone === timeZoneOf(session.properties) &&
      hasOwnZone === session.properties.has("timezone")
    );
  }

  /** Drivers keep the description of the rows, so it must stay valid. */
  async #planAgain(values: Row): Promise<Plan> {
    const plan = await createPlan(this.#statement, new QueryParameters(this.parameterTypes, values), this.#context);
    const { fields } = plan.select;
    const isSame = ({ name, type }: QueryResultColumn, index: number): boolean =>
      fields[index]?.written === name && isSameForDrivers(fields[index].type, type);
    if (fields.length === this.columns.length && this.columns.every(isSame)) return plan;
    throw new ChangedColumnsError();
  }
}

async function createPlan(
  statement: StandardSelect,
  parameters: QueryParameters,
  { state, user, world, functions, text, allowsSetval, session, session: { properties } }: PreparedSelectContext,
  earlier?: Plan,
): Promise<Plan> {
  const { catalogue } = earlier ?? state;
  const deferred = stateOfSession(session).transaction?.deferred;
  const committed = earlier?.visible ?? (user === undefined ? state : await stateVisibleToUser(state, user));
  const visible = deferred === undefined || earlier ? committed : withPlannedCatalogue(committed, session);
  const plan = {
    ...sessionPlanContext(visible.catalogue, functions, properties, postgresqlVersion),
    parameters,
    showsScales: true,
    isPendingColumn: pendingColumnsOf(
      state.epochs,
      properties,
      stateOfSession(session).transaction?.snapshot === undefined,
    ),
  };
  const delay = { ms: 0 };
  // The rows of `pg_cursors` are part of the plan.
  let hasCursors = false;
  const restarts: Plan["restarts"] = new Map();
  const lockKeys: string[] = [];
  const { advisoryLocks } = stateOfSession(session);
  const select = withSqlErrors(text, () => {
    if (statement.emit !== undefined)
      throw new StatementError(
        statement,
        "EMIT is not supported here, because a driver waits for the last row. Use a live query.",
      );
    return planStandardSelect(statement, {
      text,
      properties,
      plan,
      catalogue: visible.catalogue,
      principal: user?.principal,
      connection: {
        processId: session.processId,
        cursors() {
          hasCursors = true;
          return session.cursors?.() ?? [];
        },
        changeSetting: (name, value, isLocal) => changeDriverSetting(name, value, { session, isLocal }),
        restartSequence: allowsSetval ? (restart) => void restarts.set(restart.sequence, restart) : undefined,
        advisoryLocks: {
          lock: (key) => void lockKeys.push(key),
          unlock: (key) =>
            lockKeys.includes(key) ? lockKeys.splice(lockKeys.indexOf(key), 1).length > 0 : advisoryLocks.unlock(key),
          unlockAll() {
            lockKeys.length = 0;
            advisoryLocks.unlockAll();
          },
        },
        delay(ms) {
          delay.ms += ms;
        },
      },
    });
  });
  const expiresMs = user && select.sources.length === 0 ? world.clock.monotonicMs() + permissionsValidMs : undefined;
  const isInterim = select.sources.some((source) =>
    source.columns.some(({ name }) => plan.isPendingColumn?.(source, name)),
  );
  return {
    expiresMs: isInterim || hasCursors ? Number.NEGATIVE_INFINITY : expiresMs,
    delay,
    restarts,
    lockKeys,
    select,
    parameters,
    catalogue,
    deferred,
    visible,
    timeZone: plan.timeZone,
    hasOwnZone: plan.hasOwnZone === true,
    searchPath: properties.get("search_path"),
    checkedMs: Number.NEGATIVE_INFINITY,
  };
}
