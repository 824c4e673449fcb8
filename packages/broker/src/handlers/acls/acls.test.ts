/** ACLs over the wire: they take effect at once, for requests to this node and for forwarded ones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { aclOperation, aclPatternType, aclPermissionType, aclResourceType } from "@samsa/protocol/acl-codes";
import { createAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import { createAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { deleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import { deleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { describeAclsRequest } from "@samsa/protocol/messages/describe-acls-request";
import { describeAclsResponse } from "@samsa/protocol/messages/describe-acls-response";
import { envelopeRequest } from "@samsa/protocol/messages/envelope-request";
import { envelopeResponse } from "@samsa/protocol/messages/envelope-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { unwrapEnvelopeResponse, wrapInEnvelope } from "../../controller-channel/envelope.ts";
import { type TestClient, testNodeConfig, withTestNode } from "../../node/test-node.ts";

const authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/** Every client is ANONYMOUS here; resources without ACLs are allowed, so that the first one can be created. */
const config = {
  properties: new Map([
    ...testNodeConfig.properties,
    ["authorizer.class.name", authorizer],
    ["allow.everyone.if.no.acl.found", "true"],
  ]),
};

const anything = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

async function permit(client: TestClient, permissionType: number, operation: number, resourceName: string) {
  const creation = {
    resourceType: aclResourceType.TOPIC,
    resourceName,
    resourcePatternType: aclPatternType.PREFIXED,
    principal: "User:ANONYMOUS",
    host: "*",
    operation,
    permissionType,
  };
  const { results } = await client.call(createAclsRequest, createAclsResponse, 3, { creations: [creation] });
  assert.deepEqual(results, [{ errorCode: errorCode.NONE, errorMessage: "" }]);
}

async function topicErrors(client: TestClient, ...names: string[]) {
  const topics = names.map((name) => ({ name }));
  const message = { topics, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
  const response = await client.call(metadataRequest, metadataResponse, 10, message);
  return response.topics.map((topic) => [topic.errorCode, topic.topicAuthorizedOperations]);
}

const bits = (...operations: number[]) => operations.reduce((sum, operation) => sum | (1 << operation), 0);

for (const listener of ["broker", "controller"] as const) {
  test(`ACLs created on the ${listener} listener apply at once and after a restart`, () =>
    withTestNode(
      async ({ connect, createTopic, restart }) => {
        await createTopic("orders");
        await createTopic("secrets");
        const admin = await connect(listener);
        await permit(admin, aclPermissionType.ALLOW, aclOperation.READ, "ord");
        await permit(admin, aclPermissionType.DENY, aclOperation.DESCRIBE, "sec");
        const expected = [
          [errorCode.NONE, bits(aclOperation.READ, aclOperation.DESCRIBE)],
          [errorCode.TOPIC_AUTHORIZATION_FAILED, -2147483648],
        ];
        assert.deepEqual(await topicErrors(await connect(), "orders", "secrets"), expected);
        await restart();
        const again = await connect(listener);
        assert.deepEqual(await topicErrors(await connect(), "orders", "secrets"), expected);
        const described = await again.call(describeAclsRequest, describeAclsResponse, 3, anything);
        assert.deepEqual(described.resources.map(({ resourceName, acls }) => [resourceName, acls.length]).toSorted(), [
          ["ord", 1],
          ["sec", 1],
        ]);
        const filters = [{ ...anything, resourceNameFilter: "sec" }];
        const deleted = await again.call(deleteAclsRequest, deleteAclsResponse, 3, { filters });
        assert.equal(deleted.filterResults[0]?.matchingAcls.length, 1);
        assert.equal((await topicErrors(await connect(), "secrets"))[0]?.[0], errorCode.NONE);
      },
      { config },
    ));
}

test("a forwarded request is authorized as its client, not as the forwarding broker", () => {
  const properties = new Map([...config.properties, ["super.users", "User:ANONYMOUS;User:admin"]]);
  properties.delete("allow.everyone.if.no.acl.found");
  return withTestNode(
    async ({ connect }) => {
      const broker = await connect("controller");
      const requested = async (name: string) => {
        const client = { principal: { type: "User", name }, remoteAddress: "10.0.0.1" };
        const envelope = wrapInEnvelope(deleteAclsRequest, 3, { filters: [anything] }, client);
        const { responseData } = await broker.call(envelopeRequest, envelopeResponse, 0, envelope);
        assert(responseData !== null);
        return unwrapEnvelopeResponse(deleteAclsResponse, 3, responseData).filterResults[0]?.errorCode;
      };
      assert.equal(await requested("admin"), errorCode.NONE);
      assert.equal(await requested("shop"), errorCode.CLUSTER_AUTHORIZATION_FAILED);
    },
    { config: { properties } },
  );
});

test("without an authorizer, DescribeAcls gets SECURITY_DISABLED", () =>
  withTestNode(async ({ connect }) => {
    const client = await connect();
    const { errorCode: code } = await client.call(describeAclsRequest, describeAclsResponse, 3, anything);
    assert.equal(code, errorCode.SECURITY_DISABLED);
  }));
