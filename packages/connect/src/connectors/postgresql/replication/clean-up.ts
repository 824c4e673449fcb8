/** Drops the slot and the publication of a deleted connector, but nothing that others have created or may use. */
import { quoteIdentifier } from "@samsa/env";
import { toPostgresIdentifier } from "../../../configuration/samsa-defaults.ts";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceContext } from "../../../connector/index.ts";
import type { SourceSlot } from "../../../connector/rows/slot-source.ts";
import type { PostgresSession } from "../connections/session.ts";
import type { PostgresOffset } from "../position.ts";
import { type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import { Publication } from "./publication.ts";
import { ReplicationSlot } from "./slot.ts";

type Context = Pick<SourceContext<typeof postgresSettingDefinitions>, "config" | "name" | "offsetOf" | "sleep">;

const dropSlotStatement = (name: string): string => `SELECT pg_drop_replication_slot('${name}');`;
const dropPublicationStatement = (name: string): string => `DROP PUBLICATION IF EXISTS ${quoteIdentifier(name)};`;

export function describeSlot(config: Context["config"]): SourceSlot {
  const { "slot.name": name, "publication.name": publication, "slot.temporary": isTemporary } = config;
  const ofSlot = isTemporary ? "" : `This drops the slot: ${dropSlotStatement(name)} `;
  const ofPublication = `If nothing else reads the publication ${publication}, drop it with: ${dropPublicationStatement(publication)}`;
  return { name, isTemporary, removalByHand: ofSlot + ofPublication };
}

/** As `SlotSource.dropSlot`. */
export async function dropSlotAndPublication(database: PostgresSession, context: Context): Promise<string[]> {
  const { config, name, offsetOf, sleep } = context;
  const slot = new ReplicationSlot(database, config["slot.name"]);
  const offset: PostgresOffset | undefined = offsetOf({ server: topicPrefixOf(config, name) });
  const hasReadSlot = offset !== undefined && (offset.samsa_slot ?? slot.name) === slot.name;
  const isOwnSlot = hasReadSlot || slot.name === toPostgresIdentifier(name);
  if (isOwnSlot) await slot.drop(name, sleep);
  const left = await slot.state();
  if (left !== undefined && !isOwnSlot && !left.isActive) throw new Error("it may belong to another connector");
  const warnings: string[] = [];
  if (left !== undefined) warnings.push(`The replication slot ${slot.name} stays, because another program uses it.`);
  const earlier = hasReadSlot ? undefined : offset?.samsa_slot;
  if (earlier !== undefined && (await new ReplicationSlot(database, earlier).state())?.isActive === false)
    warnings.push(
      `The connector's earlier replication slot ${earlier} stays, and fills the database's disk. Unless another connector needs it, run: ${dropSlotStatement(earlier)}`,
    );
  const publication = new Publication(database, config["publication.name"]);
  const reason = await dropPublication(publication, slot, context).catch(
    (error: unknown) => `it could not be dropped (${messageWithCauses(error)})`,
  );
  if (reason !== undefined)
    warnings.push(
      `The publication ${publication.name} stays, because ${reason}. This drops it: ${dropPublicationStatement(publication.name)}`,
    );
  return warnings;
}

/** Returns the reason if the publication stays. */
async function dropPublication(
  publication: Publication,
  slot: ReplicationSlot,
  { config, name }: Context,
): Promise<string | undefined> {
  const state = await publication.state();
  if (state === undefined) return undefined;
  if (config["publication.autocreate.mode"] === "disabled") return "the connector has not created it";
  if ((await slot.state()) !== undefined) return "its slot stays";
  const hasOwnName = publication.name === toPostgresIdentifier(name);
  // Earlier versions wrote no comment. PostgreSQL does not record which slots read a publication.
  if (!hasOwnName && (!(await publication.isCreatedBy(name)) || (await slot.hasOthers()))) return "others may use it";
  if (!state.isOwned) return "another role owns it";
  await publication.drop();
  return undefined;
}
