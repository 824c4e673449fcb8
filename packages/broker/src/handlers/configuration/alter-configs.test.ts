/** AlterConfigs resets the keys that it does not name, on both listeners. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { configResourceType, errorCode } from "@samsa/protocol";
import { alterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import { alterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import { withTestNode } from "../../node/test-node.ts";

test("AlterConfigs resets omitted keys to their defaults", () =>
  withTestNode(async ({ node, connect, createTopic }) => {
    await createTopic("t", { configs: { "retention.ms": "1000", "segment.ms": "2000" } });
    const properties = () => Object.fromEntries(node.inspect()?.image.configurations.properties(2, "t") ?? []);
    for (const [listener, value] of [
      ["broker", "3000"],
      ["controller", "4000"],
    ] as const) {
      const client = await connect(listener);
      const alter = async (configs: Readonly<Record<string, string>>, times = 1) => {
        const resource = {
          resourceType: configResourceType.topic,
          resourceName: "t",
          configs: Object.entries(configs).map(([name, text]) => ({ name, value: text })),
        };
        const message = { resources: Array<typeof resource>(times).fill(resource) };
        const { responses } = await client.call(alterConfigsRequest, alterConfigsResponse, 2, message);
        return responses.map((response) => response.errorCode);
      };
      assert.deepEqual(await alter({ "retention.ms": "soon" }), [errorCode.INVALID_CONFIG]);
      assert.equal((await alter({ "retention.ms": "1" }, 2))[0], errorCode.INVALID_REQUEST);
      assert.deepEqual(await alter({ "retention.ms": value }), [errorCode.NONE]);
      assert.deepEqual(properties(), { "retention.ms": value });
    }
    const client = await connect();
    const all = { resources: [{ resourceType: configResourceType.topic, resourceName: "t" }] };
    await client.call(alterConfigsRequest, alterConfigsResponse, 0, all);
    assert.deepEqual(properties(), {});
  }));
