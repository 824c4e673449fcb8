/** `/admin/loggers`: the levels of the worker's log. */
import { ConnectError, parseLoggerLevel } from "@samsa/connect";
import { loggerLevels } from "@samsa/env";
import { type ConnectRouteRegistration, noContentResponse, okResponse } from "../call.ts";

export const serveLoggers: ConnectRouteRegistration = (route) => {
  route("GET", "/admin/loggers", async ({ worker: { loggers } }) =>
    okResponse(Object.fromEntries(loggers.names.map((name) => [name, loggers.shown(name)]))),
  );
  route("GET", "/admin/loggers/:logger", async (call) => {
    const name = call.param("logger");
    const { loggers } = call.worker;
    if (loggers.names.includes(name)) return okResponse(loggers.shown(name));
    throw new ConnectError(404, `Logger ${name.slice(0, 200)} not found.`);
  });
  route("PUT", "/admin/loggers/:logger", async (call) => {
    const name = call.param("logger");
    const level = parseLoggerLevel(call.body.level);
    if (level === undefined)
      throw new ConnectError(404, `Invalid log level; valid levels are ${loggerLevels.join(", ")}.`);
    if (call.query("scope")[0] !== "cluster") return okResponse(call.worker.loggers.set(name, level));
    await call.worker.setLevelEverywhere(name, level);
    return noContentResponse;
  });
};
