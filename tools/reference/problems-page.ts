/** The page of the problems of connectors, queries, tables and queues. */
import { problemEnds, problemKinds } from "../../packages/health/src/problems/index.ts";
import { code, page, table } from "./markdown.ts";

export function problemsPage(): string {
  const sections = Object.entries(problemEnds).flatMap(([end, text]) => {
    const kinds = Object.entries(problemKinds).filter(([, { ends }]) => ends === end);
    const rows = kinds.map(([name, kind]) => [code(name), kind.severity, kind.text, kind.remedy]);
    return [`## A problem that ends ${text}`, table(["code", "severity", "meaning", "remedy"], rows)];
  });
  const introduction =
    "Connectors, queries, tables and queues have these problems. [Health](../operate/health.md#problems-of-connectors-queries-and-tables) explains how to see and acknowledge them. A reset of a connector's offsets ends all of its stored problems, as does the rebuild of a table. A snapshot ends only the problems of its source connector, and other settings only those of a connector.";
  return page("Problems", [introduction, ...sections]);
}
