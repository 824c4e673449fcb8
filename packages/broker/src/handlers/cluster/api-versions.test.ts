/** ApiVersions from version 5 on: a client that expected another node must return to its bootstrap servers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { apiVersionsCodec, signForwardedFor, usernameBeforeLogin } from "@samsa/client/connections";
import { apiKey, errorCode } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import type { Authorizer } from "../../authorization/authorizer.ts";
import { testNodeConfig, withTestNode } from "../../node/test-node.ts";

const telemetryApis: readonly number[] = [apiKey.GET_TELEMETRY_SUBSCRIPTIONS, apiKey.PUSH_TELEMETRY];

test("ApiVersions lists the telemetry APIs only while there is a client metrics subscription", async () => {
  await withTestNode(async ({ connect }) => {
    const client = await connect();
    const offered = async () => {
      const { apiKeys } = await client.call(apiVersionsRequest, apiVersionsResponse, 0, {});
      return apiKeys.map((each) => each.apiKey).filter((key) => telemetryApis.includes(key));
    };
    const subscribe = async (metrics: string) => {
      const configs = [{ name: "metrics", configOperation: 0, value: metrics }];
      const resources = [{ resourceType: 16, resourceName: "all", configs }];
      await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, { resources });
    };
    assert.deepEqual(await offered(), []);
    await subscribe("org.apache.kafka.producer.");
    assert.deepEqual(await offered(), telemetryApis);
    await subscribe("");
    assert.deepEqual(await offered(), []);
    client.frames.close();
  });
});

test("ApiVersions returns REBOOTSTRAP_REQUIRED if the client expects another cluster id or node id", async () => {
  await withTestNode(async ({ connect }) => {
    const client = await connect();
    const { clusterId } = await client.call(describeClusterRequest, describeClusterResponse, 2, {});
    const { nodeId } = testNodeConfig;
    const errorOf = async (expected: { readonly clusterId?: string; readonly nodeId?: number }) => {
      const message = { clientSoftwareName: "test", clientSoftwareVersion: "1", ...expected };
      return (await client.call(apiVersionsRequest, apiVersionsResponse, 5, message)).errorCode;
    };
    assert.equal(await errorOf({}), errorCode.NONE);
    assert.equal(await errorOf({ clusterId, nodeId }), errorCode.NONE);
    assert.equal(await errorOf({ clusterId, nodeId: nodeId + 1 }), errorCode.REBOOTSTRAP_REQUIRED);
    assert.equal(await errorOf({ clusterId: "another", nodeId }), errorCode.REBOOTSTRAP_REQUIRED);
    assert.equal(await errorOf({ clusterId }), errorCode.INVALID_REQUEST);
    assert.equal(await errorOf({ nodeId }), errorCode.INVALID_REQUEST);
    client.frames.close();
  });
});

for (const [what, mistake, code] of [
  ["an invalid software name", { clientSoftwareName: "" }, errorCode.INVALID_REQUEST],
  ["another cluster's id", { clusterId: "other", nodeId: 1 }, errorCode.REBOOTSTRAP_REQUIRED],
] as const)
  test(`a client of the gateway keeps its own address if its first ApiVersions has ${what}`, async () => {
    const seen = new Set<string>();
    const authorizer: Authorizer = { allows: ({ remoteAddress }) => seen.add(remoteAddress).size > 0 };
    await withTestNode(
      async ({ connect, node }) => {
        const incarnationId = node.inspect()?.image.cluster.broker(1)?.incarnationId ?? assert.fail();
        const user = { username: usernameBeforeLogin, address: "203.0.113.9" };
        const forwardedFor = signForwardedFor({ nodeId: 1, incarnationId }, user);
        const request = { clientSoftwareName: "page", clientSoftwareVersion: "1", forwardedFor, ...mistake };
        const client = await connect();
        assert.equal((await client.call(apiVersionsCodec, apiVersionsResponse, 5, request)).errorCode, code);
        seen.clear();
        await client.call(describeClusterRequest, describeClusterResponse, 0, {
          includeClusterAuthorizedOperations: true,
        });
        assert.deepEqual([...seen], [user.address]);
      },
      { authorizer },
    );
  });
