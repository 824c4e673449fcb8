/** Describes the requests that change a Connect worker. Any value of a configuration may be a secret, so only keys are named. */
import { asJsonObject } from "@samsa/connect";
import { problemsPath } from "@samsa/health/problems";
import type { FastifyRequest } from "fastify";
import type { RequestedChange } from "./server-audit.ts";

const operations: Readonly<Record<string, string>> = {
  "POST /connectors": "CreateConnector",
  "DELETE /connectors/:name": "DeleteConnector",
  "PUT /connectors/:name/config": "ConfigureConnector",
  "PATCH /connectors/:name/config": "ConfigureConnector",
  "PUT /connectors/:name/pause": "PauseConnector",
  "PUT /connectors/:name/resume": "ResumeConnector",
  "PUT /connectors/:name/stop": "StopConnector",
  "POST /connectors/:name/restart": "RestartConnector",
  "POST /connectors/:name/tasks/:task/restart": "RestartTask",
  "POST /connectors/:name/snapshots": "RequestSnapshot",
  "POST /connectors/:name/verifications": "RepairCopies",
  "POST /connectors/:name/rewrites": "RewriteSink",
  "PUT /connectors/:name/topics/reset": "ResetConnectorTopics",
  "PATCH /connectors/:name/offsets": "AlterConnectorOffsets",
  "DELETE /connectors/:name/offsets": "ResetConnectorOffsets",
  "PUT /admin/loggers/:logger": "SetLogLevel",
  [`DELETE ${problemsPath}/:name`]: "AcknowledgeProblems",
};

/** Returns undefined for a request that changes nothing. A route that the table lacks is recorded under its path. */
export function describeConnectChange(
  route: string,
  { params, body }: Pick<FastifyRequest, "params" | "body">,
): RequestedChange | undefined {
  if (route.startsWith("GET ") || route.endsWith("/validate")) return undefined;
  if (route.endsWith("/verifications") && asJsonObject(body).repair !== true) return undefined;
  const fields = asJsonObject(body);
  const config = route.endsWith("/config") ? fields : asJsonObject(fields.config);
  const { name, logger, task } = params as Readonly<Record<string, string | undefined>>;
  const text = (...values: unknown[]): string => values.find((each) => typeof each === "string") ?? "";
  return {
    operation: operations[route] ?? route,
    subject: logger === undefined ? `connector:${text(name, fields.name, config.name)}` : `logger:${logger}`,
    details: Object.keys(config).join(", ") || text(task, fields.table, fields.level),
  };
}
