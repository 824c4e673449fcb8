/** The names of the requests that a broker supports, according to its ApiVersions response. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { apis } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { apiDisplayName } from "./api-display-name.ts";

const versionsApi = { request: apiVersionsRequest, response: apiVersionsResponse };
const responseMsMax = 10_000;

export async function supportedApiNames({ cluster }: Kafka): Promise<string[]> {
  const message = () => ({ clientSoftwareName: "samsa", clientSoftwareVersion: "introduction" });
  const deadline = new Deadline(cluster.world.clock, responseMsMax);
  const { apiKeys } = await cluster.send("any", versionsApi, message, { deadline });
  const served = new Set(apiKeys.map((api) => api.apiKey));
  return apis.filter(({ key }) => served.has(key)).map(({ name }) => apiDisplayName(name));
}
