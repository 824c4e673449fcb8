/** A browser client's address is added to its first request, however that is chunked. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { apiVersionsCodec } from "@samsa/client/connections";
import { decodeRequestHeader, encodeRequestFrame, Reader } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { ClientAddressInjector } from "./client-address.ts";

const message = { clientSoftwareName: "page", clientSoftwareVersion: "1", clusterId: "abc", nodeId: 3 };

for (const version of [3, 5]) {
  for (const pieceBytes of [1, 7, 1000]) {
    test(`the client address is added to ApiVersions v${version} that arrives in chunks of ${pieceBytes} bytes`, () => {
      const first = Buffer.concat(encodeRequestFrame(apiVersionsRequest, version, 9, "shop", message));
      const bytes = Buffer.concat([first, Buffer.from("next")]);
      const introduction = new ClientAddressInjector("1 proof 10.0.0.7");
      let sent: readonly Buffer[] | undefined;
      let at = 0;
      for (; sent === undefined; at += pieceBytes) sent = introduction.take([bytes.subarray(at, at + pieceBytes)]);
      const all = Buffer.concat([...sent, bytes.subarray(at)]);
      const end = 4 + all.readInt32BE(0);
      const frame = all.subarray(4, end);
      const { correlationId, clientId, bodyStart } = decodeRequestHeader(frame);
      assert.deepEqual([correlationId, clientId], [9, "shop"]);
      assert.deepEqual(apiVersionsCodec.decode(new Reader(frame, bodyStart), version), {
        ...message,
        ...(version < 5 && { clusterId: null, nodeId: -1 }),
        forwardedFor: "1 proof 10.0.0.7",
      });
      assert.equal(String(all.subarray(end)), "next");
      // Apache Kafka and older nodes skip the address.
      apiVersionsRequest.decode(new Reader(frame, bodyStart), version);
    });
  }
}

for (const [what, bytes] of [
  ["a request other than ApiVersions", Buffer.concat(encodeRequestFrame(metadataRequest, 12, 1, "shop", {}))],
  [
    "an ApiVersions version without tagged fields",
    Buffer.concat(encodeRequestFrame(apiVersionsRequest, 2, 1, "shop", {})),
  ],
  ["an oversized request", Buffer.from([0, 1, 0, 0, 0])],
  ["a negative length", Buffer.from([255, 255, 255, 255])],
  ["a truncated request", Buffer.from([0, 0, 0, 3, 0, 18, 0])],
] as const) {
  test(`the web gateway rejects a connection that starts with ${what}`, () => {
    assert.throws(() => new ClientAddressInjector("1 proof 10.0.0.7").take([bytes]), { name: "ProtocolError" });
  });
}
