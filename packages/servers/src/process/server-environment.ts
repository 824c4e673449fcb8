/** The environment of a server's process. A node's thread pool grows with its log directories, which a server lacks. */
const serverThreadsMax = 16;

export function serverEnvironment(ofNode: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (Number(ofNode.UV_THREADPOOL_SIZE) > serverThreadsMax)
    return { ...ofNode, UV_THREADPOOL_SIZE: String(serverThreadsMax) };
  return ofNode;
}
