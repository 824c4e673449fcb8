/** A collection that is dropped or restored from a dump gets another UUID. Older files of the server have lower counts. */
import type { CollectionInfo, Db, Document } from "mongodb";
import type { TargetMark, TargetMarks } from "../../../connector/rows/target-mark.ts";
import { mongoErrorCodeOf, mongoUnauthorizedCode } from "../connection.ts";
import { runWriteCommand } from "./collection-writes.ts";

/** `stateCollection` has a document for each collection. */
export function createCollectionMarks(database: Db, stateCollection: string): TargetMarks {
  const count = async (collection: string, writer: string, batches: number): Promise<number> => {
    const query = { _id: collection };
    const field = encodeURIComponent(writer).replaceAll(".", "%2E");
    const update = { $inc: { [`batches.${field}`]: batches } };
    const command = { findAndModify: stateCollection, query, update, upsert: true, new: true };
    const states = database.collection<typeof query & Document>(stateCollection);
    const state =
      batches === 0 ? await states.findOne(query, fromPrimary) : (await runWriteCommand(database, command)).value;
    return Number(state?.batches?.[field] ?? 0);
  };
  return {
    written: new Set(),
    describeLoss: (collection) =>
      `The collection ${collection} was dropped, replaced or restored, and may lack changes that the sink has written.`,
    async advance(collection, writer, added) {
      const [identity, batches] = await Promise.all([identify(database, collection), count(collection, writer, added)]);
      return { ...identity, batches };
    },
  };
}

/** The URL can prefer secondaries, which lag. */
const fromPrimary = { readPreference: "primary" } as const;

async function identify(database: Db, name: string): Promise<TargetMark> {
  try {
    const [found] = await database.listCollections<CollectionInfo>({ name }, fromPrimary).toArray();
    return { generation: found === undefined ? 0 : 1, id: found?.info?.uuid?.toString("hex") };
  } catch (error) {
    if (mongoErrorCodeOf(error) === mongoUnauthorizedCode) return {};
    throw error;
  }
}
