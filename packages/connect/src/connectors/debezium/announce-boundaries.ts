/** What each database source does before it connects. */
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { sanitizeTopicName } from "./envelope-schema.ts";

interface Context extends InternalSourceContext {
  readonly name: string;
  readonly config: { readonly "snapshot.mode": string; readonly "topic.prefix"?: string | undefined };
}

/** A source that ends after its snapshot publishes no boundaries. */
export async function announceBoundaries({ name, config, announceBoundaries: announce }: Context): Promise<void> {
  if (config["snapshot.mode"] !== "initial_only") await announce?.(sanitizeTopicName(config["topic.prefix"] ?? name));
}
