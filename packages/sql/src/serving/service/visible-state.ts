/**
 * Filters the catalogue for an authenticated user. The user sees a stream or table if Kafka's ACLs let them DESCRIBE
 * its topic, and a query or view only if they see all its inputs. An error of a query can quote a record, so its reason
 * needs READ on the inputs.
 */
import { permittedTopics } from "@samsa/client/internals";
import type { Catalogue } from "../../engine/catalogue/catalogue.ts";
import { withSchemaAuthorization } from "../../engine/users/readable-schemas.ts";
import type { AuthenticatedUser } from "../../engine/users/user.ts";
import type { SqlServiceState } from "./service-state.ts";

/** The service's state as one user or session sees it. */
export type CatalogueAndQueries = Pick<SqlServiceState, "catalogue" | "queries" | "applyOptions" | "change"> & {
  readonly replacements?: SqlServiceState["replacements"];
  readonly tables?: SqlServiceState["tables"];
  readonly mayReadInputOf?: (queryId: string) => boolean;
  /** Whether a stream, table or view that the user cannot see has this name. */
  readonly isNameHidden?: (name: string) => boolean;
  /** Set if the catalogue is that of a session. This one lacks the definitions that wait for its COMMIT. */
  readonly committed?: CatalogueAndQueries;
};

/** The permission for a topic counts also after the topic is deleted. */
export async function stateVisibleToUser(
  state: SqlServiceState,
  user: AuthenticatedUser | undefined,
): Promise<CatalogueAndQueries> {
  if (user === undefined) return state;
  const visible = new Set((await user.kafka.admin().topics.list()).map(({ name }) => name));
  const unseen = Array.from(state.catalogue.sources.values(), ({ topic }) => topic).filter(
    (name) => !visible.has(name),
  );
  for (const name of await permittedTopics(user.kafka, unseen, "DESCRIBE", { includeMissing: true })) visible.add(name);
  const readable = await readableTopics(state, user);
  return {
    mayReadInputOf(queryId) {
      const { queries, sources } = state.catalogue;
      const query = queries.get(queryId) ?? state.tables.copies.get(queryId)?.query;
      return query?.reads.every((name) => readable.has(sources.get(name)?.topic ?? "")) === true;
    },
    isNameHidden(name) {
      const source = state.catalogue.sources.get(name);
      return source !== undefined && !visibleCatalogue(state.catalogue, visible, user.principal).sources.has(name);
    },
    get catalogue() {
      return visibleCatalogue(state.catalogue, visible, user.principal);
    },
    queries: state.queries,
    applyOptions(properties) {
      const options = state.applyOptions(properties);
      const { registry } = options.formats;
      if (registry === undefined) return options;
      return { ...options, formats: { ...options.formats, registry: withSchemaAuthorization(registry, user) } };
    },
    replacements: state.replacements,
    tables: state.tables,
    change: (statement, properties) => state.change(statement, properties, user),
  };
}

/** Checks only the input of queries with problems, so most statements need no request for it. */
async function readableTopics(
  { catalogue, queries, tables }: SqlServiceState,
  user: AuthenticatedUser,
): Promise<ReadonlySet<string>> {
  const topics = [...queries.values(), ...tables.copies.values()]
    .filter(
      ({ problems, viewProblems, watch }) =>
        problems.count + viewProblems.length > 0 || watch?.status.failedRows.length,
    )
    .flatMap(({ query }) => query.reads.flatMap((name) => catalogue.sources.get(name)?.topic ?? []));
  return permittedTopics(user.kafka, topics, "READ");
}

/** Users always see what they have created, so they can find out why a query has stopped. */
function visibleCatalogue(all: Catalogue, visible: ReadonlySet<string>, principal: string): Catalogue {
  const isOwn = ({ author }: { readonly author?: { readonly principal: string } }) => author?.principal === principal;
  const own = new Set([...all.queries.values()].filter(isOwn).map(({ into }) => into));
  const sources = new Map(
    [...all.sources].filter(([name, source]) => visible.has(source.topic) || isOwn(source) || own.has(name)),
  );
  if (sources.size === all.sources.size) return all;
  const queries = [...all.queries].filter(
    ([, query]) => isOwn(query) || [query.into, ...query.reads].every((name) => sources.has(name)),
  );
  const plainViews = new Map(all.plainViews);
  const hidden = new Set([...all.sources.keys()].filter((name) => !sources.has(name)));
  for (const each of hidden)
    for (const [name, view] of plainViews)
      if (view.reads.has(each) && view.principal !== principal && hidden.add(name)) plainViews.delete(name);
  return { ...all, sources, plainViews, queries: new Map(queries) };
}
