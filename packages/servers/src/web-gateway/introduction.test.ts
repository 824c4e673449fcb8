/** The address of a page goes into its first request, in whatever pieces that comes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { versionsMessage } from "@samsa/client/connections";
import { decodeRequestHeader, encodeRequestFrame, Reader } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { Introduction } from "./introduction.ts";

const message = { clientSoftwareName: "page", clientSoftwareVersion: "1", clusterId: "abc", nodeId: 3 };

for (const version of [3, 5]) {
  for (const pieceBytes of [1, 7, 1000]) {
    test(`version ${version} in pieces of ${pieceBytes} bytes`, () => {
      const first = Buffer.concat(encodeRequestFrame(apiVersionsRequest, version, 9, "shop", message));
      const bytes = Buffer.concat([first, Buffer.from("next")]);
      const introduction = new Introduction("1 proof 10.0.0.7");
      let sent: readonly Buffer[] | undefined;
      let at = 0;
      for (; sent === undefined; at += pieceBytes) sent = introduction.take([bytes.subarray(at, at + pieceBytes)]);
      const all = Buffer.concat([...sent, bytes.subarray(at)]);
      const end = 4 + all.readInt32BE(0);
      const frame = all.subarray(4, end);
      const { correlationId, clientId, bodyStart } = decodeRequestHeader(frame);
      assert.deepEqual([correlationId, clientId], [9, "shop"]);
      assert.deepEqual(versionsMessage.decode(new Reader(frame, bodyStart), version), {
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
  ["another request", Buffer.concat(encodeRequestFrame(metadataRequest, 12, 1, "shop", {}))],
  ["a version without room for the address", Buffer.concat(encodeRequestFrame(apiVersionsRequest, 2, 1, "shop", {}))],
  ["a long request", Buffer.from([0, 1, 0, 0, 0])],
  ["a negative length", Buffer.from([255, 255, 255, 255])],
  ["a request that ends early", Buffer.from([0, 0, 0, 3, 0, 18, 0])],
] as const) {
  test(`${what} is refused`, () => {
    assert.throws(() => new Introduction("1 proof 10.0.0.7").take([bytes]), { name: "ProtocolError" });
  });
}
