/** The responses after which a broker looks for the active controller again. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { isNotControllerResponse } from "./not-controller.ts";

test("isNotControllerResponse recognizes the error at the top level, in an item and in a quorum partition", () => {
  const quorum = (code: number) => ({ errorCode: 0, topics: [{ partitions: [{ errorCode: code, leaderId: 0 }] }] });
  assert(isNotControllerResponse({ errorCode: errorCode.NOT_CONTROLLER }));
  assert(isNotControllerResponse({ topics: [{ errorCode: 0 }, { errorCode: errorCode.NOT_CONTROLLER }] }));
  assert(isNotControllerResponse(quorum(errorCode.NOT_LEADER_OR_FOLLOWER)));
  assert(!isNotControllerResponse(quorum(errorCode.NONE)));
  assert(!isNotControllerResponse({ errorCode: errorCode.TOPIC_ALREADY_EXISTS, data: Buffer.alloc(2) }));
});
