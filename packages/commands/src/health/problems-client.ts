/** A client for the problems of a Connect worker, a SQL server or a catalog of tables. */

import { isProblemCode, type OwnedProblem, type ProblemSource, problemsPath } from "@samsa/health/problems";
import { StartError } from "../calling/start-error.ts";
import { type ServerAccess, sendServerRequest } from "../sql-prompt/server-request.ts";

const responseMsMax = 30_000;

/** Its functions reject with `StartError`. */
export function createProblemsClient(
  url: string,
  access: ServerAccess,
  headers: Readonly<Record<string, string>> = {},
): ProblemSource {
  async function request(method: "GET" | "DELETE", path: string): Promise<OwnedProblem[]> {
    const target = new URL(path, url);
    // The SQL server refuses an empty body of the type JSON.
    const sent = { method, headers, responseMsMax, body: method === "GET" ? "" : "{}" };
    const { status, body } = await sendServerRequest(target, access, sent).catch((error: NodeJS.ErrnoException) => {
      throw new StartError(`${target.origin} does not respond: ${error.message || error.code}.`);
    });
    // Kafka Connect and ksqlDB lack the route, and a proxy may answer for any path.
    if (method === "GET" && (status === 404 || (status === 200 && !body.startsWith("[")))) return [];
    // Later releases can have other codes.
    if (status === 200)
      return (JSON.parse(body) as OwnedProblem[]).map((each) =>
        isProblemCode(each.code) ? each : { ...each, code: "other" },
      );
    const { message, error } = body.startsWith("{") ? JSON.parse(body) : ({} as Record<string, undefined>);
    throw new StartError(message ?? error?.message ?? `${target.origin} responded with status ${status}.`);
  }
  return {
    list: () => request("GET", problemsPath),
    acknowledge(name, { code, subject }) {
      const query = new URLSearchParams({
        ...(code !== undefined && { code }),
        ...(subject !== undefined && { subject }),
      });
      return request("DELETE", `${problemsPath}/${encodeURIComponent(name)}?${query}`);
    },
  };
}
