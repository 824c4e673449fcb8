/** Frames over connections, for clients and servers: the layer between sockets and requests. */
export { ConnectionCounts, type ConnectionLimits } from "./connection-admission.ts";
export type { ConnectionRateLimit } from "./connection-rate-limit.ts";
export {
  type ApiCodecs,
  connectForFrames,
  type EncodeRequest,
  type FrameClient,
  type FrameClientOptions,
  invalidResponseCode,
  type ReceivedResponse,
  unencodableRequestCode,
} from "./frame-client.ts";
export {
  type FrameConnection,
  type FrameHandler,
  type FrameListener,
  type FrameListenerOptions,
  listenForFrames,
} from "./frame-listener.ts";
