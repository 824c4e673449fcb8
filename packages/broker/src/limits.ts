/** Every bound of this package that has no configuration key. Those with a key are in `NodeConfig`. */
import assert from "node:assert";

/** The number of requests of one connection that may wait before its socket is paused. */
export const connectionRequestsQueuedMax = 64;
/** The bytes of such requests. */
export const connectionRequestBytesQueuedMax = 4 * 1024 * 1024;
/** The number of Produce requests of one connection whose appends may overlap. */
export const concurrentProducesMax = 64;
/**
 * The bytes of such requests: the next one is started only below this. What a slow disk delays beyond it stays in the
 * socket.
 */
export const concurrentProduceBytesMax = 4 * 1024 * 1024;
/** While a connection has more unsent response bytes than this, its next request is not started. */
export const connectionResponseBytesUnsentMax = 1024 * 1024;
/**
 * The bytes of requests that wait for the node or are in progress, over all connections, if `queued.max.request.bytes`
 * sets no bound. Above it producers are not read. Requests that wait for their own client may take as much again
 * (`request-budget.ts`).
 */
export const requestBytesHeldMax = 256 * 1024 * 1024;
/**
 * The memory of large requests that have only partly arrived, over all connections; there is always room for one of
 * `socket.request.max.bytes`.
 */
export const partialRequestBytesMax = 256 * 1024 * 1024;
/** The maximum size of a request other than Produce: clients send nothing nearly as large. */
export const nonProduceRequestBytesMax = 16 * 1024 * 1024;
/**
 * The number of array elements and tagged fields of one request, over all levels. Each costs an object, and handling
 * processes them in one turn of the event loop.
 */
export const requestElementsMax = 100_000;
/** The most records of one partition, and the most bytes, in the response to a read by key. */
export const keyReadRecordsMax = 10_000;
export const keyReadBytesMax = 4 * 1024 * 1024;
/** The estimated CPU time after which a read by key responds with what it has. The client then continues it. */
export const keyReadWorkMsMax = 50;
/** The longest wait of a read by key or a conditional append, whatever it requests. */
export const keyRequestWaitMsMax = 60_000;
/** The number of conditional appends in one request. */
export const keyAppendsMax = 4096;
/**
 * How long a conditional append waits for an open transaction, for remote storage or for the index. It delays the other
 * appends of its request and of its connection meanwhile.
 */
export const keyAppendBlockedMsMax = 200;
/** The number of fetches that may wait for records, over all connections; any further one returns at once. */
export const delayedFetchesMax = 100_000;
/**
 * The number of partitions over all waiting fetches. The state of each takes memory, which no bound on requests counts
 * any more.
 */
export const delayedFetchPartitionsMax = 2_000_000;
/** The maximum time that a fetch waits, whatever it requests. */
export const fetchWaitMsMax = 600_000;
/**
 * A fetch returns when one partition has this many bytes, however high its `min.bytes`. One read of the log returns at
 * most twice as much.
 */
export const fetchMinBytesPerPartitionMax = 2 * 1024 * 1024;
/**
 * Records read for fetches and not yet received by their clients, over all connections. Above it a fetch gets one
 * batch, and clients that read nothing are disconnected.
 */
export const fetchBytesUnsentMax = 256 * 1024 * 1024;
/** How long a client may read nothing while that bound is exceeded. */
export const stalledConsumerTimeoutMs = 5000;
/** A fetch session that was unused for this time may be evicted by any new one (KIP-227). */
export const fetchSessionEvictionMs = 120_000;
/** A fetch of more partitions gets no session. */
export const fetchSessionPartitionsMax = 20_000;
/**
 * The number of partitions over all fetch sessions. Above it a new session is created only when others end; until then
 * clients send full fetches.
 */
export const cachedFetchPartitionsMax = 2_000_000;
/** The number of topics whose automatic creation is in progress. */
export const topicAutoCreationsMax = 1000;
/** The number of internal topics of applications whose creation errors are kept. */
export const streamsTopicCreationErrorsMax = 1000;
/** The next block of producer ids is requested when this share of the current one is used. */
export const producerIdPrefetchRatio = 0.9;
/** The number of InitProducerId requests that may wait for a block. */
export const producerIdWaitersMax = 10_000;
/** The number of partitions in one request with transaction markers to their leader. */
export const markersPerRequestMax = 10_000;
/** The number of transactions in one request that verifies or adds partitions at another broker. */
export const transactionsPerRequestMax = 1000;
/** The number of share partitions whose state is read or written in one request to another broker. */
export const sharePartitionsPerRequestMax = 1000;
/** How long a stopping node waits for requests in progress and their responses. */
export const shutdownDrainTimeoutMs = 5000;
/** How long a client may take from connecting until it is authenticated. */
export const authenticationTimeoutMs = 30_000;
/** The memory that is allocated for a frame of an unauthenticated client when its length is known. */
export const unauthenticatedFrameInitialBytes = 1024;
/** The memory of frames beyond that, over all unauthenticated clients; the oldest is closed first. */
export const unauthenticatedBytesMax = 16 * 1024 * 1024;
/** The minimum time between reads of the token keys that are caused by unknown key ids. */
export const jwksReloadIntervalMsMin = 10_000;
/** How often a connection checks that its SCRAM user still exists. */
export const userCheckIntervalMs = 15_000;
/** How long a SCRAM user may lack credentials, as between a deletion and its replacement, and stay connected. */
export const removedUserGraceMs = 30_000;
/** The minimum time between two re-authentications of a client. */
export const reauthenticationIntervalMsMin = 1000;
/** The number of clients whose pushed metrics are kept (KIP-714). */
export const telemetryClientsMax = 16_384;
/**
 * The number of samples that one client may push: Java clients have about 50, and some more for each topic and broker.
 */
export const telemetrySamplesPerClientMax = 10_000;
/** The number of samples of all clients together. */
export const telemetrySamplesTotalMax = 200_000;
/** Unused buffers are kept up to this total. It covers the tail cache, and the small requests and fetches of a busy node. */
export const bufferPoolIdleBytesMax = 64 * 1024 * 1024;
/** The memory for large requests and fetches. It holds a producer's backlog of 64 MiB beside the request before it. */
export const bufferRegionBytes = 128 * 1024 * 1024;

assert(concurrentProducesMax <= connectionRequestsQueuedMax);

/** The groups of an OAuth token. A connection keeps them, and each forwarded request carries them. */
export const tokenGroupsBytesMax = 32 * 1024;

/** A share fetch sends a larger batch whole, also for one of its records. */
export const slicedBatchBytesMax: number = 4 * 1024 * 1024;
/** The batches of which share groups have acquired a part, uncompressed. */
export const slicedBatchesCacheBytesMax: number = 32 * 1024 * 1024;
