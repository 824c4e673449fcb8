/** The events of producers, consumers and the admin client. */
import type { TopicOffsets, Untyped, ValueOf } from "./basics.ts";

export interface InstrumentationEvent<Payload> {
  type: string;
  payload: Payload;
  /** Milliseconds since 1970. */
  timestamp: number;
  id: string;
}

export type RemoveInstrumentationEventListener<_Name> = () => void;

/** `Events` has the event for each key of `Names`. */
export interface EventSource<Names, Events extends Record<keyof Names, unknown>> {
  readonly events: Names;
  /** Returns a function that removes the listener. */
  on<Name extends ValueOf<Names>>(
    name: Name & Single<Name>,
    listener: (event: Events[KeyOf<Names, Name>]) => void,
  ): () => void;
  on(name: ValueOf<Names>, listener: (event: InstrumentationEvent<Untyped>) => void): () => void;
}

/** A union of names becomes `never`, so that it gets the overload without a typed payload. */
type Single<Name, All = Name> = Name extends unknown ? ([All] extends [Name] ? Name : never) : never;
type KeyOf<Names, Name> = { [Key in keyof Names]: Names[Key] extends Name ? Key : never }[keyof Names];

type SentRequest = Record<"broker" | "clientId" | "apiName", string> &
  Record<"apiKey" | "apiVersion" | "correlationId" | "createdAt" | "sentAt" | "pendingDuration", number>;

export type ConnectEvent = InstrumentationEvent<null>;
export type DisconnectEvent = InstrumentationEvent<null>;
export type RequestEvent = InstrumentationEvent<SentRequest & { duration: number; size: number }>;
export type RequestTimeoutEvent = InstrumentationEvent<SentRequest>;
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>;

export interface ConnectionEvents {
  CONNECT: ConnectEvent;
  DISCONNECT: DisconnectEvent;
  REQUEST: RequestEvent;
  REQUEST_TIMEOUT: RequestTimeoutEvent;
  REQUEST_QUEUE_SIZE: RequestQueueSizeEvent;
}

/** The name of an event is its owner and its key in lower case. */
type EventNames<Owner extends string, Events> = {
  [Key in keyof Events & string]: `${Owner}.${Key extends `REQUEST${string}` ? "network." : ""}${Lowercase<Key>}`;
};

export type ProducerEvents = EventNames<"producer", ConnectionEvents>;
export type AdminEvents = EventNames<"admin", ConnectionEvents>;
export type ConsumerEvents = EventNames<"consumer", EventsOfConsumer>;

type Member = { groupId: string; memberId: string };

export interface IMemberAssignment {
  [topic: string]: number[];
}

export interface IBatchProcessEvent
  extends Record<"topic" | "highWatermark" | "firstOffset" | "lastOffset" | "offsetLag" | "offsetLagLow", string> {
  partition: number;
  batchSize: number;
}

export type ConsumerHeartbeatEvent = InstrumentationEvent<Member & { groupGenerationId: number }>;
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<
  Member & { groupGenerationId: number; topics: TopicOffsets[] }
>;
export type ConsumerGroupJoinEvent = InstrumentationEvent<
  Member & {
    leaderId: string;
    isLeader: boolean;
    groupProtocol: string;
    memberAssignment: IMemberAssignment;
    duration: number;
  }
>;
export type ConsumerRebalancingEvent = InstrumentationEvent<Member>;
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>;
export type ConsumerFetchEvent = InstrumentationEvent<Record<"nodeId" | "duration" | "numberOfBatches", number>>;
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent>;
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent & { duration: number }>;
export type ConsumerCrashEvent = InstrumentationEvent<{ groupId: string; error: Error; restart: boolean }>;
/** Programs import it with this spelling. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  Member & { generationId: number } & Record<"assignedTopics" | "topicsSubscribed" | "topicsNotSubscribed", string[]>
>;

export interface EventsOfConsumer extends ConnectionEvents {
  GROUP_JOIN: ConsumerGroupJoinEvent;
  REBALANCING: ConsumerRebalancingEvent;
  RECEIVED_UNSUBSCRIBED_TOPICS: ConsumerReceivedUnsubcribedTopicsEvent;
  HEARTBEAT: ConsumerHeartbeatEvent;
  FETCH_START: ConsumerFetchStartEvent;
  FETCH: ConsumerFetchEvent;
  START_BATCH_PROCESS: ConsumerStartBatchProcessEvent;
  END_BATCH_PROCESS: ConsumerEndBatchProcessEvent;
  COMMIT_OFFSETS: ConsumerCommitOffsetsEvent;
  STOP: InstrumentationEvent<null>;
  CRASH: ConsumerCrashEvent;
}
