/**
 * The five APIs for the state of share partitions (KIP-932), each with its coordinator operation: handlers serve them,
 * and `ShareStateClient` sends them. All have the same form: a group, and a request for each of its partitions.
 */
import {
  type CoordinatorOperation,
  deleteShareState,
  fromShareStateBatches,
  initializeShareState,
  int64ToOffset,
  readShareState,
  readShareStateSummary,
  type ShareCoordinatorState,
  type SharePartitionKey,
  type ShareStateInitialization,
  type ShareStateReadRequest,
  type ShareStateRecord,
  type ShareStateSummary,
  type ShareStateWriteRequest,
  type StoredShareState,
  toShareStateBatches,
  writeShareState,
} from "@samsa/coordinator";
import type { Encodable, MessageCodec } from "@samsa/protocol";
import {
  type DeleteShareGroupStateRequestPartitionData,
  deleteShareGroupStateRequest,
} from "@samsa/protocol/messages/delete-share-group-state-request";
import {
  type DeleteShareGroupStateResponsePartitionResult,
  deleteShareGroupStateResponse,
} from "@samsa/protocol/messages/delete-share-group-state-response";
import {
  type InitializeShareGroupStateRequestPartitionData,
  initializeShareGroupStateRequest,
} from "@samsa/protocol/messages/initialize-share-group-state-request";
import {
  type InitializeShareGroupStateResponsePartitionResult,
  initializeShareGroupStateResponse,
} from "@samsa/protocol/messages/initialize-share-group-state-response";
import {
  type ReadShareGroupStateRequestPartitionData,
  readShareGroupStateRequest,
} from "@samsa/protocol/messages/read-share-group-state-request";
import {
  type ReadShareGroupStateResponsePartitionResult,
  readShareGroupStateResponse,
} from "@samsa/protocol/messages/read-share-group-state-response";
import {
  type ReadShareGroupStateSummaryRequestPartitionData,
  readShareGroupStateSummaryRequest,
} from "@samsa/protocol/messages/read-share-group-state-summary-request";
import {
  type ReadShareGroupStateSummaryResponsePartitionResult,
  readShareGroupStateSummaryResponse,
} from "@samsa/protocol/messages/read-share-group-state-summary-response";
import {
  type WriteShareGroupStateRequestPartitionData,
  writeShareGroupStateRequest,
} from "@samsa/protocol/messages/write-share-group-state-request";
import {
  type WriteShareGroupStateResponsePartitionResult,
  writeShareGroupStateResponse,
} from "@samsa/protocol/messages/write-share-group-state-response";

export interface SharePartitionStateRequest {
  readonly partition: number;
}

export interface SharePartitionStateResponse extends SharePartitionStateRequest {
  readonly errorCode: number;
}

export interface ShareGroupStateRequest<RequestItem> {
  groupId: string;
  topics: { topicId: string; partitions: RequestItem[] }[];
}

export interface ShareGroupStateResponse<ResponseItem> {
  results: { topicId: string; partitions: ResponseItem[] }[];
}

export interface ShareStateApi<
  Request extends SharePartitionKey,
  Response,
  RequestItem extends SharePartitionStateRequest,
  ResponseItem extends SharePartitionStateResponse,
> {
  readonly operation: CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, Request, Response>;
  readonly request: MessageCodec<ShareGroupStateRequest<RequestItem>>;
  readonly response: MessageCodec<ShareGroupStateResponse<ResponseItem>>;
  toPartitionRequest(request: Request): Encodable<RequestItem>;
  fromPartitionRequest(requested: RequestItem): Omit<Request, keyof SharePartitionKey>;
  toPartitionResponse(response: Response): Encodable<ResponseItem>;
  fromPartitionResponse(response: ResponseItem): Response;
}

const errorAlone = {
  toPartitionResponse: (errorCode: number): { readonly errorCode: number } => ({ errorCode }),
  fromPartitionResponse: ({ errorCode }: SharePartitionStateResponse): number => errorCode,
};

export const initializeShareStateApi: ShareStateApi<
  ShareStateInitialization,
  number,
  InitializeShareGroupStateRequestPartitionData,
  InitializeShareGroupStateResponsePartitionResult
> = {
  operation: initializeShareState,
  request: initializeShareGroupStateRequest,
  response: initializeShareGroupStateResponse,
  toPartitionRequest: ({ partition, stateEpoch, startOffset }) => ({ partition, stateEpoch, startOffset }),
  fromPartitionRequest: ({ stateEpoch, startOffset }) => ({ stateEpoch, startOffset: int64ToOffset(startOffset) }),
  ...errorAlone,
};

export const readShareStateApi: ShareStateApi<
  ShareStateReadRequest,
  StoredShareState,
  ReadShareGroupStateRequestPartitionData,
  ReadShareGroupStateResponsePartitionResult
> = {
  operation: readShareState,
  request: readShareGroupStateRequest,
  response: readShareGroupStateResponse,
  toPartitionRequest: ({ partition, leaderEpoch }) => ({ partition, leaderEpoch }),
  fromPartitionRequest: ({ leaderEpoch }) => ({ leaderEpoch }),
  toPartitionResponse: ({ batches, ...state }) => ({ ...state, stateBatches: fromShareStateBatches(batches) }),
  fromPartitionResponse: ({ errorCode, stateEpoch, startOffset, stateBatches }) => ({
    errorCode,
    stateEpoch,
    startOffset: int64ToOffset(startOffset),
    batches: toShareStateBatches(stateBatches),
  }),
};

export const readShareStateSummaryApi: ShareStateApi<
  ShareStateReadRequest,
  ShareStateSummary,
  ReadShareGroupStateSummaryRequestPartitionData,
  ReadShareGroupStateSummaryResponsePartitionResult
> = {
  operation: readShareStateSummary,
  request: readShareGroupStateSummaryRequest,
  response: readShareGroupStateSummaryResponse,
  toPartitionRequest: readShareStateApi.toPartitionRequest,
  fromPartitionRequest: readShareStateApi.fromPartitionRequest,
  toPartitionResponse: ({ finishedCount, ...summary }) => ({ ...summary, deliveryCompleteCount: finishedCount }),
  fromPartitionResponse: ({ errorCode, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }) => ({
    errorCode,
    stateEpoch,
    leaderEpoch,
    finishedCount: deliveryCompleteCount,
    startOffset: int64ToOffset(startOffset),
  }),
};

export const writeShareStateApi: ShareStateApi<
  ShareStateWriteRequest,
  number,
  WriteShareGroupStateRequestPartitionData,
  WriteShareGroupStateResponsePartitionResult
> = {
  operation: writeShareState,
  request: writeShareGroupStateRequest,
  response: writeShareGroupStateResponse,
  toPartitionRequest: ({ partition, stateEpoch, leaderEpoch, startOffset, finishedCount, batches }) => ({
    partition,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount: finishedCount,
    stateBatches: fromShareStateBatches(batches),
  }),
  fromPartitionRequest: ({ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches }) => ({
    stateEpoch,
    leaderEpoch,
    finishedCount: deliveryCompleteCount,
    startOffset: int64ToOffset(startOffset),
    batches: toShareStateBatches(stateBatches),
  }),
  ...errorAlone,
};

export const deleteShareStateApi: ShareStateApi<
  SharePartitionKey,
  number,
  DeleteShareGroupStateRequestPartitionData,
  DeleteShareGroupStateResponsePartitionResult
> = {
  operation: deleteShareState,
  request: deleteShareGroupStateRequest,
  response: deleteShareGroupStateResponse,
  toPartitionRequest: ({ partition }) => ({ partition }),
  fromPartitionRequest: () => ({}),
  ...errorAlone,
};
