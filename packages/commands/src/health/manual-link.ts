/** Where the manual explains a finding: in the console of a node, or else in the package's files. */
import type { Kafka } from "@samsa/client";
import type { ClusterState } from "@samsa/health";
import { referencePageOf } from "@samsa/health/problems";
import { urlAt } from "../servers/cluster-servers.ts";
import { isReachable } from "../servers/find-server.ts";

/** Returns the first console that this machine can open. */
export async function findConsoleUrl(
  kafka: Kafka,
  { brokers }: Pick<ClusterState, "brokers">,
): Promise<string | undefined> {
  for (const { address = "", servers } of brokers) {
    const url = servers?.find(({ name }) => name === "console")?.url;
    const host = address.replace(/^\[|\]?:\d+$/g, "");
    if (url && (await isReachable(kafka, url, host))) return urlAt(url, host);
  }
  return undefined;
}

export function manualLinkOf(code: string, consoleUrl: string | undefined): string {
  const page = referencePageOf(code);
  return consoleUrl === undefined ? `docs/${page}.md` : `${consoleUrl}/manual/${page}.html#${code}`;
}
