/** For tests: makes all brokers look as if they lacked APIs, as older and hosted ones do. */
import { apiKey } from "@samsa/protocol";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";

/** Applies to the connections that open from now until the end of the test. */
export function hideApis(t: { after(restore: () => void): void }, names: RegExp, { keepsFeatures = false } = {}): void {
  const hidden = new Set<number>(Object.entries(apiKey).flatMap(([name, key]) => (names.test(name) ? [key] : [])));
  const { decode } = apiVersionsResponse;
  t.after(() => void Object.assign(apiVersionsResponse, { decode }));
  const altered: typeof decode = (...given) => {
    const response = decode(...given);
    const apiKeys = response.apiKeys.filter((each) => !hidden.has(each.apiKey));
    return { ...response, apiKeys, finalizedFeatures: keepsFeatures ? response.finalizedFeatures : [] };
  };
  Object.assign(apiVersionsResponse, { decode: altered });
}
