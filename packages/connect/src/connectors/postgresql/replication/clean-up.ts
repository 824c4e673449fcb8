/** Drops the slot and the publication of a deleted connector, but nothing that others have created or may use. */
import { toPostgresIdentifier } from "../../../configuration/samsa-defaults.ts";
import type { SourceContext } from "../../../connector/index.ts";
import type { PostgresSession } from "../connections/session.ts";
import type { PostgresOffset } from "../position.ts";
import { type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import { Publication } from "./publication.ts";
import { ReplicationSlot } from "./slot.ts";

type Context = Pick<
  SourceContext<typeof postgresSettingDefinitions>,
  "config" | "name" | "logger" | "offsetOf" | "sleep"
>;

export async function dropSlotAndPublication(
  database: PostgresSession,
  { config, name, logger, offsetOf, sleep }: Context,
): Promise<void> {
  const slot = new ReplicationSlot(database, config["slot.name"]);
  const offset: PostgresOffset | undefined = offsetOf({ server: topicPrefixOf(config, name) });
  const hasReadSlot = offset !== undefined && (offset.samsa_slot ?? slot.name) === slot.name;
  const isOwnSlot = hasReadSlot || slot.name === toPostgresIdentifier(name);
  if (isOwnSlot) await slot.drop(name, sleep);
  if ((await slot.state()) !== undefined) {
    logger.warn("The replication slot remains, because it may belong to another connector", { slot: slot.name });
    return;
  }
  const publication = new Publication(database, config["publication.name"]);
  if (config["publication.autocreate.mode"] === "disabled") return;
  const hasOwnName = publication.name === toPostgresIdentifier(name);
  // Earlier versions wrote no comment. PostgreSQL does not record which slots read a publication.
  const isOwn = hasOwnName || ((await publication.isCreatedBy(name)) && !(await slot.hasOthers()));
  const fields = { publication: publication.name };
  if (!isOwn) logger.info("The publication remains, because others may use it", fields);
  else if ((await publication.state())?.isOwned === false)
    logger.info("The publication remains, because another role owns it", fields);
  else await publication.drop();
}
