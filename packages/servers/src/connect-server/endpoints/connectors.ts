/** `/connectors`: what there is, and its configurations. */
import { completenessWaitMs } from "@samsa/client/internals";
import { ConnectError, keptDefaultsOf, type TargetState, toStringMap } from "@samsa/connect";
import { type ConnectRouteRegistration, noContentResponse, okResponse } from "../call.ts";
import {
  buildConnectorInfo,
  buildConnectorProgress,
  buildConnectorStatus,
  fetchTaskMetricsOfAllWorkers,
  sinkNamesOf,
} from "./connector-responses.ts";

const initialStates: Readonly<Record<string, TargetState>> = {
  RUNNING: "STARTED",
  PAUSED: "PAUSED",
  STOPPED: "STOPPED",
};
const known: ReadonlySet<string> = new Set(["name", "config", "initial_state"]);

export const serveConnectors: ConnectRouteRegistration = (route) => {
  route("GET", "/connectors", async (call) => {
    const { worker } = call;
    const expanded = new Set(call.query("expand"));
    if (expanded.size === 0) return okResponse(worker.names.filter(call.isVisible));
    const countsOf = expanded.has("progress") ? await fetchTaskMetricsOfAllWorkers(call) : undefined;
    const sinks = new Set(expanded.has("completeness") ? sinkNamesOf(worker) : []);
    const completeMsOf = (name: string) =>
      sinks.has(name)
        ? worker.completeness.completeMs(name, completenessWaitMs.list)
        : worker.completeness.sourceCompleteMs(name);
    const entries = worker.names.filter(call.isVisible).map(async (name) => [
      name,
      {
        ...(expanded.has("info") ? { info: buildConnectorInfo(worker, name) } : {}),
        ...(expanded.has("status") ? { status: buildConnectorStatus(worker, name) } : {}),
        ...(countsOf === undefined ? {} : { progress: await buildConnectorProgress(worker, name, countsOf(name)) }),
        ...(expanded.has("completeness") && { complete_ms: (await completeMsOf(name)) ?? null }),
        ...(expanded.has("defaults") && { defaults: keptDefaultsOf(buildConnectorInfo(worker, name).config) }),
        // For other workers, which add up those of all.
        ...(expanded.has("counts") ? { counts: worker.counts(name) } : {}),
      },
    ]);
    return okResponse(Object.fromEntries(await Promise.all(entries)));
  });
  route("POST", "/connectors", async (call) => {
    const { worker, body } = call;
    const other = Object.keys(body).find((key) => !known.has(key));
    if (other !== undefined)
      throw new ConnectError(
        500,
        `Unrecognized field "${other.slice(0, 100)}"; valid fields are ${[...known].join(", ")}.`,
      );
    const { initial_state: state } = body;
    const initialState = typeof state === "string" ? initialStates[state.toUpperCase()] : undefined;
    if (state !== undefined && state !== null && initialState === undefined)
      throw new ConnectError(500, `initial_state must be one of ${Object.keys(initialStates).join(", ")}.`);
    const config = toStringMap(body.config);
    const name = typeof body.name === "string" ? body.name.trim() : (config.name ?? "");
    await worker.configure(name, config, { mustBeNew: true, initialState });
    return {
      status: 201,
      body: { ...buildConnectorInfo(worker, name), tasks: [] },
      location: `/connectors/${encoded(name)}`,
    };
  });
  route("GET", "/connectors/:name", async ({ worker, name }) => okResponse(buildConnectorInfo(worker, name)));
  route("DELETE", "/connectors/:name", async (call) => {
    const warnings = await call.worker.delete(call.name, call.query("keep_slot")[0]);
    // Kafka's clients expect no body.
    return call.query("expand").includes("warnings") ? okResponse({ warnings }) : noContentResponse;
  });
  route("GET", "/connectors/:name/config", async ({ worker, name }) => okResponse(worker.connector(name).config));
  route("PUT", "/connectors/:name/config", async (call) => {
    const { worker, name, body } = call;
    const expectsKafkaConverters = call.query("converters").includes("kafka");
    const isNew = await worker.configure(name, toStringMap(body), { expectsKafkaConverters });
    const info = buildConnectorInfo(worker, name);
    if (!isNew) return okResponse(info);
    return { status: 201, body: { ...info, tasks: [] }, location: `/connectors/${encoded(name)}` };
  });
  route("PATCH", "/connectors/:name/config", async ({ worker, name, body }) => {
    const { config } = worker.connector(name);
    const removed = new Set(Object.keys(body).filter((key) => body[key] === null));
    const kept = Object.entries({ ...config, ...toStringMap(body) }).filter(([key]) => !removed.has(key));
    await worker.configure(name, Object.fromEntries(kept));
    return okResponse(buildConnectorInfo(worker, name));
  });
};

function encoded(name: string): string {
  return encodeURIComponent(name);
}
