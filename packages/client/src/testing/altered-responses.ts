/**
 * For tests: a client that sees changed responses of its brokers, so that one partition or request is refused while
 * everything else is as a real node responds.
 */
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { HeartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import type { JoinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import type { ListOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import type { MetadataResponse } from "@samsa/protocol/messages/metadata-response";
import type { OffsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import type { OffsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import type { Kafka } from "../kafka.ts";

interface Responses {
  readonly Fetch: FetchResponse;
  readonly Heartbeat: HeartbeatResponse;
  readonly JoinGroup: JoinGroupResponse;
  readonly ListOffsets: ListOffsetsResponse;
  readonly Metadata: MetadataResponse;
  readonly OffsetCommit: OffsetCommitResponse;
  readonly OffsetFetch: OffsetFetchResponse;
}

/** Each function may write into the response before the client sees it. */
export type ResponseAlterations = { [Name in keyof Responses]?: (response: Responses[Name]) => void };

export function alterResponses({ cluster }: Kafka, alterations: ResponseAlterations): void {
  const send = cluster.send.bind(cluster) as (...requested: Parameters<typeof cluster.send>) => Promise<unknown>;
  cluster.send = (async (...requested) => {
    const response = await send(...requested);
    const name = requested[1].request.name.replace(/Request$/, "") as keyof Responses;
    (alterations[name] as ((response: unknown) => void) | undefined)?.(response);
    return response;
  }) as typeof cluster.send;
}
