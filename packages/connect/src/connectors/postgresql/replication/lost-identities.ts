/**
 * Takes a table that has lost its replica identity out of the connector's own publication, since PostgreSQL would refuse
 * its updates and deletes. The survey reports the table, and publishes and reads it again once it has an identity.
 *
 * A temporary publication loses any such table. Another one only loses a table whose identity is a dropped index, as
 * after the upgrade to Prisma 6: a primary key is often added again at once, and deletions in between would be lost.
 */
import type { PostgresTableInfo } from "../catalog/table-catalog.ts";
import { addsTablesToPublication } from "../settings.ts";
import { type PublicationContext, publishesOnlyInserts } from "../table-problems.ts";
import type { Publication } from "./publication.ts";

export const hasLostIndex = ({ identity, isPartitioned, withoutIdentity }: PostgresTableInfo): boolean =>
  identity === "i" && withoutIdentity !== undefined && !isPartitioned;

/** Returns whether the publication has changed. */
export async function unpublishLostIdentities(
  tables: readonly PostgresTableInfo[],
  { settings, publication: state }: PublicationContext,
  publication: Publication,
  connector: string,
): Promise<boolean> {
  if (!addsTablesToPublication(settings) || !state?.isOwned || publishesOnlyInserts(state)) return false;
  const isTemporary = settings["slot.temporary"];
  const lost = tables.filter(
    (table) =>
      table.withoutIdentity && (isTemporary || hasLostIndex(table)) && table.isOwned && state.listsWhole(table),
  );
  if (lost.length === 0) return false;
  const isOwn = await (isTemporary ? publication.isTemporary(connector) : publication.isCreatedBy(connector));
  return isOwn && publication.remove(lost);
}
