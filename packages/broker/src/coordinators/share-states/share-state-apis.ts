/**
 * The five APIs for the state of share partitions (KIP-932), each with its coordinator operation: handlers serve them,
 * and `ShareStateRequests` sends them. All have the same form: a group, and a request for each of its partitions.
 */
import {
  type CoordinatorOperation,
  deleteShareState,
  fromShareStateBatches,
  initializeShareState,
  readShareState,
  readShareStateSummary,
  type SharePartitionKey,
  type ShareState,
  type ShareStateInitialization,
  type ShareStateRead,
  type ShareStateRecord,
  type ShareStateSummary,
  type ShareStateWrite,
  type StoredShareState,
  toOffset,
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

export interface PartitionRequest {
  readonly partition: number;
}

export interface PartitionResponse extends PartitionRequest {
  readonly errorCode: number;
}

export interface GroupStateRequest<RequestItem> {
  groupId: string;
  topics: { topicId: string; partitions: RequestItem[] }[];
}

export interface GroupStateResponse<ResponseItem> {
  results: { topicId: string; partitions: ResponseItem[] }[];
}

export interface ShareStateApi<
  Request extends SharePartitionKey,
  Response,
  RequestItem extends PartitionRequest,
  ResponseItem extends PartitionResponse,
> {
  readonly operation: CoordinatorOperation<ShareState, ShareStateRecord, Request, Response>;
  readonly request: MessageCodec<GroupStateRequest<RequestItem>>;
  readonly response: MessageCodec<GroupStateResponse<ResponseItem>>;
  toPartitionRequest(request: Request): Encodable<RequestItem>;
  fromPartitionRequest(requested: RequestItem): Omit<Request, keyof SharePartitionKey>;
  toPartitionResponse(response: Response): Encodable<ResponseItem>;
  fromPartitionResponse(response: ResponseItem): Response;
}

const errorAlone = {
  toPartitionResponse: (errorCode: number): { readonly errorCode: number } => ({ errorCode }),
  fromPartitionResponse: ({ errorCode }: PartitionResponse): number => errorCode,
};

export const initializeApi: ShareStateApi<
  ShareStateInitialization,
  number,
  InitializeShareGroupStateRequestPartitionData,
  InitializeShareGroupStateResponsePartitionResult
> = {
  operation: initializeShareState,
  request: initializeShareGroupStateRequest,
  response: initializeShareGroupStateResponse,
  toPartitionRequest: ({ partition, stateEpoch, startOffset }) => ({ partition, stateEpoch, startOffset }),
  fromPartitionRequest: ({ stateEpoch, startOffset }) => ({ stateEpoch, startOffset: toOffset(startOffset) }),
  ...errorAlone,
};

export const readApi: ShareStateApi<
  ShareStateRead,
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
    ...{ errorCode, stateEpoch },
    startOffset: toOffset(startOffset),
    batches: toShareStateBatches(stateBatches),
  }),
};

export const readSummaryApi: ShareStateApi<
  ShareStateRead,
  ShareStateSummary,
  ReadShareGroupStateSummaryRequestPartitionData,
  ReadShareGroupStateSummaryResponsePartitionResult
> = {
  operation: readShareStateSummary,
  request: readShareGroupStateSummaryRequest,
  response: readShareGroupStateSummaryResponse,
  toPartitionRequest: readApi.toPartitionRequest,
  fromPartitionRequest: readApi.fromPartitionRequest,
  toPartitionResponse: ({ finishedCount, ...summary }) => ({ ...summary, deliveryCompleteCount: finishedCount }),
  fromPartitionResponse: ({ errorCode, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }) => ({
    ...{ errorCode, stateEpoch, leaderEpoch, finishedCount: deliveryCompleteCount },
    startOffset: toOffset(startOffset),
  }),
};

export const writeApi: ShareStateApi<
  ShareStateWrite,
  number,
  WriteShareGroupStateRequestPartitionData,
  WriteShareGroupStateResponsePartitionResult
> = {
  operation: writeShareState,
  request: writeShareGroupStateRequest,
  response: writeShareGroupStateResponse,
  toPartitionRequest: ({ partition, stateEpoch, leaderEpoch, startOffset, finishedCount, batches }) => ({
    ...{ partition, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount: finishedCount },
    stateBatches: fromShareStateBatches(batches),
  }),
  fromPartitionRequest: ({ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches }) => ({
    ...{ stateEpoch, leaderEpoch, finishedCount: deliveryCompleteCount },
    startOffset: toOffset(startOffset),
    batches: toShareStateBatches(stateBatches),
  }),
  ...errorAlone,
};

export const deleteApi: ShareStateApi<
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
