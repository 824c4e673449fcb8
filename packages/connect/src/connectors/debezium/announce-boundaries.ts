/** What each database source does before it connects. */
import type { SourceContext } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { sanitizeTopicName } from "./envelope-schema.ts";

interface Context extends InternalSourceContext, Pick<SourceContext<never>, "name" | "offsetOf"> {
  readonly config: { readonly "snapshot.mode": string; readonly "topic.prefix"?: string | undefined };
}

/** A source that ends after its snapshot publishes no boundaries, but the end of that snapshot. */
export async function announceBoundaries(context: Context): Promise<void> {
  const server = context.config["topic.prefix"] ?? context.name;
  const topicPrefix = sanitizeTopicName(server);
  if (context.config["snapshot.mode"] !== "initial_only") return context.announceBoundaries?.(topicPrefix);
  await context.announceSnapshot?.({
    topicPrefix,
    topicOf: (table) => sanitizeTopicName(`${server}.${table}`),
    isNew: context.offsetOf({ server }) === undefined,
  });
}
