/** What the descriptions of administrative requests share. */
import type { MetadataImage } from "@samsa/metadata/image";
import type { ApiName, Encodable } from "@samsa/protocol";
import type { ClientConnection } from "../handlers/client-connection.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { RequestedChange } from "./audit-trail.ts";

export interface ChangeContext {
  readonly connection: ClientConnection;
  readonly services: NodeServices;
  /** The metadata before the change. */
  readonly image: MetadataImage;
}

export type ChangeDescriber<Q, R> = (
  request: Q,
  response: Encodable<R>,
  context: ChangeContext,
) => readonly RequestedChange[];

export type ChangeDescribers = Readonly<Partial<Record<ApiName, ChangeDescriber<never, never>>>>;

export interface ItemResult {
  readonly errorCode?: number | undefined;
}

/** Returns a lookup of error codes, because a response may have its items in another order. */
export function codesByKey<Item extends ItemResult>(
  items: readonly Item[] | undefined,
  keyOf: (item: Item) => string | undefined,
): ReadonlyMap<string | undefined, number | undefined> {
  return new Map(items?.map((item) => [keyOf(item), item.errorCode]));
}
