/** Frames over connections, for clients and servers: the layer between sockets and requests. */
export { ConnectionCounts, type ConnectionLimits } from "./connection-admission.ts";
export type { ConnectionRateLimit } from "./connection-rate-limit.ts";
export {
  type ApiCodecs,
  connectFrameClient,
  type FrameClient,
  type FrameClientOptions,
  invalidResponseErrorCode,
  type ReceivedResponse,
  type RequestEncoder,
  unencodableRequestErrorCode,
} from "./frame-client.ts";
export {
  type FrameConnection,
  type FrameHandler,
  type FrameListener,
  type FrameListenerOptions,
  openFrameListener,
} from "./frame-listener.ts";
