/**
 * DescribeAcls (key 29): the ACLs that match a filter, as this node applies them. Versions 1 to 3. 1: prefixes
 * (KIP-290); 2: flexible; 3: users as resources (KIP-373).
 */

import { matchesAclFilter } from "@samsa/metadata/acls";
import type { Acl } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { describeAclsRequest } from "@samsa/protocol/messages/describe-acls-request";
import { describeAclsResponse } from "@samsa/protocol/messages/describe-acls-response";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler } from "../handler.ts";

export const describeAclsHandler = defineHandler({
  name: "DESCRIBE_ACLS",
  request: describeAclsRequest,
  response: describeAclsResponse,
  versions: { lowest: 1, highest: 3 },
  authorize: () => [{ operation: "DESCRIBE", resource: clusterResource }],
  refuse: (_exchange, refusal) => refusal,
  handle(exchange, { authorizer: { acls } }) {
    if (acls === undefined) {
      const errorMessage = "No Authorizer is configured on the broker";
      exchange.respond({ errorCode: errorCode.SECURITY_DISABLED, errorMessage });
      return;
    }
    const meant = [...acls].filter((acl) => matchesAclFilter(exchange.request, acl));
    const byResource = Map.groupBy(meant, resourceKey).values();
    const resources = [...byResource].flatMap((same) => same.slice(0, 1).map((first) => ({ ...first, acls: same })));
    exchange.respond({ resources });
  },
});

function resourceKey({ resourceType, patternType, resourceName }: Acl): string {
  return `${resourceType} ${patternType} ${resourceName}`;
}
