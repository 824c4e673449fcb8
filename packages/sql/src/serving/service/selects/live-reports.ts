/**
 * Reports the statistics of the live queries of all servers to one user. A *statement* here stands for all live queries
 * that differ only in their values. Another server is asked by a SELECT with a property, so the request has the user's
 * login. Each row of its response is one JSON text.
 */

import { Deadline, permittedTopics } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { describeStreamsGroup } from "@samsa/streams/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { varcharType } from "../../../common/values/sql-type.ts";
import { type DataSource, indexesOf } from "../../../language/sources/source.ts";
import type { SqlText } from "../../../live-client/protocol.ts";
import { QueryGroup } from "../../live-server/query-group.ts";
import type { StatementCost, StatementCosts, StatementIdentity } from "../../live-server/statement-costs.ts";
import { findingsOf } from "../../live-server/statistics/findings.ts";
import type {
  LiveQueryReport,
  LiveStatement,
  ReportedStatement,
  SourceState,
} from "../../live-server/statistics/report.ts";
import { textWithoutValues, tryTokenize } from "../../live-server/statistics/without-values.ts";
import { ViewFollower } from "../../live-server/view-follower.ts";
import { completeMsOf } from "../../live-server/view-progress.ts";
import { forwardedBody, isRowLine } from "../../reads/pull/forward-query.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import type { QueryResult } from "../engine.ts";
import { findViewWarning } from "../problems/query-problems.ts";
import { findWrongResult } from "../problems/wrong-results.ts";
import { stateVisibleToUser } from "../visible-state.ts";

export const liveReportProperty = "request.samsa.live.report";

/** The number of live queries of a source, by its name. */
type SourceCount = readonly [name: string, count: number];
type OtherServer<Item> = { readonly server: string; readonly items: readonly Item[]; readonly reason?: string };

/** DESCRIBE must not wait long for a server that is down. */
const timeoutsMs = { counts: 1000, queries: 3000 };

const byLoad = (one: Omit<LiveStatement, "kind">, other: typeof one): number =>
  other.load - one.load || other.subscribers - one.subscribers;

export class LiveReports {
  readonly #parts: SqlServiceDependencies;
  readonly #costs: StatementCosts;
  /** Set while the other servers are being asked, so that the sources of one DESCRIBE share one request. */
  #otherCounts: Promise<OtherServer<SourceCount>[]> | undefined;

  constructor(parts: SqlServiceDependencies, costs: StatementCosts) {
    this.#parts = parts;
    this.#costs = costs;
  }

  /** Returns the active statements on this server whose sources this user may read. The costliest comes first. */
  async statements(): Promise<LiveStatement[]> {
    const visible = await this.#visible(this.#costs.all.filter(({ isActive }) => isActive));
    return visible.map((cost) => cost.describe() as LiveStatement).sort(byLoad);
  }

  async queries(): Promise<LiveQueryReport> {
    const [own, others] = await Promise.all([this.#ownQueries(), this.#askOthers<ReportedStatement>("queries")]);
    return {
      queries: [...own, ...others.flatMap(({ items }) => items)].sort(byLoad),
      missingServers: others.flatMap(({ server, reason }) => (reason === undefined ? [] : { server, reason })),
    };
  }

  /** Returns the number of different live queries that read the source, on all servers that respond. */
  async countOf(source: DataSource): Promise<number> {
    this.#otherCounts ??= this.#askOthers<SourceCount>("counts").finally(() => {
      this.#otherCounts = undefined;
    });
    const others = (await this.#otherCounts).flatMap(({ items }) => items);
    return others.reduce((sum, [name, count]) => sum + (name === source.name ? count : 0), this.#ownCountOf(source));
  }

  /** Answers another server's request. */
  async serve(subject: string): Promise<QueryResult> {
    const items = await (subject === "counts" ? this.#ownCounts() : this.#ownQueries());
    async function* rows(): QueryResult["rows"] {
      for (const item of items) yield { columns: [JSON.stringify(item)] };
    }
    const columns = [{ name: "report", type: varcharType, isKey: false }];
    return { type: "rows", kind: "pull", queryId: "live", columns, isTable: false, rows: rows() };
  }

  /** The sources of a query without a plan are all those whose names occur in it. */
  unplanned(query: SqlText): StatementIdentity {
    const { state, user } = this.#parts;
    const { text = "", tokens = [] } = tryTokenize(query) ?? {};
    const words = new Set(tokens.flatMap(({ kind, value }) => (kind === "text" ? [] : value.toUpperCase())));
    const isNamed = (name: string): boolean => words.has(name.toUpperCase().split(".").at(-1) as string);
    for (const [name, { reads }] of [...(state.catalogue.plainViews ?? [])].reverse())
      if (isNamed(name)) for (const each of reads.keys()) words.add(each.toUpperCase().split(".").at(-1) as string);
    const sources = [...state.catalogue.sources.values()].filter(({ name }) => isNamed(name));
    return { kind: "unplanned", text: textWithoutValues(text, tokens), sources, principal: user?.principal };
  }

  /** A user sees the statements of all users whose sources they may read. */
  async #visible(costs: readonly StatementCost[]): Promise<readonly StatementCost[]> {
    const { user } = this.#parts;
    if (user === undefined) return costs;
    const topics = new Set(costs.flatMap(({ identity }) => identity.sources.map(({ topic }) => topic)));
    const readable = await permittedTopics(user.kafka, [...topics], "READ");
    return costs.filter(
      ({ identity: { sources, principal } }) =>
        principal === user.principal || (sources.length > 0 && sources.every(({ topic }) => readable.has(topic))),
    );
  }

  async #ownQueries(): Promise<ReportedStatement[]> {
    const visible = await this.#visible(this.#costs.all.filter(({ isReported }) => isReported));
    const states = new Map<string, SourceState & { readonly indexes: readonly number[] }>();
    for (const source of visible.flatMap(({ identity }) => identity.sources))
      if (!states.has(source.name)) states.set(source.name, this.#stateOf(source));
    return visible.map((cost) => {
      const statement = cost.report((source) => states.get(source.name) ?? this.#stateOf(source));
      return { ...statement, server: this.#parts.state.endpoint ?? null, findings: findingsOf(statement) };
    });
  }

  #stateOf(planned: DataSource): SourceState & { readonly indexes: readonly number[] } {
    const { state, world } = this.#parts;
    const source = state.catalogue.sources.get(planned.name) ?? planned;
    const view = state.epochs.viewOf(source);
    const step = view?.steps.at(-1);
    const completeMs = view && step && completeMsOf(view, step);
    return {
      name: defaultSpelling(source.name),
      isImported: source.envelope !== undefined,
      behindMs: completeMs ? Math.max(0, Math.round(world.clock.nowMs() - completeMs)) : null,
      warning: findWrongResult([source], state)?.code ?? findViewWarning([source], state.epochs) ?? null,
      indexes: indexesOf(source).map(({ id }) => id),
    };
  }

  async #ownCounts(): Promise<SourceCount[]> {
    const { sources } = (await stateVisibleToUser(this.#parts.state, this.#parts.user)).catalogue;
    return Array.from(sources, ([name, source]): SourceCount => [name, this.#ownCountOf(source)]).filter(
      ([, count]) => count > 0,
    );
  }

  #ownCountOf(source: DataSource): number {
    const view = this.#parts.state.epochs.viewOf(source);
    return view === undefined ? 0 : ViewFollower.subscriberCountOf(view) + QueryGroup.queryCountOf(view);
  }

  /** Never rejects. */
  async #askOthers<Item>(subject: keyof typeof timeoutsMs): Promise<OtherServer<Item>[]> {
    const { forwardQuery, world } = this.#parts;
    if (forwardQuery === undefined) return [];
    const [deadline, ending] = [new Deadline(world.clock, timeoutsMs[subject]), new AbortController()];
    const body = forwardedBody("SELECT 1;", "postgresql", { [liveReportProperty]: subject });
    const fetchItems = async (endpoint: string): Promise<Item[]> => {
      const items: Item[] = [];
      for await (const line of forwardQuery({ endpoint, body, signal: ending.signal })) {
        if (!isRowLine(endpoint, line)) continue;
        const [text] = JSON.parse(line);
        items.push(JSON.parse(text));
      }
      return items;
    };
    const failed = (server: string) => (error: unknown) => ({ server, items: [], reason: messageOf(error) });
    const ask = (server: string): Promise<OtherServer<Item>> =>
      deadline
        .within(fetchItems(server), `${server} did not respond`)
        .then((items) => ({ server, items }), failed(server));
    try {
      return await Promise.all((await this.#otherServers(deadline)).map(ask));
    } catch (error) {
      return [failed("any other server")(error)];
    } finally {
      ending.abort();
    }
  }

  /**
   * Finds the other servers among the members of a view's streams group. Every server is in each such group, and users
   * cannot join it, so it is safe to send users' logins to its members.
   */
  async #otherServers(deadline: Deadline): Promise<string[]> {
    const { state } = this.#parts;
    const views = [...state.epochs.views.values()].filter(({ isPaused }) => !isPaused);
    const { running } = views.find(({ isStopped }) => !isStopped) ?? views[0] ?? {};
    if (running === undefined) return [];
    const group = await describeStreamsGroup(state.kafka, (running.tableSet ?? running).applicationId, deadline);
    const all = (group?.members ?? []).flatMap(({ userEndpoint: own }) => (own ? `${own.host}:${own.port}` : []));
    return [...new Set(all)].filter((endpoint) => endpoint !== state.endpoint);
  }
}
