/** `/connectors/NAME/offsets`: how far a connector is, and how to change it. */
import { asJsonObject, ConnectError, type OffsetEntry } from "@samsa/connect";
import { type ConnectRestRequest, type ConnectRouteRegistration, okResponse } from "../call.ts";
import { connectorTypeOf } from "./connector-responses.ts";

export const serveConnectorOffsets: ConnectRouteRegistration = (route) => {
  const path = "/connectors/:name/offsets";
  route("GET", path, async (call) => {
    const { connector, type } = target(call);
    return okResponse({ offsets: await call.worker.offsets.of(connector, type) });
  });
  route("PATCH", path, async (call) => {
    const entries = entriesIn(call.body.offsets);
    const { connector, type } = target(call);
    await call.worker.offsets.change(connector, type, entries);
    return okResponse({ message: "The offsets for this connector have been altered successfully" });
  });
  route("DELETE", path, async (call) => {
    const { connector, type } = target(call);
    await call.worker.offsets.change(connector, type, undefined);
    return okResponse({ message: "The offsets for this connector have been reset successfully" });
  });
};

function target({ worker, name }: ConnectRestRequest) {
  const connector = worker.connector(name);
  const type = connectorTypeOf(worker, connector.config["connector.class"]);
  if (type === "unknown")
    throw new ConnectError(
      500,
      `The connector class ${connector.config["connector.class"]} is not installed on this worker.`,
    );
  return { connector, type };
}

function entriesIn(value: unknown): OffsetEntry[] {
  if (!Array.isArray(value) || value.length === 0)
    throw new ConnectError(
      400,
      'Partitions / offsets need to be provided for an offset alter request, as {"offsets": [{"partition": {…}, "offset": {…}}]}',
    );
  return value.map((entry) => {
    const { partition, offset } = asJsonObject(entry);
    if (typeof partition !== "object" || partition === null || typeof offset !== "object")
      throw new ConnectError(
        400,
        "Each entry of offsets needs the objects partition and offset; a null offset resets the partition.",
      );
    return { partition: asJsonObject(partition), offset: offset === null ? null : asJsonObject(offset) };
  });
}
