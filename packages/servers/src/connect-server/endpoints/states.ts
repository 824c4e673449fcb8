/** What connectors and tasks do, how to pause, stop and restart them, and requests for snapshots. */
import { completenessWaitMs } from "@samsa/client/internals";
import { ConnectError, type TargetState } from "@samsa/connect";
import { problemsPath } from "@samsa/health/problems";
import {
  acceptedResponse,
  type ConnectRestRequest,
  type ConnectRouteRegistration,
  noContentResponse,
  okResponse,
} from "../call.ts";
import { buildConnectorInfo, buildConnectorStatus, sinkNamesOf } from "./connector-responses.ts";

export const serveConnectorStates: ConnectRouteRegistration = (route) => {
  route("GET", "/connectors/:name/status", async ({ worker, name }) => okResponse(buildConnectorStatus(worker, name)));
  route("GET", problemsPath, async ({ worker, isVisible }) => {
    const waiting = await Promise.all(
      sinkNamesOf(worker)
        .filter(isVisible)
        .map((name) => worker.completeness.problems(name)),
    );
    return okResponse([...worker.problems.filter(({ owner }) => isVisible(owner.name)), ...waiting.flat()]);
  });
  route("GET", "/connectors/:name/completeness", async ({ worker, name }) => {
    const isSink = buildConnectorStatus(worker, name).type === "sink";
    return okResponse({
      complete_ms: (isSink && (await worker.completeness.completeMs(name, completenessWaitMs.single))) || null,
    });
  });

  route("DELETE", `${problemsPath}/:name`, async (call) => {
    const [[code], [subject]] = [call.query("code"), call.query("subject")];
    return okResponse(await call.worker.acknowledge(call.name, { code, subject }));
  });

  const target = (path: string, state: TargetState, response: typeof noContentResponse) =>
    route("PUT", `/connectors/:name/${path}`, async ({ worker, name }) => {
      await worker.setTarget(name, state);
      return response;
    });
  target("pause", "PAUSED", acceptedResponse);
  target("resume", "STARTED", acceptedResponse);
  target("stop", "STOPPED", noContentResponse);
  route("POST", "/connectors/:name/restart", async (call) => {
    const { worker, name } = call;
    const includeTasks = call.flag("includeTasks");
    const onlyFailed = call.flag("onlyFailed");
    const before = worker.storage.configurations.get(name) && buildConnectorStatus(worker, name);
    await worker.restart({ connector: name, includeTasks, onlyFailed });
    if (!includeTasks && !onlyFailed) return noContentResponse;
    const isAtRest = worker.connector(name).target !== "STARTED";
    const restarting = <Part extends { readonly state: string }>(part: Part): Part => {
      const isMeant = onlyFailed ? part.state === "FAILED" || part.state === "RESTARTING" : !isAtRest;
      return isMeant ? { ...part, state: "RESTARTING" } : part;
    };
    const tasks = before?.tasks.map((task) => (includeTasks ? restarting(task) : task));
    return { status: 202, body: before && { ...before, connector: restarting(before.connector), tasks } };
  });
  route("POST", "/connectors/:name/snapshots", async ({ worker, name, body }) => {
    const { table, truncate = true } = body;
    if (typeof table !== "string" || typeof truncate !== "boolean")
      throw new ConnectError(
        400,
        'The body of a snapshot request must have the form {"table": "public.orders", "truncate": true}',
      );
    const warning = await worker.requestSnapshot(name, { table, truncate });
    return { status: 202, body: { table, state: worker.connector(name).target, warning } };
  });
  route("GET", "/connectors/:name/tasks", async ({ worker, name }) => {
    const { tasks } = worker.connector(name);
    return okResponse(tasks.map((config, task) => ({ id: { connector: name, task }, config })));
  });
  route("GET", "/connectors/:name/tasks/:task/status", async (call) => {
    const task = buildConnectorStatus(call.worker, call.name).tasks.find(({ id }) => String(id) === call.param("task"));
    if (task === undefined) throw new ConnectError(404, `No status found for task ${taskName(call)}`);
    return okResponse(task);
  });
  route("POST", "/connectors/:name/tasks/:task/restart", async (call) => {
    const { worker, name } = call;
    const found = buildConnectorInfo(worker, name).tasks.find(({ task }) => String(task) === call.param("task"));
    if (found === undefined) throw new ConnectError(404, `Unknown task: ${taskName(call)}`);
    await worker.restartTask(name, found.task);
    return noContentResponse;
  });
  route("GET", "/connectors/:name/topics", async ({ worker, name }) => {
    worker.connector(name);
    return okResponse({ [name]: { topics: worker.storage.statuses.topics(name) } });
  });
  route("PUT", "/connectors/:name/topics/reset", async ({ worker, name }) => {
    await worker.resetTopics(name);
    return acceptedResponse;
  });
};

function taskName(call: ConnectRestRequest): string {
  return `${call.name}-${call.param("task").slice(0, 20)}`;
}
