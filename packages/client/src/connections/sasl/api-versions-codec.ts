/**
 * ApiVersions with the forwarded address of a web page (`forwarded-for.ts`). It is the first request of a connection, so
 * the address applies to the login, too.
 */
import type { MessageCodec } from "@samsa/protocol";
import { type ApiVersionsRequest, apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { readForwardedFor, writeForwardedFor } from "./forwarded-field.ts";

export interface ForwardedApiVersionsRequest extends ApiVersionsRequest {
  readonly forwardedFor?: string | undefined;
}

const identityVersion = 5;

export const apiVersionsCodec: MessageCodec<ForwardedApiVersionsRequest> = {
  ...apiVersionsRequest,
  encode(writer, version, message) {
    if (message.forwardedFor === undefined || version < apiVersionsRequest.flexibleFrom) {
      apiVersionsRequest.encode(writer, version, message);
      return;
    }
    writer.compactString(message.clientSoftwareName ?? "", "clientSoftwareName");
    writer.compactString(message.clientSoftwareVersion ?? "", "clientSoftwareVersion");
    if (version >= identityVersion) {
      writer.compactNullableString(message.clusterId ?? null, "clusterId");
      writer.int32(message.nodeId ?? -1, "nodeId");
    }
    writeForwardedFor(writer, message.forwardedFor);
  },
  decode(reader, version) {
    if (version < apiVersionsRequest.flexibleFrom) return apiVersionsRequest.decode(reader, version);
    return {
      clientSoftwareName: reader.compactString("clientSoftwareName"),
      clientSoftwareVersion: reader.compactString("clientSoftwareVersion"),
      clusterId: version >= identityVersion ? reader.compactNullableString("clusterId") : null,
      nodeId: version >= identityVersion ? reader.int32("nodeId") : -1,
      forwardedFor: readForwardedFor(reader),
    };
  },
};
