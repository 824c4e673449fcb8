/** Finds what a source needs after its database was reset: new offsets, and the statements that its role may not run. */

import { quoteIdentifier } from "@samsa/env";
import type { SourceRepairs } from "@samsa/health/verification";
import type { ConnectorContext } from "../../connector/index.ts";
import { PositionLost } from "../debezium/lost-position.ts";
import { listTables, type PostgresTableInfo, quoteTableName } from "./catalog/table-catalog.ts";
import { grantSelectStatement, withColumnGrants } from "./column-grants.ts";
import type { PostgresAddress } from "./connections/address.ts";
import { objectInUse } from "./connections/replication-stream.ts";
import type { PostgresSession } from "./connections/session.ts";
import { replicaIdentityStatementOf } from "./key-advice.ts";
import type { PostgresOffset } from "./position.ts";
import { findProvider, type PostgresProvider } from "./providers.ts";
import { Publication } from "./replication/publication.ts";
import { ReplicationSlot } from "./replication/slot.ts";
import { readDatabaseIdentity, resnapshotHint, resolveStoredPosition } from "./replication/start-position.ts";
import { readTimelineHistory } from "./replication/timelines.ts";
import { capturedTableFilter, type postgresSettingDefinitions } from "./settings.ts";
import { type PublicationContext, readAllPolicyStatement, unpublishableTableProblem } from "./table-problems.ts";

type Context = Pick<ConnectorContext<typeof postgresSettingDefinitions>, "config" | "name">;

interface Connection {
  readonly database: PostgresSession;
  readonly address: PostgresAddress;
}

export async function findPostgresRepairs(
  context: Context,
  connection: Connection,
  offset: PostgresOffset | undefined,
): Promise<SourceRepairs> {
  const { config: settings } = context;
  const { database, address } = connection;
  const tables = (await listTables(database)).filter(capturedTableFilter(settings));
  const publication = await new Publication(database, settings["publication.name"]).state();
  const mayCreate = await database.query("SELECT WHERE has_database_privilege(current_database(), 'CREATE')");
  const isBlocked =
    publication === undefined && (mayCreate.length === 0 || settings["publication.autocreate.mode"] === "disabled");
  const publisher = { settings, user: address.user, publication };
  return {
    lost_position: offset && (await findLostPosition(context, connection, offset)),
    is_blocked: isBlocked,
    statements: [
      ...grantStatements(withColumnGrants(tables, publisher), address.user, await findProvider(database)),
      ...publicationStatements(tables, publisher, isBlocked),
    ],
  };
}

async function findLostPosition(
  context: Context,
  { database, address }: Connection,
  offset: PostgresOffset,
): Promise<string | undefined> {
  const publication = new Publication(database, context.config["publication.name"]);
  const slot = new ReplicationSlot(database, context.config["slot.name"]);
  const identity = {
    database: await readDatabaseIdentity(database),
    timelines: await readTimelineHistory(address, context.name),
  };
  try {
    const replication = { database, publication, slot, user: address.user };
    if ((await resolveStoredPosition(context, replication, offset, identity)) === undefined) return undefined;
    const isDropped = (await publication.state()) === undefined || !(await slot.canDecode(publication.name));
    return isDropped ? `the publication ${publication.name} was dropped, and changes were lost.` : undefined;
  } catch (error) {
    if (error instanceof PositionLost) return error.message.replace(` ${resnapshotHint}`, "");
    // The source is reading the slot.
    if ((error as { readonly code?: unknown }).code === objectInUse) return undefined;
    throw error;
  }
}

/** The grants and the entry in the publication that the source cannot give a table itself. */
export function statementsNeededBy(
  table: PostgresTableInfo,
  publisher: PublicationContext,
  provider: PostgresProvider,
): string[] {
  const readsChanges = publisher.settings["snapshot.mode"] !== "initial_only";
  return [
    ...grantStatements([table], publisher.user, provider),
    ...(readsChanges ? publicationStatements([table], publisher, false) : []),
  ];
}

function grantStatements(tables: readonly PostgresTableInfo[], user: string, provider: PostgresProvider): string[] {
  const hidden = tables.filter(({ hidesRows }) => hidesRows);
  const role = quoteIdentifier(user);
  const denied = tables.filter(({ isReadable }) => !isReadable);
  const schemas = new Set(denied.map(({ schema }) => quoteIdentifier(schema)));
  return [
    ...Array.from(schemas, (schema) => `GRANT USAGE ON SCHEMA ${schema} TO ${role};`),
    ...denied.map((table) => `${grantSelectStatement(table, user)};`),
    ...(hidden.length > 0 && provider.name === undefined
      ? [`ALTER ROLE ${role} BYPASSRLS;`]
      : hidden.map((table) => `${readAllPolicyStatement(table, user)};`)),
  ];
}

/** `isBlocked`: the publication is missing, and the source cannot create it. */
function publicationStatements(
  tables: readonly PostgresTableInfo[],
  publisher: PublicationContext,
  isBlocked: boolean,
): string[] {
  const { settings, publication } = publisher;
  const name = quoteIdentifier(settings["publication.name"]);
  // An entry for a table would override the filters of its partitions.
  const missing = tables.filter((table) => !publication?.of(table) && !publication?.restrictsPartitions(table));
  const added = missing.filter((table) => isBlocked || unpublishableTableProblem(table, publisher) !== undefined);
  return [
    // The updates of a published table fail without it.
    ...missing.flatMap((table) =>
      table.withoutIdentity ? `${replicaIdentityStatementOf(table, table.withoutIdentity)};` : [],
    ),
    ...(isBlocked ? [`CREATE PUBLICATION ${name} WITH (publish_via_partition_root = true);`] : []),
    ...added.map((table) => `ALTER PUBLICATION ${name} ADD TABLE ONLY ${quoteTableName(table)};`),
  ];
}
