/** The paths for metrics and health checks. */
export const watchPaths: readonly string[] = ["/metrics", "/metrics/clients", "/healthz", "/readyz"];
