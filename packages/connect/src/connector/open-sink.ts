/** Opens a sink, whether its connector has `open` or only `write`. */
import type { OpenSink, SinkConnector } from "./connector.ts";
import type { SinkContext } from "./context.ts";
import type { SettingDefinitions } from "./settings.ts";

/** Rejects for a sink that relies on the removed callback `left`, because nothing would ever call it. */
export async function openSink(connector: SinkConnector, context: SinkContext<SettingDefinitions>): Promise<OpenSink> {
  if (connector.open === undefined) return { write: (records) => connector.write(records, context) };
  const sink = await connector.open(context);
  if (sink.onRevoked !== undefined || !("left" in sink) || typeof sink.left !== "function") return sink;
  await sink.close?.();
  throw new Error("The callback left of a sink was removed. Rename it to onRevoked.");
}
