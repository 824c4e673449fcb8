/**
 * Administrative requests about the controllers themselves. The active controller handles them, whichever node receives
 * them.
 */
import type { ControllerRequestSender } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import { type AddRaftVoterRequest, addRaftVoterRequest } from "@samsa/protocol/messages/add-raft-voter-request";
import { type AddRaftVoterResponse, addRaftVoterResponse } from "@samsa/protocol/messages/add-raft-voter-response";
import { type DescribeQuorumRequest, describeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import { type DescribeQuorumResponse, describeQuorumResponse } from "@samsa/protocol/messages/describe-quorum-response";
import {
  type RemoveRaftVoterRequest,
  removeRaftVoterRequest,
} from "@samsa/protocol/messages/remove-raft-voter-request";
import {
  type RemoveRaftVoterResponse,
  removeRaftVoterResponse,
} from "@samsa/protocol/messages/remove-raft-voter-response";
import type { QuorumRequestHandlers } from "@samsa/raft";
import type { ForwardedApi } from "./forwarded-api.ts";

export interface QuorumAdministration {
  readonly describeQuorum: ControllerRequestSender<DescribeQuorumRequest, DescribeQuorumResponse>;
  readonly addRaftVoter: ControllerRequestSender<AddRaftVoterRequest, AddRaftVoterResponse>;
  readonly removeRaftVoter: ControllerRequestSender<RemoveRaftVoterRequest, RemoveRaftVoterResponse>;
}

/** This node's own replica responds, whether it leads or not. `requests` works only after the replica has started. */
export function localQuorumAdministration(requests: () => QuorumRequestHandlers): QuorumAdministration {
  return {
    describeQuorum: (request, { apiVersion }) => requests().describeQuorum(request, apiVersion),
    addRaftVoter: (request) => requests().addRaftVoter(request),
    removeRaftVoter: (request) => requests().removeRaftVoter(request),
  };
}

type Administered = keyof QuorumAdministration;
type RequestOf<Name extends Administered> = Parameters<QuorumAdministration[Name]>[0];
type ResponseOf<Name extends Administered> = Awaited<ReturnType<QuorumAdministration[Name]>>;

/** The requests in the form in which they are sent to the leader. */
export function forwardedQuorumApis(own: QuorumAdministration): {
  readonly [Name in Administered]: ForwardedApi<RequestOf<Name>, ResponseOf<Name>>;
} {
  const forClients = { purpose: "requests", isForClients: true } as const;
  return {
    describeQuorum: {
      ...forClients,
      request: describeQuorumRequest,
      response: describeQuorumResponse,
      refuse: (_request, { code }) => ({ errorCode: code, errorMessage: null, topics: [], nodes: [] }),
      own: (request, context) => own.describeQuorum(request, context),
    },
    addRaftVoter: {
      ...forClients,
      request: addRaftVoterRequest,
      response: addRaftVoterResponse,
      refuse: refuseChange,
      own: (request, context) => own.addRaftVoter(request, context),
    },
    removeRaftVoter: {
      ...forClients,
      request: removeRaftVoterRequest,
      response: removeRaftVoterResponse,
      refuse: refuseChange,
      own: (request, context) => own.removeRaftVoter(request, context),
    },
  };
}

function refuseChange(_request: unknown, error: { readonly code: number; readonly message: string | null }) {
  // Kafka's controllers use the quorum's own error here.
  const code = error.code === errorCode.NOT_CONTROLLER ? errorCode.NOT_LEADER_OR_FOLLOWER : error.code;
  return { throttleTimeMs: 0, errorCode: code, errorMessage: error.message };
}
